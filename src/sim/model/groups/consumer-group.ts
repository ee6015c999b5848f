/** A consumer group according to its records (KIP-848). Each record gives a new version, which does not change. */

import type { GroupRecord } from '../../../protocol/group-records/table.ts'
import { without } from '../metadata/node-lists.ts'
import { type Catalog, distinct, keysOf, type PartitionKeys } from './catalog.ts'

export type ValueOf<Type> = NonNullable<Extract<GroupRecord, { readonly type: Type }>['value']>

/** Of a new consumer or share group, and of its empty target. */
export const FIRST_EPOCH = 1

export const memberStates = { stable: 0, revoking: 1, waiting: 2 } as const

/** A member of either type of group. */
export interface Identity {
  readonly id: string
  readonly instanceId: string | null
  readonly clientId: string
}

export type ConsumerMember = Identity & Readonly<ReturnType<typeof subscriptionOf> & ReturnType<typeof holdingOf>>

function subscriptionOf(subscriber: ValueOf<'ConsumerGroupMemberMetadata'>) {
  const { instanceId, clientId, subscribedTopicRegex: pattern, classicMemberMetadata } = subscriber
  return { subscriber, instanceId, clientId, pattern: pattern ?? '', isClassic: classicMemberMetadata !== null }
}

/** `held` has the partitions that no other member may have, and `heldSince` the epoch in which the member got each. */
function holdingOf(value: ValueOf<'ConsumerGroupCurrentMemberAssignment'> | null) {
  const { memberEpoch: epoch = 0, previousMemberEpoch: previousEpoch = 0, state = memberStates.stable } = value ?? {}
  const assigned = keysOf(value?.assignedPartitions ?? [])
  const revoking = keysOf(value?.partitionsPendingRevocation ?? [])
  const topics = value === null ? [] : [...value.assignedPartitions, ...value.partitionsPendingRevocation]
  const heldSince = new Map<string, number>(
    topics.flatMap(({ topicId, partitions, assignmentEpochs }) =>
      partitions.map((index, at) => [`${topicId}/${index}`, assignmentEpochs?.[at] ?? Math.max(epoch, 0)] as const),
    ),
  )
  return { epoch, previousEpoch, state, assigned, revoking, held: assigned.concat(revoking), heldSince }
}

export class ConsumerGroup {
  readonly epoch: number = FIRST_EPOCH
  readonly topicsHash: string = ''
  readonly targetEpoch: number = FIRST_EPOCH
  /** The wall time at which an assignor computed the target, or 0. */
  readonly assignedMs: number = 0
  readonly members: ReadonlyMap<string, ConsumerMember> = new Map()
  readonly targets: ReadonlyMap<string, PartitionKeys> = new Map()
  /** The topics that each pattern has matched. */
  readonly matches: ReadonlyMap<string, readonly string[]> = new Map()
  /** The last catalog for which the target had no gap. Most heartbeats find both unchanged. */
  #suitedCatalog: Catalog | undefined

  get state(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.members.size === 0) return 'Empty'
    if (this.targetEpoch < this.epoch) return 'Assigning'
    return this.areAtTarget(membersOf(this)) ? 'Stable' : 'Reconciling'
  }

  /** Whether the target belongs to the group epoch and all patterns are matched, so that it must suit the subscriptions. */
  get hasCurrentTarget(): boolean {
    const isMatched = ({ pattern }: ConsumerMember) => pattern === '' || this.matches.has(pattern)
    return this.targetEpoch === this.epoch && membersOf(this).every(isMatched)
  }

  areAtTarget(members: readonly ConsumerMember[]): boolean {
    return members.every(({ state, epoch }) => state === memberStates.stable && epoch === this.epoch)
  }

  /** A member of another version of the group: the one with its id, or else with its instance id. */
  successorOf({ id, instanceId }: Identity): ConsumerMember | undefined {
    return this.members.get(id) ?? membersOf(this).find((one) => hasInstanceId(one, instanceId))
  }

  heldByOthers({ id }: Identity): PartitionKeys {
    return membersOf(this).flatMap((other) => (other.id === id ? [] : other.held))
  }

  targetOf({ id }: Identity): PartitionKeys {
    return this.targets.get(id) ?? []
  }

  subscribedNames(members = membersOf(this)): readonly string[] {
    const matched = members.flatMap(({ pattern }) => this.matches.get(pattern) ?? [])
    return distinct([...members.flatMap(({ subscriber }) => subscriber.subscribedTopicNames), ...matched])
  }

  subscribedPartitions(catalog: Catalog, member?: ConsumerMember): PartitionKeys {
    return this.subscribedNames(member && [member]).flatMap((name) => catalog.topicNamed(name)?.keys ?? [])
  }

  /** Describes how the target fails to give each subscribed partition to exactly one of its subscribers, if it does. */
  gapInTarget(catalog: Catalog): string | false {
    if (catalog === this.#suitedCatalog) return false
    const members = membersOf(this)
    const all = members.flatMap((member) => this.targetOf(member))
    const unread = without(this.subscribedPartitions(catalog), all)
    if (unread.length > 0) return `no member is to get ${catalog.namesOf(unread)}, although members subscribe to it`
    const shared = all.filter((key, at) => all.indexOf(key) !== at)
    if (shared.length > 0) return `two members are to get ${catalog.namesOf(shared)}`
    const foreign = members.flatMap((one) => without(this.targetOf(one), this.subscribedPartitions(catalog, one)))
    if (foreign.length === 0) this.#suitedCatalog = catalog
    return foreign.length > 0 && `${catalog.namesOf(foreign)} is to go to a member that does not subscribe to it`
  }

  /** The first of the served assignors that have the most votes. */
  preferredAssignor(served: readonly string[]): string {
    const votes = served.map((name) => membersOf(this).filter((one) => one.subscriber.serverAssignor === name).length)
    return served[votes.indexOf(Math.max(...votes))]!
  }

  with(fields: Partial<ConsumerGroup>): ConsumerGroup {
    return Object.assign(new ConsumerGroup(), this, fields)
  }
}

export function membersOf(group: ConsumerGroup | undefined): readonly ConsumerMember[] {
  return [...(group?.members.values() ?? [])]
}

export function hasInstanceId(member: Identity, instanceId: string | null): boolean {
  return instanceId !== null && instanceId === member.instanceId
}

export function withConsumerRecord(before: ConsumerGroup | undefined, { type, key, value }: GroupRecord) {
  if (before === undefined && value === null) return undefined
  const group = before ?? new ConsumerGroup()
  const id = 'memberId' in key ? key.memberId : ''
  // Compaction can leave the assignment of a member before its metadata.
  const member = group.members.get(id) ?? { id, ...subscriptionOf({} as never), ...holdingOf(null) }
  switch (type) {
    case 'ConsumerGroupMetadata':
      return value === null ? undefined : group.with({ epoch: value.epoch, topicsHash: value.metadataHash })
    case 'ConsumerGroupTargetAssignmentMetadata':
      return group.with({ targetEpoch: value?.assignmentEpoch ?? 0, assignedMs: value?.assignmentTimestamp ?? 0 })
    case 'ConsumerGroupTargetAssignmentMember':
      return group.with({ targets: withEntry(group.targets, id, value && keysOf(value.topicPartitions)) })
    case 'ConsumerGroupRegularExpression':
      return group.with({ matches: withEntry(group.matches, key.regularExpression, value?.topics) })
    case 'ConsumerGroupMemberMetadata':
      return group.with({ members: withEntry(group.members, id, value && { ...member, ...subscriptionOf(value) }) })
    case 'ConsumerGroupCurrentMemberAssignment':
      if (value === null && !group.members.has(id)) return group
      return group.with({ members: withEntry(group.members, id, { ...member, ...holdingOf(value) }) })
    default:
      return before
  }
}

export function withEntry<T>(
  map: ReadonlyMap<string, T>,
  key: string,
  value: T | null | undefined,
): ReadonlyMap<string, T> {
  return value ? new Map(map).set(key, value) : new Map([...map].filter(([other]) => other !== key))
}
