/** Describes what the leaders of share partitions do with records, and the acknowledgements that members get confirmed or refused. */

import type { DeliveredRange, SettleCause } from '../../broker/observe/queue-events.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { acknowledgeErrorOf } from '../model/queues/share-call.ts'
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

export const queueLines: Narration = {
  SharePartitionLoaded: ({ group, partition, startOffset, leaderEpoch, ranges }) => ({
    what: `loads the state of ${group} for ${partition} in epoch ${leaderEpoch}, with start offset ${startOffset} and ${describeRanges(ranges)} above it`,
    kind: 'decision',
    group,
    partition,
    offsets: [startOffset, Number.MAX_SAFE_INTEGER],
  }),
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
  }),
  ShareCallAnswered: ({ call, results }) =>
    partitionsIn(call.body.topics).flatMap(({ topicId, partitionIndex, acknowledgementBatches: batches }) => {
      const queue = [...call.acknowledged.keys()].find(({ key }) => key === `${topicId}/${partitionIndex}`)
      if (queue === undefined || batches.length === 0) return []
      const error = acknowledgeErrorOf(call, results.get(queue)) ?? errorCode.NONE
      const offsets = [batches[0]!.firstOffset, batches.at(-1)!.lastOffset + 1] as const
      const result = error === errorCode.NONE ? 'succeeds' : `fails with ${errorName(error)}`
      const what = `responds to ${call.body.memberId}: the acknowledgement of ${offsetRange(...offsets)} of ${queue.name} ${result}`
      return { what, kind: 'decision', group: queue.group, partition: queue.name, offsets } as const
    }),
  ShareStateDecided: ({ partition, id, operation, error, leaderEpoch }) => {
    const result = error === errorCode.NONE ? `in leader epoch ${leaderEpoch}` : `with ${errorName(error)}`
    return { what: `handles a request to ${operation} the share state ${id} ${result}`, kind: 'routine', partition }
  },
  ShareStatePruned: ({ partition, offset }) => ({
    what: `prunes ${partition} below offset ${offset}`,
    kind: 'decision',
    partition,
  }),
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
    return {
      what: describe(`${offsetRange(...offsets)} of ${partition}`, range),
      kind: 'decision',
      group,
      partition,
      offsets,
    }
  })
}
