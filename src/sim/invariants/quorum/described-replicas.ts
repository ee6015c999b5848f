import { apis } from '../../../protocol/apis.ts'
import { METADATA_TOPIC } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { DescribeQuorumRequest, DescribeQuorumResponse } from '../../../protocol/messages/55-describe-quorum.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { Fetcher } from '../../model/quorum/quorum-fetchers.ts'
import { isStatic } from '../../model/quorum/voter-sets.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkBetween, checkCode, checkEquals, firstViolation } from '../responses/codes.ts'
import { FETCH_WAIT_US } from './metadata-batches.ts'

type Partition = DescribeQuorumResponse['topics'][number]['partitions'][number]
type Replica = Partition['currentVoters'][number]

const DIRECTORIES_SINCE = 2
/** A leader leaves out an observer that has been silent for this long. */
const OBSERVER_SESSION_MS = 300_000

/** It sees the response where it is made, and `S31 described quorum` sees what reaches the client. The state holds the versions. */
export const describedReplicas = protocolRule('S31 described replicas', {
  statement:
    "The quorum's leader describes exactly its voters and observers, with their directories, addresses and last fetches. Any other node refuses, and names the leader that it knows.",
  source: 'KIP-595; KIP-836; KIP-853',
  initial: () => new WeakMap<object, number>(),
  ControllerRequestStarted(versions, { api, request, version }) {
    if (api === apis.describeQuorum.key) versions.set(request, version)
  },
  ControllerRequestAnswered(versions, { node, request, response }, model) {
    const version = versions.get(request)
    if (version === undefined || model.quorum.isChangingRole(node)) return undefined
    const { topics, nodes } = response as DescribeQuorumResponse
    const asked = (request as DescribeQuorumRequest).topics
    const names = asked.flatMap(({ topicName, partitions }) =>
      partitions.map((one) => `${topicName}-${one.partitionIndex}`),
    )
    const results = topics.flatMap(({ partitions }) => partitions)
    if (asked.length !== 1 || names.join() !== `${METADATA_TOPIC}-0`) {
      const codes = results.map((result) => result.errorCode)
      return checkEquals('DescribeQuorum, as error codes,', codes, [
        names.map(() => errorCode.UNKNOWN_TOPIC_OR_PARTITION),
      ])
    }
    const partition = results[0]!
    const { role, epoch = 0, leaderId = -1 } = model.quorum.partOf(node) ?? {}
    const leader = [role === 'resigned' ? -1 : leaderId, epoch]
    const outcome = firstViolation(
      checkCode('DescribeQuorum', partition.errorCode, role === 'leader' ? [] : [errorCode.NOT_LEADER_OR_FOLLOWER]),
      checkEquals('DescribeQuorum, as leader and epoch,', [partition.leaderId, partition.leaderEpoch], [leader]),
    )
    if (outcome !== true || role !== 'leader') return outcome
    const hasDirectories = version >= DIRECTORIES_SINCE
    const { ids } = model.voterSets.at(node)
    const portOf = (id: number) => model.voterSets.at(node).ports.get(id) ?? model.voterSets.portOf(id)
    const ports = nodes.map(({ nodeId, listeners }) => [nodeId, listeners[0]?.port]).sort()
    const expected = hasDirectories ? ids.map((id) => [id, portOf(id)]).sort() : []
    return firstViolation(
      checkReplicas(model, model.node(node), partition, hasDirectories),
      model.isCluster ? checkEquals('DescribeQuorum, as nodes and ports,', ports, [expected]) : undefined,
    )
  },
})

function checkReplicas(model: Model, leader: Node, partition: Partition, hasDirectories: boolean): Outcome {
  const { voterSets, quorumFetchers, quorum } = model
  const { currentVoters, observers, highWatermark } = partition
  const set = voterSets.at(leader.id)
  const keyOf = (id: number, directoryId = ZERO_UUID) =>
    hasDirectories && voterSets.isDynamic ? `${id} (${directoryId})` : `${id}`
  const keysOf = (replicas: readonly Replica[]) =>
    replicas.map((one) => keyOf(one.replicaId, one.replicaDirectoryId)).sort()
  const others = quorumFetchers
    .at(leader.id)
    .filter(
      ({ id, directoryId }) => !set.ids.includes(id) || (!isStatic(set) && set.directories.get(id) !== directoryId),
    )
  const sessionUs = (model.sizes.observerSilentMs ?? OBSERVER_SESSION_MS) * 1000
  // A fetch that is not certain may or may not have made its sender an observer.
  const isListed = ({ id, directoryId, lastFetchUs, heardUs }: Fetcher) =>
    (lastFetchUs !== undefined && !leader.mayHaveWaited(lastFetchUs, sessionUs)) ||
    (!leader.isOverdue(heardUs, sessionUs + FETCH_WAIT_US) && keysOf(observers).includes(keyOf(id, directoryId)))
  const expected = others.filter(isListed).map(({ id, directoryId }) => keyOf(id, directoryId))
  if (!set.ids.includes(leader.id)) expected.push(keyOf(leader.id, voterSets.directoryOf(leader.id)))
  const distinct = (keys: readonly string[]) => [...new Set(keys)].sort()
  const replicas = hasDirectories ? [...currentVoters, ...observers] : currentVoters
  return firstViolation(
    checkEquals('DescribeQuorum, as voters,', keysOf(currentVoters), [
      set.ids.map((id) => keyOf(id, set.directories.get(id))).sort(),
    ]),
    checkEquals('DescribeQuorum, as observers,', distinct(keysOf(observers)), [distinct(expected)]),
    checkBetween(
      'DescribeQuorum returned the high watermark',
      highWatermark,
      leader.deliveredEnd,
      quorum.highWatermark,
    ),
    checkEach(replicas, (replica) => {
      const { replicaId, replicaDirectoryId } = replica
      const directoryId = currentVoters.includes(replica) ? set.directories.get(replicaId) : replicaDirectoryId
      return checkPosition(leader, replica, quorumFetchers.find(leader.id, replicaId, directoryId))
    }),
  )
}

function checkPosition(leader: Node, replica: Replica, fetcher: Fetcher | undefined): Outcome {
  const { replicaId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp } = replica
  const { endOffset } = leader.metadataLog
  const { leastEnd = -1, mostEnd = -1, lastFetchUs, caughtUpUs, mayHaveCaughtUp = false } = fetcher ?? {}
  const what = `DescribeQuorum returned, for replica ${replicaId},`
  if (replicaId === leader.id) return checkBetween(`${what} the log end`, logEndOffset, endOffset, endOffset)
  const checkTime = (name: string, timestamp: number, isPossible: boolean, certainUs: number | undefined): Outcome => {
    const ageMs = leader.wallMs - timestamp
    const isRecent = certainUs === undefined || leader.mayHaveWaited(certainUs, (ageMs - 1) * 1000)
    const isRight = timestamp === -1 ? certainUs === undefined : isPossible && ageMs >= 0 && isRecent
    return isRight || `${what} that it last ${name} ${timestamp === -1 ? 'never' : `${ageMs} ms ago`}`
  }
  return firstViolation(
    checkBetween(`${what} the log end`, logEndOffset, leastEnd, mostEnd),
    checkTime('fetched', lastFetchTimestamp, fetcher !== undefined, lastFetchUs),
    checkTime('caught up', lastCaughtUpTimestamp, mayHaveCaughtUp, caughtUpUs),
  )
}
