/** A consumer of the protocol of KIP-848. It sends only the fields that have changed, and all of them after a failure. */

import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { ResponseOf } from '../../sim/model/groups/call.ts'
import { sortedJson } from '../harness/property.ts'
import { GROUP, Member, type Owned, type Subscription } from './member.ts'

export class ConsumerMember extends Member {
  override memberId = this.profile.isOld ? '' : this.profile.name
  /** Whether a stray heartbeat may have changed what the coordinator knows of it, since it last sent all fields. */
  mayBeMisrepresented = false
  /** The same array as `owned`, once a poll has applied it. */
  #assigned = this.owned
  /** What the coordinator is known to have received. */
  #known: { readonly subscription: Subscription; readonly owned: readonly Owned[] } | undefined

  poll(): void {
    this.owned = this.#assigned
    this.heartbeat()
  }

  heartbeat(): void {
    const { subscription, owned } = this
    const known = this.#known
    const surprises = this.around.surprises.all
    // In version 0, the coordinator chooses the member id, and there are no patterns.
    const version = this.memberId === '' ? 0 : 1
    const changed = <Field extends keyof Subscription>(field: Field) =>
      known?.subscription[field] === subscription[field] ? null : subscription[field]
    const body = {
      ...this.#sender(this.epoch),
      rackId: changed('rackId'),
      rebalanceTimeoutMs: changed('rebalanceMs') ?? -1,
      subscribedTopicNames: changed('topics'),
      subscribedTopicRegex: version === 0 ? null : changed('pattern'),
      serverAssignor: changed('assignors')?.[1] ?? null,
      topicPartitions:
        known?.owned === owned ? null : owned.map(({ topicId, index }) => ({ topicId, partitions: [index] })),
    }
    this.#known = undefined
    this.send(apis.consumerGroupHeartbeat, version, body, (response) => {
      if (response.errorCode === errorCode.NONE && known === undefined && surprises === this.around.surprises.all)
        this.mayBeMisrepresented = false
      if (response.errorCode === errorCode.NONE && version > 0) this.#known = { subscription, owned }
      this.#receive(response)
    })
  }

  leave(isPermanent: boolean): void {
    const returns = !isPermanent && this.profile.instanceId !== null
    this.send(apis.consumerGroupHeartbeat, 1, this.#sender(returns ? MEMBER_EPOCH.away : MEMBER_EPOCH.leave))
  }

  subscribe(subscription: Subscription): void {
    this.subscription = subscription
  }

  reads(topic: string): boolean {
    const { topics, pattern } = this.subscription
    return topics.includes(topic) || new RegExp(`^(${pattern})$`).test(topic)
  }

  #sender(memberEpoch: number) {
    return { groupId: GROUP, memberId: this.memberId, instanceId: this.profile.instanceId, memberEpoch }
  }

  #receive({ errorCode: code, memberId, memberEpoch, assignment }: ResponseOf<'ConsumerGroupHeartbeat'>): void {
    if (code === errorCode.FENCED_MEMBER_EPOCH || code === errorCode.UNKNOWN_MEMBER_ID) {
      this.epoch = MEMBER_EPOCH.join
      this.owned = this.#assigned = []
    }
    if (code !== errorCode.NONE) return
    this.memberId = memberId!
    this.epoch = memberEpoch
    const { topicNames } = this.around.broker.model
    const assigned = assignment?.topicPartitions.flatMap(({ topicId, partitions }) =>
      partitions.map((index) => ({ topic: topicNames.get(topicId)!, topicId, index })),
    )
    // A coordinator may repeat an assignment at any time.
    if (assigned !== undefined && sortedJson(assigned) !== sortedJson(this.#assigned)) this.#assigned = assigned
    this.isQuiet = this.#assigned === this.owned
  }
}
