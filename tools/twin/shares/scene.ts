/** One scenario at one broker, in either world: its group, its topic of one partition, and the transcript of its responses. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../src/protocol/constants.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { batchBaseOffset, batchBytes } from '../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import type { Encodable, Message } from '../../../src/protocol/schema.ts'
import { type Uuid, ZERO_UUID } from '../../../src/protocol/uuid.ts'
import { errorOf, type Requester } from '../states/requester.ts'

export type Scenarios = Readonly<Record<string, (scene: Scene) => Promise<void>>>

export const UNKNOWN_ID = 'AQIDBAUGBwgJCgsMDQ4PEA' as Uuid
export const timeoutMs = 30_000

export class Scene {
  readonly broker: Requester
  /** Of the group, the topic and the transactional id. */
  readonly name: string
  readonly lines: string[] = []
  topicId = ZERO_UUID

  constructor(broker: Requester, name: string) {
    this.broker = broker
    this.name = name
  }

  /** Creates the topic, and waits for its leader and the coordinators. */
  async prepare(): Promise<void> {
    const { name } = this
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
    const { topicId } = (await this.ask(apis.createTopics, { topics, timeoutMs })).topics[0]!
    this.topicId = topicId
    await this.#whenStable(0)
    for (const keyType of [0, 2])
      await this.ensure(apis.findCoordinator, { keyType, coordinatorKeys: [`${name}:${topicId}:0`] })
    await this.ensure(apis.offsetFetch, { groups: [{ groupId: name, topics: null }] })
    await this.ensure(apis.readShareGroupStateSummary, this.about({ leaderEpoch: 0 }))
  }

  ask<Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<Q>, version = api.versions.max) {
    return this.broker.ask(api, version, body)
  }

  /** Repeats a request until it succeeds. */
  ensure<Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<Q>) {
    return this.broker.until(() => this.ask(api, body))
  }

  /** Sends a request, and adds its response to the transcript. */
  async note<Q extends Message, R extends Message>(
    label: string,
    api: Api<Q, R>,
    body: Encodable<Q>,
    version?: number,
  ) {
    const response = await this.ask(api, body, version)
    const text = textOf(response).replaceAll(this.topicId, 'ID').replaceAll(this.name, 'NAME')
    this.lines.push(`${api.name}${version === undefined ? '' : ` v${version}`}, ${label}: ${text || 'NONE'}`)
    return response
  }

  /** A request to the share coordinator. */
  about<Fields>(fields: Fields, topicId = this.topicId) {
    return { groupId: this.name, topics: [{ topicId, partitions: [{ partition: 0, ...fields }] }] }
  }

  /** Sets the group's start offset. With −1, `share.auto.offset.reset` applies. */
  async startAt(startOffset: number): Promise<void> {
    const topics = [{ topicName: this.name, partitions: [{ partitionIndex: 0, startOffset }] }]
    await this.ensure(apis.alterShareGroupOffsets, { groupId: this.name, topics })
  }

  async offsets(label: string, version?: number): Promise<void> {
    await this.note(label, apis.describeShareGroupOffsets, { groups: [{ groupId: this.name, topics: null }] }, version)
  }

  async set(name: string, value: string): Promise<void> {
    const resource = { resourceType: CONFIG_RESOURCE.group, resourceName: this.name }
    const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }]
    await this.ensure(apis.incrementalAlterConfigs, { resources, validateOnly: false })
    await this.broker.until(
      () => this.ask(apis.describeConfigs, { resources: [{ ...resource, configurationKeys: [name] }] }),
      ({ results }) => results[0]?.configs[0]?.value === value,
    )
  }

  /** Appends one batch of each size. */
  async produce(...sizes: readonly number[]): Promise<void> {
    for (const size of sizes) await this.#append(size)
  }

  /** Appends two records and a marker. */
  async transact(committed: boolean): Promise<void> {
    const transactionalId = this.name
    await this.ensure(apis.findCoordinator, { keyType: 1, coordinatorKeys: [transactionalId] })
    const producer = await this.ensure(apis.initProducerId, { transactionalId, transactionTimeoutMs: timeoutMs })
    const offset = await this.#append(2, { ...producer, baseSequence: 0, isTransactional: true })
    await this.ensure(apis.endTxn, { ...producer, transactionalId, committed })
    await this.#whenStable(offset + 3)
  }

  async #append(length: number, transaction?: object): Promise<number> {
    const { clock, codecs } = this.broker.world
    const records = Array.from({ length }, () => ({ timestamp: clock.wallMs(), key: null, value: null }))
    const batch = encodeBatch({ ...transaction, baseOffset: 0, records }, codecs.crc32c)
    const topicData = [{ topicId: this.topicId, partitionData: [{ index: 0, records: batch }] }]
    const transactionalId = transaction === undefined ? null : this.name
    const { responses } = await this.ensure(apis.produce, { transactionalId, acks: -1, timeoutMs, topicData })
    return responses[0]!.partitionResponses[0]!.baseOffset
  }

  async #whenStable(offset: number): Promise<void> {
    const topics = [{ name: this.name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }]
    await this.broker.until(
      () => this.ask(apis.listOffsets, { replicaId: -1, isolationLevel: 1, topics }),
      (response) => errorOf(response) === 'NONE' && response.topics[0]!.partitions[0]!.offset === offset,
    )
  }
}

/**
 * Leaves out error messages, addresses, samsa's own tagged field, and fields that are zero or empty. Sorts lists, which Kafka takes from
 * hash maps.
 */
function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return batchOffsetsOf(value).join()
  if (Array.isArray(value))
    return value
      .map((each) => `(${textOf(each)})`)
      .sort()
      .join('')
  if (value === null || typeof value !== 'object') return String(value ?? '')
  if ('firstOffset' in value) return Object.values(value).join(' ')
  const fields = Object.entries(value).flatMap(([name, field]) => {
    const text = textOf(field)
    if (field === 0 || field === ZERO_UUID || /Message$|^(clientHost|host|port|progressEpoch)$/.test(name)) return []
    if (/errorCode$/i.test(name)) return `${name}=${errorName(field)}`
    return text !== '' || (name === 'assignment' && field !== null) ? `${name}=${text}` : []
  })
  return fields.join(' ')
}

function batchOffsetsOf(batches: Uint8Array): readonly number[] {
  const offsets: number[] = []
  for (let at = 0; at < batches.length; at += batchBytes(batches, at)) offsets.push(batchBaseOffset(batches, at))
  return offsets
}
