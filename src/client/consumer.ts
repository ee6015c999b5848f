/**
 * The public consumer: the application assigns partitions, and `poll` returns their records in order.
 *
 * A poll returns records that were already fetched and starts the next fetch, or waits for one up to its timeout.
 * Transient errors are retried internally. A poll fails only if the caller must decide what to do, and once per
 * occurrence. The position then stays unchanged, except for `LOG_TRUNCATED`. Groups and committed offsets are in
 * `group/`.
 */

import { type Uuid, ZERO_UUID } from '../protocol/uuid.ts'
import { assert } from '../world/assert.ts'
import type { Timer } from '../world/clock.ts'
import { promised } from '../world/promises.ts'
import { AssignedPartition, type LogOffsets, type StartingPoint } from './assigned-partition.ts'
import { type ConsumedRecord, PollBuffer, type Visit } from './fetched-records.ts'
import { Fetcher } from './fetcher.ts'
import { lookUpOffsets, OffsetQuery, type OffsetTarget } from './offset-query.ts'
import { type ConsumerOptions, type ConsumerSettings, consumerSettings } from './options.ts'
import { clientFailure, type Failure, type Outcome } from './outcomes.ts'
import { type Services, wantedUntilUs } from './services.ts'
import { type EndOffset, partitionName, type TopicPartition } from './topic-partition.ts'

/** A partition to read, and where to start. */
export interface Assignment {
  readonly topic: string
  readonly partition: number
  readonly from: StartingPoint
  /**
   * The leader epoch of the record before that offset, if known. The first fetch then detects a truncation below it, and a
   * leader of an earlier epoch cannot declare it out of range (KIP-320).
   */
  readonly leaderEpoch?: number
}

/** The result of a poll: records (none if it timed out), or a failure that the caller must handle. */
export type PollOutcome = { readonly kind: 'records'; readonly records: readonly ConsumedRecord[] } | Failure

interface PendingPoll {
  readonly done: (outcome: PollOutcome) => void
  readonly timer: Timer
}

/** Reads explicitly assigned partitions. */
export class Consumer {
  readonly #services: Services
  readonly #settings: ConsumerSettings
  readonly #fetcher: Fetcher
  /** In round-robin order: the partition whose records were returned last is at the end. */
  #partitions: AssignedPartition[] = []
  #byName = new Map<string, AssignedPartition>()
  /** The names of the assigned partitions that are paused. */
  #paused = new Set<string>()
  #poll: PendingPoll | undefined
  #wake: Timer | undefined
  #lastFailed: TopicPartition | undefined
  #visit: Visit | undefined
  #includesProducers = false
  #isClosed = false

  constructor(services: Services, options: ConsumerOptions) {
    this.#services = services
    this.#settings = consumerSettings(options)
    this.#services.trace?.emit({ type: 'ConsumerOpened', settings: this.#settings })
    this.#fetcher = new Fetcher(services, this.#settings, { progressed: () => this.#progressed() })
  }

  /** Replaces the assignment. Each partition is read from its given starting point. One that was paused stays so. */
  assign(assignments: readonly Assignment[]): void {
    this.#services.trace?.emit({ type: 'ConsumerAssigned', assignments })
    const untilUs = wantedUntilUs(this.#services, this.#services.world.clock.monotonicUs())
    for (const partition of this.#partitions) {
      partition.isAssigned = false
      this.#services.metadata.release(partition.topic, untilUs)
    }
    this.#partitions = assignments.map((each) => assignedPartition(each))
    this.#byName = new Map(this.#partitions.map((each) => [`${each.topic}/${each.partition}`, each]))
    this.#paused = new Set(assignments.map(partitionName).filter((name) => this.#paused.has(name)))
    for (const { topic } of assignments) this.#services.metadata.want(topic)
    this.#progressed()
  }

  /** Reads a partition from another starting point, and drops its fetched records. Returns false if it is not assigned. */
  seek(assignment: Assignment): boolean {
    const { topic, partition } = assignment
    const replaced = this.#byName.get(`${topic}/${partition}`)
    if (replaced === undefined) return false
    const moved = assignedPartition(assignment)
    replaced.isAssigned = false
    this.#partitions[this.#partitions.indexOf(replaced)] = moved
    this.#byName.set(`${topic}/${partition}`, moved)
    this.#progressed()
    return true
  }

  /** Neither fetches nor returns records of these partitions until `resume`. It ignores those that are not assigned. */
  pause(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) {
      if (this.#byName.has(`${each.topic}/${each.partition}`)) this.#paused.add(partitionName(each))
    }
  }

  /** Continues at the positions at which these partitions were paused. */
  resume(partitions: readonly TopicPartition[]): void {
    for (const each of partitions) this.#paused.delete(partitionName(each))
    this.#progressed()
  }

  /**
   * Returns at most `maxPollRecords` records, and waits up to `maxWaitMs` for the first. The records of a partition
   * come in order, each once. Only one poll may run at a time.
   */
  poll(maxWaitMs: number): Promise<PollOutcome> {
    assert(this.#poll === undefined, 'a consumer is polled by one caller at a time')
    return promised(this.#services.world.promises, (done) => {
      if (this.#isClosed) done(undefined, closedFailure())
      else this.#begin(maxWaitMs, (outcome) => done(undefined, outcome))
    })
  }

  /**
   * For modules that read so many records that an object for each is too slow: every later poll passes its records to `visit`,
   * and returns none. A simulation cannot check such a consumer.
   */
  static readInPlace(consumer: Consumer, visit: Visit): void {
    consumer.#visit = visit
  }

  /** Makes every later poll return `ProducedRecord`s. */
  static includeProducers(consumer: Consumer): void {
    consumer.#includesProducers = true
  }

  /** Makes a pending poll return at once, without records. */
  wakeup(): void {
    this.#services.trace?.emit({ type: 'PollInterrupted' })
    this.#settle({ kind: 'records', records: [] })
  }

  /** The offset of the next record of an assigned partition. Undefined until it has been looked up. */
  position(topic: string, partition: number): number | undefined {
    const assigned = this.#byName.get(`${topic}/${partition}`)
    return assigned?.seek === undefined ? assigned?.offset : undefined
  }

  /** The leader epoch of the last record before the position, or -1 if unknown. */
  leaderEpoch(topic: string, partition: number): number {
    return this.#byName.get(`${topic}/${partition}`)?.readEpoch ?? -1
  }

  /** The partition's offsets in the last fetch response since it was assigned or moved, if there was one. */
  logOffsets(topic: string, partition: number): LogOffsets | undefined {
    return this.#byName.get(`${topic}/${partition}`)?.logOffsets
  }

  /** The id under which the topic is fetched; zero if it is unknown. It changes if the topic is deleted and created again. */
  topicId(topic: string): Uuid {
    return this.#services.metadata.topic(topic)?.id ?? ZERO_UUID
  }

  /** What a poll would fail with once no other partition has records. Until it is taken, its broker gets no fetch. */
  takeProblem(): Failure | undefined {
    const failed = this.#partitions.find(({ problem }) => problem !== undefined)
    if (failed === undefined) return undefined
    const { topic, partition, problem } = failed
    failed.problem = undefined
    this.#services.trace?.emit({ type: 'PartitionFailed', topic, partition, failure: problem! })
    this.#lastFailed = { topic, partition }
    return problem
  }

  /** The partition that the last problem was about. */
  get lastFailed(): TopicPartition | undefined {
    return this.#lastFailed
  }

  /**
   * The end offsets of any partitions, in the requested order. With `read_committed` they are the last stable offsets.
   * Fails if one of them cannot be looked up.
   */
  endOffsets(partitions: readonly TopicPartition[]): Promise<Outcome<readonly EndOffset[]>> {
    return lookUpOffsets(this.#services, partitions, 'latest', this.#settings.isolationLevel)
  }

  /** True after `close`. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Closes the consumer and its connections. A pending poll fails with `CLOSED`. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#wake?.cancel()
    this.#services.connections.close()
    this.#settle(closedFailure())
  }

  get #unpaused(): readonly AssignedPartition[] {
    if (this.#paused.size === 0) return this.#partitions
    return this.#partitions.filter((partition) => !this.#paused.has(partitionName(partition)))
  }

  #begin(maxWaitMs: number, done: (outcome: PollOutcome) => void): void {
    const timer = this.#services.world.clock.setTimer(maxWaitMs * 1000, () => {
      this.#settle({ kind: 'records', records: [] })
    })
    this.#services.trace?.emit({ type: 'PollStarted', maxWaitMs })
    this.#poll = { done, timer }
    this.#progressed()
  }

  /** Completes the pending poll if there is something to return, and starts further fetches. */
  #progressed(): void {
    if (this.#isClosed || this.#poll === undefined) return
    const outcome = this.#collect()
    this.#lookUp()
    this.#fetch()
    if (outcome !== undefined) this.#settle(outcome)
  }

  #settle(outcome: PollOutcome): void {
    const poll = this.#poll
    if (poll === undefined) return
    this.#poll = undefined
    this.#wake?.cancel()
    this.#wake = undefined
    poll.timer.cancel()
    this.#services.trace?.emit({ type: 'PollEnded', outcome })
    poll.done(outcome)
  }

  /** Returns records if there are any, otherwise a pending failure, if any. */
  #collect(): PollOutcome | undefined {
    const buffer = new PollBuffer(this.#settings.maxPollRecords, this.#settings.maxPollBytes, this.#visit)
    buffer.includesProducers = this.#includesProducers
    for (const partition of [...this.#unpaused]) {
      if (buffer.isFull) break
      if (partition.fetched === undefined) continue
      const handout = partition.fetched.handOut(partition, buffer)
      if (handout === 'more') continue
      partition.fetched = undefined
      if (handout !== 'all') partition.problem = handout
      this.#partitions.push(...this.#partitions.splice(this.#partitions.indexOf(partition), 1))
    }
    if (buffer.count > 0) return { kind: 'records', records: buffer.records }
    return this.takeProblem()
  }

  /** Starts offset lookups for the partitions whose position is unknown. */
  #lookUp(): void {
    const seeking = this.#partitions.filter(
      ({ seek, isLookingUp, problem }) => seek !== undefined && !isLookingUp && problem === undefined,
    )
    if (seeking.length === 0) return
    const partitions = new Map<OffsetTarget, AssignedPartition>()
    for (const partition of seeking) {
      partition.isLookingUp = true
      partition.lookingUpSinceUs = this.#services.world.clock.monotonicUs()
      const point = partition.seek as OffsetTarget['point']
      partitions.set({ topic: partition.topic, partition: partition.partition, point }, partition)
    }
    new OffsetQuery(this.#services, [...partitions.keys()], this.#settings.isolationLevel, (target, offset) => {
      const partition = partitions.get(target)!
      partition.isLookingUp = false
      this.#found(partition, offset)
    })
  }

  #found(partition: AssignedPartition, offset: number | Failure): void {
    if (!partition.isAssigned) return
    if (typeof offset !== 'number') partition.problem = offset
    // No record is at or after the requested time, so reading starts at the end.
    else if (offset < 0) partition.seek = 'latest'
    else partition.moveTo(offset)
    this.#progressed()
  }

  #fetch(): void {
    const { clock } = this.#services.world
    const nowUs = clock.monotonicUs()
    this.#services.refresher.refreshIfOld(nowUs)
    const dueUs = this.#fetcher.fetch(this.#unpaused, nowUs)
    this.#wake?.cancel()
    this.#wake = dueUs === Number.MAX_SAFE_INTEGER ? undefined : clock.setTimer(dueUs - nowUs, () => this.#progressed())
  }
}

function assignedPartition({ topic, partition, from, leaderEpoch }: Assignment): AssignedPartition {
  return new AssignedPartition(topic, partition, from, leaderEpoch)
}

function closedFailure(): Failure {
  return clientFailure('definite', 'CLOSED', 'the consumer is closed')
}
