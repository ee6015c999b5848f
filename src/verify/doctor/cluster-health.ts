/**
 * Checks the state of a cluster as one broker reports it: the active controller, its clock, and the partitions that
 * cannot be read or written.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE, METADATA_TOPIC } from '../../protocol/constants.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { DescribeQuorumResponse } from '../../protocol/messages/55-describe-quorum.ts'
import { counted } from '../../render/figures.ts'
import { NoResponse } from './conversation.ts'
import type { Finding } from './finding.ts'
import { type OpenBroker, sharedVersion } from './listener.ts'

/** Clock skew shifts lookups by timestamp. Beyond an hour, brokers reject records. */
const CLOCK_TOLERANCE_MS = 60_000

/** Checks that there is an active controller, and compares its clock with this machine's. */
export async function checkController(broker: OpenBroker): Promise<readonly Finding[]> {
  const check = 'controller'
  const version = sharedVersion(broker.versions, apis.describeQuorum)
  if (version === undefined) return [controllerOfMetadata(broker.cluster)]
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
  const beganMs = Date.now()
  const response = await broker.conversation.ask(apis.describeQuorum, version, { topics }).catch(orNothing)
  if (response === undefined) return [silentController]
  const middleMs = (beganMs + Date.now()) / 2
  const partition = response.topics[0]?.partitions[0]
  const code = response.errorCode === errorCode.NONE ? (partition?.errorCode ?? errorCode.NONE) : response.errorCode
  if (code === errorCode.CLUSTER_AUTHORIZATION_FAILED) {
    return [{ check, result: 'note', message: 'this client is not authorised to describe the quorum' }]
  }
  if (code !== errorCode.NONE || partition === undefined || partition.leaderId < 0) {
    return [withoutController(`the response is ${errorName(code)}`)]
  }
  const voters = partition.currentVoters.length
  const message = `node ${partition.leaderId} is active${voters > 1 ? `, one of ${voters}` : ''}`
  return [{ check, result: 'ok', message }, ...checkClock(partition, middleMs)]
}

/** Clusters without a KRaft quorum, such as those under ZooKeeper, name their controller in the Metadata response. */
function controllerOfMetadata({ controllerId }: MetadataResponse): Finding {
  if (controllerId < 0) return withoutController('the broker knows of none')
  return { check: 'controller', result: 'ok', message: `node ${controllerId} is active` }
}

function withoutController(why: string): Finding {
  return {
    check: 'controller',
    result: 'wrong',
    message: `the cluster has no active controller (${why})`,
    next: 'topics cannot be created or changed, and leaders cannot be elected; start a majority of the nodes in controller.quorum.voters',
  }
}

/** The broker forwards DescribeQuorum, so it stays silent during an election too. */
const silentController: Finding = {
  check: 'controller',
  result: 'wrong',
  message: 'no active controller responded in time',
  next: 'try again, because an election may be in progress; otherwise check that a majority of controller.quorum.voters is running',
}

/** The quorum leader reports its current time as its own last fetch time (KIP-836). */
function checkClock(
  { leaderId, currentVoters }: DescribeQuorumResponse['topics'][number]['partitions'][number],
  hereMs: number,
): readonly Finding[] {
  const thereMs = currentVoters.find(({ replicaId }) => replicaId === leaderId)?.lastFetchTimestamp ?? -1
  if (thereMs <= 0) return []
  const seconds = Math.round((thereMs - hereMs) / 1000)
  const check = 'clock'
  if (Math.abs(thereMs - hereMs) <= CLOCK_TOLERANCE_MS) {
    return [{ check, result: 'ok', message: "the controller's clock agrees with this machine's" }]
  }
  const message = `the controller's clock is ${Math.abs(seconds)} s ${seconds > 0 ? 'ahead of' : 'behind'} this machine's`
  const next =
    'synchronise both with NTP, or records may get wrong timestamps, be deleted too early or too late, or be rejected'
  return [{ check, result: 'wrong', message, next }]
}

/** A fenced broker is missing from the list of brokers, but its replicas still name it. */
export function checkFencedBrokers({ brokers, topics }: MetadataResponse): readonly Finding[] {
  const ids = new Set(topics.flatMap(({ partitions }) => partitions.flatMap(({ replicaNodes }) => replicaNodes)))
  for (const { nodeId } of brokers) ids.delete(nodeId)
  const message = 'has replicas, but the cluster does not list it as live'
  const next = 'it is down, paused or cut off from the controller; check its process and its log'
  return [...ids].sort((a, b) => a - b).map((id) => ({ check: `broker ${id}`, result: 'note', message, next }))
}

/** Finds partitions without a leader, below `min.insync.replicas`, or under-replicated. */
export async function checkPartitions(broker: OpenBroker): Promise<readonly Finding[]> {
  const { topics } = broker.cluster
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((partition) => ({ ...partition, topic: topic.name ?? '' })),
  )
  const needed = await replicasNeeded(broker)
  const check = 'partitions'
  const leaderless = partitions.filter(({ leaderId }) => leaderId < 0)
  // Since Kafka 3.7, the minimum is capped at the number of replicas, so a full ISR is always enough.
  const lagging = partitions.filter((each) => each.leaderId >= 0 && each.isrNodes.length < each.replicaNodes.length)
  const short = lagging.filter(({ topic, isrNodes }) => isrNodes.length < (needed.get(topic) ?? 0))
  const unknown = lagging.filter(({ topic }) => !needed.has(topic))
  const underReplicated = lagging.filter(({ topic, isrNodes }) => isrNodes.length >= (needed.get(topic) ?? Infinity))
  const findings: Finding[] = []
  if (leaderless.length > 0) {
    const next = 'clients cannot read or write them; start the brokers that hold their replicas'
    findings.push({ check, result: 'wrong', message: `${listOf(leaderless)} without a leader`, next })
  }
  if (short.length > 0) {
    const next = 'writes with acks=all are refused; start the missing brokers, or lower min.insync.replicas'
    const message = `${listOf(short)} with fewer replicas in sync than min.insync.replicas`
    findings.push({ check, result: 'wrong', message, next })
  }
  if (underReplicated.length > 0) {
    const next = 'a broker is down or still catching up'
    findings.push({ check, result: 'note', message: `${listOf(underReplicated)} with a replica out of sync`, next })
  }
  if (unknown.length > 0) {
    const message = `${listOf(unknown)} with a replica out of sync, whose min.insync.replicas the broker does not report`
    const next = 'writes with acks=all may be refused; start the missing brokers, or allow this user DescribeConfigs'
    findings.push({ check, result: 'wrong', message, next })
  }
  if (findings.length > 0) return findings
  if (partitions.length === 0) return [{ check, result: 'ok', message: 'there are none yet' }]
  const all = `${partitions.length} in ${counted(topics.length, 'topic')}`
  return [{ check, result: 'ok', message: `${all}; the metadata lists a leader and a full ISR for each` }]
}

/** Returns `min.insync.replicas` for the topics for which the broker reports it. */
async function replicasNeeded(broker: OpenBroker): Promise<ReadonlyMap<string, number>> {
  const version = sharedVersion(broker.versions, apis.describeConfigs)
  const names = broker.cluster.topics.flatMap(({ name }) => name ?? [])
  if (names.length === 0 || version === undefined) return new Map()
  const configurationKeys = ['min.insync.replicas']
  const resources = names.map((resourceName) => ({
    resourceType: CONFIG_RESOURCE.topic,
    resourceName,
    configurationKeys,
  }))
  const response = await broker.conversation.ask(apis.describeConfigs, version, { resources }).catch(orNothing)
  const reported = response?.results.filter(
    (result) => result.errorCode === errorCode.NONE && result.configs.length > 0,
  )
  return new Map(reported?.map(({ resourceName, configs }) => [resourceName, Number(configs[0]!.value)]))
}

const NAMES_MAX = 3

/** Such as `2 (orders-0, orders-1)`. */
export function listOf(partitions: readonly { readonly topic: string; readonly partitionIndex: number }[]): string {
  const names = partitions.slice(0, NAMES_MAX).map(({ topic, partitionIndex }) => `${topic}-${partitionIndex}`)
  const left = partitions.length - names.length
  return `${partitions.length} (${names.join(', ')}${left > 0 ? ` and ${left} more` : ''})`
}

/** @throws any error but the lack of a response */
export function orNothing(error: unknown): undefined {
  if (!(error instanceof NoResponse)) throw error
}
