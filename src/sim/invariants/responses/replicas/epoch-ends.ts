import { errorCode } from '../../../../protocol/errors.ts'
import type { FactOf } from '../../../model/facts.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkBetween, checkCode, checkEquals, firstViolation } from '../codes.ts'
import { Intervals } from '../intervals.ts'
import { endOfEpoch } from './log-queries.ts'
import { checkRouted, type Served } from './routing.ts'

export const epochEnds = protocolRule<Intervals>('S30 epoch ends', {
  statement:
    'A leader reports the offset at which the first later epoch begins in its log, or its log end for its own epoch.',
  source: 'KIP-101; KIP-279; KIP-320',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    OffsetForLeaderEpochRequest: (intervals, fact, model) => intervals.begin(model, fact, entriesOf(fact.body)),
    OffsetForLeaderEpochResponse(intervals, fact, model) {
      const results = fact.body.topics.flatMap(({ partitions }) => partitions)
      return checkEach(entriesOf(fact.request.body).entries(), ([at, entry]) => {
        const { errorCode: code = -1, leaderEpoch = -1, endOffset = -1 } = results[at] ?? {}
        return checkRouted(intervals, model, fact, { ...entry, code }, (served) =>
          code === errorCode.NONE
            ? checkEpochEnd(served, entry.leaderEpoch, { epoch: leaderEpoch, endOffset })
            : checkCode(served.what, code, []),
        )
      })
    },
  },
})

function entriesOf({ topics }: FactOf<'OffsetForLeaderEpochRequest'>['body']) {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map(({ partition: index, currentLeaderEpoch: currentEpoch, leaderEpoch }) => ({
      topic,
      index,
      currentEpoch,
      leaderEpoch,
    })),
  )
}

/** Checks the end of the `asked` epoch that a leader has returned. */
export function checkEpochEnd(
  { what, before }: Served,
  asked: number,
  { epoch, endOffset }: { readonly epoch: number; readonly endOffset: number },
): Outcome {
  const subject = `${what} and epoch ${asked}`
  if (asked < 0 || asked > before.leaderEpoch) return checkEquals(subject, [epoch, endOffset], [[-1, -1]])
  const { leastEpoch, mostEpoch, leastOffset, mostOffset } = endOfEpoch(before.replica, asked, before)
  return firstViolation(
    checkBetween(`${subject} returned the epoch`, epoch, leastEpoch, mostEpoch),
    checkBetween(
      `${subject} returned the end offset`,
      endOffset,
      Math.max(leastOffset, before.startOffset),
      mostOffset,
    ),
  )
}
