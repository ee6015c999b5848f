import { errorCode } from '../../../../protocol/errors.ts'
import { protocolRule } from '../../invariant.ts'
import { checkBetween, checkCode, checkEquals, firstViolation } from '../codes.ts'

export const describedQuorum = protocolRule('S31 described quorum', {
  statement: 'DescribeQuorum names the leader of its epoch, all voters, and a high watermark that is committed.',
  source: 'KIP-595; KIP-836',
  on: {
    DescribeQuorumResponse(_, { request, body, isFromClient }, model) {
      const partition = body.topics[0]?.partitions[0]
      if (!isFromClient || partition === undefined || partition.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER)
        return undefined
      const isOfQuorum = request.body.topics[0]?.topicName === '__cluster_metadata'
      if (!isOfQuorum || partition.errorCode !== errorCode.NONE) {
        return checkCode(
          'DescribeQuorum',
          partition.errorCode,
          isOfQuorum ? [] : [errorCode.UNKNOWN_TOPIC_OR_PARTITION],
        )
      }
      const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = partition
      const ascending = (ids: readonly number[]) => ids.toSorted((a, b) => a - b)
      const leaderEnd = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? -1
      const furthest = Math.max(...[...currentVoters, ...observers].map(({ logEndOffset }) => logEndOffset))
      return firstViolation(
        checkEquals(`DescribeQuorum, as the leader of epoch ${leaderEpoch},`, leaderId, [
          model.quorum.leaderOf(leaderEpoch),
        ]),
        checkEquals('DescribeQuorum, as voters,', ascending(currentVoters.map(({ replicaId }) => replicaId)), [
          ascending(model.voters),
        ]),
        checkBetween(
          'DescribeQuorum returned the high watermark',
          highWatermark,
          -1,
          Math.min(leaderEnd, model.quorum.highWatermark),
        ),
        checkBetween('DescribeQuorum returned a replica with the log end', furthest, 0, leaderEnd),
      )
    },
  },
})
