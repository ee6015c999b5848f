/** The round in which a process starts with more records than one poll returns, and is killed after its first commit of any. */

import { counted } from '../../../../render/figures.ts'
import { groupBy } from '../../../../world/maps.ts'
import type { Input } from '../ledger.ts'
import type { Trap } from '../sites/sites.ts'
import type { Round } from './round.ts'

/** The service gets this many ms for each record of `--backlog`, but at least that many for all. A slower one gets fewer records. */
const WORK_MS = { each: 35, min: 20_000 } as const
/** The first measurement of its speed has this many inputs, and each further one has so many times more. */
const PROBE = { inputs: 10, growth: 5 } as const
/** The most text of samples in one backlog, for each record of `--backlog`. */
const CHARACTERS_EACH = 10_000

export async function killInBacklog(round: Round): Promise<void> {
  const { service, program } = round
  const { activity, processes } = program
  const count = await affordableCount(round)
  processes.kill(true)
  const inputs = await service.feed(count)
  const written = inputs.filter(({ place }) => place !== undefined)
  const records = Math.max(0, ...[...groupBy(written, ({ topic }) => topic).values()].map(({ length }) => length))
  // A client may first commit its old position again, or inputs from before the backlog.
  const when = () => activity.shareGroups.size > 0 || inputs.some(activity.isInLastCommit)
  const onSprung = ({ options: { site } }: Trap): void => {
    const what = `it is executed in a backlog of ${counted(records, 'record')}, and its response is lost`
    round.faults.push({ kind: 'backlog', records }, { kind: 'process-kill' })
    service.timeline.add(activity.actorOf(1), `${site}: ${what}`, 'fault')
    processes.kill(true)
    round.end('drop')
  }
  for (const { kind, site } of program.sites) if (kind === 'commit') round.arm({ site, of: 'response', when, onSprung })
  processes.endFaults()
  const isCommitted = await round.awaitCommits(inputs, () => round.isOver, service.test.patienceMs + workMsOf(round))
  if (round.faults.length > 0) return
  if (isCommitted) round.exclusion = 'another service has committed the backlog'
  else round.note = 'the fault never took effect, because the service committed nothing of its backlog'
}

function workMsOf({ service: { test } }: Round): number {
  return Math.max(WORK_MS.min, WORK_MS.each * test.backlogRecords)
}

/**
 * How many inputs of all samples the service can handle in its time. A slow probe may be due to a delay that does not grow with the
 * inputs, such as the interval of a poll, so larger probes follow as long as they are safe.
 */
async function affordableCount(round: Round): Promise<number> {
  const wanted = wantedCount(round)
  const workMs = workMsOf(round)
  for (let count = PROBE.inputs; count < wanted; count *= PROBE.growth) {
    const safe = Math.floor((count * workMs) / Math.max(1, await timeMsFor(round, count, workMs)))
    if (safe >= wanted) break
    if (safe < count * PROBE.growth) return Math.max(count, safe)
  }
  return wanted
}

function wantedCount({ service: { test, feeder, ledger }, planned }: Round): number {
  const { lines } = test.sources.find(({ to }) => to === planned.subject)!.sample
  const all = test.sources.flatMap(({ sample }) => sample.lines)
  const characters = all.reduce((sum, { recordFor }) => sum + recordFor(ledger.nextNumber).json.length, 0)
  const passes = test.backlogRecords * Math.min(1 / lines.length, CHARACTERS_EACH / characters)
  return Math.ceil(passes) * feeder.lineCount
}

/**
 * In real time, which the service's session timeout follows too. Effects show the end of the work better than commits, which may come
 * long before or after it.
 */
async function timeMsFor(round: Round, count: number, withinMs: number): Promise<number> {
  const { service } = round
  const { timeline, effects, test } = service
  const { judge } = effects
  const beganMs = timeline.nowMs
  const inputs = await service.feed(count)
  const needsCommit = judge.compared.length === 0 || test.check !== undefined
  const isDone = (input: Input) => !effects.differs(input) && (!needsCommit || effects.isCommitted(input))
  await round.until(withinMs, () => inputs.every(isDone) && (judge.hasExactTotals || inputs.every(effects.isCommitted)))
  return timeline.nowMs - beganMs
}
