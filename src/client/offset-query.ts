/**
 * Looks up offsets at the leaders of partitions: the start, the end, or the first record at or after a time.
 *
 * A query has one deadline. It sends one request to each leader, and retries the partitions that failed after a pause
 * and a metadata refresh. Each result is delivered as it arrives. With `read_committed`, the end of a partition is its
 * last stable offset.
 */

import { apis } from '../protocol/apis.ts'
import { ISOLATION_LEVEL, SPECIAL_TIMESTAMP } from '../protocol/constants.ts'
import { errorCode, impliesStaleMetadata, isRetriable } from '../protocol/errors.ts'
import type { ListOffsetsRequestInput, ListOffsetsResponse } from '../protocol/messages/02-list-offsets.ts'
import { getOrInsert } from '../world/maps.ts'
import { promised } from '../world/promises.ts'
import type { StartingPoint } from './assigned-partition.ts'
import type { IsolationLevel } from './options.ts'
import { authenticationFailure, type Failure, failureOfCode, type Outcome } from './outcomes.ts'
import { RetrySchedule } from './retry-schedule.ts'
import { type Services, wantedUntilUs } from './services.ts'
import type { EndOffset, TopicPartition } from './topic-partition.ts'

/** What to look up. */
export interface OffsetTarget {
  readonly topic: string
  readonly partition: number
  readonly point: Exclude<StartingPoint, number>
}

/** Receives the offset of a target or a failure. It is called once per target, and never synchronously. */
export type OffsetFound = (target: OffsetTarget, offset: number | Failure) => void

/** One lookup of several offsets. */
export class OffsetQuery {
  readonly #services: Services
  readonly #found: OffsetFound
  readonly #schedule: RetrySchedule
  /** Targets without a result. */
  readonly #open: Set<OffsetTarget>
  readonly #isolationLevel: IsolationLevel
  #unanswered = 0
  #rounds = 0

  /** Starts the query, which ends by itself. */
  constructor(
    services: Services,
    targets: readonly OffsetTarget[],
    isolationLevel: IsolationLevel,
    found: OffsetFound,
  ) {
    this.#isolationLevel = isolationLevel
    this.#services = services
    this.#found = (target, offset) => {
      if (this.#open.size === 0) this.#schedule.end(typeof offset === 'number' ? undefined : offset)
      found(target, offset)
    }
    const { defaultApiTimeoutMs } = services.settings
    this.#schedule = new RetrySchedule(services, apis.listOffsets, defaultApiTimeoutMs, () => this.#giveUp())
    this.#open = new Set(targets)
    this.#startRound()
  }

  #startRound(): void {
    this.#rounds++
    const untilUs = wantedUntilUs(this.#services, this.#services.world.clock.monotonicUs())
    for (const { topic } of this.#open) this.#services.metadata.want(topic, untilUs)
    const byLeader = new Map<number, OffsetTarget[]>()
    for (const target of this.#open) {
      const leader = this.#services.metadata.leaderOf(target.topic, target.partition)
      if (leader < 0) continue
      getOrInsert(byLeader, leader, () => []).push(target)
    }
    this.#unanswered = byLeader.size
    for (const [leader, targets] of byLeader) this.#ask(leader, targets)
    if (byLeader.size === 0) this.#endRound()
  }

  #refreshed(refused: Failure | undefined): void {
    for (const target of [...this.#open]) {
      const failure = refused ?? this.#services.metadata.denialOf(target.topic)
      if (failure !== undefined) this.#fail([target], failure)
    }
    this.#startRound()
  }

  #ask(leader: number, targets: readonly OffsetTarget[]): void {
    this.#services.connections.request(
      leader,
      apis.listOffsets,
      () => this.#body(targets),
      { deadlineUs: this.#schedule.deadlineUs },
      (error, response) => {
        const refused = authenticationFailure(error)
        if (refused !== undefined) this.#fail(targets, refused)
        if (response !== undefined) this.#take(targets, response)
        if (--this.#unanswered === 0) this.#endRound()
      },
    )
  }

  #body(targets: readonly OffsetTarget[]): ListOffsetsRequestInput {
    const { metadata, settings } = this.#services
    const topics = targets.map(({ topic, partition, point }) => ({
      name: topic,
      partitions: [
        {
          partitionIndex: partition,
          currentLeaderEpoch: metadata.partition(topic, partition)?.leaderEpoch ?? -1,
          timestamp: typeof point === 'string' ? SPECIAL_TIMESTAMP[point] : point.timestampMs,
        },
      ],
    }))
    const isolationLevel = ISOLATION_LEVEL[this.#isolationLevel]
    return { replicaId: -1, isolationLevel, topics: mergeTopics(topics), timeoutMs: settings.requestTimeoutMs }
  }

  #take(targets: readonly OffsetTarget[], response: ListOffsetsResponse): void {
    for (const target of targets) {
      const answer = response.topics
        .find(({ name }) => name === target.topic)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === target.partition)
      if (answer === undefined) continue
      if (this.#services.rules.retries?.('ListOffsets', answer.errorCode) ?? isPassing(answer.errorCode)) continue
      this.#open.delete(target)
      if (answer.errorCode === errorCode.NONE) this.#found(target, answer.offset)
      else {
        const context = `looking up an offset of ${target.topic}-${target.partition}`
        this.#found(target, failureOfCode(answer.errorCode, context, null))
      }
    }
  }

  #endRound(): void {
    if (this.#open.size === 0) return
    const refresh = () => this.#services.refresher.refresh(this.#schedule.limit((refused) => this.#refreshed(refused)))
    // After the first round, the refresh's own pause is enough.
    this.#schedule.backOff(this.#rounds - 1, refresh)
  }

  #fail(targets: readonly OffsetTarget[], failure: Failure): void {
    for (const target of targets) if (this.#open.delete(target)) this.#found(target, failure)
  }

  #giveUp(): void {
    for (const target of [...this.#open]) {
      const isKnown = (this.#services.metadata.topic(target.topic)?.partitions.length ?? 0) > 0
      const reason = isKnown ? '' : ': no broker knows the topic'
      const message = `no leader of ${target.topic}-${target.partition} returned an offset in time${reason}`
      this.#fail([target], this.#schedule.expired(message))
    }
  }
}

/** The offsets of these partitions in order, with −1 if no record is at or after the time. Fails if any lookup fails. */
export function lookUpOffsets(
  services: Services,
  partitions: readonly TopicPartition[],
  point: OffsetTarget['point'],
  isolationLevel: IsolationLevel = 'read_uncommitted',
): Promise<Outcome<readonly EndOffset[]>> {
  return promised(services.world.promises, (done) => {
    const targets = partitions.map(({ topic, partition }) => ({ topic, partition, point }))
    const found = new Map<OffsetTarget, number | Failure>()
    if (targets.length === 0) return done(undefined, { kind: 'ok', value: [] })
    new OffsetQuery(services, targets, isolationLevel, (target, offset) => {
      found.set(target, offset)
      if (found.size < targets.length) return
      const offsets = targets.map((one) => found.get(one)!)
      const failure = offsets.find((one) => typeof one !== 'number')
      const value = targets.map(({ topic, partition }, index) => ({
        topic,
        partition,
        offset: offsets[index] as number,
      }))
      done(undefined, failure ?? { kind: 'ok', value })
    })
  })
}

/** A broker that has not caught up returns some errors briefly that are not retriable otherwise. */
function isPassing(code: number): boolean {
  return isRetriable(code) || impliesStaleMetadata(code) || code === errorCode.UNKNOWN_SERVER_ERROR
}

interface TopicRequest {
  readonly name: string
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly currentLeaderEpoch: number
    readonly timestamp: number
  }[]
}

/** One entry per topic, as brokers expect. */
function mergeTopics(topics: readonly TopicRequest[]): readonly TopicRequest[] {
  const byName = Map.groupBy(topics, ({ name }) => name)
  return Array.from(byName, ([name, parts]) => ({ name, partitions: parts.flatMap(({ partitions }) => partitions) }))
}
