/** A share group according to its records (KIP-932). Each record gives a new version, which does not change. */

import type { GroupRecord } from '../../../protocol/group-records/table.ts'
import { type Catalog, distinct, keysOf, type PartitionKeys } from './catalog.ts'
import { FIRST_EPOCH, type Identity, withEntry } from './consumer-group.ts'

export interface ShareMember extends Identity {
  readonly rackId: string | null
  readonly clientHost: string
  readonly subscribedTopicNames: readonly string[]
  readonly epoch: number
  readonly previousEpoch: number
  readonly assigned: PartitionKeys
}

export class ShareGroup {
  readonly epoch: number = FIRST_EPOCH
  readonly targetEpoch: number = FIRST_EPOCH
  /** The wall time at which the assignor computed the target, or 0. */
  readonly assignedMs: number = 0
  readonly members: ReadonlyMap<string, ShareMember> = new Map()
  readonly targets: ReadonlyMap<string, PartitionKeys> = new Map()
  /** The partitions whose states are being created or reset, and those that have one. */
  readonly initializing: PartitionKeys = []
  readonly initialized: PartitionKeys = []
  /** The ids of the topics whose states are being deleted. */
  readonly deleting: readonly string[] = []

  get all(): readonly ShareMember[] {
    return [...this.members.values()]
  }

  get state(): 'Empty' | 'Stable' {
    return this.members.size === 0 ? 'Empty' : 'Stable'
  }

  /** The partitions that are in the target of any member. */
  get targeted(): PartitionKeys {
    return distinct([...this.targets.values()].flat())
  }

  targetOf({ id }: Identity): PartitionKeys {
    return this.targets.get(id) ?? []
  }

  subscribedPartitions(catalog: Catalog, members = this.all): PartitionKeys {
    const names = distinct(members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames))
    return distinct(names.flatMap((name) => catalog.topicNamed(name)?.keys ?? []))
  }

  /** The subscribed partitions that have a state. */
  assignable(catalog: Catalog, members = this.all): PartitionKeys {
    return this.subscribedPartitions(catalog, members).filter((key) => this.initialized.includes(key))
  }

  /** Whether the share coordinators may have a state for a partition of the topic. */
  mayHaveStateOf(topicId: string): boolean {
    return [...this.initializing, ...this.initialized, ...this.deleting].some((key) => key.startsWith(topicId))
  }

  with(fields: Partial<ShareGroup>): ShareGroup {
    return Object.assign(new ShareGroup(), this, fields)
  }
}

const NEW_MEMBER = {
  instanceId: null,
  clientId: '',
  clientHost: '',
  rackId: null,
  subscribedTopicNames: [],
  epoch: 0,
  previousEpoch: -1,
  assigned: [],
}

export function withShareRecord(before: ShareGroup | undefined, { type, key, value }: GroupRecord) {
  if (before === undefined && value === null) return undefined
  const group = before ?? new ShareGroup()
  const id = 'memberId' in key ? key.memberId : ''
  // Compaction can leave the assignment of a member before its metadata.
  const withMember = (fields: Partial<ShareMember> | null) =>
    group.with({
      members: withEntry(group.members, id, fields && { id, ...NEW_MEMBER, ...group.members.get(id), ...fields }),
    })
  switch (type) {
    case 'ShareGroupMetadata':
      return value === null ? undefined : group.with({ epoch: value.epoch })
    case 'ShareGroupTargetAssignmentMetadata':
      return value === null
        ? group
        : group.with({ targetEpoch: value.assignmentEpoch, assignedMs: value.assignmentTimestamp })
    case 'ShareGroupTargetAssignmentMember':
      return group.with({ targets: withEntry(group.targets, id, value && keysOf(value.topicPartitions)) })
    case 'ShareGroupMemberMetadata':
      return withMember(value)
    case 'ShareGroupCurrentMemberAssignment': {
      if (value === null) return group
      const { memberEpoch: epoch, previousMemberEpoch: previousEpoch } = value
      return withMember({ epoch, previousEpoch, assigned: keysOf(value.assignedPartitions) })
    }
    case 'ShareGroupStatePartitionMetadata':
      if (value === null) return group
      return group.with({
        initializing: keysOf(value.initializingTopics),
        initialized: keysOf(value.initializedTopics),
        deleting: value.deletingTopics.map(({ topicId }) => topicId),
      })
    default:
      return before
  }
}
