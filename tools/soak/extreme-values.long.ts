/**
 * Sends a million well-formed requests with extreme values to simulated clusters that restart now and then.
 *
 * Covers every served API and version on both listeners, in sequences that use real topics, members, epochs and producer
 * ids. Fails if a node crashes, hangs or does not restart, or if an API never succeeds. Takes about four minutes.
 */

import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'
import { EPISODE_REQUESTS, runEpisode } from './extremes/episode.ts'
import { Tally } from './extremes/tally.ts'

const FAILURES_PRINTED = 10

const options = program('extreme-values', 'Sends well-formed requests with extreme values to simulated clusters.')
  .option('--requests <n>', `how many, in episodes of ${EPISODE_REQUESTS}`, count, 1_000_000)
  .option('--seed <seed>', 'the seed of the first episode; the others follow it', seed, 1)
  .parse()
  .opts<{ readonly requests: number; readonly seed: number }>()

endWhenInterrupted()
const tally = new Tally()
const episodes = Math.ceil(options.requests / EPISODE_REQUESTS)
const failedSeeds: number[] = []
for (let episode = 0; episode < episodes; episode++) {
  const failure = await runEpisode(options.seed + episode, tally)
  if (failure !== undefined && failedSeeds.push(options.seed + episode) <= FAILURES_PRINTED) print(failure)
  if (episode % 50 === 49) process.stderr.write(`${tally.requests} requests, ${failedSeeds.length} failures\n`)
}

const row = (name: string, cells: readonly (string | number)[]): void =>
  print(name.padEnd(40) + cells.map((cell) => String(cell).padStart(15)).join(''))
row('listener and API', ['sent', 'with extremes', 'succeeded', 'with extremes', 'no response'])
for (const api of tally.apis.values()) {
  row(api.name, [api.sent, api.withExtremes, api.succeeded, api.succeededWithExtremes, api.unanswered])
}
// One episode is too short to reach everything.
const gaps = episodes < 50 ? [] : tally.gaps()
for (const gap of gaps) print(`Not covered: ${gap}`)
if (failedSeeds.length > 0) print(`Repeat a failure with --requests 1 --seed SEED. Failed: ${failedSeeds.join(', ')}`)
const { user, system } = process.cpuUsage()
print(
  `${tally.requests} requests, ${tally.storedRecords} stored records, ${tally.restarts} restarts, ` +
    `${failedSeeds.length} of ${episodes} episodes failed; ${Math.round((user + system) / 1e6)} s of CPU`,
)
process.exitCode = failedSeeds.length + gaps.length === 0 ? 0 : 1
