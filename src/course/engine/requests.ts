/** Single requests to a chosen node, without metadata or retries, so that a script decides exactly what a broker receives. */

import { crc32c } from '../../compression/crc32c.ts'
import { inBoth } from '../../lab/bilingual.ts'
import { contentOf, type StoredRecord } from '../../lab/recording/batch-content.ts'
import { hostNameOf } from '../../lab/running/surroundings.ts'
import { nodesIn, TOPIC } from '../../lab/scenes/scene.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { ACKS, ISOLATION_LEVEL } from '../../protocol/constants.ts'
import { errorName } from '../../protocol/errors.ts'
import { batchBytes, batchLastOffset } from '../../protocol/record-batch.ts'
import { type BatchInput, encodeBatch } from '../../protocol/record-batch-encode.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../../sim/devices/ports.ts'
import { ConnectionPool } from '../../wire/connection-pool.ts'
import { Failure } from './failure.ts'
import { READER, SHOP } from './scenes.ts'
import type { Trial } from './trial.ts'

export interface NewRecord {
  readonly key?: string
  readonly value: string | null
}

/** The response to a batch. Both fields are absent until it arrives. */
export interface Receipt {
  /** `NONE` if it was acknowledged. */
  error?: string
  offset?: number
}

type SendOptions = Pick<BatchInput, 'producerId' | 'producerEpoch' | 'baseSequence'> & { readonly acks?: 1 }

const TIMEOUT_MS = 10_000
/** The last version in which Produce and Fetch name their topics. */
const VERSION_MAX = 12

export class Requests {
  /** The records that were acknowledged with acks=all. */
  readonly acknowledged: (NewRecord & { readonly offset: number })[] = []
  readonly #trial: Trial
  /** A broker answers a connection's requests in order, so each pending request has a connection of its own. */
  readonly #idle: Record<string, ConnectionPool<number>[]> = { [SHOP]: [], [READER]: [] }
  #orders = 0

  constructor(trial: Trial) {
    this.#trial = trial
  }

  /** New orders, whose values are `order-1`, `order-2` and so on. */
  orders(count = 1): readonly NewRecord[] {
    return Array.from({ length: count }, () => ({ value: `order-${++this.#orders}` }))
  }

  /** Sends one batch, and does not wait. */
  send(node: number, given = this.orders(), { acks, ...producer }: SendOptions = {}): Receipt {
    const timestamp = this.#trial.worldOf(SHOP).clock.wallMs()
    const records = given.map(({ key, value }) => ({ timestamp, key: bytesOf(key), value: bytesOf(value) }))
    const partitionData = [{ index: 0, records: encodeBatch({ baseOffset: 0, ...producer, records }, crc32c) }]
    const body = {
      transactionalId: null,
      acks: acks ?? ACKS.all,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: TOPIC, partitionData }],
    }
    const settlers = given.map(({ key, value }) => this.#trial.run.recorder.noteSend({ client: SHOP, key, value }))
    const receipt: Receipt = {}
    this.call(node, apis.produce, body, (response) => {
      for (const settle of settlers) settle()
      const result = response?.responses[0]?.partitionResponses[0]
      receipt.error = result === undefined ? 'NETWORK_EXCEPTION' : errorName(result.errorCode)
      if (result === undefined || receipt.error !== 'NONE') return
      receipt.offset = result.baseOffset
      if (acks === undefined)
        this.acknowledged.push(...given.map((each, index) => ({ ...each, offset: result.baseOffset + index })))
    })
    return receipt
  }

  /** Sends one batch to the leader, and waits for the response. */
  async exchange(records = this.orders(), options: SendOptions = {}): Promise<Receipt> {
    const receipt = this.send(await this.leader(), records, options)
    await this.#trial.until(() => receipt.error !== undefined)
    return receipt
  }

  /** Like `exchange`. @throws {Failure} unless the batch is acknowledged */
  async write(records = this.orders(), options: SendOptions = {}): Promise<void> {
    const { error } = await this.exchange(records, options)
    if (error === 'NONE') return
    const { value } = records[0]!
    throw new Failure(
      inBoth(
        `The shop cannot write: ${value} is never acknowledged (${error}).`,
        `shop이 쓰지 못합니다. ${value}의 ack가 오지 않습니다(${error}).`,
      ),
      'timid',
    )
  }

  /** Waits until the partition has a leader that serves. */
  async leader(): Promise<number> {
    const trial = this.#trial
    const serves = (): boolean => {
      const { leader, replicas, nodes } = trial.picture
      return replicas.get(leader)?.role === 'leader' && nodes.get(leader) === 'ready'
    }
    await trial.wait(0)
    await trial.expect(serves, inBoth('The partition gets no leader.', '파티션의 리더가 정해지지 않습니다.'))
    return trial.picture.leader
  }

  /** The committed batches that a consumer gets in one fetch. */
  async fetch(fetchOffset: number, partitionMaxBytes = 2 ** 20): Promise<readonly Uint8Array[]> {
    const topics = [{ topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }] }]
    const body = {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: ISOLATION_LEVEL.read_committed,
      topics,
      forgottenTopicsData: [],
    }
    let batches: readonly Uint8Array[] | undefined
    this.call(await this.leader(), apis.fetch, body, (response) => {
      batches = batchesIn((response?.responses[0]?.partitions[0]?.records ?? new Uint8Array()) as Uint8Array)
    })
    await this.#trial.until(() => batches !== undefined)
    return batches ?? []
  }

  /** The committed records that a consumer reads from an offset on. */
  async read(from = 0): Promise<readonly StoredRecord[]> {
    const batches = await this.fetch(from)
    if (batches.length === 0) return []
    const records = batches.flatMap((batch) => contentOf(batch).records).filter(({ offset }) => offset >= from)
    return [...records, ...(await this.read(batchLastOffset(batches.at(-1)!, 0) + 1))]
  }

  /** `done` gets undefined if no response arrives. */
  call<Request extends Message, Response extends Message>(
    node: number,
    api: Api<Request, Response>,
    body: Encodable<Request>,
    done: (response: Decoded<Response> | undefined) => void,
  ): void {
    const client = api.key === apis.fetch.key ? READER : SHOP
    const idle = this.#idle[client]!
    const pool = idle.pop() ?? this.#connect(client)
    const options = { timeoutMs: TIMEOUT_MS + 1000, versionMax: Math.min(VERSION_MAX, api.versions.max) }
    this.#trial.run.after(0, () =>
      pool.request(
        node,
        api,
        () => body,
        options,
        (_error, response) => {
          idle.push(pool)
          done(response)
        },
      ),
    )
  }

  #connect(clientId: string): ConnectionPool<number> {
    const brokers = nodesIn(this.#trial.scene, 'broker')
    return new ConnectionPool({
      world: this.#trial.worldOf(clientId),
      clientId,
      setupTimeoutMs: TIMEOUT_MS,
      requestsInFlightMax: 1,
      addressOf: (node) => ({ host: hostNameOf(node), port: brokers.includes(node) ? BROKER_PORT : CONTROLLER_PORT }),
      backoffMs: () => 1,
    })
  }
}

/** Splits bytes that consist of whole batches. */
export function batchesIn(bytes: Uint8Array): readonly Uint8Array[] {
  const batches: Uint8Array[] = []
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at))
    batches.push(bytes.subarray(at, at + batchBytes(bytes, at)))
  return batches
}

const bytesOf = (text: string | null | undefined) => (typeof text === 'string' ? encodeUtf8(text) : null)
