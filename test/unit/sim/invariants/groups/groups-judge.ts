/** The judges of groups, fed by hand: what lies in `__consumer_offsets-0`, what members ask, and what they are answered. */

import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../../../../src/protocol/consumer-protocol.ts'
import { crc32c } from '../../../../../src/protocol/crc32c.ts'
import { encodeGroupRecord, type GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { type Uuid, ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import type { SeenRequest } from '../../../../../src/sim/facts/wire-tap.ts'
import { Ghost } from '../../../../../src/sim/invariants/ghost.ts'
import { GroupWatch } from '../../../../../src/sim/invariants/groups/group-watch.ts'
import { ReplicatedLog } from '../../../../../src/sim/invariants/partitions/replicated-log.ts'
import { ClusterState } from '../../../../../src/sim/model/metadata/cluster-state.ts'

const topicId = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid
/** The topic `orders`, which has two partitions. */
export const ordersId = 'zbuXg9PTauJKI-DL-Nsqww' as Uuid
const partition = '__consumer_offsets-0'

/** A member as it is on record. */
export interface MemberOfTest {
  readonly id: string
  readonly instance?: string
  /** Partitions of `orders`. */
  readonly has?: readonly number[]
}

export class GroupsJudge {
  readonly broken: string[] = []
  nowUs = 0
  readonly #ghosts = new Map([1, 2].map((node): [number, Ghost] => [node, new Ghost(() => false)]))
  readonly #log = new ReplicatedLog(topicId, 0, partition)
  readonly #watch: GroupWatch
  #endOffset = 0
  #leader = 1

  constructor() {
    const state = new ClusterState()
    const about = {
      ...{ topicId, replicas: [1, 2], isr: [1, 2], addingReplicas: [], removingReplicas: [] },
      ...{ directories: [ZERO_UUID, ZERO_UUID], leader: 1, leaderEpoch: 0, partitionEpoch: 0 },
    }
    const records: readonly MetadataRecordInput[] = [
      { type: 'TopicRecord', version: 0, name: '__consumer_offsets', topicId },
      { type: 'PartitionRecord', version: 2, partitionId: 0, ...about },
      { type: 'TopicRecord', version: 0, name: 'orders', topicId: ordersId },
      { type: 'PartitionRecord', version: 2, partitionId: 0, ...about, topicId: ordersId },
      { type: 'PartitionRecord', version: 2, partitionId: 1, ...about, topicId: ordersId },
    ]
    const values = records.map((record) => ({ timestamp: 5, key: null, value: encodeMetadataRecord(record) }))
    const bytes = encodeBatch({ baseOffset: 0, leaderEpoch: 1, records: values }, crc32c)
    state.apply({ header: readBatchHeader(bytes, 0), bytes })
    this.#watch = new GroupWatch({
      ...{ state, logOf: () => this.#log, ghostOf: (node) => this.#ghosts.get(node)! },
      nameOf: (node) => `node ${node}`,
      obliged: () => ({ nowUs: () => this.nowUs, quietSinceUs: () => 0, slackUs: 1_000_000, setting: () => 1000 }),
      broken: (name) => (message) => this.broken.push(`${name.split(' ')[0]}: ${message}`),
      late: (name) => (message) => this.broken.push(`${name.split(' ')[0]}: ${message}`),
    })
    this.lead(1, 0)
  }

  /** A node leads the partition in that epoch. The other one does not hear of it. */
  lead(node: number, leaderEpoch: number): void {
    this.#leader = node
    const about = { partition, topicId, leaderEpoch, highWatermark: this.#log.endOffset }
    this.#ghosts.get(node)!.observe({ type: 'ReplicaRoleChanged', role: 'leader', ...about })
  }

  /** The leader appends a record, and the other one has it too; it is committed unless told. */
  append(record: GroupRecordInput, isCommitted = true): void {
    this.appendAll([record])
    if (isCommitted) this.commit()
  }

  /** The same with one batch of records, which is not committed yet. */
  appendAll(records: readonly GroupRecordInput[]): void {
    const baseOffset = this.#endOffset
    const encoded = records.map((record) => ({ timestamp: 5, ...encodeGroupRecord(record) }))
    const bytes = encodeBatch({ baseOffset, records: encoded }, crc32c)
    this.#endOffset += records.length
    for (const ghost of this.#ghosts.values()) {
      ghost.observe({ type: 'BatchAppended', partition, baseOffset, endOffset: this.#endOffset, batch: bytes })
    }
  }

  /** One batch, as a coordinator writes what it decides at once; gives what the judges say by then. */
  step(...records: readonly GroupRecordInput[]): readonly string[] {
    this.appendAll(records)
    this.commit()
    this.ask(apis.offsetFetch, { groupId: 'billing', groups: [] })({ groups: [], topics: [], errorCode: 16 })
    return this.broken
  }

  commit(): void {
    const ghost = this.#ghosts.get(this.#leader)!
    ghost.observe({ type: 'HighWatermarkMoved', partition, highWatermark: this.#endOffset })
    this.#log.commit(ghost.partition(partition))
  }

  /** A power loss takes everything from there on. */
  lose(fromOffset: number): void {
    this.#log.cut(fromOffset)
    for (const ghost of this.#ghosts.values()) ghost.observe({ type: 'LogTruncated', partition, endOffset: fromOffset })
    this.#endOffset = fromOffset
  }

  position(offset: number | null, isCommitted = true): void {
    const key = { group: 'billing', topic: 'orders', partition: 0 }
    const value = offset === null ? null : { version: 3, offset, metadata: '', commitTimestamp: 5 }
    this.append({ type: 'OffsetCommit', key, value }, isCommitted)
  }

  group(generation: number, members: readonly MemberOfTest[], isCommitted = true): void {
    this.append(classicGroup(generation, members), isCommitted)
  }

  /** A client asks a node; gives back how to answer it. */
  ask(api: Api, body: object, server = 1): (answer: object) => readonly string[] {
    const who = { connection: 1, client: 10, server, correlationId: 1, clientId: 'c', atUs: 0 }
    const request: SeenRequest = { ...who, api, version: 9, body }
    this.#watch.onRequest(request)
    return (answer) => {
      this.#watch.onResponse({ request, body: answer })
      return this.broken
    }
  }

  commitOffset(committedOffset: number, generation = -1, memberId = ''): (errorCode?: number) => readonly string[] {
    const partitions = [{ partitionIndex: 0, committedOffset }]
    const who = { groupId: 'billing', memberId, generationIdOrMemberEpoch: generation }
    const reply = this.ask(apis.offsetCommit, { ...who, topics: [{ name: 'orders', topicId: ZERO_UUID, partitions }] })
    return (errorCode = 0) => reply({ topics: [{ partitions: [{ partitionIndex: 0, errorCode }] }] })
  }

  fetchOffset(server = 1): (committedOffset: number) => readonly string[] {
    const reply = this.ask(apis.offsetFetch, { groupId: '', groups: [{ groupId: 'billing', topics: null }] }, server)
    return (committedOffset) => {
      const partitions = [{ partitionIndex: 0, committedOffset, errorCode: 0 }]
      const topics = [{ name: 'orders', topicId: ZERO_UUID, partitions }]
      return reply({ groups: [{ groupId: 'billing', errorCode: 0, topics }] })
    }
  }

  /** A member of the classic protocol joins again, and says what it has. */
  joinAgain(memberId: string, generationId: number, owned: readonly number[]): void {
    const ownedPartitions = owned.length === 0 ? [] : [{ topic: 'orders', partitions: owned }]
    const words = { topics: ['orders'], ownedPartitions, generationId }
    const protocols = [{ name: 'range', metadata: encodeConsumerProtocol(consumerProtocolSubscription, 2, words) }]
    const about = { groupId: 'billing', memberId, protocolType: 'consumer', protocols }
    this.ask(apis.joinGroup, about)({ errorCode: 0, members: [] })
  }

  /** Somebody joins: whoever is asked has loaded the groups. */
  join(): void {
    this.ask(apis.joinGroup, { groupId: 'billing', memberId: '' })({ errorCode: 0 })
  }

  heartbeat(memberId: string, generationId: number): (errorCode?: number) => readonly string[] {
    const reply = this.ask(apis.heartbeat, { groupId: 'billing', memberId, generationId })
    return (errorCode = 0) => reply({ errorCode })
  }

  /** A heartbeat of a member whose coordinator assigns; partitions are those of `orders`. */
  beat(
    memberId: string,
    memberEpoch: number,
    owned: readonly number[] | null = null,
  ): (epoch: number, assigned?: readonly number[]) => readonly string[] {
    const listed = (partitions: readonly number[]) => [{ topicId: ordersId, partitions }]
    const topicPartitions = owned === null ? null : listed(owned)
    const reply = this.ask(apis.consumerGroupHeartbeat, { groupId: 'billing', memberId, memberEpoch, topicPartitions })
    return (epoch, assigned) => {
      const assignment = assigned === undefined ? null : { topicPartitions: listed(assigned) }
      return reply({ errorCode: 0, memberEpoch: epoch, assignment })
    }
  }

  sync(memberId: string, generationId: number): (has: readonly number[]) => readonly string[] {
    const reply = this.ask(apis.syncGroup, { groupId: 'billing', memberId, generationId })
    return (has) => reply({ errorCode: 0, assignment: assignmentOf(has) })
  }
}

/** The record of a classic group; null: it is gone. */
export function classicGroup(generation: number | null, members: readonly MemberOfTest[] = []): GroupRecordInput {
  const key = { group: 'billing' }
  if (generation === null) return { type: 'GroupMetadata', key, value: null }
  const value = {
    ...{ version: 3, protocolType: 'consumer', generation, protocol: 'range', leader: members[0]?.id ?? null },
    members: members.map(({ id, instance = null, has = [] }) => ({
      ...{ memberId: id, groupInstanceId: instance, clientId: 'c', clientHost: '/h', sessionTimeout: 600 },
      ...{ subscription: new Uint8Array(), assignment: assignmentOf(has) },
    })),
  }
  return { type: 'GroupMetadata', key, value }
}

function assignmentOf(partitions: readonly number[]): Uint8Array {
  const assignedPartitions = partitions.length === 0 ? [] : [{ topic: 'orders', partitions }]
  return encodeConsumerProtocol(consumerProtocolAssignment, 0, { assignedPartitions })
}
