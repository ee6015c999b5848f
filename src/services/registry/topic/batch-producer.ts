/**
 * Appends single batches to the schema topic, with acks=all and a producer id, epoch and sequence that the caller chooses.
 *
 * The client's producer does not fit here: when it is fenced it takes a new id and carries on, and it may split a batch.
 */

import { type ApiCall, callApi } from '../../../client/api-call.ts'
import { newProducerId } from '../../../client/new-producer-id.ts'
import { afterIndefinite, clientFailure, failureOfCode, type Outcome } from '../../../client/outcomes.ts'
import type { Services } from '../../../client/services.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode, isRetriable } from '../../../protocol/errors.ts'
import type { ProduceResponse } from '../../../protocol/messages/00-produce.ts'
import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import type { Decoded, Message } from '../../../protocol/schema.ts'
import { encodeUtf8 } from '../../../protocol/utf8.ts'
import { promised } from '../../../world/promises.ts'
import type { Deadline } from '../waiting.ts'
import { type RegistryRecord, recordText } from './topic-records.ts'

export interface BatchIdentity {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** Kafka's default `max.request.size`. */
export const BATCH_BYTES_MAX = 1024 * 1024
/** The last version of Produce that names topics. */
const PRODUCE_VERSION_MAX = 12

/** A producer of single batches for one topic. */
export class BatchProducer {
  readonly #services: Services
  readonly #topic: string
  /** Whether the last attempt succeeded, so that the next needs no new metadata. */
  #isLeaderKnown = false

  /** Owns the services. */
  constructor(services: Services, topic: string) {
    this.#services = services
    this.#topic = topic
    services.metadata.want(topic)
  }

  /** A producer id that nobody else has; its epoch is 0. */
  newProducerId(deadline: Deadline): Promise<Outcome<number>> {
    return newProducerId(this.#services, deadline.leftMs)
  }

  /** Appends all records or none. Returns the offset after them. */
  async append(
    identity: BatchIdentity,
    records: readonly RegistryRecord[],
    deadline: Deadline,
  ): Promise<Outcome<number>> {
    const batch = this.#encode(identity, records)
    if (batch.length > BATCH_BYTES_MAX) {
      return clientFailure(
        'definite',
        'MESSAGE_TOO_LARGE',
        `${batch.length} bytes exceed the limit of ${BATCH_BYTES_MAX}`,
      )
    }
    const { metadata, settings } = this.#services
    const topicData = [{ name: this.#topic, partitionData: [{ index: 0, records: batch }] }]
    const outcome = await this.#call(
      {
        api: apis.produce,
        versionMax: PRODUCE_VERSION_MAX,
        body: { acks: -1, timeoutMs: settings.requestTimeoutMs, topicData },
        findNode: (found) => this.#findLeader(found),
        pickNode: () => metadata.leaderOf(this.#topic, 0),
        timeoutMs: deadline.leftMs,
      },
      (response) => partitionOf(response)?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR,
    )
    if (outcome.kind === 'failed') return outcome
    this.#isLeaderKnown = true
    return { kind: 'ok', value: partitionOf(outcome.value)!.baseOffset + records.length }
  }

  close(): void {
    this.#services.connections.close()
  }

  #encode(identity: BatchIdentity, records: readonly RegistryRecord[]): Uint8Array {
    const { clock, codecs } = this.#services.world
    const timestamp = clock.wallMs()
    const inputs = records
      .map(recordText)
      .map(({ key, value }) => ({ timestamp, key: encodeUtf8(key), value: value === null ? null : encodeUtf8(value) }))
    return encodeBatch({ baseOffset: 0, ...identity, records: inputs }, (...range) => codecs.crc32c(...range))
  }

  #findLeader(found: (problem: string | undefined) => void): void {
    const { metadata, refresher } = this.#services
    const report = (): void => found(metadata.leaderOf(this.#topic, 0) < 0 ? `${this.#topic} has no leader` : undefined)
    const isKnown = this.#isLeaderKnown
    this.#isLeaderKnown = false
    if (isKnown) report()
    else refresher.refresh(report)
  }

  /** Retries retriable errors. */
  #call<Request extends Message, Response extends Message>(
    call: Omit<ApiCall<Request, Response>, 'isFinal'>,
    codeOf: (response: Decoded<Response>) => number,
  ): Promise<Outcome<Decoded<Response>>> {
    const isFinal = (response: Decoded<Response>): boolean => !isRetriable(codeOf(response))
    return promised(this.#services.world.promises, (done) =>
      callApi(this.#services, { ...call, isFinal }, (failure, response, isUnknown) => {
        if (response === undefined) return done(undefined, failure!)
        if (codeOf(response) === errorCode.NONE) return done(undefined, { kind: 'ok', value: response })
        const refused = failureOfCode(codeOf(response), `${call.api.name} for ${this.#topic}`, null)
        done(undefined, isUnknown ? afterIndefinite(refused) : refused)
      }),
    )
  }
}

function partitionOf(response: ProduceResponse) {
  return response.responses[0]?.partitionResponses[0]
}
