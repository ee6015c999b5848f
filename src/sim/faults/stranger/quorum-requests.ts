/** Requests of the quorum's APIs that are malformed, misdirected, or from a node that is not a voter. KIP-595, KIP-630. */

import { apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { firstError } from '../../../protocol/response-outcome.ts'
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../../protocol/uuid.ts'
import { type ClusterView, OTHER_CLUSTER, requestsOf, UNKNOWN_ID, UNKNOWN_NODE } from './invalid-request.ts'

const { INCONSISTENT_CLUSTER_ID, INCONSISTENT_VOTER_SET, INVALID_REQUEST, INVALID_VOTER_KEY } = errorCode
const { FENCED_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER, SNAPSHOT_NOT_FOUND, UNKNOWN_LEADER_EPOCH } = errorCode

/** No run reaches this epoch, so a request with it is never refused as outdated. */
const LATE_EPOCH = 1_000_000
/** The response of a node that is stopping. */
const STOPPING = [NOT_LEADER_OR_FOLLOWER]

/** What differs from a well-formed request. */
interface Flaw {
  readonly top?: object
  readonly topic?: object
  readonly partition?: object
  readonly repeats?: 'topic' | 'partition'
}

function topicsWith<Topic, Partition>(topic: Topic, partition: Partition, flaw: Flaw) {
  const twiceIf = <T>(what: Flaw['repeats'], item: T): T[] => (flaw.repeats === what ? [item, item] : [item])
  const partitions = twiceIf('partition', { ...partition, ...flaw.partition })
  return twiceIf('topic', { ...topic, ...flaw.topic, partitions })
}

function vote(expected: ErrorCode, flaw: Flaw) {
  const partition = {
    partitionIndex: 0,
    replicaEpoch: LATE_EPOCH,
    replicaId: UNKNOWN_NODE,
    lastOffsetEpoch: 0,
    lastOffset: 0,
    replicaDirectoryId: UNKNOWN_ID,
    voterDirectoryId: ZERO_UUID,
    preVote: false,
  }
  return requestsOf(
    apis.vote,
    firstError,
    STOPPING,
  )(expected, ({ clusterId, node }) => ({
    clusterId,
    voterId: node,
    ...flaw.top,
    topics: topicsWith({ topicName: METADATA_TOPIC }, partition, flaw),
  }))
}

const unknownLeader = { partitionIndex: 0, leaderId: UNKNOWN_NODE, leaderEpoch: LATE_EPOCH }

function beginEpoch(expected: ErrorCode, flaw: Flaw) {
  return requestsOf(
    apis.beginQuorumEpoch,
    firstError,
    STOPPING,
  )(expected, ({ clusterId, node }) => ({
    clusterId,
    voterId: node,
    leaderEndpoints: [],
    ...flaw.top,
    topics: topicsWith({ topicName: METADATA_TOPIC }, { ...unknownLeader, voterDirectoryId: ZERO_UUID }, flaw),
  }))
}

function endEpoch(expected: ErrorCode, flaw: Flaw) {
  const partition = { ...unknownLeader, preferredSuccessors: [], preferredCandidates: [] }
  return requestsOf(
    apis.endQuorumEpoch,
    firstError,
    STOPPING,
  )(expected, ({ clusterId }) => ({
    clusterId,
    leaderEndpoints: [],
    ...flaw.top,
    topics: topicsWith({ topicName: METADATA_TOPIC }, partition, flaw),
  }))
}

function fetch(expected: ErrorCode, flaw: Flaw) {
  const partition = { partition: 0, currentLeaderEpoch: LATE_EPOCH, fetchOffset: 0, lastFetchedEpoch: 0 }
  const define = requestsOf(apis.fetch, firstError, STOPPING)
  return define(expected, ({ clusterId }) => ({
    clusterId,
    maxWaitMs: 0,
    minBytes: 0,
    ...flaw.top,
    topics: topicsWith(
      { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID },
      { ...partition, partitionMaxBytes: 1 },
      flaw,
    ),
  }))
}

/** Only the current leader looks at the snapshot, and it may have deleted it. */
const LEADER_HAS_CHANGED = [NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, SNAPSHOT_NOT_FOUND]

function fetchSnapshot(expected: ErrorCode, flaw: Flaw, inconclusive: readonly number[] = []) {
  const partition = ({ epoch, snapshot = { endOffset: 0, epoch: LATE_EPOCH } }: ClusterView) => ({
    partition: 0,
    currentLeaderEpoch: epoch,
    snapshotId: snapshot,
    position: 0,
    replicaDirectoryId: UNKNOWN_ID,
  })
  return requestsOf(
    apis.fetchSnapshot,
    firstError,
    inconclusive,
  )(expected, (view) => ({
    clusterId: view.clusterId,
    replicaId: UNKNOWN_NODE,
    ...flaw.top,
    topics: topicsWith({ name: METADATA_TOPIC }, partition(view), flaw),
  }))
}

const otherCluster = { top: { clusterId: OTHER_CLUSTER } }
const lateSnapshot = { snapshotId: { endOffset: 1, epoch: LATE_EPOCH } }

export const quorumRequests = {
  'vote-of-non-voter': vote(INCONSISTENT_VOTER_SET, {}),
  'pre-vote-of-non-voter': vote(INCONSISTENT_VOTER_SET, { partition: { preVote: true, lastOffsetEpoch: LATE_EPOCH } }),
  'vote-without-cluster': vote(INCONSISTENT_VOTER_SET, { top: { clusterId: null, voterId: -1 } }),
  'vote-of-other-cluster': vote(INCONSISTENT_CLUSTER_ID, otherCluster),
  'vote-for-other-topic': vote(INVALID_REQUEST, { topic: { topicName: 'other' } }),
  'vote-for-other-partition': vote(INVALID_REQUEST, { partition: { partitionIndex: 1 } }),
  'vote-with-two-partitions': vote(INVALID_REQUEST, { repeats: 'partition' }),
  'vote-with-negative-offset': vote(INVALID_REQUEST, { partition: { lastOffset: -1 } }),
  'vote-with-log-of-its-epoch': vote(INVALID_REQUEST, { partition: { lastOffsetEpoch: LATE_EPOCH } }),
  'vote-with-last-epoch': vote(INVALID_REQUEST, { partition: { replicaEpoch: 2 ** 31 - 1 } }),
  'vote-to-other-voter': vote(INVALID_VOTER_KEY, { top: { voterId: UNKNOWN_NODE } }),
  'vote-to-other-directory': vote(INVALID_VOTER_KEY, { partition: { voterDirectoryId: UNKNOWN_ID } }),
  'epoch-of-non-voter': beginEpoch(INCONSISTENT_VOTER_SET, {}),
  'epoch-to-other-voter': beginEpoch(INVALID_VOTER_KEY, { top: { voterId: UNKNOWN_NODE } }),
  'epoch-with-two-topics': beginEpoch(INVALID_REQUEST, { repeats: 'topic' }),
  'resignation-of-non-voter': endEpoch(INCONSISTENT_VOTER_SET, {}),
  'resignation-of-other-cluster': endEpoch(INCONSISTENT_CLUSTER_ID, otherCluster),
  'fetch-in-later-epoch': fetch(UNKNOWN_LEADER_EPOCH, {}),
  'fetch-of-other-cluster': fetch(INCONSISTENT_CLUSTER_ID, otherCluster),
  'fetch-of-other-topic': fetch(INVALID_REQUEST, { topic: { topicId: UNKNOWN_ID } }),
  'fetch-with-two-topics': fetch(INVALID_REQUEST, { repeats: 'topic' }),
  'fetch-with-negative-offset': fetch(INVALID_REQUEST, { partition: { fetchOffset: -1 } }),
  'fetch-with-later-log': fetch(INVALID_REQUEST, { partition: { lastFetchedEpoch: LATE_EPOCH + 1 } }),
  'snapshot-of-other-cluster': fetchSnapshot(INCONSISTENT_CLUSTER_ID, otherCluster),
  'snapshot-of-other-topic': fetchSnapshot(INVALID_REQUEST, { topic: { name: 'other' } }),
  'snapshot-in-later-epoch': fetchSnapshot(UNKNOWN_LEADER_EPOCH, { partition: { currentLeaderEpoch: LATE_EPOCH } }),
  'unknown-snapshot': fetchSnapshot(SNAPSHOT_NOT_FOUND, { partition: lateSnapshot }, LEADER_HAS_CHANGED),
  'snapshot-before-start': fetchSnapshot(
    errorCode.POSITION_OUT_OF_RANGE,
    { partition: { position: -1 } },
    LEADER_HAS_CHANGED,
  ),
  'snapshot-after-end': fetchSnapshot(
    errorCode.POSITION_OUT_OF_RANGE,
    { partition: { position: 2 ** 30 } },
    LEADER_HAS_CHANGED,
  ),
}
