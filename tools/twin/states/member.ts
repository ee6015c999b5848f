/** The requests of one member of a group, in the classic protocol and in the consumer protocol. */

import { apis } from '../../../src/protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../../src/protocol/consumer-protocol.ts'
import { LONG_MS, TOPIC } from './held-cluster.ts'
import { OFFSETS, Producer } from './producer.ts'
import type { Requester } from './requester.ts'

const subscription = encodeConsumerProtocol(consumerProtocolSubscription, 0, { topics: [TOPIC] })
const assignment = encodeConsumerProtocol(consumerProtocolAssignment, 0, {
  assignedPartitions: [{ topic: TOPIC, partitions: [0, 1] }],
})

export class Member {
  memberId = 'first'
  instanceId: string | null = null
  /** The generation, or the member epoch. */
  epoch = 2
  readonly broker: Requester
  readonly groupId: string

  constructor(broker: Requester, groupId: string) {
    this.broker = broker
    this.groupId = groupId
  }

  /** Another member of the same group. */
  other(instanceId: string | null = null): Member {
    return Object.assign(new Member(this.broker, this.groupId), { memberId: 'second', instanceId })
  }

  join(version: number, memberId = this.memberId) {
    return this.broker.ask(apis.joinGroup, version, {
      ...this.#sender(version >= 5),
      memberId,
      sessionTimeoutMs: LONG_MS,
      rebalanceTimeoutMs: LONG_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription }],
    })
  }

  sync(version: number) {
    const assignments = [{ memberId: this.memberId, assignment }]
    return this.broker.ask(apis.syncGroup, version, {
      ...this.#sender(version >= 3),
      protocolType: 'consumer',
      protocolName: 'range',
      assignments,
    })
  }

  heartbeat(version: number) {
    return this.broker.ask(apis.heartbeat, version, this.#sender(version >= 3))
  }

  leave(version: number) {
    const body = version < 3 ? this.#sender(false) : { groupId: this.groupId, members: [this.#sender(true)] }
    return this.broker.ask(apis.leaveGroup, version, body)
  }

  consumerHeartbeat(version: number, memberEpoch = this.epoch) {
    const { groupId, memberId, instanceId } = this
    const joining = memberEpoch === 0 && {
      rebalanceTimeoutMs: LONG_MS,
      subscribedTopicNames: [TOPIC],
      topicPartitions: [],
    }
    return this.broker.ask(apis.consumerGroupHeartbeat, version, {
      groupId,
      memberId,
      instanceId,
      memberEpoch,
      ...joining,
    })
  }

  commit(version: number) {
    return this.broker.ask(apis.offsetCommit, version, {
      ...this.#sender(version >= 7),
      generationIdOrMemberEpoch: this.epoch,
      topics: OFFSETS,
    })
  }

  async commitInTransaction(version: number, transactionalId = `${this.groupId}writer`) {
    const producer = new Producer(this.broker, transactionalId)
    await producer.start()
    if (version < 5) await this.broker.until(() => producer.addOffsets(3))
    return producer.commitOffset(
      version,
      version < 3 ? { groupId: this.groupId } : { ...this.#sender(true), generationIdOrMemberEpoch: this.epoch },
    )
  }

  fetch(version: number, requireStable: boolean) {
    const group = { groupId: this.groupId, topics: [{ name: TOPIC, partitionIndexes: [0] }] }
    const groups = [{ ...group, memberId: this.memberId || null, memberEpoch: this.epoch }]
    return this.broker.ask(apis.offsetFetch, version, { ...(version < 8 ? group : { groups }), requireStable })
  }

  deleteGroups(groupsNames: readonly string[] = [this.groupId]) {
    return this.broker.ask(apis.deleteGroups, 2, { groupsNames })
  }

  /** Version 3 admits a dynamic member with its first request. */
  async joinAsClassic(): Promise<void> {
    const joined = await this.broker.until(() => this.join(this.instanceId === null ? 3 : 5, ''))
    this.memberId = joined.memberId
    this.epoch = joined.generationId
  }

  async joinAsConsumer(): Promise<void> {
    this.epoch = (await this.broker.until(() => this.consumerHeartbeat(1, 0))).memberEpoch
  }

  #sender(knowsInstances: boolean) {
    const { groupId, memberId, epoch: generationId } = this
    return { groupId, memberId, generationId, groupInstanceId: knowsInstances ? this.instanceId : null }
  }
}
