/**
 * The actions that all workloads share, each recorded in the history: send, assign, poll, look up earliest offsets,
 * delete records, and create, delete, configure and list topics.
 *
 * An actor performs one action at a time. After an unknown outcome it continues as a new process of the history. The
 * workloads decide when and why it acts.
 */

import type { TopicOutcome } from '../../client/admin.ts'
import type { Consumer, PollOutcome } from '../../client/consumer.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { Certainty } from '../../client/outcomes.ts'
import type { Producer } from '../../client/producer.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import type { ChangeOutcome } from '../../client/topic-changes.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { TimestampType } from '../../protocol/record-batch.ts'
import { promised } from '../../world/promises.ts'
import { timestampTypeSetting } from '../choices/timestamp-choices.ts'
import { asRowChange } from '../cleanup/row-changes.ts'
import type { Token } from '../history/history.ts'
import {
  type Acks,
  type ActionName,
  type EarliestOffset,
  type Fields,
  type Key,
  neverAcknowledged,
  type PolledRecord,
  type TopicSetting,
  type TopicShape,
} from '../history/operation.ts'
import { lostPositionErrors } from '../oracles/positions-lost.ts'
import type { ActorSession } from '../workload.ts'
import { encodeKey, encodeRecord, type RecordContent } from './record-content.ts'
import { polledRecord, sentRecord } from './record-times.ts'

/** How long a poll waits for records, in milliseconds. */
const pollWaitMs = 500
/** The pause between two checks for a looked-up offset, in milliseconds. */
const lookUpPauseMs = 20

/** The partitions that a consumer reads, and where it starts. */
export interface Reading {
  readonly partitions: readonly TopicPartition[]
  /** `found` is a position that this process has not read up to. The history does not record it. */
  readonly from: 'beginning' | { readonly found: number | { readonly timestampMs: number } }
  /** The leader epoch of the record before that position. Without it, a deposed leader can declare it out of range (KIP-320). */
  readonly leaderEpoch?: number
}

/** Records for one partition, sent one after the other without waiting. */
export interface Burst extends TopicPartition {
  readonly acks: Acks
  readonly idempotent: boolean
  readonly records: readonly RecordContent[]
}

/** A record and the partition to send it to. */
export type AddressedRecord = RecordContent & TopicPartition

/** A producer with or without transactions. */
type Sender = Pick<Producer, 'send'>

/** Performs actions with one client and records them. */
export class Actor {
  readonly #session: ActorSession
  #process: number

  constructor(session: ActorSession) {
    this.#session = session
    this.#process = session.process
  }

  /** Resolves at this time of the workload, or at once if it has passed. */
  async until(atMs: number): Promise<void> {
    const { world, startUs } = this.#session
    const delayUs = startUs + atMs * 1000 - world.clock.monotonicUs()
    if (delayUs > 0) await this.#waitUs(delayUs)
  }

  /** Resolves after the given number of milliseconds. */
  pause(ms: number): Promise<void> {
    return this.#waitUs(ms * 1000)
  }

  /** The current wall-clock time. */
  nowMs(): number {
    return this.#session.world.clock.wallMs()
  }

  /** The process with which it continues in the history. */
  get process(): number {
    return this.#process
  }

  /** Records the invocation of an action that the caller performs. */
  invoke<F extends ActionName>(f: F, fields: Fields[F]): Token<F> {
    return this.#session.history.invoke(this.#process, f, fields)
  }

  /** Records the outcome of such an action: `ok` without a failure, and otherwise `fail` or `info`. */
  complete<F extends ActionName>(token: Token<F>, failure?: { certainty: Certainty; error: string }): void {
    const { history } = this.#session
    if (failure === undefined) history.ok(token)
    else if (failure.certainty === 'definite') history.fail(token, failure.error)
    else history.info(token, failure.error)
    this.#process = history.nextProcess(this.#process)
  }

  /** Sends the records and waits for all outcomes, which are in the order of the records. */
  send(producer: Sender, { topic, partition, acks, idempotent, records }: Burst): Promise<readonly SendOutcome[]> {
    const addressed = records.map((record) => ({ topic, ...record, partition }))
    return this.sendEach(producer, addressed, { acks, idempotent })
  }

  /** Like `send`, for records to several partitions. */
  async sendEach(
    producer: Sender,
    records: readonly AddressedRecord[],
    fields: Omit<Fields['send'], 'value'>,
  ): Promise<readonly SendOutcome[]> {
    const value = records.map((record) => ({ key: keyOf(record), value: record.value }))
    const token = this.invoke('send', { value, ...fields })
    const keyed = this.#session.cleanup.compacts ? records.map(asRowChange) : records
    const outcomes = await Promise.all(keyed.map((record) => producer.send(producerRecord(record))))
    this.#sent(token, outcomes, records)
    return outcomes
  }

  /** Assigns exactly these partitions to the consumer. */
  assign(consumer: Consumer, { partitions, from, ...known }: Reading): void {
    const { history } = this.#session
    const value = partitions.map(keyOf)
    const fields = from === 'beginning' ? { value, seekTo: from } : { value }
    const token = history.invoke(this.#process, 'assign', fields)
    const point = from === 'beginning' ? 'earliest' : from.found
    consumer.assign(partitions.map(({ topic, partition }) => ({ topic, partition, from: point, ...known })))
    history.ok(token)
  }

  /**
   * Returns the next records, if any arrive in time, or the failure. A failed poll moves no position. If the position
   * is lost, the caller must assign the consumer again.
   */
  async poll(consumer: Consumer): Promise<PollOutcome> {
    const { history } = this.#session
    const token = history.invoke(this.#process, 'poll', { value: [] })
    const outcome = await consumer.poll(pollWaitMs)
    if (outcome.kind === 'failed') {
      history.fail(token, outcome.error)
      return outcome
    }
    const value = outcome.records.map((record) => polledRecord(keyOf(record), record))
    history.ok(token, value)
    return outcome
  }

  /** Records that `group` has processed these records. */
  processed(group: string, value: readonly PolledRecord[]): void {
    const { history } = this.#session
    history.ok(history.invoke(this.#process, 'process', { value, group }))
  }

  /** Polls `polls` times and returns all records. If the position is lost, it starts again as `reading` says. */
  async pollOn(consumer: Consumer, reading: Reading, polls: number): Promise<readonly ConsumedRecord[]> {
    const records: ConsumedRecord[] = []
    for (let count = 0; count < polls; count++) {
      const polled = await this.poll(consumer)
      if (polled.kind === 'records') records.push(...polled.records)
      else if (lostPositionErrors.has(polled.error)) this.assign(consumer, reading)
    }
    return records
  }

  /**
   * Looks up the log start offset of each partition separately. Returns undefined if a look-up fails. This clears the
   * consumer's assignment, so the caller must assign it again.
   */
  async earliestOffsets(
    consumer: Consumer,
    partitions: readonly TopicPartition[],
  ): Promise<readonly EarliestOffset[] | undefined> {
    const { history } = this.#session
    const token = history.invoke(this.#process, 'earliest-offsets', { value: [] })
    const earliest: EarliestOffset[] = []
    for (const partition of partitions) {
      const found = await this.#earliestOffset(consumer, partition)
      if (typeof found === 'string') {
        history.fail(token, found)
        return undefined
      }
      earliest.push({ key: keyOf(partition), offset: found })
    }
    history.ok(token, earliest)
    return earliest
  }

  /** Deletes the partition's records below `below`, or up to the high watermark if that is undefined. */
  async deleteRecords({ topic, partition }: TopicPartition, below: number | undefined): Promise<void> {
    const { history, client } = this.#session
    const asked = below === undefined ? {} : { below }
    const value = { key: keyOf({ topic, partition }), ...asked }
    const token = this.invoke('delete-records', { value })
    const outcome = await client.deleteRecords({ topic, partition, ...asked })
    if (outcome.kind === 'ok') history.ok(token, { ...value, lowWatermark: outcome.value })
    else this.complete(token, outcome)
  }

  async createTopic(shape: TopicShape, configs: Readonly<Record<string, string>>): Promise<void> {
    const token = this.invoke('create-topic', { value: shape })
    const [outcome] = await this.#session.client.createTopics([
      { name: shape.topic, numPartitions: shape.partitions, configs },
    ])
    this.#changed(token, outcome)
  }

  async deleteTopic(topic: string): Promise<void> {
    const token = this.invoke('delete-topic', { value: topic })
    const [outcome] = await this.#session.client.deleteTopics([topic])
    this.#changed(token, outcome)
  }

  async setConfig(value: TopicSetting): Promise<void> {
    const token = this.invoke('set-config', { value })
    this.#changed(token, await this.#session.client.setTopicConfigs(value.topic, { [value.setting]: value.text }))
  }

  /** Sets the topic's timestamp type. If the outcome is unknown, the topic may have either type. */
  keepTimestamps(topic: string, type: TimestampType): Promise<void> {
    return this.setConfig({ topic, setting: timestampTypeSetting, text: type })
  }

  /** Returns these configurations of the topics, or undefined if the call fails. */
  async describeConfigs(
    topics: readonly string[],
    settings: readonly string[],
  ): Promise<readonly TopicSetting[] | undefined> {
    const { history, client } = this.#session
    const token = history.invoke(this.#process, 'describe-configs', { value: [] })
    const outcome = await client.describeTopicConfigs(topics)
    if (outcome.kind === 'failed') {
      history.fail(token, outcome.error)
      return undefined
    }
    const shown = outcome.value.flatMap(({ name, configs }) =>
      settings.map((setting) => ({ topic: name, setting, text: configs.get(setting) ?? '' })),
    )
    history.ok(token, shown)
    return shown
  }

  /** Returns all topics except internal ones, or undefined if the call fails. */
  async listTopics(includeIds = false): Promise<readonly TopicShape[] | undefined> {
    const { history, client } = this.#session
    const token = history.invoke(this.#process, 'list-topics', { value: [] })
    const outcome = await client.describeTopics()
    if (outcome.kind === 'failed') {
      history.fail(token, outcome.error)
      return undefined
    }
    const shapes = outcome.value
      .filter(({ isInternal }) => !isInternal)
      .map(({ name, partitions, topicId }) => ({
        topic: name,
        partitions: partitions.length,
        ...(includeIds ? { topicId } : {}),
      }))
    history.ok(token, shapes)
    return shapes
  }

  #changed<F extends ActionName>(token: Token<F>, outcome: ChangeOutcome | TopicOutcome | undefined): void {
    if (outcome === undefined) this.complete(token, { certainty: 'indefinite', error: 'no outcome' })
    else if (outcome.kind === 'failed') this.complete(token, outcome)
    else this.#session.history.ok(token)
  }

  /** The send is `ok` or `fail` only if all its records are. Offsets are recorded only for acknowledged records. */
  #sent(token: Token<'send'>, outcomes: readonly SendOutcome[], records: readonly RecordContent[]): void {
    const { history } = this.#session
    const failures = outcomes.filter((outcome) => outcome.kind === 'failed')
    const value = token.value.map((send, index) => sentRecord(send, outcomes[index], records[index]))
    const [failure] = failures
    if (failures.length === outcomes.length && failures.every(({ certainty }) => certainty === 'definite')) {
      history.fail(token, failure?.error ?? 'nothing to send')
      return
    }
    if (value.every(({ offset }) => offset !== undefined)) {
      history.ok(token, value)
      return
    }
    // No failure and no offset means that the broker recognised the batch as a duplicate.
    const unknown = token.acks === 0 ? neverAcknowledged : 'offset unknown'
    history.info(token, failure?.error ?? unknown, value)
    this.#process = history.nextProcess(this.#process)
  }

  /** Returns the offset or the failure. It fetches nothing, because a poll that does not wait only starts the look-up. */
  async #earliestOffset(consumer: Consumer, { topic, partition }: TopicPartition): Promise<number | string> {
    consumer.assign([{ topic, partition, from: 'earliest' }])
    for (;;) {
      const polled = await consumer.poll(0)
      if (polled.kind === 'failed') return polled.error
      const position = consumer.position(topic, partition)
      // If records arrived anyway, the position is already past them.
      if (position !== undefined) return polled.records[0]?.offset ?? position
      await this.pause(lookUpPauseMs)
    }
  }

  #waitUs(delayUs: number): Promise<void> {
    const { promises, clock } = this.#session.world
    return promised(promises, (done) => {
      clock.setTimer(delayUs, () => done(undefined, undefined))
    })
  }
}

/** Encodes a record for a producer. */
export function producerRecord(record: AddressedRecord): ProducerRecord {
  const { topic, partition, key, timestampMs } = record
  return { topic, partition, key: encodeKey(key), ...encodeRecord(record), timestampMs }
}

/** The name of the partition in histories. */
export function keyOf({ topic, partition }: TopicPartition): Key {
  return `${topic}-${partition}`
}
