import { expect, onTestFinished, test, vi } from 'vitest'
import { wakesInTime } from '../../../../src/course/broker/checks/timers.ts'
import type { Cluster } from '../../../../src/course/broker/cluster/cluster.ts'
import { WAIT_SECONDS } from '../../../../src/course/broker/patience.ts'

const DUE_MS = 1500

/** A cluster in virtual time, whose fair clock runs at `1 / slowdown` of that time. */
function clusterWith(slowdown: number): Cluster {
  let nowMs = 0
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  onTestFinished(() => clock.mockRestore())
  const until = async (holds: () => Promise<boolean>, seconds = WAIT_SECONDS) => {
    while (!(await holds()) && nowMs / slowdown <= seconds * 1000) nowMs += 20
  }
  return { ids: [], patience: { until } } as unknown as Cluster
}

test.each([
  { lateMs: 4900, slowdown: 1, isInTime: true },
  { lateMs: 4900, slowdown: 4, isInTime: true },
  { lateMs: 5500, slowdown: 1, isInTime: false },
  { lateMs: 5500, slowdown: 4, isInTime: false },
])('a timer may be five seconds late: $lateMs ms, slowed by $slowdown', async ({ lateMs, slowdown, isInTime }) => {
  const hasWoken = () => performance.now() >= DUE_MS + lateMs
  expect(await wakesInTime(clusterWith(slowdown), hasWoken, DUE_MS)).toBe(isInTime)
})
