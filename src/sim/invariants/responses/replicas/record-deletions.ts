import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { hasPolicy } from '../../../model/metadata/settings.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkCode, isExpected, isInternalName } from '../codes.ts'
import { Intervals } from '../intervals.ts'
import { checkRouted, type Served } from './routing.ts'

/** The offset that stands for the high watermark. */
const HIGH_WATERMARK = -1

export const recordDeletions = protocolRule<Intervals>('S30 record deletions', {
  statement:
    'DeleteRecords is refused exactly if its offset is above the high watermark, or the topic is internal or only compacted.',
  source: 'KIP-107',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    DeleteRecordsRequest: (intervals, fact, model) => intervals.begin(model, fact, entriesOf(fact.body)),
    DeleteRecordsResponse(intervals, fact, model) {
      const results = fact.body.topics.flatMap(({ partitions }) => partitions)
      return checkEach(entriesOf(fact.request.body).entries(), ([at, entry]) => {
        const code = results[at]?.errorCode ?? -1
        const invalid = codesIf({ INVALID_TOPIC_EXCEPTION: isInternalName(entry.topic) })
        return checkRouted(intervals, model, fact, { ...entry, code, invalid }, (served) =>
          checkDeletion(served, entry.offset, code),
        )
      })
    },
  },
})

function entriesOf({ topics }: FactOf<'DeleteRecordsRequest'>['body']) {
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: index, offset }) => ({ topic, index, offset })),
  )
}

function checkDeletion({ what, before, states }: Served, offset: number, code: number): Outcome {
  const { replica } = before
  // The policy may have changed and changed back during a long wait.
  if (states.length > 2 && replica.mayBeCompacted) return undefined
  const refusals = [...before.configs, ...replica.recentConfigs].flatMap((config) =>
    [before.highWatermark, replica.highWatermark].map((highWatermark) =>
      codesIf({
        POLICY_VIOLATION: hasPolicy(config, 'compact') && !hasPolicy(config, 'delete'),
        OFFSET_OUT_OF_RANGE: offset < HIGH_WATERMARK || offset > highWatermark,
      }),
    ),
  )
  // A time-out means that the leader has accepted the deletion and waited for its followers.
  const result = code === errorCode.REQUEST_TIMED_OUT ? errorCode.NONE : code
  return checkCode(
    `${what} and offset ${offset}`,
    result,
    refusals.find((one) => isExpected(result, one)) ?? refusals.at(-1)!,
  )
}
