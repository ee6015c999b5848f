/**
 * One member of a consumer group. It polls, processes the records, and commits its position before or after processing.
 * Each step is recorded in the history.
 *
 * A member that commits afterwards repeats its work after a crash, so each record is processed at least once. A member
 * that commits first processes only what its acknowledged commit covers, so each record is processed at most once. A
 * worker does one thing at a time. After an unknown outcome it continues as a new process of the history.
 *
 * A worker is one incarnation of a member. After it has left or crashed, a new worker takes its place.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { AssignorName } from '../../client/group/assignors.ts'
import type { CommittedOffset } from '../../client/group/committed-offsets.ts'
import type { GroupConsumer, GroupPollOutcome } from '../../client/group/group-consumer.ts'
import type { GroupConsumerOptions } from '../../client/group/group-options.ts'
import type { EndOffset, TopicPartition } from '../../client/topic-partition.ts'
import { promised } from '../../world/promises.ts'
import { sleep } from '../../world/sleep.ts'
import type { Token } from '../history/history.ts'
import type { ActionName, Fields, GroupNews, MemberProfile, PolledRecord } from '../history/operation.ts'
import type { ActorSession } from '../workload.ts'
import { keyOf } from './actor.ts'
import { polledRecord } from './record-times.ts'

/** How long a poll waits for records, in milliseconds. */
const pollWaitMs = 500
/** The pause after a failed poll, in milliseconds. */
const pauseMs = 200
/** The default time to process the records of one poll, in milliseconds. */
const workMsUsual = 5
/** The number of heartbeats per session timeout, and their longest interval in milliseconds. */
const heartbeatsOfSession = 4
const heartbeatMsMax = 1000

/** A member's heartbeat interval in milliseconds. With the consumer protocol, the brokers' settings decide instead. */
export function heartbeatMsOf({ sessionMs }: Pick<MemberProfile, 'sessionMs'>): number {
  return Math.min(heartbeatMsMax, Math.floor(sessionMs / heartbeatsOfSession))
}

/** A group consumer that records what it does. */
export class GroupWorker {
  readonly #session: ActorSession
  readonly #profile: MemberProfile
  readonly #partitions: readonly TopicPartition[]
  /** Resolves when the worker has left or crashed. */
  readonly #gone: Promise<void>
  #settleGone: (() => void) | undefined
  #process: number
  #consumer: GroupConsumer | undefined
  /** The index of its `subscribe` in the history. */
  #subscription = -1
  /** Records an unknown outcome for the operation in progress. Undefined while the worker is idle. */
  #breakOff: (() => void) | undefined
  #isGone = false
  /** Its positions after the records that it has processed, unless a commit of them was acknowledged. */
  #owed: readonly CommittedOffset[] = []

  /** `process` is its first process in the history. */
  constructor(
    session: ActorSession,
    profile: MemberProfile,
    partitions: readonly TopicPartition[],
    process: number = session.process,
  ) {
    this.#session = session
    this.#profile = profile
    this.#partitions = partitions
    this.#process = process
    this.#gone = promised(session.world.promises, (done) => {
      this.#settleGone = () => done(undefined, undefined)
    })
  }

  /** The process with which this worker, or its successor, continues in the history. */
  get process(): number {
    return this.#process
  }

  /** Whether it has left or crashed. */
  get isGone(): boolean {
    return this.#isGone
  }

  /** Whether it uses the protocol of that profile. */
  speaksAs({ protocol }: MemberProfile): boolean {
    return this.#profile.protocol === protocol
  }

  /**
   * Polls `polls` times and handles the results. It joins the group first if it is not a member. `lingerMs` is added to
   * each processing time. It ends at once if the worker crashes, whatever its client was waiting for.
   */
  work(polls: number, lingerMs = 0): Promise<void> {
    return Promise.race([this.#gone, this.#work(polls, lingerMs)])
  }

  /** Whether the worker owns all these partitions and has reached these offsets. */
  hasReached(ends: readonly EndOffset[]): boolean {
    return ends.every(({ topic, partition, offset }) => {
      const position = this.#consumer?.position(topic, partition)
      return position !== undefined && position >= offset
    })
  }

  /** Commits its position in each of these partitions that it owns and has read up to the offset. */
  async commitReached(ends: readonly EndOffset[]): Promise<void> {
    const reached = ends.filter((end) => this.hasReached([end]))
    const offsets = reached.map(({ topic, partition }) => ({
      topic,
      partition,
      offset: this.#consumer!.position(topic, partition)!,
    }))
    await Promise.race([this.#gone, this.#commit(offsets)])
  }

  /** A number that rises with each record that is processed. */
  progress(partitions: readonly TopicPartition[]): number {
    return partitions.reduce((sum, { topic, partition }) => sum + (this.#consumer?.position(topic, partition) ?? 0), 0)
  }

  /** Leaves the group; a static member only stops. */
  leave(): Promise<void> {
    return Promise.race([this.#gone, this.#leave()])
  }

  /** Stops abruptly, without leaving the group. It has no effect on a worker that has not joined. */
  crash(): void {
    const consumer = this.#consumer
    if (this.#isGone || consumer === undefined) return
    if (this.#breakOff === undefined) this.#begin('crash', { value: null })
    this.#breakOff?.()
    this.#process = this.#session.history.nextProcess(this.#process)
    this.#end()
    consumer.close()
  }

  #end(): void {
    this.#isGone = true
    this.#settleGone?.()
  }

  async #leave(): Promise<void> {
    const consumer = this.#consumer
    if (this.#isGone || consumer === undefined) return
    const token = this.#begin('leave', { value: null })
    await consumer.leave()
    if (this.#hasEnded()) return
    this.#session.history.ok(token)
    this.#end()
  }

  async #work(polls: number, lingerMs: number): Promise<void> {
    for (let count = 0; count < polls && !this.#isGone; count++) await this.#workOnce(lingerMs)
  }

  /** Polls once and handles the result. */
  async #workOnce(lingerMs: number): Promise<void> {
    const outcome = await this.#poll()
    if (this.#isGone) return
    if (outcome.kind === 'failed') await this.#failed(outcome.error)
    else if (outcome.kind === 'lost') this.#owed = []
    else if (outcome.kind === 'revoking') await this.#giveUp(outcome.partitions)
    else if (outcome.kind === 'records' && outcome.records.length > 0) {
      await this.#deal(outcome.records, (this.#profile.workMs ?? workMsUsual) + lingerMs)
    }
  }

  #begin<F extends ActionName>(f: F, fields: Fields[F]): Token<F> {
    const { history } = this.#session
    const token = history.invoke(this.#process, f, fields)
    this.#breakOff = () => history.info(token, 'crashed')
    return token
  }

  /**
   * Marks the operation in progress as ended. Returns true if the worker is already gone; the history then has its
   * outcome, and nothing may follow.
   */
  #hasEnded(): boolean {
    if (!this.#isGone) this.#breakOff = undefined
    return this.#isGone
  }

  /**
   * Commits revoked partitions, so that the next owner starts after the processed records. If that fails, it is too
   * late to retry.
   */
  async #giveUp(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#commit(this.#owed)
    this.#owed = without(this.#owed, partitions)
  }

  async #deal(records: readonly ConsumedRecord[], ms: number): Promise<void> {
    const behind = positionsBehind(records)
    if (this.#profile.commits === 'before') {
      if (await this.#commit(behind)) await this.#do(records, ms)
      return
    }
    await this.#do(records, ms)
    this.#owed = [...without(this.#owed, behind), ...behind]
    if (await this.#commit(this.#owed)) this.#owed = []
  }

  /** Returns whether the commit was acknowledged before the worker was gone. */
  async #commit(offsets: readonly CommittedOffset[]): Promise<boolean> {
    if (this.#isGone) return false
    if (offsets.length === 0) return true
    const { history } = this.#session
    const consumer = this.#joined()
    const { group } = this.#profile
    const value = offsets.map((one) => ({ key: keyOf(one), offset: one.offset }))
    const token = this.#begin('commit', {
      value,
      group,
      generation: consumer.generation,
      subscription: this.#subscription,
    })
    const outcome = await consumer.commit(offsets)
    if (this.#hasEnded()) return false
    if (outcome.kind === 'ok') history.ok(token)
    else if (outcome.certainty === 'definite') history.fail(token, outcome.error)
    else {
      history.info(token, outcome.error)
      this.#process = history.nextProcess(this.#process)
    }
    return outcome.kind === 'ok'
  }

  #joined(): GroupConsumer {
    if (this.#consumer !== undefined) return this.#consumer
    const { client, history } = this.#session
    const { group, pattern, instance, isolation, pollMs } = this.#profile
    const value = this.#partitions.map(keyOf)
    const token = history.invoke(this.#process, 'subscribe', { value, member: this.#profile })
    this.#subscription = token.index
    this.#consumer = client.groupConsumer({
      ...(pattern === undefined ? { topics: [...new Set(this.#partitions.map(({ topic }) => topic))] } : { pattern }),
      groupId: group,
      ...protocolOf(this.#profile),
      ...(instance === undefined ? {} : { groupInstanceId: instance }),
      ...(isolation === undefined ? {} : { isolationLevel: isolation }),
      maxPollIntervalMs: pollMs,
      maxPollRecords: 20,
      autoOffsetReset: 'earliest',
    })
    history.ok(token)
    return this.#consumer
  }

  async #poll(): Promise<GroupPollOutcome> {
    const { history } = this.#session
    const consumer = this.#joined()
    const token = this.#begin('poll', { value: [] })
    const outcome = await consumer.poll(pollWaitMs)
    if (this.#hasEnded()) return outcome
    if (outcome.kind === 'failed') history.fail(token, outcome.error)
    else if (outcome.kind === 'records') history.ok(token, outcome.records.map(asPolled))
    else {
      const { group } = this.#profile
      const keys = outcome.partitions.map(keyOf)
      const news: GroupNews = { what: outcome.kind, keys, group, generation: consumer.generation }
      history.ok(token, [], { news })
    }
    return outcome
  }

  async #do(records: readonly ConsumedRecord[], ms: number): Promise<void> {
    const { group } = this.#profile
    const token = this.#begin('process', { value: records.map(asPolled), group })
    await sleep(this.#session.world, ms)
    if (!this.#hasEnded()) this.#session.history.ok(token)
  }

  /** If another member has taken its instance id, it must rejoin with a new consumer. */
  #failed(error: string): Promise<void> {
    if (error === 'FENCED_INSTANCE_ID') this.crash()
    return sleep(this.#session.world, pauseMs)
  }
}

export function protocolOf(profile: MemberProfile): Partial<GroupConsumerOptions> {
  const { protocol = 'classic', assignor, sessionMs } = profile
  if (protocol === 'consumer') return { protocol, remoteAssignor: assignor }
  const heartbeatIntervalMs = heartbeatMsOf(profile)
  return { protocol, assignors: [assignor as AssignorName], sessionTimeoutMs: sessionMs, heartbeatIntervalMs }
}

function without(
  offsets: readonly CommittedOffset[],
  partitions: readonly TopicPartition[],
): readonly CommittedOffset[] {
  const keys = partitions.map(keyOf)
  return offsets.filter((one) => !keys.includes(keyOf(one)))
}

function asPolled(record: ConsumedRecord): PolledRecord {
  return polledRecord(keyOf(record), record)
}

/** The offset after the last record of each partition. */
export function positionsBehind(records: readonly ConsumedRecord[]): readonly CommittedOffset[] {
  const last = new Map(records.map((record) => [keyOf(record), record]))
  return [...last.values()].map(({ topic, partition, offset }) => ({ topic, partition, offset: offset + 1 }))
}
