/**
 * Creates, resets and deletes the states of share groups in the share coordinators.
 *
 * A change has three steps: commit the intent in the group's record, call the share coordinators, and commit the result. After a
 * failure the intent remains, so that no state is forgotten when the group is deleted. The changes of a group run one at a time.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { ShardLog, Written } from '../../coordinator/shard.ts'
import type { ShareStateClient } from '../../coordinator/share-state-client.ts'
import { whenAll } from '../../delayed/when-all.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { assignmentFrom, includes, joined, where } from '../consumer/assignment.ts'
import type { GroupReporter } from '../members/group-reporter.ts'
import { encoded } from '../records/encoded.ts'
import { creationRecord, epochRecord, groupTombstones, statesRecord, targetEpochRecord } from './group-records.ts'
import type { ShareGroupRules } from './rules.ts'
import { ShareGroup, type StatePartitions } from './share-group.ts'

export interface StateChangesOptions {
  readonly rules: ShareGroupRules
  readonly image: MetadataImage
  readonly log: ShardLog
  readonly reporter: GroupReporter
  readonly shareState: Pick<ShareStateClient, 'call'>
  readonly groupOf: (groupId: string) => ShareGroup | undefined
  /** Whether a group of another type has this id. */
  readonly isTaken: (groupId: string) => boolean
}

export interface StartOffset {
  readonly topicId: Uuid
  readonly partition: number
  readonly startOffset: number
}

/** Receives the error of the group, and if that is NONE, the errors of the topics that failed. */
type Changed = (error: ErrorCode, failures?: ReadonlyMap<Uuid, ErrorCode>) => void

/** Further changes of a group fail with COORDINATOR_LOAD_IN_PROGRESS, which clients retry. */
const QUEUED_MAX = 16

export class StateChanges {
  readonly #options: StateChangesOptions
  /** By group. The first change of each queue is running. */
  readonly #queues = new Map<string, (() => void)[]>()

  constructor(options: StateChangesOptions) {
    this.#options = options
  }

  /** Starts to initialize the subscribed partitions that have no state. Returns whether there is nothing left to do. */
  initializeMissing(group: ShareGroup): boolean {
    const { image, rules, reporter } = this.#options
    if (this.#queues.has(group.id)) return false
    const { initialized } = group.states
    const topics = [...group.subscriptions.topics.keys()].flatMap((name) => image.topic(name) ?? [])
    const missing = topics.flatMap(({ id: topicId, partitions }) =>
      [...partitions.keys()]
        .filter((partition) => rules.needsState(includes(initialized, topicId, partition)))
        .map((partition) => ({ topicId, partition, startOffset: rules.firstOffset(initialized.has(topicId)) })),
    )
    if (missing.length === 0) return true
    const report: Changed = (_, failures) => {
      for (const error of new Set(failures?.values())) reporter.notInitialized(group.id, error)
    }
    this.#enqueue(group.id, report, (done) => this.#initialize(group, missing, [], done))
    return false
  }

  /** Sets start offsets of existing partitions, and forgets their deliveries. Creates the group if it does not exist. */
  reset(groupId: string, offsets: readonly StartOffset[], changed: Changed): void {
    const { rules, groupOf, isTaken } = this.#options
    this.#enqueue(groupId, changed, (done) => {
      if (isTaken(groupId)) return this.#respond(errorCode.GROUP_ID_NOT_FOUND, done)
      const group = groupOf(groupId) ?? new ShareGroup(groupId)
      if (!rules.mayReset(group.members.size)) return this.#respond(errorCode.NON_EMPTY_GROUP, done)
      if (offsets.length === 0) return this.#respond(errorCode.NONE, done)
      const epoch = rules.epochOfReset(group.epoch)
      const records = [epochRecord(groupId, epoch, group.topicsHash), targetEpochRecord(groupId, epoch)]
      this.#initialize(
        group,
        offsets,
        groupOf(groupId) === undefined ? [creationRecord(groupId), ...records] : records,
        done,
      )
    })
  }

  /** A topic without a state fails with UNKNOWN_TOPIC_OR_PARTITION. */
  deleteTopics(groupId: string, topicIds: readonly Uuid[], changed: Changed): void {
    this.#enqueue(groupId, changed, (done) => this.#delete(groupId, topicIds, done))
  }

  /** Deletes all states, and then the group. */
  deleteGroup(groupId: string, deleted: Written): void {
    const { log, groupOf } = this.#options
    this.#enqueue(
      groupId,
      (error) => deleted(error),
      (done) =>
        this.#delete(groupId, groupOf(groupId)?.topicsWithState ?? [], (error, failures) => {
          const [problem = error] = failures?.values() ?? []
          if (problem !== errorCode.NONE) return done(problem)
          if (groupOf(groupId)?.members.size !== 0) return this.#respond(errorCode.NON_EMPTY_GROUP, done)
          log.write(encoded(groupTombstones(groupId)), done)
        }),
    )
  }

  #enqueue(groupId: string, changed: Changed, run: (done: Changed) => void): void {
    const queue = this.#queues.get(groupId) ?? []
    if (queue.length >= QUEUED_MAX) return changed(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    const done: Changed = (error, failures) => {
      queue.shift()
      if (queue.length === 0) this.#queues.delete(groupId)
      queue[0]?.()
      changed(error, failures)
    }
    this.#queues.set(groupId, queue)
    if (queue.push(() => run(done)) === 1) run(done)
  }

  /** `records` are written with the intent, and may create the group. A topic counts as initialized only as a whole. */
  #initialize(
    { id: groupId, states }: ShareGroup,
    offsets: readonly StartOffset[],
    records: readonly GroupRecordInput[],
    done: Changed,
  ): void {
    const { log, image, groupOf } = this.#options
    const asked = assignmentFrom(offsets.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })))
    const intent = {
      ...states,
      initializing: joined(states.initializing, asked),
      deleting: states.deleting.filter((topicId) => !asked.has(topicId)),
    }
    const failures = new Map<Uuid, ErrorCode>()
    const call = (offset: StartOffset, finished: () => void): void =>
      this.#initializeOne(groupId, offset, stateEpoch, (error) => {
        if (error !== errorCode.NONE) failures.set(offset.topicId, error)
        finished()
      })
    const complete = (): void => {
      const ready = where(asked, (topicId) => !failures.has(topicId))
      const initializing = where(intent.initializing, (topicId, partition) => !includes(ready, topicId, partition))
      this.#store(groupId, { ...intent, initializing, initialized: joined(intent.initialized, ready) }, (error) =>
        done(error, failures),
      )
    }
    log.write(encoded([...records, statesRecord(groupId, intent, image)]), (error) =>
      error === errorCode.NONE ? whenAll(offsets, call, complete) : done(error),
    )
    // This epoch is committed with the intent, so no later coordinator uses a lower one.
    const stateEpoch = groupOf(groupId)?.epoch ?? 0
  }

  #initializeOne(
    groupId: string,
    { topicId, partition, startOffset }: StartOffset,
    stateEpoch: number,
    done: Written,
  ): void {
    const { shareState } = this.#options
    const key = { groupId, topicId, partition }
    shareState.call('initialize', key, { stateEpoch, startOffset }, (error) => {
      if (error !== errorCode.FENCED_STATE_EPOCH) return done(error)
      shareState.call('summarize', key, { leaderEpoch: 0 }, (_, summary) => {
        if (summary !== undefined) this.#raiseEpochAbove(groupId, summary.stateEpoch)
        done(error)
      })
    })
  }

  /** A state that an earlier group with this id left behind would otherwise fence every attempt. */
  #raiseEpochAbove(groupId: string, stateEpoch: number): void {
    const { log, groupOf } = this.#options
    const group = groupOf(groupId)
    if (group === undefined || group.epoch > stateEpoch) return
    log.write(encoded([epochRecord(groupId, stateEpoch + 1, group.topicsHash)]), () => undefined)
  }

  #delete(groupId: string, topicIds: readonly Uuid[], done: Changed): void {
    const { image, rules, shareState, groupOf } = this.#options
    const group = groupOf(groupId)
    if (group === undefined) return this.#respond(errorCode.GROUP_ID_NOT_FOUND, done)
    if (!rules.mayReset(group.members.size)) return this.#respond(errorCode.NON_EMPTY_GROUP, done)
    const known = new Set(group.topicsWithState)
    const asked = new Set(topicIds.filter((id) => known.has(id)))
    const failures = new Map<Uuid, ErrorCode>(
      topicIds.filter((id) => !known.has(id)).map((id) => [id, errorCode.UNKNOWN_TOPIC_OR_PARTITION]),
    )
    const isKept = (topicId: Uuid): boolean => !asked.has(topicId)
    const { initializing, initialized, deleting } = group.states
    const intent = {
      initializing: where(initializing, isKept),
      initialized: where(initialized, isKept),
      deleting: [...deleting.filter(isKept), ...asked],
    }
    const keys = [...asked].flatMap(
      (topicId) => image.topicById(topicId)?.partitions.map((_, partition) => ({ groupId, topicId, partition })) ?? [],
    )
    const call = (key: (typeof keys)[number], finished: () => void): void =>
      shareState.call('delete', key, {}, (error) => {
        if (error !== errorCode.NONE && image.topicById(key.topicId) !== undefined) failures.set(key.topicId, error)
        finished()
      })
    const complete = (): void => {
      const remaining = intent.deleting.filter((topicId) => isKept(topicId) || failures.has(topicId))
      this.#store(groupId, { ...intent, deleting: remaining }, (error) => done(error, failures))
    }
    this.#store(groupId, intent, (error) => (error === errorCode.NONE ? whenAll(keys, call, complete) : done(error)))
  }

  #store(groupId: string, states: StatePartitions, done: Written): void {
    this.#options.log.write(encoded([statesRecord(groupId, states, this.#options.image)]), done)
  }

  /** Clients do not retry these results, so they must not follow from records that a failover can still remove. */
  #respond(code: ErrorCode, done: Changed): void {
    this.#options.log.whenCommitted((error) => done(error === errorCode.NONE ? code : error))
  }
}
