/**
 * Measures the time of a reset of the control API, and checks that resets leak nothing.
 *
 * Before each reset, the cluster gets records, a script and a lasting fault. Memory and handles are compared between the end of
 * the first fifth of the resets and the end of the last.
 */

import { setTimeout as pause } from 'node:timers/promises'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { startControl } from '../../test/support/control.ts'
import { count, median, print, program } from '../runner/program.ts'

const RESET_MS_MAX = 100
/** The optimising compiler keeps some data on the heap. Each leaked cluster would add its record of 100 kB. */
const GROWTH_BYTES_MAX = 3_000_000

const { resets, brokers } = program('control-resets', 'Resets a cluster through the control API.')
  .option('--resets <n>', 'how often', count, 1000)
  .option('--brokers <n>', 'the size of the cluster; only one broker has a time limit', count, 1)
  .parse()
  .opts<{ readonly resets: number; readonly brokers: number }>()

await using api = await startControl({ brokers })
const times: number[] = []
const usages: Awaited<ReturnType<typeof usage>>[] = []
for (let reset = 1; reset <= resets; reset++) {
  await api.ok('POST /v1/topics/orders/records', { records: [{ value: 'x'.repeat(100_000) }] })
  await api.ok('POST /v1/scripts', { api: 'Fetch', hold: true })
  await api.ok('POST /v1/faults', { fault: 'pause', broker: 1, forMs: 3_600_000 })
  const fromMs = performance.now()
  await api.ok('POST /v1/reset')
  times.push(performance.now() - fromMs)
  if (reset % Math.ceil(resets / 5) === 0) usages.push(await usage(reset))
}
print(`a reset takes ${median(times).toFixed(1)} ms in the median, and at most ${Math.max(...times).toFixed(1)} ms`)
const first = usages[0]!
const last = usages.at(-1)!
const leaks = last.bytes - first.bytes > GROWTH_BYTES_MAX || last.handles > 2 * first.handles
process.exitCode = leaks || (brokers === 1 && median(times) >= RESET_MS_MAX) ? 1 : 0

async function usage(reset: number) {
  setFlagsFromString('--expose-gc')
  // Buffers are freed after the collection that finds them unused.
  for (let round = 0; round < 2; round++) await pause(50, runInNewContext('gc')())
  const data = getHeapSpaceStatistics().filter((space) => !space.space_name.startsWith('code'))
  const bytes = data.reduce((sum, space) => sum + space.space_used_size, process.memoryUsage().arrayBuffers)
  const handles = process.getActiveResourcesInfo().length
  print(`after ${reset} resets: ${(bytes / 1e6).toFixed(2)} MB of objects and buffers, ${handles} handles`)
  return { bytes, handles }
}
