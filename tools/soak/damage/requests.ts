/** Single requests to the three nodes. None is repeated here. Undefined means that a request had no usable response. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import { ProtocolError } from '../../../src/protocol/protocol-error.ts'
import type { Compression } from '../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { nativeCodecs } from '../../../src/real/codecs.ts'
import { TwinConnection } from '../../../test/support/protocol/connection.ts'
import type { LogRecord } from './batches.ts'
import type { Producer } from './ledger.ts'
import { IDS, type Nodes } from './nodes.ts'

export const TIMEOUT_MS = 1000

export type NewRecord = Omit<LogRecord, 'offset'>

/** The leader and the ISR of a topic's partition. */
export interface Placement {
  readonly topic: string
  readonly leader: number
  readonly isr: readonly number[]
}

export class Requests {
  readonly #nodes: Nodes
  readonly #ports: readonly number[]
  readonly #idle = new Map<number, TwinConnection[]>(IDS.map((id) => [id, []]))
  readonly #leaders = new Map<string, number>()
  #turn = 0

  constructor(nodes: Nodes, ports: readonly number[]) {
    this.#nodes = nodes
    this.#ports = ports
  }

  /** Asks a node, or any that is ready if `id` is undefined. */
  async ask<Request extends Message, Response extends Message>(
    id: number | undefined,
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
  ): Promise<Decoded<Response> | undefined> {
    const { ready } = this.#nodes
    const node = id ?? ready[this.#turn++ % ready.length]
    if (node === undefined || !ready.includes(node)) return undefined
    const idle = this.#idle.get(node)!
    const connection = idle.pop() ?? new TwinConnection(this.#ports[node - 1]!)
    const reply = await connection.ask(encodeRequest(api, version, 1, 'damage', body))
    idle.push(connection)
    if (typeof reply === 'string') return undefined
    try {
      return decodeResponse(api, version, reply).body
    } catch (error) {
      if (error instanceof ProtocolError) return undefined
      throw error
    }
  }

  /** The last known leader of the topic, or -1. */
  leaderOf(topic: string): number {
    return this.#leaders.get(topic) ?? -1
  }

  /** One node's view of the cluster, which also updates `leaderOf`. */
  async view(id?: number): Promise<{ readonly brokers: number[]; readonly placements: Placement[] } | undefined> {
    const response = await this.ask(id, apis.metadata, 9, { topics: null, allowAutoTopicCreation: false })
    if (response === undefined) return undefined
    const placements = response.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ leaderId, isrNodes }) => ({ topic: name!, leader: leaderId, isr: isrNodes })),
    )
    for (const { topic, leader } of placements) this.#leaders.set(topic, leader)
    return { brokers: response.brokers.map(({ nodeId }) => nodeId), placements }
  }

  /** Whether every running node is ready, and sees that each topic has a leader and all running nodes in its ISR. */
  async isSettled(topics: readonly string[]): Promise<boolean> {
    const { running, ready } = this.#nodes
    if (ready.length < running.length) return false
    for (const id of ready) {
      const placements = (await this.view(id))?.placements.filter(({ topic }) => topics.includes(topic))
      const isFull = ({ leader, isr }: Placement): boolean =>
        ready.includes(leader) && isr.toSorted().join() === ready.join()
      if (placements?.length !== topics.length || !placements.every(isFull)) return false
    }
    return true
  }

  /** Takes a step towards these leaders, wherever they are in sync. Returns true if no step was left. */
  async moveLeaders(wanted: (topic: string) => number): Promise<boolean> {
    const view = await this.view()
    if (view === undefined) return false
    const names = view.placements
      .filter(({ topic, leader, isr }) => leader !== wanted(topic) && isr.includes(wanted(topic)))
      .filter(({ topic }) => this.#nodes.ready.includes(wanted(topic)))
      .map(({ topic }) => topic)
    if (names.length === 0) return true
    const topics = names.map((name) => {
      const replicas = [wanted(name), ...IDS.filter((id) => id !== wanted(name))]
      return { name, partitions: [{ partitionIndex: 0, replicas }] }
    })
    await this.ask(undefined, apis.alterPartitionReassignments, 0, { topics, timeoutMs: TIMEOUT_MS })
    const topicPartitions = names.map((topic) => ({ topic, partitions: [0] }))
    await this.ask(undefined, apis.electLeaders, 2, { topicPartitions, timeoutMs: TIMEOUT_MS })
    return false
  }

  /** Writes the producer's next batch with acks=all, without advancing its sequence. Returns the base offset. */
  async produce(
    topic: string,
    producer: Producer,
    records: readonly NewRecord[],
    codec: Compression,
  ): Promise<number | undefined> {
    const { transactionalId } = producer
    const plain = batchOf(records, producer, producer.sequences[topic] ?? 0)
    const batch = codec === 'none' ? plain : compressBatch(plain, nativeCodecs, codec)
    const topicData = [{ name: topic, partitionData: [{ index: 0, records: batch }] }]
    const body = { transactionalId, acks: -1, timeoutMs: TIMEOUT_MS, topicData }
    const answer = (await this.ask(this.leaderOf(topic), apis.produce, 9, body))?.responses[0]?.partitionResponses[0]
    if (answer?.errorCode === 0) return answer.baseOffset
    await this.view()
    return undefined
  }

  close(): void {
    for (const connection of [...this.#idle.values()].flat()) connection.close()
  }
}

function batchOf(records: readonly NewRecord[], producer: Producer, baseSequence: number): Uint8Array {
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text, 'latin1'))
  const inputs = records.map(({ timestamp, key, value, headers }) => ({
    timestamp,
    key: bytesOf(key),
    value: bytesOf(value),
    headers: headers.map((header) => header.split('=')).map(([name, text]) => ({ key: name!, value: bytesOf(text!) })),
  }))
  const { producerId, producerEpoch } = producer
  const isTransactional = producer.transactionalId !== null
  const batch = { baseOffset: 0, producerId, producerEpoch, baseSequence, isTransactional, records: inputs }
  return encodeBatch(batch, nativeCodecs.crc32c)
}
