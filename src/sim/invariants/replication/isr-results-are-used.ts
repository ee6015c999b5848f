import { errorCode } from '../../../protocol/errors.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { FactOf } from '../../model/facts.ts'
import { checkEach, innerCheck } from '../invariant.ts'

type Body = FactOf<'AlterPartitionRequest'>['body']

/** The proposal is based on an older state of the partition, so its leader must wait for the metadata. */
const OUTDATED: readonly number[] = [errorCode.FENCED_LEADER_EPOCH, errorCode.INVALID_UPDATE_VERSION]

/**
 * The state has the proposals that the last response on each connection has committed or found outdated. A broker has one such request in flight and
 * gives up a connection together with its request, unless the controller changes. So another request on the same connection shows
 * that it got the response.
 */
export const isrResultsAreUsed = innerCheck<
  Map<number, { readonly request: SeenRequest; readonly keys: ReadonlySet<string> }>
>('S21 committed ISR changes are not repeated', {
  statement:
    'A leader that has received the new partition epoch for its ISR change, or has learned that its state is outdated, does not propose that change again.',
  source: 'KIP-497',
  initial: () => new Map(),
  on: {
    AlterPartitionResponse(committed, { request, body, isFromClient }) {
      if (isFromClient) return
      const results = body.topics.flatMap(({ topicId, partitions }) => partitions.map((one) => ({ topicId, ...one })))
      const isCommitted = ({ topicId, partitionIndex, partitionEpoch }: Proposal) =>
        results.some(
          (result) =>
            result.topicId === topicId &&
            result.partitionIndex === partitionIndex &&
            (result.errorCode === errorCode.NONE
              ? result.partitionEpoch > partitionEpoch
              : OUTDATED.includes(result.errorCode)),
        )
      const keys = new Set(proposalsIn(request.body).filter(isCommitted).map(keyOf))
      committed.set(request.connection, { request, keys })
    },
    AlterPartitionRequest(committed, { request, body }, { topicNames, quorum }) {
      const known = committed.get(request.connection)
      if (known === undefined || quorum.mayHaveAbandoned(known.request)) return undefined
      return checkEach(proposalsIn(body), (proposal) => {
        if (!known.keys.has(keyOf(proposal))) return true
        const partition = `${topicNames.get(proposal.topicId)}-${proposal.partitionIndex}`
        const message = `node ${body.brokerId} repeats its ISR change of ${partition} in partition epoch ${proposal.partitionEpoch}, although the controller has decided it`
        return { message, partition }
      })
    },
  },
})

type Proposal = ReturnType<typeof proposalsIn>[number]

function proposalsIn({ topics }: Body) {
  return topics.flatMap(({ topicId, partitions }) => partitions.map((partition) => ({ topicId, ...partition })))
}

function keyOf({ topicId, partitionIndex, partitionEpoch }: Proposal): string {
  return `${topicId}/${partitionIndex}/${partitionEpoch}`
}
