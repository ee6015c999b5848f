/**
 * Runs the share groups (KIP-932) of one partition of `__consumer_offsets`: it computes a step, writes its records, and responds
 * when they are committed. The logic is in `share/`. A share group has no committed offsets, never changes its type, and exists
 * until it is deleted.
 */

import { CONFIG_RESOURCE, MEMBER_EPOCH } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { assignmentIntervalOf, groupResourceValue } from '../config/group-resource-settings.ts'
import type { Written } from '../coordinator/shard.ts'
import type { Counters } from '../counters/counters.ts'
import { assignedAtUsOf, defersAssignment } from './consumer/assignment-pace.ts'
import { type Change, type HeartbeatAnswer, refused } from './consumer/group-step.ts'
import type { GroupKind, GroupSummary } from './group-kind.ts'
import { byTimeout } from './members/group-reporter.ts'
import { shortened } from './members/shortened.ts'
import { encoded } from './records/encoded.ts'
import { onHeartbeat, onRemoval, type ShareHeartbeat, type ShareSurroundings } from './share/heartbeat.ts'
import { LostStates } from './share/lost-states.ts'
import { ShareGroup, type ShareGroupRecord } from './share/share-group.ts'
import { StateChanges, type StateChangesOptions } from './share/state-changes.ts'

export interface ShareGroupsOptions extends Omit<StateChangesOptions, 'groupOf' | 'term'> {
  readonly world: Pick<World, 'clock'>
  readonly settings: BrokerSettings
  readonly counters?: Counters | undefined
}

/** The delay before a member is removed again if its removal could not be written. */
const REMOVAL_RETRY_MS = 1000

interface Served {
  readonly group: ShareGroup
  /** By member id. */
  readonly sessions: Map<string, Timer>
  /** Whether the next heartbeat must look for partitions to initialize or assign. */
  hasNewTopics: boolean
  /** When the target assignment was last computed, in monotonic time. */
  assignedAtUs: number
  lostStates?: LostStates
}

export class ShareGroups implements GroupKind {
  readonly states: StateChanges
  readonly #options: ShareGroupsOptions
  readonly #groups = new Map<string, Served>()
  readonly #term = { isOver: false }

  constructor(options: ShareGroupsOptions) {
    this.#options = options
    this.states = new StateChanges({ groupOf: (groupId) => this.get(groupId), term: this.#term, ...options })
  }

  heartbeat(groupId: string, heartbeat: ShareHeartbeat, answered: (answer: HeartbeatAnswer) => void): void {
    const { memberId, memberEpoch } = heartbeat
    if (!this.has(groupId) && (memberEpoch !== MEMBER_EPOCH.join || this.#options.isTaken(groupId))) {
      return answered(refused(errorCode.GROUP_ID_NOT_FOUND, this.notFoundMessage(groupId)).answer)
    }
    if (memberEpoch === MEMBER_EPOCH.join && this.states.isResetting(groupId) && !this.get(groupId)?.members.size) {
      return answered(
        refused(errorCode.COORDINATOR_LOAD_IN_PROGRESS, 'The offsets of the group are being changed.').answer,
      )
    }
    const before = this.#groups.get(groupId) ?? newServed(groupId)
    const { answer, ...change } = onHeartbeat(before.group, heartbeat, this.#around(before))
    if (answer.error !== errorCode.NONE) return answered(answer)
    const isApplied = this.#write(groupId, change, (error) =>
      answered(error === errorCode.NONE ? answer : refused(error).answer),
    )
    const served = this.#groups.get(groupId)
    if (served === undefined) return
    this.#restartSession(served, memberId)
    if (!isApplied || memberEpoch < 0) return
    if (served.hasNewTopics) served.hasNewTopics = !this.states.initializeMissing(served.group)
    served.lostStates ??= new LostStates({ term: this.#term, ...this.#options }, served.group)
    served.lostStates.search(this.#options.world.clock.monotonicUs(), answer.heartbeatIntervalMs)
  }

  /** The message of GROUP_ID_NOT_FOUND. */
  notFoundMessage(groupId: string): string {
    return `Group ${shortened(groupId)} ${this.#options.isTaken(groupId) ? 'is not a share group' : 'not found'}.`
  }

  get(groupId: string): ShareGroup | undefined {
    return this.#groups.get(groupId)?.group
  }

  has(groupId: string): boolean {
    return this.#groups.has(groupId)
  }

  ids(): Iterable<string> {
    return this.#groups.keys()
  }

  summaryOf(groupId: string): GroupSummary {
    return { groupType: 'share', groupState: this.get(groupId)!.stateName, protocolType: 'share' }
  }

  apply(record: ShareGroupRecord): void {
    const { type, key, value } = record
    if (type === 'ShareGroupMetadata' && value === null) return void this.#groups.delete(key.groupId)
    if (value === null) return this.get(key.groupId)?.apply(record)
    const served = getOrInsert(this.#groups, key.groupId, () => newServed(key.groupId))
    served.group.apply(record)
    if (type === 'ShareGroupTargetAssignmentMetadata')
      served.assignedAtUs = assignedAtUsOf(value.assignmentTimestamp, this.#options.world.clock)
    if (type === 'ShareGroupMetadata' || type === 'ShareGroupStatePartitionMetadata') served.hasNewTopics = true
  }

  /** Notes that topics were created, deleted or given more partitions. */
  topicsChanged(): void {
    for (const served of this.#groups.values()) {
      served.hasNewTopics = true
      this.states.forgetDeletedTopics(served.group)
    }
  }

  started(): void {
    for (const served of this.#groups.values())
      for (const id of served.group.members.keys()) this.#restartSession(served, id)
    this.topicsChanged()
  }

  stopped(): void {
    this.#term.isOver = true
    for (const { sessions } of this.#groups.values()) for (const timer of sessions.values()) timer.cancel()
    this.#groups.clear()
  }

  check(): void {
    for (const { group } of this.#groups.values()) group.check()
  }

  checkBetweenEvents(): void {
    for (const { group, sessions } of this.#groups.values()) {
      assert(sessions.size === group.members.size, 'each member of a share group has a session')
      assert([...sessions.values()].every(isPending), 'a session that has expired ends, or its removal is tried again')
    }
  }

  /** Tombstones alone would leave the group's states behind, so `states.deleteGroup` deletes it. */
  tombstonesOf(): undefined {
    return undefined
  }

  commitProblem(): ErrorCode {
    return errorCode.GROUP_ID_NOT_FOUND
  }

  deletionProblem(): ErrorCode {
    return errorCode.GROUP_ID_NOT_FOUND
  }

  isSubscribed(): boolean {
    return false
  }

  retainedSinceMs(): undefined {
    return undefined
  }

  deleteIfEmpty(): boolean {
    return false
  }

  #around({ group, hasNewTopics, assignedAtUs }: Served): ShareSurroundings {
    const { world, settings, image, rules } = this.#options
    const sinceMs = (world.clock.monotonicUs() - assignedAtUs) / 1000
    const intervalMs = assignmentIntervalOf(settings, image.settings(CONFIG_RESOURCE.group, group.id), 'share')
    return {
      rules,
      topics: image,
      hasNewTopics,
      nowMs: world.clock.wallMs(),
      sizeMax: settings.value('group.share.max.size'),
      heartbeatIntervalMs: this.#setting(group, 'share.heartbeat.interval.ms'),
      defersAssignment: defersAssignment(group, sinceMs, settings.value('internal.group.small.members'), intervalMs),
    }
  }

  #setting({ id }: ShareGroup, name: 'share.heartbeat.interval.ms' | 'share.session.timeout.ms'): number {
    const { settings, image } = this.#options
    return groupResourceValue(settings, image.settings(CONFIG_RESOURCE.group, id), name)
  }

  #write(groupId: string, { records, reports = [] }: Change, done: Written): boolean {
    const { log, reporter, counters } = this.#options
    const isApplied = log.write(encoded(records), (error) => {
      reporter.written(groupId, error)
      done(error)
    })
    for (const change of isApplied ? reports : []) {
      reporter.report(groupId, change)
      if (counters !== undefined && change.type === 'RebalanceBegun') counters.shareRebalances++
    }
    return isApplied
  }

  /** Ends the session instead if the member is gone. */
  #restartSession(served: Served, memberId: string, delayMs?: number): void {
    const { world, image } = this.#options
    const { group, sessions } = served
    sessions.get(memberId)?.cancel()
    const member = group.members.get(memberId)
    if (member === undefined) return void sessions.delete(memberId)
    const timeoutMs = this.#setting(group, 'share.session.timeout.ms')
    const expire = (): void => {
      this.#write(group.id, onRemoval(group, member, byTimeout('session', timeoutMs), image), () => undefined)
      this.#restartSession(served, memberId, REMOVAL_RETRY_MS)
    }
    sessions.set(memberId, world.clock.setTimer((delayMs ?? timeoutMs) * 1000, expire))
  }
}

function newServed(groupId: string): Served {
  return {
    group: new ShareGroup(groupId),
    sessions: new Map(),
    hasNewTopics: true,
    assignedAtUs: Number.NEGATIVE_INFINITY,
  }
}
