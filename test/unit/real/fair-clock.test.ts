import { expect, test } from 'vitest'
import { FairClock } from '../../../src/real/fair-clock.ts'

/** How many ms the clock counts during ten seconds of a machine with this idle share and load. */
function countedMs(idleShare: number, load: number, stepMs = 25): number {
  let realMs = 0
  const usage = () => ({ totalMs: realMs, idleMs: idleShare * realMs, load })
  const clock = new FairClock({ nowMs: () => realMs, usage })
  const pass = (ms: number): number => {
    for (const untilMs = realMs + ms; realMs < untilMs; clock.nowMs()) realMs += stepMs
    return clock.nowMs()
  }
  const startMs = pass(1000)
  return pass(10_000) - startMs
}

test('the clock follows real time on a machine with a free core, whatever its load has been', () => {
  expect(countedMs(0.5, 8)).toBe(10_000)
})

test('the clock is two to four times slower on a machine without a free core', () => {
  expect([0, 2.5, 50].map((load) => countedMs(0, load))).toEqual([5000, 4000, 2500])
})

test('a stall of the process hardly counts', () => {
  expect(countedMs(0.5, 0, 10_000)).toBe(100)
})
