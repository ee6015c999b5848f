/** A consumer of the classic protocol. It is cooperative unless it is old, and as the leader it deals the partitions out in turn. */

import { apis } from '../../protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../protocol/consumer-protocol.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../sim/model/groups/call.ts'
import { assignmentIn, subscriptionIn } from '../../sim/model/groups/catalog.ts'
import { GROUP, Member, nameOf, type Owned, type Subscription } from './member.ts'

export class ClassicMember extends Member {
  #mustJoin = true
  /** The response to JoinGroup, until the member has its assignment. */
  #joined: ResponseOf<'JoinGroup'> | undefined
  #surprisesAtJoin = 0

  poll(): void {
    if (this.#mustJoin) this.#join()
    else if (this.#joined !== undefined) this.#sync(this.#joined)
    else this.heartbeat()
  }

  /** Takes the next step of a rebalance without waiting for the next poll, as Kafka's `joinGroupIfNeeded` does. */
  continueRebalance(): void {
    if (this.isReady && (this.#mustJoin || this.#joined !== undefined)) this.poll()
  }

  heartbeat(): void {
    if (this.memberId === '') return
    this.send(apis.heartbeat, 4, this.#sender, ({ errorCode: code }) => {
      this.isQuiet = this.#accepts(code) && !this.#mustJoin && this.#joined === undefined
    })
  }

  leave(isPermanent: boolean): void {
    if (!isPermanent) return
    if (this.profile.isOld) this.send(apis.leaveGroup, 2, { groupId: GROUP, memberId: this.memberId })
    else this.send(apis.leaveGroup, 5, { groupId: GROUP, members: [this.#sender] })
  }

  subscribe(subscription: Subscription): void {
    this.subscription = subscription
    this.#mustJoin = true
  }

  reads(topic: string): boolean {
    return this.subscription.oddity !== 'malformed metadata' && this.subscription.topics.includes(topic)
  }

  get #protocolType(): string {
    return this.subscription.oddity === 'another protocol type' ? 'connect' : 'consumer'
  }

  get #sender() {
    return {
      groupId: GROUP,
      memberId: this.memberId,
      groupInstanceId: this.profile.instanceId,
      generationId: this.epoch,
    }
  }

  #join(): void {
    const { isOld, instanceId } = this.profile
    const { subscription } = this
    const { topics, rackId, assignors, rebalanceMs: rebalanceTimeoutMs } = subscription
    if (isOld) this.owned = []
    // The coordinator reads only the metadata of consumers, so it cannot notice that another static member has changed its topics.
    if (instanceId !== null && this.memberId === '' && this.#protocolType !== 'consumer') this.around.surprises.all++
    this.#surprisesAtJoin = this.around.surprises.all
    const details = isOld ? {} : { rackId, ownedPartitions: listed(this.owned) }
    const protocols = assignors.map((name) => {
      if (subscription.oddity === 'malformed metadata') return { name, metadata: Uint8Array.of(9) }
      const userData = name === 'uniform' ? Uint8Array.of(1) : null
      return {
        name,
        metadata: encodeConsumerProtocol(consumerProtocolSubscription, isOld ? 0 : 3, { topics, userData, ...details }),
      }
    })
    const body = {
      ...this.#sender,
      sessionTimeoutMs: isOld ? 700 : 1000,
      rebalanceTimeoutMs,
      protocolType: this.#protocolType,
      protocols,
    }
    this.send(apis.joinGroup, isOld ? (instanceId === null ? 3 : 5) : 9, body, (response) => {
      if (response.errorCode === errorCode.MEMBER_ID_REQUIRED) this.memberId = response.memberId
      if (!this.#accepts(response.errorCode)) return
      this.memberId = response.memberId
      this.epoch = response.generationId
      this.#joined = response
      this.#mustJoin = subscription !== this.subscription
    })
  }

  #sync({ protocolName, members, skipAssignment }: ResponseOf<'JoinGroup'>): void {
    const { surprises, broker } = this.around
    const { image } = broker
    const known = surprises.all
    const joinedAt = this.#surprisesAtJoin
    const assignments = skipAssignment ? [] : this.#assign(members)
    const body = { ...this.#sender, protocolType: this.#protocolType, protocolName, assignments }
    this.send(apis.syncGroup, this.profile.isOld ? 3 : 5, body, ({ errorCode: code, assignment }) => {
      if (!this.#accepts(code)) return
      if (assignments.length > 0 && known === joinedAt) surprises.assigned = known
      const before = this.owned
      this.owned = (assignmentIn(assignment)?.assignedPartitions ?? []).flatMap(({ topic, partitions }) => {
        const topicId = image.topic(topic)?.id
        return topicId === undefined ? [] : partitions.map((index) => ({ topic, topicId, index }))
      })
      this.#joined = undefined
      this.#mustJoin ||= before.some((one) => !this.owned.map(nameOf).includes(nameOf(one)))
    })
  }

  #assign(members: ResponseOf<'JoinGroup'>['members']) {
    const shares = members.map(({ memberId, metadata }) => ({
      memberId,
      topics: subscriptionIn(metadata)?.topics,
      owned: [] as Owned[],
    }))
    for (const { name: topic, id: topicId, partitions } of this.around.broker.image.topics()) {
      const readers = shares.filter(({ topics }) => topics?.includes(topic))
      for (const index of partitions.keys()) readers[index % readers.length]?.owned.push({ topic, topicId, index })
    }
    const userData = this.subscription.oddity === 'a custom assignor' ? Uint8Array.of(1) : null
    return shares.map(({ memberId, owned }) => ({
      memberId,
      assignment: encodeConsumerProtocol(consumerProtocolAssignment, 0, {
        assignedPartitions: listed(owned),
        userData,
      }),
    }))
  }

  #accepts(code: number): boolean {
    const isUnknown = code === errorCode.UNKNOWN_MEMBER_ID
    const isFenced = isUnknown || code === errorCode.ILLEGAL_GENERATION
    if (isUnknown) this.memberId = ''
    if (isFenced) this.owned = []
    this.#mustJoin ||= isFenced || code === errorCode.REBALANCE_IN_PROGRESS
    return code === errorCode.NONE
  }
}

function listed(owned: readonly Owned[]) {
  return owned.map(({ topic, index }) => ({ topic, partitions: [index] }))
}
