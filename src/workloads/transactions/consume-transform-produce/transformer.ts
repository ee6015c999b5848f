/**
 * One member of the group of *consume, transform, produce*. It handles the records of each poll in one transaction.
 * Unless that certainly commits, it goes back to the group's committed offsets.
 *
 * An output has the operation and index of its input. Its attempt number makes it unique.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { GroupConsumer } from '../../../client/group/group-consumer.ts'
import type { EndOffset, TopicPartition } from '../../../client/topic-partition.ts'
import type { Compression } from '../../../protocol/record-batch.ts'
import { scramble } from '../../../world/scramble.ts'
import { type Actor, type AddressedRecord, keyOf } from '../../actor/actor.ts'
import { positionsBehind, protocolOf } from '../../actor/group-worker.ts'
import { decodeContent, partsOf, transformedValue } from '../../actor/record-content.ts'
import { polledRecord } from '../../actor/record-times.ts'
import { partitionsOf } from '../../choices/topic-choices.ts'
import type { MemberProfile } from '../../history/operation.ts'
import type { ActorSession, PlannedTransaction } from '../../workload.ts'
import type { TransactionStep, Transactor } from '../transactor.ts'
import { INPUT, OUTPUT } from './outputs.ts'

/** How long a poll waits for records, and the pause after a failure, in milliseconds. */
const POLL_WAIT_MS = 500
const FAILURE_PAUSE_MS = 100
const POLL_RECORDS_MAX = 8

export class Transformer {
  readonly inputs: readonly TopicPartition[]
  readonly #outputs: readonly TopicPartition[]
  readonly #session: ActorSession
  readonly #actor: Actor
  readonly #transactor: Transactor
  #consumer: GroupConsumer | undefined

  constructor(session: ActorSession, actor: Actor, transactor: Transactor) {
    this.#session = session
    this.#actor = actor
    this.#transactor = transactor
    this.inputs = partitionsOf(session.topics.filter(({ name }) => name === INPUT))
    this.#outputs = partitionsOf(session.topics.filter(({ name }) => name === OUTPUT))
  }

  /** Polls `polls` times. `first` describes the first transaction. It returns early if that one is abandoned. */
  async work(
    member: MemberProfile,
    first: PlannedTransaction,
    polls: number,
    compression?: Compression,
  ): Promise<void> {
    let planned = first
    for (let count = 0; count < polls; count++) {
      if (!(await this.#transactor.start(first, compression))) return this.#actor.pause(FAILURE_PAUSE_MS)
      const consumer = this.#consumer ?? this.#join(member)
      const records = await this.#poll(consumer, member)
      if (records.length === 0) continue
      const isCommitted = await this.#transactor.run(planned, this.#stepsFor(records, consumer))
      if (planned.end === 'abandon') return this.crash()
      if (!isCommitted) await this.#rewind(consumer, member)
      planned = { ...first, pauseMs: 0, end: 'commit' }
    }
  }

  /** The number of offsets between its positions and these ends. A partition that it does not own counts fully. */
  offsetsLeft(ends: readonly EndOffset[]): number {
    const left = ({ topic, partition, offset }: EndOffset) => offset - (this.#consumer?.position(topic, partition) ?? 0)
    return ends.reduce((sum, end) => sum + Math.max(0, left(end)), 0)
  }

  async leave(): Promise<void> {
    if (this.#consumer !== undefined) {
      const token = this.#actor.invoke('leave', { value: null })
      await this.#consumer.leave()
      this.#actor.complete(token)
    }
    this.crash()
  }

  /** Stops without leaving the group. */
  crash(): void {
    this.#transactor.close()
    this.#consumer?.close()
    this.#consumer = undefined
  }

  #join(member: MemberProfile): GroupConsumer {
    this.#recordNewPositions(member)
    this.#consumer = this.#session.client.groupConsumer({
      topics: [INPUT],
      groupId: member.group,
      ...protocolOf(member),
      ...(member.instance === undefined ? {} : { groupInstanceId: member.instance }),
      maxPollIntervalMs: member.pollMs,
      maxPollRecords: POLL_RECORDS_MAX,
      isolationLevel: 'read_committed',
      // Unless its position was deleted, a reset to the beginning would process records again.
      autoOffsetReset: this.#session.cleanup.deletes ? 'earliest' : 'error',
    })
    return this.#consumer
  }

  async #poll(consumer: GroupConsumer, { group }: MemberProfile): Promise<readonly ConsumedRecord[]> {
    const { history } = this.#session
    const token = this.#actor.invoke('poll', { value: [] })
    const outcome = await consumer.poll(POLL_WAIT_MS)
    if (outcome.kind === 'records') {
      const polled = outcome.records.map((record) => polledRecord(keyOf(record), record))
      history.ok(token, polled)
      return outcome.records
    }
    if (outcome.kind === 'failed') {
      history.fail(token, outcome.error)
      this.crash()
      await this.#actor.pause(FAILURE_PAUSE_MS)
    } else {
      const keys = outcome.partitions.map(keyOf)
      history.ok(token, [], { news: { what: outcome.kind, keys, group, generation: consumer.generation } })
    }
    return []
  }

  /** The pause comes before the offsets, where it may outlast the member's generation, or after them. */
  #stepsFor(records: readonly ConsumedRecord[], consumer: GroupConsumer): readonly TransactionStep[] {
    const attempt = this.#session.history.operations.length
    const outputs = { send: records.flatMap((record) => this.#outputOf(record, attempt) ?? []) }
    const offsets = { offsets: positionsBehind(records), group: consumer.groupMetadata }
    return scramble(attempt) % 2 === 0 ? [outputs, 'pause', offsets] : [outputs, offsets, 'pause']
  }

  /** Returns undefined for a corrupt input, which the checker reports. */
  #outputOf(input: ConsumedRecord, attempt: number): AddressedRecord | undefined {
    const parts = partsOf(decodeContent(input))
    if (parts === undefined || this.#outputs.length === 0) return undefined
    const { operationId, index } = parts
    return {
      ...this.#outputs[(operationId + index) % this.#outputs.length]!,
      key: `${keyOf(input)}@${input.offset}`,
      value: transformedValue(parts, attempt),
      timestampMs: this.#actor.nowMs(),
    }
  }

  async #rewind(consumer: GroupConsumer, member: MemberProfile): Promise<void> {
    await this.#actor.pause(FAILURE_PAUSE_MS)
    if ((await consumer.rewind()).kind === 'ok') this.#recordNewPositions(member)
    else this.crash()
  }

  /** To the checker, a subscription means that the consumer's earlier positions no longer apply. */
  #recordNewPositions(member: MemberProfile): void {
    this.#actor.complete(this.#actor.invoke('subscribe', { value: this.inputs.map(keyOf), member }))
  }
}
