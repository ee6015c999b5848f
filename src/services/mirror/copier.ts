/**
 * Copies records. Each round polls the source, writes the records to the target, and adds their new offsets to the
 * offset map. The next fetch runs while a round is being written.
 *
 * A partition is *waiting* (new, or after a failure) → *resuming* (`resume.ts`) → *reading* ⇄ *writing*. It has at most
 * one round in flight, which keeps its records in order. A partition that is slow or fails is left out of the polls, so
 * the others continue. No record is ever skipped: if the target refuses one, its partition stays there and logs the
 * reason.
 */

import type { Consumer } from '../../client/consumer.ts'
import { type ConsumedRecord, contentBytes } from '../../client/fetched-records.ts'
import type { Failure } from '../../client/outcomes.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import { partitionName } from '../../client/topic-partition.ts'
import { promised } from '../../world/promises.ts'
import type { MirrorContext } from './context.ts'
import { EncodingChoice } from './encoding-choice.ts'
import { failureOf, MirrorError } from './mirror-error.ts'
import { OffsetMap } from './offset-map.ts'
import type { OffsetSyncs } from './offset-syncs.ts'
import { mayBeSameTopic, mayBeSameTopics } from './records.ts'
import { resume, type Written } from './resume.ts'
import type { TargetWriter } from './target-writer.ts'
import type { Route } from './topics.ts'

/** The progress of one partition. */
export interface Progress {
  readonly route: Route
  /** Everything below this offset of the source is copied. Undefined before the partition was resumed. */
  readonly next: number | undefined
}

interface Lane {
  readonly route: Route
  state: 'waiting' | 'resuming' | 'reading' | 'writing'
  next: number | undefined
  /** Whether the consumer's position in the partition continues from `next`. */
  isAssigned: boolean
  readonly encoding: EncodingChoice
  failures: number
  retryAtUs: number
}

const POLL_MS = 500
/** After this time the next round begins without the partitions that are still being written. */
const ROUND_MS = 2000
/**
 * No round begins while this many rounds or bytes are unacknowledged. A round may keep the buffers of one fetch from
 * every broker.
 */
const ROUNDS_MAX = 128
const IN_FLIGHT_BYTES_MAX = 67_108_864
const FETCH_BYTES = 8_388_608
const ROUND_RECORDS_MAX = 10_000
/** After decompression. */
const ROUND_BYTES_MAX = 8_388_608
const RESUMING_MAX = 16
const RETRY_MS = 250
const RETRY_MAX_MS = 30_000
const tooLarge: ReadonlySet<string> = new Set(['MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE'])

export class Copier {
  readonly #context: MirrorContext
  readonly #syncs: OffsetSyncs
  readonly #consumer: Consumer
  readonly #writer: TargetWriter
  readonly #rounds = new Set<Promise<unknown>>()
  readonly #onBug: (error: unknown) => void
  readonly #lanes = new Map<string, Lane>()
  /** Routes that could not be adopted yet, because a lane was busy. */
  #wanted: readonly Route[] | undefined
  #inFlightBytes = 0
  #resuming = 0
  #mustAssign = false
  #positionsDueUs = 0
  #copied = 0

  constructor(context: MirrorContext, { syncs, writer }: Written, onBug: (error: unknown) => void) {
    this.#context = context
    this.#syncs = syncs
    this.#writer = writer
    this.#onBug = onBug
    this.#consumer = context.source.consumer({
      isolationLevel: 'read_committed',
      fetchMaxBytes: FETCH_BYTES,
      maxPollRecords: context.world.sizes?.mirrorRoundRecords ?? ROUND_RECORDS_MAX,
      maxPollBytes: context.world.sizes?.mirrorRoundBytes ?? ROUND_BYTES_MAX,
    })
  }

  get progress(): readonly Progress[] {
    return [...this.#lanes.values()]
  }

  /** The number of records copied since the start, without heartbeats. */
  get copied(): number {
    return this.#copied
  }

  /** Copies these partitions from now on. */
  follow(routes: readonly Route[]): void {
    this.#adopt(routes)
    this.#consumer.wakeup()
  }

  /** One round. @throws {MirrorError} once the source's client is closed */
  async step(): Promise<void> {
    if (this.#wanted !== undefined) this.#adopt(this.#wanted)
    this.#resumeWaiting()
    this.#assign()
    const polled = this.#consumer.takeProblem() ?? (await this.#consumer.poll(POLL_MS))
    if (polled.kind === 'failed') return this.#readFailed(polled)
    const writes = [...this.#byLane(polled.records)].map(([lane, records]) => this.#write(lane, records))
    this.#notePositions()
    if (writes.length === 0) return
    const round: Promise<unknown> = Promise.all(writes)
      .catch(this.#onBug)
      .then(() => this.#rounds.delete(round))
    this.#rounds.add(round)
    await this.#atMost(this.#context.world.sizes?.mirrorRoundMs ?? ROUND_MS, round)
    const { mirrorRounds = ROUNDS_MAX, mirrorInFlightBytes = IN_FLIGHT_BYTES_MAX } = this.#context.world.sizes ?? {}
    while (this.#rounds.size >= mirrorRounds || this.#inFlightBytes > mirrorInFlightBytes)
      await Promise.race(this.#rounds)
  }

  /** Resolves when every record that was sent is acknowledged or has failed. */
  async drain(): Promise<void> {
    await Promise.all(this.#rounds)
  }

  /** A busy lane is replaced only when it is done, so that no partition has two lanes. */
  #adopt(routes: readonly Route[]): void {
    const wanted = new Map(routes.map((route) => [partitionName(route), route]))
    this.#wanted = undefined
    for (const [name, lane] of this.#lanes) {
      const route = wanted.get(name)
      if (route !== undefined && mayBeSameTopics(lane.route, route)) continue
      if (lane.state === 'writing' || lane.state === 'resuming') this.#wanted = routes
      else this.#mustAssign = this.#lanes.delete(name)
    }
    for (const [name, route] of wanted) {
      if (this.#lanes.has(name)) continue
      const fresh = { state: 'waiting', next: undefined, isAssigned: false, failures: 0, retryAtUs: 0 } as const
      this.#lanes.set(name, { ...fresh, route, encoding: new EncodingChoice(this.#context.settings.compression) })
    }
  }

  /** The lanes that have waited longest go first. Otherwise partitions without a leader could starve the others. */
  #resumeWaiting(): void {
    const nowUs = this.#context.world.clock.monotonicUs()
    const due = [...this.#lanes.values()].filter(({ state, retryAtUs }) => state === 'waiting' && retryAtUs <= nowUs)
    due.sort((a, b) => a.retryAtUs - b.retryAtUs)
    const resumingMax = this.#context.world.sizes?.mirrorResumingPartitions ?? RESUMING_MAX
    for (const lane of due.slice(0, resumingMax - this.#resuming)) this.#resume(lane).catch(this.#onBug)
  }

  async #resume(lane: Lane): Promise<void> {
    lane.state = 'resuming'
    this.#resuming++
    const resumed = resume(this.#context, { syncs: this.#syncs, writer: this.#writer }, lane.route).then((next) => {
      lane.next = next
      lane.state = 'reading'
      this.#context.log('debug', `copying ${partitionName(lane.route)} from offset ${next}`)
    })
    const failure = await failureOf(resumed)
    if (failure !== undefined) this.#suspend(lane, failure.message)
    this.#resuming--
    this.#resumeWaiting()
    // A new assignment drops what was fetched ahead, so partitions that start together join together.
    if (this.#resuming === 0) this.#consumer.wakeup()
  }

  #assign(): void {
    const lanes = [...this.#lanes.values()]
    if (!this.#mustAssign && lanes.every(({ state, isAssigned }) => isAssigned === (state === 'reading'))) return
    this.#mustAssign = false
    for (const lane of lanes) lane.isAssigned = lane.state === 'reading'
    const assigned = lanes.filter(({ isAssigned }) => isAssigned)
    this.#consumer.assign(assigned.map(({ route: { topic, partition }, next }) => ({ topic, partition, from: next! })))
  }

  /** A poll returns the records of a partition consecutively. */
  *#byLane(records: readonly ConsumedRecord[]): Generator<[Lane, readonly ConsumedRecord[]]> {
    for (let from = 0, to = 0; from < records.length; from = to) {
      const { topic, partition } = records[from]!
      while (records[to]?.partition === partition && records[to]?.topic === topic) to++
      const lane = this.#lanes.get(partitionName({ topic, partition }))
      if (lane?.isAssigned !== true) continue
      if (mayBeSameTopic(this.#consumer.topicId(topic), lane.route.sourceId)) yield [lane, records.slice(from, to)]
      // The position belongs to the deleted topic. The next refresh brings a route to the new one.
      else this.#suspend(lane, 'the topic was deleted and created again')
    }
  }

  /** Writes one round of a partition. If a record is too large, the partition resumes there with the next encoding. */
  async #write(lane: Lane, round: readonly ConsumedRecord[]): Promise<void> {
    const { remote: topic, partition } = lane.route
    const sizes = round.map(contentBytes)
    const bytes = sizes.reduce((sum, size) => sum + size, 0)
    const encoding = lane.encoding.forRound(sizes.reduce((max, size) => Math.max(max, size), 0))
    lane.state = 'writing'
    this.#inFlightBytes += bytes
    const sent = this.#writer.write({ topic, partition }, round, encoding)
    const failure = await failureOf(sent)
    this.#inFlightBytes -= bytes
    if (failure !== undefined) return this.#suspend(lane, failure.message)
    const outcomes = await sent
    const count = this.#noteWritten(lane, round, outcomes)
    if (count === undefined)
      return this.#suspend(lane, 'the target has lost records that it had acknowledged, so the copy starts over')
    const refused = outcomes[count]
    if (refused === undefined) {
      lane.failures = 0
      lane.state = 'reading'
      return
    }
    if (refused.kind !== 'failed') return this.#suspend(lane, 'the target did not return the offset of a record')
    if (!tooLarge.has(refused.error)) return this.#suspend(lane, refused.message)
    const next = lane.encoding.afterRefusal(encoding, sizes[count]!)
    if (next === undefined) {
      return this.#suspend(
        lane,
        `${refused.message}; no other --compression makes it fit, so raise max.message.bytes of ${topic}`,
      )
    }
    const what = `a record of ${partitionName(lane.route)} is too large with compression ${encoding.compression}`
    this.#context.log('info', `${what}; trying ${next}`)
    this.#resumeAfter(lane, 0)
  }

  /** Adds the acknowledged prefix to the offset map and returns its length, or undefined if the target has lost records. */
  #noteWritten(lane: Lane, records: readonly ConsumedRecord[], outcomes: readonly SendOutcome[]): number | undefined {
    const written = new OffsetMap(this.#context.settings.offsetLagMax)
    let count = 0
    for (const outcome of outcomes) {
      if (outcome.kind === 'failed' || outcome.offset === undefined) break
      written.add(records[count++]!.offset, outcome.offset, 1)
    }
    if (count > 0 && written.runs[0]!.downstream < (this.#syncs.mapOf(lane.route)?.end?.downstream ?? 0)) {
      this.#syncs.forget(lane.route)
      return undefined
    }
    this.#syncs.add(lane.route, written.runs)
    if (!lane.route.isHeartbeats) this.#copied += count
    lane.next = written.end?.upstream ?? lane.next
    return count
  }

  #readFailed(failure: Failure): void {
    if (failure.error === 'CLOSED') throw new MirrorError(failure)
    const failed = this.#consumer.lastFailed
    const lane = failed && this.#lanes.get(partitionName(failed))
    if (lane?.isAssigned !== true) return
    if (failure.error !== 'LOG_TRUNCATED') return this.#suspend(lane, failure.message)
    lane.next = this.#positionOf(lane)
    this.#context.log('warn', `the source has lost records that the target keeps: ${failure.message}`)
  }

  #suspend(lane: Lane, reason: string): void {
    this.#resumeAfter(lane, Math.min(RETRY_MS * 2 ** lane.failures++, RETRY_MAX_MS))
    const at = lane.next === undefined ? '' : ` at offset ${lane.next}`
    this.#context.log('warn', `cannot copy ${partitionName(lane.route)}${at}, will retry: ${reason}`)
  }

  #resumeAfter(lane: Lane, delayMs: number): void {
    lane.state = 'waiting'
    lane.retryAtUs = this.#context.world.clock.monotonicUs() + delayMs * 1000
    // The consumer is past the records that failed. It must seek back even if the lane resumes before the next round.
    this.#mustAssign ||= lane.isAssigned
    lane.isAssigned = false
  }

  /**
   * Transaction markers and aborted records also advance a position. This runs once per poll interval, because it
   * visits every partition.
   */
  #notePositions(): void {
    const nowUs = this.#context.world.clock.monotonicUs()
    if (nowUs < this.#positionsDueUs) return
    this.#positionsDueUs = nowUs + POLL_MS * 1000
    for (const lane of this.#lanes.values())
      if (lane.state === 'reading' && lane.isAssigned) lane.next = this.#positionOf(lane)
  }

  #positionOf({ route }: Lane): number {
    return this.#consumer.position(route.topic, route.partition)!
  }

  #atMost(ms: number, work: Promise<unknown>): Promise<void> {
    const { clock, promises } = this.#context.world
    return promised(promises, (done) => {
      const timer = clock.setTimer(ms * 1000, () => done(undefined, undefined))
      void work.then(() => {
        timer.cancel()
        done(undefined, undefined)
      })
    })
  }
}
