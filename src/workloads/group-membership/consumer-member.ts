/** A member that speaks the consumer protocol (KIP-848). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../protocol/messages/68-consumer-group-heartbeat.ts'
import { Member } from './member.ts'

type Owned = NonNullable<ConsumerGroupHeartbeatRequest['topicPartitions']>

const configurations: readonly { readonly pattern?: string; readonly assignor?: string }[] = [
  { pattern: '' },
  { pattern: 'events-.*' },
  { pattern: 'events-[ac]' },
  { pattern: 'events-(b|late)' },
  { pattern: 'nothing' },
  { assignor: 'range' },
  { assignor: 'uniform' },
  { pattern: '(?i)EVENTS-[a-b]{1,2}' },
  { pattern: '(ev(e|n){2}ts)-c' },
  // The coordinator refuses these two.
  { pattern: 'events-(' },
  { pattern: 'events-a|'.repeat(112) },
]

export class ConsumerMember extends Member {
  override memberId = this.style.versions.consumer === 0 ? '' : `member-${this.channel.below(2 ** 30)}`
  override generation = 0
  /** The partitions that it has, which are more than its assignment while it is stalled. */
  owned: Owned = []
  #assigned: Owned = []
  #pattern = this.profile.pattern ?? ''
  #assignor: string | null = this.channel.pick(null, this.profile.assignor)
  #intervalMs: number | undefined
  /** The fields that the coordinator has confirmed, as JSON. */
  #confirmed: Readonly<Record<string, string>> = {}

  override get heartbeatMs(): number {
    return this.#intervalMs ?? super.heartbeatMs
  }

  protected async step(): Promise<'now' | 'later' | 'fenced'> {
    const { channel, style, claim } = this
    if (channel.nowMs >= this.stalledUntilMs) this.owned = this.#assigned
    const fields = {
      rebalanceTimeoutMs: this.profile.pollMs,
      subscribedTopicNames: this.topics,
      serverAssignor: this.#assignor,
      rackId: 'west',
      topicPartitions: this.owned,
      subscribedTopicRegex: style.versions.consumer === 0 ? null : this.#pattern,
    }
    const texts = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, JSON.stringify(value)]))
    const isSent = ([name]: readonly [string, unknown]) => style.repeatsFields || texts[name] !== this.#confirmed[name]
    const { groupId, memberId, instanceId, generation: memberEpoch } = claim
    const body = {
      groupId,
      memberId,
      memberEpoch,
      instanceId,
      ...Object.fromEntries(Object.entries(fields).filter(isSent)),
    }
    const response = this.unlessMissed(
      await channel.ask(groupId, apis.consumerGroupHeartbeat, style.versions.consumer, body),
    )
    this.#confirmed = response?.errorCode === errorCode.NONE ? texts : {}
    if (response?.errorCode !== errorCode.NONE) return this.#failed(response?.errorCode)
    this.memberId = response.memberId ?? memberId
    this.generation = response.memberEpoch
    this.#intervalMs = response.heartbeatIntervalMs
    this.#assigned = response.assignment?.topicPartitions ?? this.#assigned
    const sizeOf = (topics: Owned): number => topics.flatMap(({ partitions }) => partitions).length
    if (sizeOf(this.#assigned) < sizeOf(this.owned)) this.askedToRebalance()
    const isNew = JSON.stringify(this.#assigned) !== JSON.stringify(fields.topicPartitions)
    return isNew && channel.nowMs >= this.stalledUntilMs ? 'now' : 'later'
  }

  /** A static member usually says that it will return. */
  leave(): Promise<unknown> {
    const { groupId, memberId, instanceId } = this.claim
    const memberEpoch = instanceId === null ? -1 : this.channel.pick(-2, -2, -1)
    return this.channel.ask(groupId, apis.consumerGroupHeartbeat, this.style.versions.consumer, {
      groupId,
      memberId,
      memberEpoch,
      instanceId,
    })
  }

  rejoin(): void {
    this.generation = 0
    this.owned = this.#assigned = []
    this.#confirmed = {}
  }

  subscribe(topics: readonly string[]): void {
    this.topics = topics
  }

  reconfigure(variant: number): void {
    const { pattern = this.#pattern, assignor = this.#assignor } = configurations[variant % configurations.length]!
    this.#pattern = pattern
    this.#assignor = assignor
  }

  #failed(error: number | undefined): 'now' | 'later' | 'fenced' {
    if (error === errorCode.UNSUPPORTED_ASSIGNOR) this.#assignor = null
    if (error === errorCode.INVALID_REGULAR_EXPRESSION) this.#pattern = ''
    const isTaken = error === errorCode.UNRELEASED_INSTANCE_ID || error === errorCode.FENCED_INSTANCE_ID
    const isOut = error === errorCode.UNKNOWN_MEMBER_ID || error === errorCode.FENCED_MEMBER_EPOCH
    if (isTaken || isOut || error === errorCode.GROUP_ID_NOT_FOUND) this.rejoin()
    return isTaken ? 'fenced' : isOut ? 'now' : 'later'
  }
}
