/**
 * What Vote, BeginQuorumEpoch and EndQuorumEpoch have in common. A valid request goes to the quorum, and its response
 * has the one metadata partition. A request for another cluster or partition gets a top-level error and never reaches
 * the quorum.
 */

import { METADATA_TOPIC } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { VoteResponse } from '../../protocol/messages/52-vote.ts'
import type { PeerAnswer } from '../quorum/raft/raft-events.ts'
import type { ParsedRequest } from '../quorum/raft-wire.ts'
import type { Services } from './services.ts'

/**
 * Epochs are 32-bit and never decrease, so a voter that adopted the largest one could never hold another election. Beyond
 * half of the range, a request may therefore raise the epoch only by a small step.
 */
const TRUSTED_EPOCH_MAX = 2 ** 30
const EPOCH_JUMP_MAX = 1000

/** Passes the request to the quorum. `rest` returns the partition fields that are specific to the API. */
export function askQuorum<Rest extends object>(
  { quorum, voters }: Services,
  { apiVersion, understood }: { readonly apiVersion: number; readonly understood: ParsedRequest },
  rest: (answered: PeerAnswer) => Rest,
  answer: (response: QuorumResponse<Rest>) => void,
): void {
  if ('error' in understood) return answer({ errorCode: understood.error, topics: [] })
  if (understood.request.epoch > Math.max(TRUSTED_EPOCH_MAX, quorum.leader.epoch + EPOCH_JUMP_MAX)) {
    return answer({ errorCode: errorCode.INVALID_REQUEST, topics: [] })
  }
  quorum.handle(understood.request, 0, (answered) => {
    const { error, leaderId, epoch } = answered
    const partition = { partitionIndex: 0, errorCode: error, leaderId, leaderEpoch: epoch, ...rest(answered) }
    const isDynamic = quorum.voterSet.directories !== undefined
    const nodeEndpoints = isDynamic && apiVersion >= 1 ? voters.nodeEndpoints(leaderId) : []
    answer({
      errorCode: errorCode.NONE,
      nodeEndpoints,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
    })
  })
}

interface QuorumResponse<Rest> {
  readonly errorCode: number
  readonly nodeEndpoints?: VoteResponse['nodeEndpoints']
  readonly topics: readonly { readonly topicName: string; readonly partitions: readonly (QuorumPartition & Rest)[] }[]
}

interface QuorumPartition {
  readonly partitionIndex: number
  readonly errorCode: number
  readonly leaderId: number
  readonly leaderEpoch: number
}
