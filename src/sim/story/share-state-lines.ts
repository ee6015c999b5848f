/** Describes what share coordinators are asked, and what they store and prune. */

import { DELETED } from '../../broker/coordinator/share-state-client.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { ShareRecord } from '../../protocol/share-records/table.ts'
import { counted } from '../../render/figures.ts'
import type { FactOf } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Queue } from '../model/queues/queue.ts'
import { describeBatches, type StateBatch } from '../model/queues/share-state.ts'
import type { StateCall, StateTerm } from '../model/queues/state-term.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'
import { acknowledgementIn, queueDecision } from './queue-lines.ts'

/** A line lists at most this many ranges of offsets. */
const BATCHES_MAX = 6

export const shareStateLines: Narration = {
  ShareStateWritten: ({ term, call }) => {
    const { queue, records, operation } = call
    const first = records[0]
    if (first === undefined) return undefined
    const batches = records.flatMap(({ record }) => record.value?.stateBatches ?? [])
    const line = storedLine(term, queue, first, batches)
    if (call.errors.length > 0) return { ...line, what: `${line.what}, on ${requestOf(call)}` }
    // A reset or a deletion destroys what the group has done.
    if (operation === 'initialize' || operation === 'delete')
      return { ...line, kind: call.before ? 'cause' : 'decision' }
    return batches.length === 0 ? { ...line, kind: 'routine' } : line
  },
  ShareStateRewritten: (fact) => storedLine(fact.term, fact.queue, fact, fact.record.value?.stateBatches ?? []),
  ShareStateCallAnswered: ({ call, result }) => {
    const { group, name } = call.queue
    const code = result?.errorCode ?? errorCode.NONE
    const outcome = code === errorCode.NONE ? 'success' : errorName(code)
    const line = queueDecision(`responds with ${outcome} to ${requestOf(call)} for ${group} and ${name}`, group, name)
    return { ...line, kind: 'routine' }
  },
  ShareStatePruned: ({ partition, offset }) => ({
    what: `prunes ${partition} below offset ${offset}`,
    kind: 'decision',
    partition,
  }),
}

/** A request has a line only if it violates an invariant, because its effect has one. */
export function stateRequestLine({ call }: FactOf<'ShareStateCallStarted'>, { nodes, queues }: Model): Line {
  const { queue, asked } = call
  const calls = nodes.flatMap(({ id }) => [...queues.leaderAt(id).calls.values()])
  const cause = calls.findLast((one) => acknowledgementIn(one, queue) !== undefined)
  const after = cause ? `, after ${acknowledgementIn(cause, queue)!.what} by ${cause.body.memberId}` : ''
  const batches = call.operation === 'write' ? `: ${someOf(asked.stateBatches)}` : ''
  return queueDecision(
    `receives ${requestOf(call)} for ${queue.group} and ${queue.name}${batches}${after}`,
    queue.group,
    queue.name,
  )
}

/** A write that the log of a share coordinator has refused. */
export function failedWriteLine({ partition, error }: FactOf<'CoordinatorWrote'>, model: Model): Line | undefined {
  const call = model.queues.coordinators.writing
  if (call?.term?.replica.name !== partition || error === errorCode.NONE) return undefined
  const { group, name } = call.queue
  const ranges = counted(call.asked.stateBatches?.length ?? 0, 'range')
  return queueDecision(`fails with ${errorName(error)} to store ${ranges} of ${group} for ${name}`, group, name)
}

function storedLine(
  { replica }: StateTerm,
  { group, name }: Queue,
  { record: { type, value }, offset }: { readonly record: ShareRecord; readonly offset: number },
  batches: readonly StateBatch[],
): Line {
  const where = `of ${group} for ${name} at offset ${offset} of ${replica.name}`
  const epoch = value !== null && 'stateEpoch' in value ? ` in state epoch ${value.stateEpoch}` : ''
  const what =
    value === null || value.startOffset === DELETED
      ? `appends the deletion ${where}${epoch}`
      : `appends ${type === 'ShareSnapshot' ? 'a snapshot' : 'an update'} ${where}${epoch}: start offset ${value.startOffset}, and ${someOf(batches)} above it`
  // A snapshot replaces the states of all records.
  const isPartial = type === 'ShareUpdate' && batches.length > 0
  const offsets = isPartial ? ([batches[0]!.firstOffset, batches.at(-1)!.lastOffset + 1] as const) : undefined
  return { ...queueDecision(what, group, name, offsets), mentions: [replica.name] }
}

function requestOf({ operation, asked: { stateEpoch, startOffset } }: StateCall): string {
  const verb = operation === 'initialize' && startOffset === DELETED ? 'delete' : operation
  return `a request to ${verb}${stateEpoch === undefined ? '' : ` in state epoch ${stateEpoch}`}`
}

function someOf(batches: readonly StateBatch[]): string {
  return describeBatches(batches.slice(0, BATCHES_MAX)) + (batches.length > BATCHES_MAX ? ', …' : '')
}
