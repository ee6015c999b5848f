import { expect, test } from 'vitest'
import { turnsOf, type WriteThrough, writeThrough } from '../../../../src/bench/sweeps/write-through.ts'

/** A broker and a disk with these rates in bytes per ms, behind a page cache without a limit. */
async function through(broker: number, disk: number, changes: Partial<WriteThrough> = {}) {
  let now = 0
  let written = 0
  let synced = 0
  let diskFreeMs = 0
  let waitingMax = 0
  const outcome = await writeThrough({
    msMax: 10_000,
    bytesMax: 1e9,
    sliceBytes: { min: 100, max: 10_000 },
    write: async (ms, bytesMax) => {
      const bytes = Math.min(bytesMax, ms * broker)
      now += bytes / broker
      written += bytes
      waitingMax = Math.max(waitingMax, written - synced)
      return bytes
    },
    sync: () => {
      const upTo = written
      const endMs = Math.max(now, diskFreeMs) + (upTo - synced) / disk
      diskFreeMs = endMs
      // The time passes only when the sync is awaited.
      const then = (resolve: (isSynced: boolean) => void): void => {
        now = Math.max(now, endMs)
        synced = upTo
        resolve(true)
      }
      return { then } as Promise<boolean>
    },
    nowMs: () => now,
    isInterrupted: () => false,
    ...changes,
  })
  return { ...outcome, written, waitingMax, rate: written / outcome.tookMs }
}

test.for([
  ['the disk', 100, 20],
  ['the broker', 20, 100],
] as const)('the sustained rate is that of %s if that is slower', async ([, broker, disk]) => {
  const { rate, tookMs, waitingMax, isSynced } = await through(broker, disk)
  expect(rate / 20).toBeCloseTo(0.99, 1)
  expect([tookMs <= 11_000, waitingMax <= 20_000, isSynced]).toEqual([true, true, true])
})

test('it keeps its bound on space, and ends when it is interrupted', async () => {
  expect((await through(100, 100, { bytesMax: 25_000 })).written).toBe(25_000)
  expect((await through(100, 100, { isInterrupted: () => true })).written).toBe(10_000)
})

test('one sync that fails means that the disk was not seen', async () => {
  let syncs = 0
  expect((await through(100, 100, { sync: async () => ++syncs !== 3 })).isSynced).toBe(false)
})

test('brokers on one machine follow each other equally often, and stay within the limits', () => {
  const { order, share } = turnsOf(['a', 'b'], true)
  const pairs = order.flatMap(({ runner, counts }, at) => (counts ? order[at - 1]!.runner + runner : []))
  expect(pairs.sort().join(' ')).toBe('aa aa ab ab ba ba bb bb')
  expect(order.filter(({ runner }) => runner === 'a').length * share).toBe(1)
})

test('a remote broker gets one run with the whole limits, so that it can outgrow its page cache', () => {
  expect(turnsOf(['a', 'b'], false)).toMatchObject({ order: [{ counts: true }, { counts: true }], share: 1 })
})
