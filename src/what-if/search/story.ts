/** Selects the few lines of a timeline that explain a harm. */

import { OFFSETS_TOPIC } from '../../protocol/constants.ts'
import type { Plan } from '../../sim/plan/plan.ts'
import { CONSUMERS, isStop, type Question } from '../../sim/plan/what-if.ts'
import type { Effects } from '../../sim/programs/what-if/effects.ts'
import { COMMITTED, HANDLED, HANDLES, RETRIES } from '../../sim/programs/what-if/ledger.ts'
import type { RunEntry } from '../../sim/run/verdict.ts'
import { isOfTiming } from './disruptions.ts'
import { TOPIC } from './plan-of.ts'

/** Besides the faults, a story has at most so many lines about the record, and so many others. */
const OF_RECORD_MAX = 4
const OTHERS_MAX = 5
/** Requests that are in flight at the first fault began at most this long before it. */
const LEAD_US = 100_000

const isByConsumer = ({ who }: RunEntry): boolean => CONSUMERS.some((name) => name === who)

/** The story of the plan's question. Without that harm, it shows how the first partition and its consumer got through the incident. */
export function storyOfHarm(plan: Plan, effects: Effects | undefined, all: readonly RunEntry[]): readonly RunEntry[] {
  const { question = 'readsStop' } = plan.whatIf!
  const harm = effects?.harms[question]
  const { partition = 0, records = [], untilUs = Infinity } = harm ?? {}
  const timeline = all.filter((entry) => entry.who !== 'verdict' && !isOfTiming(entry))
  const faults = timeline.filter(({ fault }) => fault !== undefined)
  const named = new RegExp(`record (${records.join('|')})\\b`)
  const ofRecord = timeline.filter(
    (entry) =>
      records.length > 0 &&
      named.test(entry.what) &&
      (question === 'lost' || isOfConsumers(question) || !isByConsumer(entry)),
  )
  const fromUs = faults[0]?.atUs ?? timeline.find(({ what }) => what.startsWith(HANDLED))?.atUs ?? 0
  const causes = timeline.filter(
    (entry) =>
      entry.atUs >= fromUs - LEAD_US && entry.atUs <= untilUs && isCause(entry, question, `${TOPIC}-${partition}`),
  )
  const distinct = causes.filter(
    ({ who, what }, at) => causes.findIndex((each) => each.who === who && each.what === what) === at,
  )
  // A loss ends with the step that destroys the record.
  const last = question === 'lost' ? distinct.findIndex(({ type }) => type === 'LogTruncated') : -1
  const others =
    last < 0 ? distinct.slice(0, OTHERS_MAX) : [...distinct.slice(0, Math.min(last, OTHERS_MAX - 1)), distinct[last]!]
  const shown = new Set([...faults, ...ofRecord.slice(0, OF_RECORD_MAX), ...others])
  return timeline
    .filter((entry) => shown.has(entry))
    .map((entry) => (entry.fault === undefined ? entry : { ...entry, what: withRoles(entry.what, plan) }))
}

/** Adds to each node in the line of a fault the roles that it had at the start. */
function withRoles(line: string, { nodes, whatIf }: Plan): string {
  const { [TOPIC]: topic = [], [OFFSETS_TOPIC]: offsets = [] } = whatIf!.placement
  const named = (digit: string): string => {
    const node = Number(digit)
    const roles = [
      topic.includes(node) && (node === topic[0] ? 'leader' : 'follower'),
      node === offsets[0] && 'coordinator',
      nodes.some(({ id, roles: own }) => id === node && own.includes('controller')) && 'controller',
    ].filter((role) => role !== false)
    return `${node} (${roles.join(' and ') || 'broker'})`
  }
  return line.replace(/\bnodes?[ -]\d(, \d)*\b/g, (list) => list.replace(/\d/g, named))
}

function isOfConsumers(question: Question): boolean {
  return question === 'skipped' || question === 'handledTwice' || question === 'readsStop'
}

function isCause(entry: RunEntry, question: Question, partition: string): boolean {
  const { what, type, kind } = entry
  if (isByConsumer(entry)) {
    const isRoutine = [HANDLES, HANDLED, ...(question === 'skipped' ? [] : [COMMITTED])].some((start) =>
      what.startsWith(start),
    )
    return isOfConsumers(question) && !isRoutine && what.includes(partition)
  }
  if (what.startsWith(RETRIES)) return question === 'storedTwice' || question === 'reordered'
  if (entry.partition !== partition) return false
  const isRefusal = isStop(question) && what.includes('NOT_ENOUGH_REPLICAS')
  return type === 'Partition' || type === 'LogTruncated' || kind === 'cause' || isRefusal
}
