/**
 * Checks that `samsa bench compare` reports a broker that is slowed by 20 % as a regression, and an unchanged one as none.
 *
 * It measures one samsa broker three times. During the second benchmark, signals stop the broker's process for a fifth of the
 * time. Takes about three minutes, and needs a machine that does nothing else.
 */

import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ExitCode } from '../../src/cli/exit-codes.ts'
import { positiveMinutes } from '../../src/cli/option-values.ts'
import { benchBrokers, runBench, runSamsa } from '../runner/bench-runs.ts'
import { print, program } from '../runner/program.ts'

const STOPPED_SHARE = 0.2
const STOP_MS = 5

const { minutes } = program('bench-regression', 'Slows a broker by 20 %, and compares its benchmarks.')
  .option('--minutes <n>', 'the time limit of each benchmark', positiveMinutes, 1)
  .parse()
  .opts<{ readonly minutes: number }>()

const { brokers, directory } = await benchBrokers(['samsa'])
const { address, pid } = brokers[0]!
// At these points the broker is the limit, so its rate follows its time.
const points = ['--batch-bytes', '16k,128k', '--codecs', 'zstd,gzip']
const measure = (name: string) =>
  runBench(join(directory, name), ['--bootstrap', address, ...points, '--minutes', String(minutes), '--precision', '4'])
const compare = (name: string) => runSamsa(['bench', 'compare', join(directory, 'before'), join(directory, name)])

await measure('before')
const slowing = new AbortController()
const stoppedShare = slowDown(slowing.signal)
await measure('slowed')
slowing.abort()
print(`The broker was stopped for ${((await stoppedShare) * 100).toFixed(1)} % of the time.`)
await measure('unchanged')
const slowed = await compare('slowed')
const unchanged = await compare('unchanged')
print(`Exit codes: ${slowed} for the slowed broker, ${unchanged} for the unchanged one.`)
// Whether the noise lets the comparison decide depends on the machine.
const isNoRegression = unchanged === ExitCode.ok || unchanged === ExitCode.noProgress
process.exit(slowed === ExitCode.promiseBroken && isNoRegression ? 0 : 1)

/** Timers are late, so it measures each stop, and lets the broker run until the share is right again. */
async function slowDown(signal: AbortSignal): Promise<number> {
  const beganMs = performance.now()
  let stoppedMs = 0
  while (!signal.aborted) {
    const atMs = performance.now()
    process.kill(pid, 'SIGSTOP')
    await sleep(STOP_MS)
    process.kill(pid, 'SIGCONT')
    stoppedMs += performance.now() - atMs
    await sleep(Math.max(0, beganMs + stoppedMs / STOPPED_SHARE - performance.now()))
  }
  return stoppedMs / (performance.now() - beganMs)
}
