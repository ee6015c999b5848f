/**
 * Sends ten million mutated frames to a broker that also serves a healthy client.
 *
 * Meanwhile the broker holds 5 000 idle connections, half-open ones, and clients that do not read. Fails if the broker
 * crashes, if memory or waiting time exceeds its limit, or if the healthy client is not served. After 30 minutes
 * (`--minutes`) it stops and reports what it has done.
 */

/// <reference path="../../src/cli/cli-progress.d.ts" />

import { SingleBar } from 'cli-progress'
import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'
import type { AttackTally } from './hostile/attack.ts'
import { besiege, type SiegeReport } from './hostile/siege.ts'

const MB = 1_000_000

interface Options {
  readonly frames: number
  readonly seed: number
  readonly minutes: number
  readonly idle: number
}

const options = program('hostile-frames', 'Sends mutated frames to a broker that serves a healthy client meanwhile.')
  .option('--frames <n>', 'number of frames', count, 10_000_000)
  .option('--seed <seed>', 'seed of the random generator', seed, 1)
  .option('--minutes <m>', 'stop after this time, even if frames are left', count, 30)
  .option('--idle <n>', 'number of idle connections', count, 5000)
  .parse()
  .opts<Options>()
const { frames } = options

endWhenInterrupted()
const bar = new SingleBar({
  format: '{bar} {value}/{total} frames  {tally}',
  stream: process.stderr,
  barsize: 30,
  hideCursor: true,
  noTTYOutput: true,
  notTTYSchedule: 15_000,
  fps: 4,
})
bar.start(frames, 0, { tally: '' })
const report = await besiege({
  seed: options.seed,
  frames,
  minutesMax: options.minutes,
  idle: options.idle,
  halfOpen: 300,
  slowReaders: 100,
  plentyBytes: 60 * MB,
  residentBytesMax: 700 * MB,
  latencyMsMax: 5000,
  onProgress: (tally, residentBytes) =>
    bar.update(tally.frames, { tally: `${Math.round(residentBytes / MB)} MB, ${counts(tally)}` }),
})
bar.update(report.tally.frames)
bar.stop()
tell(report)
process.exitCode = report.wrong.length === 0 ? 0 : 1

function tell({
  tally,
  seconds,
  cpuMs,
  residentBytes,
  latencyMs,
  silentMs,
  besiegersLeft,
  logBytes,
  wrong,
}: SiegeReport): void {
  const { idle, first, max, last } = residentBytes
  print(
    `${tally.frames} frames of seed ${options.seed} in ${Math.round(seconds)} s: ${Math.round(tally.frames / seconds)} a second`,
  )
  print(`  ${Math.round((cpuMs * 1000) / Math.max(tally.frames, 1))} µs of the broker's processor time for each`)
  print(`  ${counts(tally)}`)
  for (const [name, count] of [...tally.byMutation].sort((a, b) => b[1] - a[1])) print(`  ${count} ${name}`)
  print(
    `resident memory: ${mb(idle)} at rest, ${mb(first)} with everybody there, at most ${mb(max)}, ${mb(last)} at the end`,
  )
  print(
    `healthy client: ${latencyMs.count} acknowledgements, median ${latencyMs.p50} ms, p99 ${latencyMs.p99} ms, longest ${latencyMs.longest} ms; without a record to read for ${silentMs} ms at most`,
  )
  print(`${besiegersLeft} of the idle, half-open and slow connections are left; the broker logged ${mb(logBytes)}`)
  for (const line of wrong) print(`WRONG: ${line}`)
  print(wrong.length === 0 ? 'passed' : 'failed')
}

function counts({ answers, connections, ended, held }: AttackTally): string {
  return `${answers} answers, ${connections} connections, ${ended} ended by the broker, ${held} given up`
}

function mb(bytes: number): string {
  return `${(bytes / MB).toFixed(1)} MB`
}
