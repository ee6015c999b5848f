/**
 * DescribeQuorum (key 55), versions 0 to 2: reports the leader, the high watermark, and the progress of voters and
 * observers (KIP-595, KIP-836, KIP-853). Only the leader serves it; brokers forward it there.
 */

import { apis } from '../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../protocol/constants.ts'
import { errorCode, errorMessage } from '../../protocol/errors.ts'
import type { DescribeQuorumRequest } from '../../protocol/messages/55-describe-quorum.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { ReplicaKey, ReplicaProgress } from '../quorum/raft/raft-state.ts'
import { observersIn, progressOf, replicaAt, voterKey } from '../quorum/raft/raft-surroundings.ts'
import type { Denial } from './needs.ts'
import { handler, type Services } from './services.ts'

/** An observer that has not fetched for this long is left out; Kafka's `OBSERVER_SESSION_TIMEOUT_MS`. */
const OBSERVER_SILENT_MS = 300_000

const needs = {
  required: ['Cluster:Describe'],
  denied: (denial: Denial) => ({ ...denial, topics: [], nodes: [] }),
} as const

export const handleDescribeQuorum = handler(apis.describeQuorum, needs, (services, { apiVersion }, request, answer) => {
  const { quorum, world, nodeId } = services
  const asked = request.topics[0]
  const isOurs = asked?.topicName === METADATA_TOPIC && asked.partitions[0]?.partitionIndex === 0
  if (!isOurs || request.topics.length !== 1 || asked.partitions.length !== 1) {
    return answer({ errorCode: errorCode.NONE, topics: request.topics.map(unknownTopic), nodes: [] })
  }
  const { state } = quorum
  const common = { partitionIndex: 0, highWatermark: -1, currentVoters: [], observers: [] }
  if (state?.role.kind !== 'leader') {
    const { leaderId, epoch: leaderEpoch } = quorum.leader
    const partition = { ...common, errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, leaderId, leaderEpoch }
    return answer({
      errorCode: errorCode.NONE,
      topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }],
      nodes: [],
    })
  }
  const { role } = state
  const { voterSet } = quorum
  const describe = ({ id, directoryId }: ReplicaKey, progress: ReplicaProgress | undefined) => ({
    replicaId: id,
    replicaDirectoryId: apiVersion < 2 ? ZERO_UUID : directoryId,
    ...positionOf(services, id, progress),
  })
  const sinceUs = world.clock.monotonicUs() - (world.sizes?.observerSilentMs ?? OBSERVER_SILENT_MS) * 1000
  const observers = observersIn(role.replicas, voterSet)
    .filter(([, { lastFetchUs }]) => lastFetchUs >= sinceUs)
    .map(([key, progress]) => describe(replicaAt(key, progress), progress))
  if (!voterSet.voters.includes(nodeId))
    observers.push(describe({ id: nodeId, directoryId: services.directory.meta.directoryId }, undefined))
  const partition = {
    partitionIndex: 0,
    errorCode: errorCode.NONE,
    leaderId: nodeId,
    leaderEpoch: state.election.epoch,
    highWatermark: state.highWatermark,
    currentVoters: voterSet.voters.map((id) => describe(voterKey(voterSet, id), progressOf(role, voterSet, id))),
    observers,
  }
  const nodes = apiVersion < 2 ? [] : voterNodes(services)
  answer({ errorCode: errorCode.NONE, topics: [{ topicName: METADATA_TOPIC, partitions: [partition] }], nodes })
})

/** The error for each partition of a request that lists anything other than the metadata partition. */
function unknownTopic({ topicName, partitions }: DescribeQuorumRequest['topics'][number]) {
  const unknown = { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION, leaderId: 0, leaderEpoch: 0, highWatermark: 0 }
  return {
    topicName,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      ...unknown,
      currentVoters: [],
      observers: [],
      errorMessage: errorMessage(unknown.errorCode),
    })),
  }
}

function positionOf({ quorum, world, nodeId }: Services, id: number, progress: ReplicaProgress | undefined) {
  const nowMs = world.clock.wallMs()
  if (id === nodeId)
    return { logEndOffset: quorum.logEndOffset, lastFetchTimestamp: nowMs, lastCaughtUpTimestamp: nowMs }
  const at = (us: number | undefined): number =>
    us === undefined || us < 0 ? -1 : nowMs - Math.floor((world.clock.monotonicUs() - us) / 1000)
  return {
    logEndOffset: progress?.endOffset ?? -1,
    lastFetchTimestamp: at(progress?.lastFetchUs),
    lastCaughtUpTimestamp: at(progress?.lastCaughtUpUs),
  }
}

function voterNodes({ voters, quorum: { voterSet } }: Services) {
  if (voterSet.members.length > 0)
    return voterSet.members.map(({ voterId, endpoints }) => ({ nodeId: voterId, listeners: endpoints }))
  return voterSet.voters.flatMap((nodeId) => {
    const address = voters.addressOf(nodeId)
    return address === undefined ? [] : [{ nodeId, listeners: [{ name: voters.listenerName, ...address }] }]
  })
}
