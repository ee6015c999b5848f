import { expect, test } from 'vitest'
import { warmUp } from '../../../../src/bench/rounds/warm-up.ts'

/** Warms targets whose rate is a function of their number of runs. A run takes 1 ms. */
function warm(deadlineMs: number, ...targets: readonly (readonly ((run: number) => number | undefined)[])[]) {
  let now = 0
  const plans = targets.map((kinds, index) => ({
    target: String(index),
    runs: kinds.map((rateOf) => {
      let run = 0
      return async () => {
        now++
        return rateOf(run++)
      }
    }),
  }))
  return warmUp(plans, { deadlineMs, nowMs: () => now, isInterrupted: () => false })
}

test('a target is warmed until its rate stops rising, and a steady one drops out', async () => {
  const results = await warm(100, [() => 5], [(run) => Math.min(100, 10 + 10 * run)])
  expect(results).toMatchObject([
    { isSteady: true, tookMs: 4 },
    { isSteady: true, tookMs: 13 },
  ])
})

test('a target that still speeds up when the time ends is not steady', async () => {
  expect(await warm(10, [(run) => 1.2 ** run])).toMatchObject([{ isSteady: false, tookMs: 10 }])
})

test('a kind of run that fails is not repeated', async () => {
  expect(await warm(100, [() => 5, () => undefined])).toMatchObject([{ isSteady: true, tookMs: 5 }])
})
