import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { wakesInTime } from '../../../../src/course/broker/checks/timers.ts'
import type { Cluster } from '../../../../src/course/broker/cluster/cluster.ts'
import { Patience } from '../../../../src/course/broker/patience.ts'
import { FairClock } from '../../../../src/real/fair-clock.ts'

const DUE_MS = 1500

beforeEach(() => {
  vi.useFakeTimers()
  // A quiet machine, whatever the load of this one is.
  vi.spyOn(FairClock.prototype, 'start').mockImplementation(() => undefined)
  vi.spyOn(FairClock.prototype, 'nowMs').mockImplementation(() => performance.now())
})

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

test.each([
  { lateMs: 4900, isInTime: true },
  { lateMs: 5500, isInTime: false },
])('a broker has five seconds from when its timer is due: $lateMs ms', async ({ lateMs, isInTime }) => {
  const cluster = { ids: [], patience: new Patience(60) } as unknown as Cluster
  const wakeMs = performance.now() + DUE_MS + lateMs
  const verdict = wakesInTime(cluster, () => performance.now() >= wakeMs, DUE_MS)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(await verdict).toBe(isInTime)
})
