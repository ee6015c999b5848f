/**
 * Groups batches into one Produce request per broker, sends the requests, and reports the result of each batch.
 *
 * A broker has at most `maxInFlight` requests in flight. A request has at most `maxRequestBytes`, unless it has only
 * one batch.
 */

import { apis } from '../protocol/apis.ts'
import { errorCode, impliesStaleMetadata } from '../protocol/errors.ts'
import type { ProduceRequestInput, ProduceResponse } from '../protocol/messages/00-produce.ts'
import { compressBatch } from '../protocol/record-batch-compression.ts'
import { writeCrc } from '../protocol/record-batch-patch.ts'
import { type Uuid, ZERO_UUID } from '../protocol/uuid.ts'
import type { WireError } from '../wire/wire-error.ts'
import { getOrInsert } from '../world/maps.ts'
import type { ProducerSettings } from './options.ts'
import type { PartitionQueue } from './partition-queue.ts'
import type { ProducerBatch } from './producer-batch.ts'
import type { Services } from './services.ts'
import { type CurrentTransaction, oldVersionsMax } from './transactions/sending-transaction.ts'

/** A batch in a request. */
export interface Departure {
  readonly queue: PartitionQueue
  readonly batch: ProducerBatch
  readonly topicId: Uuid
  /** When its delivery timeout expires, in monotonic microseconds. */
  readonly expiryUs: number
}

/** The result of one attempt to send a batch. */
export type AttemptAnswer =
  | { readonly kind: 'no-answer'; readonly error: WireError }
  | {
      readonly kind: 'answer'
      readonly code: number
      /** -1 if unknown. */
      readonly baseOffset: number
      /** -1 if the records keep their create time. */
      readonly logAppendTimeMs: number
      readonly message: string | null
      /** Whether the metadata that pointed to this broker is stale. */
      readonly isStale: boolean
      /** Whether the response named a new leader, so that the retry needs no backoff. */
      readonly leaderIsNews: boolean
    }

/** Receives the responses. */
export interface ProduceOwner {
  /** Called for each batch of a request, in the order in which they were added. */
  answered(departure: Departure, answer: AttemptAnswer): void
  /** Called after all batches of a request were reported. The broker can now take another request. */
  landed(): void
  /** Undefined unless the producer is transactional. */
  readonly transaction: CurrentTransaction | undefined
}

type PartitionAnswer = ProduceResponse['responses'][number]['partitionResponses'][number]

/** An acks=0 request has no response. It is complete once it is handed to the network. */
const unacknowledged = {
  kind: 'answer',
  code: errorCode.NONE,
  baseOffset: -1,
  logAppendTimeMs: -1,
  message: null,
  isStale: false,
  leaderIsNews: false,
} as const

export class ProduceRequests {
  readonly #services: Services
  readonly #settings: ProducerSettings
  readonly #owner: ProduceOwner
  readonly #boarding = new Map<number, { readonly departures: Departure[]; bytes: number }>()
  readonly #inFlight = new Map<number, number>()
  readonly #crc32c = (bytes: Uint8Array, start: number, end: number): number =>
    this.#services.world.codecs.crc32c(bytes, start, end)
  readonly #allocate = (bytes: number): Uint8Array =>
    this.#services.settings.buffers?.take(bytes) ?? new Uint8Array(bytes)

  constructor(services: Services, settings: ProducerSettings, owner: ProduceOwner) {
    this.#services = services
    this.#settings = settings
    this.#owner = owner
  }

  /** Whether the broker can take another request, and the batch fits into the one being built. */
  hasRoom(node: number, batch: ProducerBatch): boolean {
    if ((this.#inFlight.get(node) ?? 0) >= this.#settings.maxInFlight) return false
    const request = this.#boarding.get(node)
    return request === undefined || request.bytes + batch.sizeBytes <= this.#settings.maxRequestBytes
  }

  /** Adds a batch to the request that is being built for the broker. */
  board(node: number, queue: PartitionQueue, batch: ProducerBatch, expiryUs: number): void {
    const topicId = this.#services.metadata.topic(queue.topic)?.id ?? ZERO_UUID
    const departure = { queue, batch, topicId, expiryUs }
    const request = this.#boarding.get(node)
    if (request === undefined) this.#boarding.set(node, { departures: [departure], bytes: batch.sizeBytes })
    else {
      request.departures.push(departure)
      request.bytes += batch.sizeBytes
    }
  }

  /** Sends the requests that were built. Returns false if there were none. */
  depart(): boolean {
    if (this.#boarding.size === 0) return false
    const gathered = [...this.#boarding]
    this.#boarding.clear()
    for (const [node, { departures }] of gathered) this.#send(node, departures)
    return true
  }

  #send(node: number, departures: readonly Departure[]): void {
    const { connections } = this.#services
    this.#inFlight.set(node, (this.#inFlight.get(node) ?? 0) + 1)
    let expiryUs = departures[0]!.expiryUs
    let hasIds = true
    for (const departure of departures) {
      expiryUs = Math.min(expiryUs, departure.expiryUs)
      hasIds &&= departure.topicId !== ZERO_UUID
    }
    const options = {
      deadlineUs: expiryUs,
      expectsResponse: this.#settings.acks !== 0,
      // Version 13 and later identify topics by id, which an old broker may not have provided.
      ...(hasIds ? {} : { versionMax: 12 }),
      ...(this.#owner.transaction?.().protocol === 'old' ? { versionMax: oldVersionsMax.produce } : {}),
    }
    connections.request(
      node,
      apis.produce,
      () => this.#body(departures),
      options,
      (error, response) => {
        this.#inFlight.set(node, this.#inFlight.get(node)! - 1)
        if (response !== undefined) this.#tell(departures, response)
        else {
          const answer: AttemptAnswer = error === undefined ? unacknowledged : { kind: 'no-answer', error }
          for (const departure of departures) this.#owner.answered(departure, answer)
        }
        this.#owner.landed()
      },
    )
  }

  #body(departures: readonly Departure[]): ProduceRequestInput {
    const topics = new Map<
      string,
      { name: string; topicId: Uuid; partitionData: { index: number; records: Uint8Array }[] }
    >()
    for (const { queue, batch, topicId } of departures) {
      const topic = getOrInsert(topics, queue.topic, () => ({ name: queue.topic, topicId, partitionData: [] }))
      const { partition } = batch
      const bytes = this.#encoded(queue, batch)
      this.#services.trace?.emit({ type: 'BatchEncoded', topic: queue.topic, partition, records: batch.records, bytes })
      topic.partitionData.push({ index: partition, records: bytes })
    }
    const { acks } = this.#settings
    return {
      transactionalId: this.#owner.transaction?.().transactionalId ?? null,
      acks: acks === 'all' ? -1 : acks,
      timeoutMs: this.#services.settings.requestTimeoutMs,
      topicData: [...topics.values()],
    }
  }

  #encoded({ topic, partition }: PartitionQueue, batch: ProducerBatch): Uint8Array {
    if (batch.encoded !== undefined) return batch.encoded
    const { compression, compressionLevel } = this.#settings.encodingOf?.({ topic, partition }) ?? this.#settings
    const plain = batch.write(this.#owner.transaction !== undefined, this.#allocate)
    if (compression === 'none') {
      writeCrc(plain, 0, this.#crc32c)
      batch.encoded = plain
    } else {
      batch.encoded = compressBatch(plain, this.#services.world.codecs, compression, compressionLevel, this.#allocate)
      this.#services.settings.buffers?.give(plain)
    }
    return batch.encoded
  }

  #tell(departures: readonly Departure[], response: ProduceResponse): void {
    if (departures.length === 1) {
      const departure = departures[0]!
      this.#owner.answered(departure, this.#answerOf(departure, onlyAnswer(departure, response), response))
      return
    }
    const answers = new Map<string, PartitionAnswer>()
    for (const topic of response.responses) {
      for (const partition of topic.partitionResponses) {
        // Depending on the version, either the name or the id is set. The other is empty or zero.
        answers.set(`${topic.name === '' ? topic.topicId : topic.name}/${partition.index}`, partition)
      }
    }
    for (const departure of departures) {
      const { topic, partition } = departure.queue
      const answer = answers.get(`${topic}/${partition}`) ?? answers.get(`${departure.topicId}/${partition}`)
      this.#owner.answered(departure, this.#answerOf(departure, answer, response))
    }
  }

  #answerOf(departure: Departure, answer: PartitionAnswer | undefined, response: ProduceResponse): AttemptAnswer {
    if (answer === undefined) {
      return { ...unacknowledged, code: errorCode.UNKNOWN_SERVER_ERROR, message: 'the response omits the partition' }
    }
    const { topic, partition } = departure.queue
    const { metadata } = this.#services
    return {
      kind: 'answer',
      code: answer.errorCode,
      baseOffset: answer.baseOffset,
      logAppendTimeMs: answer.logAppendTimeMs,
      message: answer.errorMessage,
      isStale: impliesStaleMetadata(answer.errorCode),
      leaderIsNews:
        answer.errorCode !== errorCode.NONE &&
        metadata.learnLeader(topic, partition, answer.currentLeader, response.nodeEndpoints),
    }
  }
}

/** Finds the partition's response if the request had a single batch, without building a map. */
function onlyAnswer({ queue, topicId }: Departure, response: ProduceResponse): PartitionAnswer | undefined {
  const topic = response.responses[0]
  const answer = topic?.partitionResponses[0]
  const isMine = topic?.name === queue.topic || (topic?.name === '' && topic.topicId === topicId)
  return isMine && answer?.index === queue.partition ? answer : undefined
}
