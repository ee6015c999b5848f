/** A share group (KIP-932). Only records change it. After compaction, the records of a member can be in any order. */

import type { GroupRecord } from '../../../protocol/group-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { type Assignment, assignmentFrom, nothing } from '../consumer/assignment.ts'
import { FIRST_EPOCH, HASH_OF_NO_TOPICS, sorted } from '../consumer/consumer-group.ts'
import { TopicLists } from '../members/topic-lists.ts'

export type ShareGroupRecord = Extract<GroupRecord, { readonly type: `ShareGroup${string}` }>

export function isShareGroupRecord(record: GroupRecord): record is ShareGroupRecord {
  return record.type.startsWith('ShareGroup')
}

export interface ShareMember {
  readonly id: string
  /** Share groups have no static members. */
  readonly instanceId: null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** Sorted. */
  readonly topics: readonly string[]
  readonly epoch: number
  readonly previousEpoch: number
  readonly assigned: Assignment
}

/** The partitions for which the share coordinators may have a state. Only initialized ones are assigned. */
export interface StatePartitions {
  readonly initializing: Assignment
  readonly initialized: Assignment
  readonly deleting: readonly Uuid[]
}

export function newMember(id: string): ShareMember {
  return {
    id,
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    topics: [],
    epoch: 0,
    previousEpoch: -1,
    assigned: nothing(),
  }
}

export class ShareGroup {
  readonly id: string
  readonly members = new Map<string, ShareMember>()
  readonly targets = new Map<string, Assignment>()
  readonly subscriptions = new TopicLists()
  /** Whether it has any record. */
  isStored = false
  epoch = FIRST_EPOCH
  targetEpoch = FIRST_EPOCH
  /** Of the subscribed topics, when the epoch began. */
  topicsHash = HASH_OF_NO_TOPICS
  states: StatePartitions = { initializing: nothing(), initialized: nothing(), deleting: [] }

  constructor(id: string) {
    this.id = id
  }

  /** Kafka's state name. Members never wait for each other, so there is no state for a rebalance. */
  get stateName(): string {
    return this.members.size === 0 ? 'Empty' : 'Stable'
  }

  /** The topics that may have a state. */
  get topicsWithState(): readonly Uuid[] {
    const { initializing, initialized, deleting } = this.states
    return [...new Set([...initializing.keys(), ...initialized.keys(), ...deleting])]
  }

  apply(record: ShareGroupRecord): void {
    const { type, key, value } = record
    if (value === null) return this.#applyTombstone(record)
    this.isStored = true
    switch (type) {
      case 'ShareGroupMetadata':
        this.epoch = value.epoch
        this.topicsHash = value.metadataHash
        return
      case 'ShareGroupTargetAssignmentMetadata':
        this.targetEpoch = value.assignmentEpoch
        return
      case 'ShareGroupTargetAssignmentMember':
        return void this.targets.set(key.memberId, assignmentFrom(value.topicPartitions))
      case 'ShareGroupMemberMetadata': {
        const { rackId, clientId, clientHost } = value
        return this.#update(key.memberId, { rackId, clientId, clientHost, topics: sorted(value.subscribedTopicNames) })
      }
      case 'ShareGroupCurrentMemberAssignment':
        return this.#update(key.memberId, {
          epoch: value.memberEpoch,
          previousEpoch: value.previousMemberEpoch,
          assigned: assignmentFrom(value.assignedPartitions),
        })
      case 'ShareGroupStatePartitionMetadata':
        this.states = {
          initializing: assignmentFrom(value.initializingTopics),
          initialized: assignmentFrom(value.initializedTopics),
          deleting: value.deletingTopics.map(({ topicId }) => topicId),
        }
    }
  }

  check(): void {
    this.subscriptions.check(Array.from(this.members.values(), ({ topics }) => topics))
  }

  /** Tombstones of the other types are in one batch with that of their member or group. */
  #applyTombstone({ type, key }: ShareGroupRecord): void {
    if (type === 'ShareGroupTargetAssignmentMember') this.targets.delete(key.memberId)
    const member = type === 'ShareGroupMemberMetadata' ? this.members.get(key.memberId) : undefined
    if (member === undefined) return
    this.subscriptions.remove(member.topics)
    this.members.delete(member.id)
  }

  #update(id: string, fields: Partial<ShareMember>): void {
    const before = this.members.get(id)
    const after = { ...(before ?? newMember(id)), ...fields }
    this.members.set(id, { ...after, topics: this.subscriptions.add(after.topics) })
    if (before !== undefined) this.subscriptions.remove(before.topics)
  }
}
