/** Describes what the leaders of share partitions do with records, and the acknowledgements that members get confirmed or refused. */

import type { DeliveredRange, SettleCause } from '../../broker/observe/queue-events.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Queue } from '../model/queues/queue.ts'
import { acknowledgeErrorOf, type ShareCall } from '../model/queues/share-call.ts'
import { describeRanges } from '../model/queues/share-state.ts'
import { partitionsIn } from '../model/queues/state-coordinators.ts'
import type { Line } from './entry.ts'
import { type Narration, offsetRange } from './narration.ts'

const CAUSES: Readonly<Record<SettleCause, (member: string | undefined) => string>> = {
  acknowledged: (member) => `as ${member} asked`,
  'lock-expired': (member) => `because the lock of ${member} expired`,
  'session-closed': (member) => `because the session of ${member} ended`,
  skipped: () => 'without a delivery',
}

/** By the id of their type. */
const ACKNOWLEDGEMENTS = ['skipping', 'accept', 'release', 'rejection', 'renewal']

export const queueLines: Narration = {
  SharePartitionLoaded: ({ group, partition, startOffset, stateEpoch, ranges }) => {
    const state = `state epoch ${stateEpoch}, start offset ${startOffset}, and ${describeRanges(ranges)} above it`
    return queueDecision(`loads the state of ${group} for ${partition}: ${state}`, group, partition)
  },
  SharePartitionUnloaded: ({ group, partition, error }) => {
    const cause = error === errorCode.NONE ? '' : `, because of ${errorName(error)}`
    return { what: `drops the state of ${group} for ${partition}${cause}`, group, partition, queue: partition }
  },
  ShareRecordsAcquired: (fact) =>
    linesOf(
      fact,
      (records, { deliveryCount }) =>
        `locks ${records} for ${fact.member} (delivery ${deliveryCount}, ${fact.lockMs} ms)`,
    ),
  ShareLocksRenewed: (fact) => linesOf(fact, (records) => `renews the lock of ${fact.member} on ${records}`),
  ShareRecordsSettled: (fact) =>
    linesOf(fact, (records, { state }) => `marks ${records} as ${state}, ${CAUSES[fact.cause](fact.member)}`),
  ShareStartMoved: ({ group, partition, startOffset }) => ({
    what: `moves the start offset of ${group} in ${partition} to ${startOffset}`,
    group,
    partition,
    queue: partition,
  }),
  ShareCallAnswered: ({ call, results }) =>
    [...call.acknowledged.keys()].flatMap((queue) => {
      const acknowledgement = acknowledgementIn(call, queue)
      if (acknowledgement === undefined) return []
      const error = acknowledgeErrorOf(call, results.get(queue)) ?? errorCode.NONE
      const write = call.acknowledged.get(queue)?.acknowledgement
      const early = write !== undefined && write.ended === undefined ? ', before its write has ended' : ''
      const result = error === errorCode.NONE ? `succeeds${early}` : `fails with ${errorName(error)}`
      const what = `responds to ${call.body.memberId}: ${acknowledgement.what} ${result}`
      return queueDecision(what, queue.group, queue.name, acknowledgement.offsets)
    }),
}

/** What a call acknowledges in one partition: `the accept and release of offsets 3 to 5 of jobs-0`. */
export function acknowledgementIn({ body }: ShareCall, queue: Queue) {
  const part = partitionsIn(body.topics).find(
    ({ topicId, partitionIndex }) => queue.key === `${topicId}/${partitionIndex}`,
  )
  const batches = part?.acknowledgementBatches ?? []
  if (batches.length === 0) return undefined
  const types = ACKNOWLEDGEMENTS.filter((_, id) => batches.some((one) => one.acknowledgeTypes.includes(id)))
  const offsets = [batches[0]!.firstOffset, batches.at(-1)!.lastOffset + 1] as const
  const names = types.join(' and ') || 'acknowledgement'
  return { what: `the ${names} of ${offsetRange(...offsets)} of ${queue.name}`, offsets }
}

/** A decision about a group's state in a partition. Without offsets, it concerns all records. */
export function queueDecision(what: string, group: string, queue: string, offsets?: Line['offsets']): Line {
  return { what, kind: 'decision', group, queue, partition: queue, ...(offsets && { offsets }) }
}

function linesOf<Range extends DeliveredRange>(
  {
    group,
    partition,
    ranges,
  }: { readonly group: string; readonly partition: string; readonly ranges: readonly Range[] },
  describe: (records: string, range: Range) => string,
): readonly Line[] {
  return ranges.map((range) => {
    const offsets = [range.firstOffset, range.lastOffset + 1] as const
    return queueDecision(describe(`${offsetRange(...offsets)} of ${partition}`, range), group, partition, offsets)
  })
}
