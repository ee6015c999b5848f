/** A member that speaks the classic protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup. */

import { assignors } from '../../client/group/assignors.ts'
import { byTopic, partitionsIn, subscriberOf } from '../../client/group/member-metadata.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import { apis } from '../../protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../protocol/consumer-protocol.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../protocol/messages/11-join-group.ts'
import { Member } from './member.ts'

const configurations: readonly {
  readonly names: readonly string[]
  readonly type?: string
  /** Its subscriptions cannot be decoded, from the protocol with this index on. */
  readonly malformedFrom?: number
  /** Its first protocol lists only the first of its topics, as if an assignor filtered them. */
  readonly narrowsFirst?: true
  /** As the leader, it puts user data into the assignments, which keeps its group from being upgraded. So does `custom`. */
  readonly hasUserData?: true
}[] = [
  { names: ['range', 'cooperative-sticky'] },
  { names: ['cooperative-sticky', 'range'] },
  { names: ['cooperative-sticky'] },
  { names: ['range'] },
  { names: ['custom', 'range'] },
  { names: ['range'], type: 'connect' },
  { names: ['range'], malformedFrom: 0 },
  { names: ['range', 'cooperative-sticky'], malformedFrom: 1 },
  { names: ['range', 'cooperative-sticky'], narrowsFirst: true },
  { names: ['cooperative-sticky', 'range'], narrowsFirst: true },
  { names: ['range', 'cooperative-sticky'], hasUserData: true },
]

export class ClassicMember extends Member {
  #configuration: (typeof configurations)[number] = {
    names: [...new Set([this.profile.assignor, ...this.style.moreAssignors])],
  }
  #owned: readonly TopicPartition[] = []
  #mustJoin = true
  /** The response to its last JoinGroup, until it has its assignment. */
  #joined: JoinGroupResponse | undefined
  #protocol = ''
  #syncsFromMs = 0

  get protocolType(): string {
    return this.#configuration.type ?? 'consumer'
  }

  get protocols(): readonly { readonly name: string; readonly metadata: Uint8Array }[] {
    const { names, malformedFrom = Infinity, narrowsFirst } = this.#configuration
    const fields = { ownedPartitions: byTopic(this.#owned), generationId: this.generation, rackId: 'east' }
    return names.map((name, index) => {
      const topics = narrowsFirst && index === 0 ? this.topics.slice(0, 1) : this.topics
      const { subscription: version } = this.style.versions
      const whole = encodeConsumerProtocol(consumerProtocolSubscription, version, { topics, ...fields })
      return { name, metadata: index < malformedFrom ? whole : whole.subarray(0, 3) }
    })
  }

  protected step(): Promise<'now' | 'later' | 'fenced'> {
    const { nowMs } = this.channel
    if (this.#mustJoin && (nowMs >= this.stalledUntilMs || this.generation < 0)) return this.#join()
    return this.#joined !== undefined && nowMs >= this.#syncsFromMs ? this.#sync(this.#joined) : this.#heartbeat()
  }

  leave(): Promise<unknown> {
    const { groupId, memberId, instanceId: groupInstanceId } = this.claim
    const version = this.style.versions.leave
    const body =
      version < 3 ? { groupId, memberId } : { groupId, members: [{ memberId, groupInstanceId, reason: 'closing' }] }
    return this.channel.ask(groupId, apis.leaveGroup, version, body)
  }

  rejoin(): void {
    this.#mustJoin = true
  }

  subscribe(topics: readonly string[]): void {
    this.topics = topics
    this.rejoin()
  }

  reconfigure(variant: number): void {
    this.#configuration = configurations[variant % configurations.length]!
    this.rejoin()
  }

  async #join(): Promise<'now' | 'later' | 'fenced'> {
    const { groupId, memberId, instanceId: groupInstanceId } = this.claim
    if (this.#protocol !== 'cooperative-sticky') this.#owned = []
    this.#joined = undefined
    const { protocolType, protocols, profile, topics } = this
    const configuration = this.#configuration
    const timeouts = { sessionTimeoutMs: profile.sessionMs, rebalanceTimeoutMs: profile.pollMs }
    const body = { groupId, memberId, groupInstanceId, protocolType, protocols, ...timeouts }
    const response = this.unlessMissed(await this.channel.ask(groupId, apis.joinGroup, this.style.versions.join, body))
    const error = response?.errorCode
    if (response === undefined || (error !== errorCode.NONE && error !== errorCode.MEMBER_ID_REQUIRED))
      return this.#failed(error)
    this.memberId = response.memberId
    if (error !== errorCode.NONE) return 'now'
    if (response.generationId !== this.generation) {
      this.#syncsFromMs = this.channel.nowMs + this.nextSyncDelayMs
      this.nextSyncDelayMs = 0
    }
    this.generation = response.generationId
    this.#protocol = response.protocolName ?? ''
    this.#joined = response
    this.inRebalance()
    this.#mustJoin = this.topics !== topics || this.#configuration !== configuration
    return 'now'
  }

  async #sync({ members, skipAssignment }: JoinGroupResponse): Promise<'now' | 'later' | 'fenced'> {
    const isAssigning = members.length > 0 && !skipAssignment
    if (isAssigning) await this.channel.refreshTopics()
    const { groupId, memberId, instanceId: groupInstanceId, generation: generationId } = this.claim
    const protocol = { protocolType: this.protocolType, protocolName: this.#protocol }
    const body = {
      groupId,
      memberId,
      groupInstanceId,
      generationId,
      ...protocol,
      assignments: isAssigning ? this.#assign(members) : [],
    }
    const response = this.unlessMissed(await this.channel.ask(groupId, apis.syncGroup, this.style.versions.sync, body))
    if (response?.errorCode !== errorCode.NONE) return this.#failed(response?.errorCode)
    const assigned = partitionsIn(response.assignment) ?? []
    const isKept = (one: TopicPartition) =>
      assigned.some(({ topic, partition }) => topic === one.topic && partition === one.partition)
    // A cooperative member rejoins when it has revoked partitions, so that they can be assigned to others.
    this.#mustJoin ||= !this.#owned.every(isKept)
    this.#owned = assigned
    this.#joined = undefined
    return this.#mustJoin ? 'now' : 'later'
  }

  #assign(members: JoinGroupResponse['members']) {
    const assignor = assignors[this.#protocol === 'cooperative-sticky' ? 'cooperative-sticky' : 'range']
    const countOf = (topic: string): number => this.channel.topics.find(({ name }) => name === topic)?.partitions ?? 0
    const userData = this.#protocol === 'custom' || this.#configuration.hasUserData ? Uint8Array.of(1) : null
    return [...assignor.assign(members.map(subscriberOf), countOf)].map(([memberId, partitions]) => ({
      memberId,
      assignment: encodeConsumerProtocol(consumerProtocolAssignment, 0, {
        assignedPartitions: byTopic(partitions),
        userData,
      }),
    }))
  }

  async #heartbeat(): Promise<'now' | 'later' | 'fenced'> {
    const { groupId, memberId, instanceId: groupInstanceId, generation: generationId } = this.claim
    const body = { groupId, memberId, groupInstanceId, generationId }
    const error = (await this.channel.ask(groupId, apis.heartbeat, this.style.versions.heartbeat, body))?.errorCode
    return error === errorCode.NONE ? 'later' : this.#failed(error)
  }

  #failed(error: number | undefined): 'now' | 'later' | 'fenced' {
    const isUnknown = error === errorCode.UNKNOWN_MEMBER_ID || error === errorCode.FENCED_INSTANCE_ID
    if (error === errorCode.REBALANCE_IN_PROGRESS) this.askedToRebalance()
    if (isUnknown) this.memberId = ''
    if (isUnknown || error === errorCode.ILLEGAL_GENERATION) {
      this.generation = -1
      this.#owned = []
    } else if (error !== errorCode.REBALANCE_IN_PROGRESS && error !== errorCode.INCONSISTENT_GROUP_PROTOCOL)
      return 'later'
    this.#mustJoin = true
    this.#joined = undefined
    if (error === errorCode.FENCED_INSTANCE_ID || error === errorCode.INCONSISTENT_GROUP_PROTOCOL) return 'fenced'
    return this.channel.nowMs < this.stalledUntilMs ? 'later' : 'now'
  }
}
