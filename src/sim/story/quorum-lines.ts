/** Describes a node's part in the quorum, and its registration as a broker. */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import type { Line } from './entry.ts'
import type { Narration } from './narration.ts'
import { directoryClause, flushedEnds } from './voter-lines.ts'

const partition = METADATA_PARTITION
const decision = (what: string): Line => ({ what, kind: 'decision', partition })

export const quorumLines: Narration = {
  QuorumRoleChanged: ({ role, epoch, leaderId }, { isCluster }) => {
    if (!isCluster) return undefined
    if (role === 'leader') return decision(`is leader in epoch ${epoch}`)
    return { what: `is ${role} in epoch ${epoch}${leaderId < 0 ? '' : `; node ${leaderId} leads`}`, partition }
  },
  VotePersisted: ({ epoch, votedFor }, { isCluster }) => {
    const what = `has persisted epoch ${epoch} and ${votedFor < 0 ? 'no vote' : `its vote for node ${votedFor}`}`
    return isCluster ? { what, kind: 'routine', partition } : undefined
  },
  VoteAnswered: ({ node, epoch, candidateId, isPreVote, isGranted, candidateLog }, model) => {
    if (!model.isCluster) return undefined
    const what = `${isGranted ? 'grants' : 'denies'} node ${candidateId} its ${isPreVote ? 'pre-vote' : 'vote'} in epoch ${epoch}${directoryClause(model, node, candidateId)}`
    if (isPreVote || !isGranted || candidateLog === undefined) return { what, kind: 'routine', partition }
    const { endOffset, batches } = model.node(node).metadataLog
    const own = `its own at ${endOffset} in epoch ${batches.at(-1)?.header.leaderEpoch ?? 0}`
    return decision(
      `${what} (the candidate's log ends at ${candidateLog.endOffset} in epoch ${candidateLog.epoch}, ${own})`,
    )
  },
  // Later moves of the same leader are described when their records are delivered.
  QuorumHighWatermarkMoved: ({ node, highWatermark }, model) => {
    const part = model.quorum.partOf(node)
    const committedEpoch = model.metadataBatches.at(-1)?.header.leaderEpoch ?? 0
    if (!model.isCluster || part?.role !== 'leader' || part.epoch <= committedEpoch) return undefined
    const what = `sets the first high watermark of its epoch ${part.epoch} to ${highWatermark} (${flushedEnds(model, node)})`
    return { ...decision(what), offsets: [highWatermark - 1, highWatermark] }
  },
  MetadataCommitted: ({ node, endOffset }, model) => {
    const start = model.metadata.endOffset
    if (endOffset <= start) {
      return { what: `learns that metadata is committed up to offset ${endOffset}`, kind: 'routine', partition }
    }
    const { batches } = model.node(node).metadataLog
    const epoch = batches.findLast(({ header }) => header.baseOffset < endOffset)?.header.leaderEpoch
    const what = `commits metadata up to offset ${endOffset}, last written in epoch ${epoch} (${flushedEnds(model, node)})`
    return { what, partition, offsets: [start, endOffset] }
  },
  ControllerElected: ({ epoch }) => ({ what: `is the active controller in epoch ${epoch}`, partition }),
  ControllerResigned: ({ epoch }) => decision(`is no longer the active controller of epoch ${epoch}`),
  SnapshotWritten: ({ endOffset }) => ({
    ...decision(`writes a metadata snapshot up to offset ${endOffset}`),
    offsets: [endOffset - 1, endOffset + 1],
  }),
  SnapshotLoaded: ({ endOffset }) => decision(`loads the metadata snapshot up to offset ${endOffset}`),
  BrokerRegistered: ({ brokerId, brokerEpoch }) => ({
    what: `is registered as broker ${brokerId} with epoch ${brokerEpoch}`,
    kind: 'routine',
  }),
  BrokerFencingChanged: ({ brokerId, isFenced }) => ({
    what: `learns that broker ${brokerId} is ${isFenced ? 'fenced' : 'unfenced'}`,
    kind: 'routine',
  }),
}
