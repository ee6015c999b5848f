/**
 * Creates, resets and deletes the states of share groups in the share coordinators.
 *
 * A change has three steps: commit the intent in the group's record, call the share coordinators, and commit the result. After a
 * failure the intent remains, so that no state is forgotten when the group is deleted. The changes of a group run one at a time.
 *
 * Each change carries a committed group epoch as its state epoch, so one that arrives late cannot undo a later one.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import type { GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { assert } from '../../../world/assert.ts'
import type { ShardLog, Written } from '../../coordinator/shard.ts'
import { DELETED, type Sender, type ShareStateClient } from '../../coordinator/share-state-client.ts'
import { collectAll } from '../../delayed/when-all.ts'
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
  readonly term: Sender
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

interface Result {
  readonly topicId: Uuid
  readonly error: ErrorCode
  /** The epoch of the state that fenced the request, or −1. */
  readonly storedEpoch: number
}

interface Change {
  /** Whether it needs a group without members. */
  readonly isReset: boolean
  readonly run: () => void
}

export class StateChanges {
  readonly #options: StateChangesOptions
  /** By group. The first change of each queue is running. */
  readonly #queues = new Map<string, Change[]>()

  constructor(options: StateChangesOptions) {
    this.#options = options
  }

  /** Whether offsets are being set or deleted. A member that joined now could get records of the old state. */
  isResetting(groupId: string): boolean {
    return this.#queues.get(groupId)?.[0]?.isReset === true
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
    this.#enqueue(group.id, false, report, (done) => this.#initialize(group, missing, [], done))
    return false
  }

  /** Sets start offsets of existing partitions, and forgets their deliveries. Creates the group if it does not exist. */
  reset(groupId: string, offsets: readonly StartOffset[], changed: Changed): void {
    const { rules, groupOf, isTaken } = this.#options
    this.#enqueue(groupId, true, changed, (done) => {
      if (isTaken(groupId)) return this.#respond(errorCode.GROUP_ID_NOT_FOUND, done)
      const group = groupOf(groupId) ?? new ShareGroup(groupId)
      if (!rules.mayReset(group.members.size)) return this.#respond(errorCode.NON_EMPTY_GROUP, done)
      if (offsets.length === 0) return this.#respond(errorCode.NONE, done)
      const records = group.isStored
        ? epochRecords(group, rules.epochOfReset(group.epoch))
        : [creationRecord(groupId), ...epochRecords(group, group.epoch)]
      this.#initialize(
        group,
        offsets.map((offset) => ({ ...offset, startOffset: Math.max(offset.startOffset, -1) })),
        records,
        done,
      )
    })
  }

  /** A topic without a state fails with UNKNOWN_TOPIC_OR_PARTITION. */
  deleteTopics(groupId: string, topicIds: readonly Uuid[], changed: Changed): void {
    this.#enqueue(groupId, true, changed, (done) => this.#delete(groupId, topicIds, done))
  }

  /** Deletes all states, and then the group. */
  deleteGroup(groupId: string, deleted: Written): void {
    const { log, groupOf } = this.#options
    this.#enqueue(
      groupId,
      true,
      (error) => deleted(error),
      (done) =>
        this.#delete(groupId, groupOf(groupId)?.topicsWithState ?? [], (error, failures) => {
          const [problem = error] = failures?.values() ?? []
          if (problem !== errorCode.NONE) return done(problem)
          assert(!groupOf(groupId)?.members.size, 'no member joins a group while it is being deleted')
          log.write(encoded(groupTombstones(groupId)), done)
        }),
    )
  }

  /**
   * Removes deleted topics from the group's record. Apache Kafka would ask to delete their states, and fail to delete the group.
   * If the write fails, the next one or the next coordinator removes them.
   */
  forgetDeletedTopics({ id, states, topicsWithState }: ShareGroup): void {
    if (topicsWithState.some((topicId) => this.#options.image.topicById(topicId) === undefined))
      this.#store(id, states, () => undefined)
  }

  #enqueue(groupId: string, isReset: boolean, changed: Changed, run: (done: Changed) => void): void {
    const queue = this.#queues.get(groupId) ?? []
    if (queue.length >= QUEUED_MAX) return changed(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    const done: Changed = (error, failures) => {
      queue.shift()
      if (queue.length === 0) this.#queues.delete(groupId)
      queue[0]?.run()
      changed(error, failures)
    }
    this.#queues.set(groupId, queue)
    if (queue.push({ isReset, run: () => run(done) }) === 1) run(done)
  }

  /** `records` are written with the intent, and may create the group. A topic counts as initialized only as a whole. */
  #initialize(
    { id: groupId, states }: ShareGroup,
    offsets: readonly StartOffset[],
    records: readonly GroupRecordInput[],
    done: Changed,
  ): void {
    const asked = assignmentFrom(offsets.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })))
    const intent = {
      ...states,
      initializing: joined(states.initializing, asked),
      deleting: states.deleting.filter((topicId) => !asked.has(topicId)),
    }
    const complete: Changed = (error, failures) => {
      if (error !== errorCode.NONE) return done(error)
      const ready = where(asked, (topicId) => !failures?.has(topicId))
      const initializing = where(intent.initializing, (topicId, partition) => !includes(ready, topicId, partition))
      const result = { ...intent, initializing, initialized: joined(intent.initialized, ready) }
      this.#store(groupId, result, (error) => done(error, failures))
    }
    this.#send(groupId, [...records, statesRecord(groupId, intent, this.#options.image)], offsets, complete)
  }

  /**
   * Commits the records, and then sends the start offsets. A state that an earlier group with this id has left or deleted may have a
   * higher epoch. The group then takes an epoch above it, and tries once more.
   */
  #send(
    groupId: string,
    records: readonly GroupRecordInput[],
    offsets: readonly StartOffset[],
    done: Changed,
    mayRepeat = true,
  ): void {
    const { log, groupOf } = this.#options
    const complete = (results: readonly Result[]): void => {
      const failed = results.filter(({ error }) => error !== errorCode.NONE)
      const highest = failed.reduce((epoch, { storedEpoch }) => Math.max(epoch, storedEpoch), -1)
      const group = groupOf(groupId)
      if (mayRepeat && highest >= 0 && group !== undefined)
        return this.#send(groupId, epochRecords(group, Math.max(highest, group.epoch) + 1), offsets, done, false)
      done(errorCode.NONE, new Map(failed.map(({ topicId, error }) => [topicId, error])))
    }
    const call = (offset: StartOffset, finished: (result: Result) => void): void =>
      this.#sendOne(groupId, offset, stateEpoch, finished)
    log.write(encoded(records), (error) =>
      error === errorCode.NONE ? collectAll(offsets, call, complete) : done(error),
    )
    // This epoch is committed with the records, so no later coordinator uses a lower one.
    const stateEpoch = groupOf(groupId)?.epoch ?? 0
  }

  #sendOne(groupId: string, offset: StartOffset, stateEpoch: number, done: (result: Result) => void): void {
    const { shareState, term } = this.#options
    const { topicId, partition, startOffset } = offset
    const key = { groupId, topicId, partition }
    const finish = (error: ErrorCode): void => done({ topicId, error, storedEpoch: -1 })
    const initialized = (error: ErrorCode): void => {
      if (error === errorCode.NONE && startOffset === DELETED) return shareState.call('delete', key, {}, finish, term)
      if (error !== errorCode.FENCED_STATE_EPOCH) return finish(error)
      shareState.call(
        'summarize',
        key,
        { leaderEpoch: 0 },
        (failure, summary) => done({ topicId, error: failure || error, storedEpoch: summary?.stateEpoch ?? -1 }),
        term,
      )
    }
    shareState.call('initialize', key, { stateEpoch, startOffset }, initialized, term)
  }

  #delete(groupId: string, topicIds: readonly Uuid[], done: Changed): void {
    const { image, rules, groupOf } = this.#options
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
    const offsets = [...asked].flatMap(
      (topicId) =>
        image.topicById(topicId)?.partitions.map((_, partition) => ({ topicId, partition, startOffset: DELETED })) ??
        [],
    )
    const complete: Changed = (error, failed) => {
      if (error !== errorCode.NONE) return done(error)
      for (const [topicId, code] of failed ?? [])
        if (image.topicById(topicId) !== undefined) failures.set(topicId, code)
      const remaining = intent.deleting.filter((topicId) => isKept(topicId) || failures.has(topicId))
      this.#store(groupId, { ...intent, deleting: remaining }, (error) => done(error, failures))
    }
    const records = offsets.length === 0 ? [] : epochRecords(group, rules.epochOfReset(group.epoch))
    this.#send(groupId, [...records, statesRecord(groupId, intent, image)], offsets, complete)
  }

  #store(groupId: string, states: StatePartitions, done: Written): void {
    this.#options.log.write(encoded([statesRecord(groupId, states, this.#options.image)]), done)
  }

  /** Clients do not retry these results, so they must not follow from records that a failover can still remove. */
  #respond(code: ErrorCode, done: Changed): void {
    this.#options.log.whenCommitted((error) => done(error === errorCode.NONE ? code : error))
  }
}

/** A group with members gets its target assignment with the next heartbeat. */
function epochRecords({ id, members, topicsHash }: ShareGroup, epoch: number): readonly GroupRecordInput[] {
  return [epochRecord(id, epoch, topicsHash), ...(members.size === 0 ? [targetEpochRecord(id, epoch)] : [])]
}
