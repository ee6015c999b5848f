/**
 * Checks that the cost of group operations grows no faster than the group.
 *
 * Every operation and periodic task runs on a group of 3 000 members and 300 topics, then with a tenth of the members, and then
 * with a tenth of the topics. The program fails if the time per member or per topic is more than twice that of the smaller group, or
 * if one event of a periodic task takes more than 100 ms. Each figure is the best of several runs, after a warm-up.
 */

import { type GroupSize, type Operation, runGroupOperations } from '../../test/support/broker/group-operations.ts'
import { count, print, program } from '../runner/program.ts'

const SCALE = 10
const RATIO_MAX = 2
const BLOCKING_MS_MAX = 100
/** Shorter times count as this, because the clock and the garbage collector blur them. */
const RESOLUTION_MS = 2

interface Cost {
  readonly ms: number
  /** The longest event of a periodic task. */
  readonly blockingMs: number | undefined
}

const { members, topics, runs, only } = program(
  'group-scale',
  'Checks that group operations grow no faster than the group.',
)
  .option('--members <count>', 'members of the large group', count, 3000)
  .option('--topics <count>', 'topics of the large group', count, 300)
  .option('--runs <count>', 'runs of each size', count, 3)
  .option('--only <kind>', 'classic, static, uniform, range, pattern or mixed', '')
  .parse()
  .opts<{ members: number; topics: number; runs: number; only: string }>()

const large = { members, topics, partitionsPerTopic: 10 }
await runGroupOperations(
  { ...large, members: Math.ceil(members / SCALE) },
  ({ run }) => run().then(() => undefined),
  only,
)
const ofLarge = await costsOf(large)
const ofFewerMembers = await costsOf({ ...large, members: Math.ceil(members / SCALE) })
const ofFewerTopics = await costsOf({ ...large, topics: Math.ceil(topics / SCALE) })

print(`${members} members, ${topics} topics; time per member and per topic, relative to a tenth of the size`)
print(row('operation', ['ms', 'per member', 'per topic', 'blocks ms']))
let failures = 0
for (const [name, { ms, blockingMs }] of ofLarge) {
  const ratios = [ofFewerMembers, ofFewerTopics].map(
    (small) => ms / SCALE / Math.max(small.get(name)!.ms, RESOLUTION_MS),
  )
  const fails = ratios.some((ratio) => ratio > RATIO_MAX) || (blockingMs ?? 0) > BLOCKING_MS_MAX
  if (fails) failures++
  print(
    row(name, [
      ms.toFixed(0),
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
  const measure = async (operation: Operation): Promise<void> => {
    const cost = await costOf(operation)
    const best = costs.get(operation.name) ?? cost
    const blockingMs = cost.blockingMs && Math.min(cost.blockingMs, best.blockingMs!)
    costs.set(operation.name, { ms: Math.min(cost.ms, best.ms), blockingMs })
  }
  for (let round = 0; round < runs; round++) await runGroupOperations(size, measure, only)
  return costs
}

async function costOf({ isPeriodic, broker, run }: Operation): Promise<Cost> {
  const { clock } = broker.topic.machine.world
  const { setTimer } = clock
  let longestMs = 0
  const timed = <T>(event: () => T): T => {
    const elapsedMs = stopwatch()
    const result = event()
    longestMs = Math.max(longestMs, elapsedMs())
    return result
  }
  if (isPeriodic) clock.setTimer = (delayUs, fire) => setTimer.call(clock, delayUs, () => timed(fire))
  const elapsedMs = stopwatch()
  await timed(run)
  clock.setTimer = setTimer
  return { ms: elapsedMs(), blockingMs: isPeriodic ? longestMs : undefined }
}

/** Measures the smaller of CPU time, which includes background threads, and elapsed time, which includes other processes. */
function stopwatch(): () => number {
  const cpu = process.cpuUsage()
  const startMs = performance.now()
  return () => {
    const { user, system } = process.cpuUsage(cpu)
    return Math.min((user + system) / 1000, performance.now() - startMs)
  }
}

function row(name: string, cells: readonly string[]): string {
  return `${name.padEnd(56)}${cells.map((cell) => cell.padStart(12)).join('')}`.trimEnd()
}
