import { errorCode } from '../../../protocol/errors.ts'
import { protocolRule } from '../invariant.ts'
import { atOffset, metadataFetchOf } from './metadata-batches.ts'

export const metadataFetches = protocolRule('S2 the quorum leader compares logs correctly', {
  statement:
    "The quorum leader serves only fetches of its epoch. It reports a divergence or offers a snapshot exactly if the follower's last record is not in its own log.",
  source: 'KIP-595; KIP-630',
  on: {
    FetchResponse: (_, { node, request, body }, model) => {
      const fetch = metadataFetchOf(request.body)
      const result = body.responses[0]?.partitions[0]
      if (fetch === undefined || result?.errorCode !== errorCode.NONE) return undefined
      const { fetchOffset: offset, lastFetchedEpoch, currentLeaderEpoch } = fetch
      const { leaderEpoch } = result.currentLeader
      if (leaderEpoch !== currentLeaderEpoch)
        return atOffset(offset, `node ${node} serves a fetch of epoch ${currentLeaderEpoch} in epoch ${leaderEpoch}`)
      const log = model.node(node).metadataLog
      if (
        offset <= log.startOffset ||
        !model.quorum.leads(node, currentLeaderEpoch) ||
        model.quorum.isChangingRole(node)
      )
        return undefined
      const isMatched = log.batchAt(offset - 1)?.header.leaderEpoch === lastFetchedEpoch
      const isServed = result.divergingEpoch.endOffset < 0 && result.snapshotId.endOffset < 0
      if (isMatched === isServed) return true
      const verb = isServed ? 'accepts' : 'rejects'
      const what = `a fetch of node ${request.client} at offset ${offset} after epoch ${lastFetchedEpoch}`
      return atOffset(
        offset,
        `node ${node} ${verb} ${what}, although its own log ${isMatched ? 'matches' : 'differs'} there`,
      )
    },
  },
})
