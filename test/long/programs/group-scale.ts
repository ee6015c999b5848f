/**
 * Checks that the cost of group operations grows no faster than the group.
 *
 * Every operation and periodic task runs on a group of 3 000 members and 300 topics, then with a tenth of the members, and then
 * with a tenth of the topics. The program fails if the CPU time per member or per topic is more than twice that of the smaller group,
 * or if one event of a periodic task takes more than 100 ms. Each figure is the best of several runs.
 */

import { type GroupSize, runGroupOperations } from '../../unit/broker/groups/group-operations.ts'
import { count, print, program } from './program.ts'

const SCALE = 10
const RATIO_MAX = 2
const BLOCKING_MS_MAX = 100
/** Shorter times count as this, because the clock and the garbage collector blur them. */
const RESOLUTION_MS = 1

interface Cost {
  readonly cpuMs: number
  /** The longest event of a periodic task. */
  readonly blockingMs: number | undefined
}

const { members, topics, runs } = program('group-scale', 'Checks that group operations grow no faster than the group.')
  .option('--members <count>', 'members of the large group', count, 3000)
  .option('--topics <count>', 'topics of the large group', count, 300)
  .option('--runs <count>', 'runs of each size', count, 2)
  .parse()
  .opts<{ members: number; topics: number; runs: number }>()

const large = { members, topics, partitionsPerTopic: 10 }
// The large group runs first, so that the compiler has warmed up before the short runs.
const ofLarge = await costsOf(large)
const ofFewerMembers = await costsOf({ ...large, members: Math.ceil(members / SCALE) })
const ofFewerTopics = await costsOf({ ...large, topics: Math.ceil(topics / SCALE) })

print(`${members} members, ${topics} topics; time per member and per topic, relative to a tenth of the size`)
print(row('operation', ['CPU ms', 'per member', 'per topic', 'blocks ms']))
let failures = 0
for (const [name, { cpuMs, blockingMs }] of ofLarge) {
  const ratios = [ofFewerMembers, ofFewerTopics].map(
    (small) => cpuMs / SCALE / Math.max(small.get(name)!.cpuMs, RESOLUTION_MS),
  )
  const fails = ratios.some((ratio) => ratio > RATIO_MAX) || (blockingMs ?? 0) > BLOCKING_MS_MAX
  if (fails) failures++
  print(
    row(name, [
      cpuMs.toFixed(0),
      ...ratios.map((ratio) => ratio.toFixed(2)),
      blockingMs?.toFixed(1) ?? '',
      fails ? 'FAILED' : '',
    ]),
  )
}
print(
  failures === 0
    ? `All ${ofLarge.size} operations are within the limits.`
    : `${failures} operations exceed the limits.`,
)
process.exitCode = failures === 0 ? 0 : 1

async function costsOf(size: GroupSize): Promise<ReadonlyMap<string, Cost>> {
  const costs = new Map<string, Cost>()
  for (let round = 0; round < runs; round++) {
    await runGroupOperations(size, async ({ name, isPeriodic, broker, run }) => {
      const { clock } = broker.topic.machine.world
      const setTimer = clock.setTimer
      let longestMs = 0
      const timed = <T>(event: () => T): T => {
        const startMs = cpuTimeMs()
        const result = event()
        longestMs = Math.max(longestMs, cpuTimeMs() - startMs)
        return result
      }
      if (isPeriodic) clock.setTimer = (delayUs, fire) => setTimer.call(clock, delayUs, () => timed(fire))
      const startMs = cpuTimeMs()
      await timed(run)
      const best = costs.get(name)
      const cpuMs = Math.min(cpuTimeMs() - startMs, best?.cpuMs ?? Number.POSITIVE_INFINITY)
      costs.set(name, {
        cpuMs,
        blockingMs: isPeriodic ? Math.min(longestMs, best?.blockingMs ?? longestMs) : undefined,
      })
      clock.setTimer = setTimer
    })
  }
  return costs
}

function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

function row(name: string, cells: readonly string[]): string {
  return `${name.padEnd(56)}${cells.map((cell) => cell.padStart(12)).join('')}`.trimEnd()
}
