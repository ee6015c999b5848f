/**
 * S2, whom a follower copies: the leader of the epoch that it is in. Every batch that a node appends to its metadata log, and did not
 * make as the leader, was sent to it by that leader, in answer to a fetch of that epoch.
 *
 * What a leader of before has answered may arrive while the node follows another one. Mostly it says the same, so that no comparison
 * of logs finds it; where it does not, committed records are cut off. Sources: KIP-595 (`currentLeaderEpoch`), Raft §5.3.
 */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import { BATCH_HEADER_BYTES } from '../../../protocol/record-batch.ts'
import type { ClusterInvariant } from './cluster-invariant.ts'

/** Records that a node was sent. */
interface Sent {
  readonly leader: number
  /** In which the node asked. */
  readonly epoch: number
  /** From which offset on. */
  readonly offset: number
}

/** A node has one fetch under way; what it has given up may still be answered. */
const SENT_MAX = 8

export function copiedFromTheLeader(): ClusterInvariant {
  const sentTo = new Map<number, Sent[]>()
  return {
    name: 'S2 followers copy their leader',
    source: 'KIP-595; Raft §5.3',
    onResponse(_judged, { request, body }) {
      if (request.api.name !== 'Fetch') return
      const [asked] = (request.body as FetchRequest).topics[0]?.partitions ?? []
      const records = (body as FetchResponse).responses[0]?.partitions[0]?.records
      if (asked === undefined || records == null || records.length < BATCH_HEADER_BYTES) return
      const sent = sentTo.get(request.client) ?? []
      sentTo.set(request.client, [
        ...sent.slice(1 - SENT_MAX),
        { leader: request.server, epoch: asked.currentLeaderEpoch, offset: asked.fetchOffset },
      ])
    },
    onEvent(judged, node, event) {
      if (event.type !== 'BatchAppended' || event.partition !== METADATA_DIRECTORY) return
      const part = judged.quorum.partOf(node)
      if (part === undefined || part.role === 'leader') return
      const isFromLeader = (sentTo.get(node) ?? []).some(
        ({ leader, epoch, offset }) => leader === part.leaderId && epoch === part.epoch && offset <= event.baseOffset,
      )
      if (isFromLeader) return
      judged.broken(
        `node ${node}, which follows node ${part.leaderId} in epoch ${part.epoch}, appends offset ${event.baseOffset} to its metadata log, but received it from a different leader`,
        { partition: METADATA_DIRECTORY, offset: event.baseOffset },
      )
    },
  }
}
