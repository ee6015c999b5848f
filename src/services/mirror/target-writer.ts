/**
 * Writes the copies and the offset syncs, in the epochs that `ownership.ts` gives it. If a failure has spent the epoch of a
 * partition, the next write takes a new one. The former producer is closed when its records have their outcomes.
 */

import { Client } from '../../client/client.ts'
import type { ProducedRecord } from '../../client/fetched-records.ts'
import type { Encoding } from '../../client/options.ts'
import type { ProducerIdAndEpoch } from '../../client/partition-queue.ts'
import { Producer } from '../../client/producer.ts'
import type { SendOutcome } from '../../client/producer-batch.ts'
import { partitionName, type TopicPartition } from '../../client/topic-partition.ts'
import type { MirrorContext } from './context.ts'
import type { Ownership } from './ownership.ts'
import type { RecordContent } from './records.ts'
import { endOffsetOf } from './state-topic.ts'
import { offsetSyncsTopic } from './topic-names.ts'

/** The producer of one epoch. */
interface Term {
  readonly identity: ProducerIdAndEpoch
  readonly producer: Producer
  /** The offset after its confirmation, below which are all offset syncs of earlier epochs. */
  readonly syncsEnd: number
  pendingWrites: number
}

type Content = RecordContent & { readonly timestampMs?: number }

/** Above the largest batch that the source's client can decompress, so that only the target refuses a record for its size. */
const REQUEST_BYTES_MAX = 134_217_728
const PLAIN: Encoding = { compression: 'none' }

export class TargetWriter {
  readonly #context: MirrorContext
  readonly #ownership: Ownership
  /** The latest write to each partition. */
  readonly #latest = new Map<string, { readonly identity: ProducerIdAndEpoch; readonly encoding: Encoding }>()
  #term: Term | undefined
  #nextTerm: Promise<Term> | undefined

  constructor(context: MirrorContext, ownership: Ownership) {
    this.#context = context
    this.#ownership = ownership
  }

  /** Fences earlier mirrors. Returns the offset below which all their offset syncs are. @throws {MirrorError} */
  async start(): Promise<number> {
    return (await this.#usableTerm()).syncsEnd
  }

  /** Returns an outcome for each record. A partition has one encoding at a time. @throws {MirrorError} if nothing was sent */
  async write(place: TopicPartition, records: readonly Content[], encoding = PLAIN): Promise<readonly SendOutcome[]> {
    let term = await this.#usableTerm()
    while (term !== this.#term) term = await this.#usableTerm()
    this.#latest.set(partitionName(place), { identity: term.identity, encoding })
    term.pendingWrites++
    const { topic, partition } = place
    const nowMs = this.#context.world.clock.wallMs()
    const outcomes = await Producer.sendAll(
      term.producer,
      records.map(({ key, value, headers, timestampMs = nowMs }) => ({
        topic,
        partition,
        key,
        value,
        headers,
        timestampMs,
      })),
    )
    if (--term.pendingWrites === 0 && term !== this.#term) term.producer.close()
    return outcomes
  }

  /** Whether a later epoch than that of the partition's last record may have sent records that can still arrive. */
  mayBeOvertaken(last: ProducedRecord): boolean {
    const latest = this.#latest.get(partitionName(last))?.identity ?? this.#ownership.predecessor
    return latest?.producerId === last.producerId && latest.epoch > last.producerEpoch
  }

  async #usableTerm(): Promise<Term> {
    const term = this.#term
    if (term !== undefined && !Producer.isEpochSpent(term.producer)) return term
    this.#term = undefined
    if (term?.pendingWrites === 0) term.producer.close()
    this.#nextTerm ??= this.#newTerm().finally(() => {
      this.#nextTerm = undefined
    })
    return this.#nextTerm
  }

  async #newTerm(): Promise<Term> {
    const { target, settings } = this.#context
    const { identity, confirmation } = await this.#ownership.reserve()
    const producer = Client.producerAs(target, {
      identity,
      encodingOf: (place) => this.#latest.get(partitionName(place))?.encoding ?? PLAIN,
      lingerMs: 0,
      batchBytes: settings.batchBytes,
      deliveryTimeoutMs: settings.deliveryTimeoutMs,
      failsInOrder: true,
      maxRequestBytes: REQUEST_BYTES_MAX,
      bufferBytes: Number.MAX_SAFE_INTEGER,
    })
    try {
      const topic = offsetSyncsTopic(settings.sourceAlias)
      const syncsEnd = endOffsetOf([await producer.send({ topic, partition: 0, ...confirmation })])
      await this.#ownership.check(syncsEnd)
      this.#term = { identity, producer, syncsEnd, pendingWrites: 0 }
      return this.#term
    } catch (error) {
      producer.close()
      throw error
    }
  }
}
