/** Observes a simulated run and records the changes to the picture of its nodes and partitions. */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { apis } from '../../protocol/apis.ts'
import { errorName } from '../../protocol/errors.ts'
import type { ProduceRequest, ProduceResponse } from '../../protocol/messages/00-produce.ts'
import type { FetchRequest, FetchResponse } from '../../protocol/messages/01-fetch.ts'
import {
  BATCH_HEADER_BYTES,
  batchBytes,
  batchLastOffset,
  batchLeaderEpoch,
  batchRecordCount,
} from '../../protocol/record-batch.ts'
import { METADATA_TOPIC_ID, type Uuid } from '../../protocol/uuid.ts'
import type { ProcessEnd } from '../../sim/facts/facts.ts'
import type { SeenRequest, SeenResponse } from '../../sim/facts/wire-tap.ts'
import type { Fault } from '../../sim/plan/plan.ts'
import type { SeenMessage } from '../../sim/run/arrivals.ts'
import type { Moment, Onlooker } from '../../sim/run/onlooker.ts'
import type { NamedPartition } from '../../sim/story/changed-partitions.ts'
import { contentOf } from './batch-content.ts'
import type { Change, Step } from './change.ts'
import type { Message } from './message.ts'

export interface RecorderOptions {
  /** Records only these topics, and the content of their batches too. Default: all logs, without content. */
  readonly topics?: readonly string[]
  /** The cluster's nodes. All other machines are clients. */
  readonly nodes: ReadonlySet<number>
}

/** The name of the metadata log in broker events. */
export const METADATA_LOG = '__cluster_metadata-0'

/** What a client learns about a partition when a response arrives. */
type News = readonly [change: Change, partition: string]

export class Recorder implements Onlooker {
  readonly steps: Step[] = []
  /** In the order in which they were sent. */
  readonly messages: Message[] = []
  /** Client names by machine number. */
  readonly clients = new Map<number, string>()
  /** The time at which the plan began. The plan's own times are relative to it. */
  begunUs = 0
  readonly #options: RecorderOptions
  /** The messages in transit, with their indexes in `messages`. */
  readonly #onTheirWay = new Map<SeenMessage, { readonly index: number; readonly news: readonly News[] }>()
  readonly #topics = new Map<Uuid, string>()

  constructor(options: RecorderOptions) {
    this.#options = options
  }

  onBegun({ atUs }: Moment): void {
    this.begunUs = atUs
  }

  onBroker(moment: Moment, node: number, event: BrokerEvent): void {
    if (event.type === 'ReplicaRoleChanged') this.#topics.set(event.topicId, event.partition.replace(/-\d+$/, ''))
    const partition = partitionOf(event)
    if (partition !== undefined && !this.#isRecorded(partition)) return
    for (const change of changesOf(node, event, this.#options.topics !== undefined)) this.add(moment, change, partition)
  }

  onLifeEnded(moment: Moment, node: number, _how: ProcessEnd): void {
    this.add(moment, { kind: 'node', node, state: 'down' })
  }

  onPartitions(moment: Moment, partitions: readonly NamedPartition[]): void {
    for (const { name, partition } of partitions) {
      const { leader, leaderEpoch, isr } = partition
      this.add(moment, { kind: 'committed', leader, epoch: leaderEpoch, isr: [...isr] }, name)
    }
  }

  /** `bytes` is its size on the wire, which only scenes measure. */
  onRequest(moment: Moment, request: SeenRequest, bytes = 0): void {
    const { client, server, api, clientId } = request
    if (!this.#options.nodes.has(client)) this.clients.set(client, clientId ?? '')
    const counts = api === apis.produce ? [...this.#recordsIn(request.body as ProduceRequest).values()] : undefined
    const size = counts && { produced: { records: counts.reduce((sum, count) => sum + count, 0), bytes } }
    this.#onTheirWay.set(request, { index: this.messages.length, news: [] })
    this.messages.push({ ...messageOf(moment, request), from: client, to: server, isResponse: false, ...size })
  }

  onResponse(moment: Moment, response: SeenResponse): void {
    const { client, server } = response.request
    const news = this.#options.nodes.has(client) ? [] : [...this.#newsIn(response)]
    this.#onTheirWay.set(response, { index: this.messages.length, news })
    this.messages.push({ ...messageOf(moment, response.request), from: server, to: client, isResponse: true })
  }

  onArrived(moment: Moment, message: SeenMessage): void {
    const sent = this.#onTheirWay.get(message)
    if (sent === undefined) return
    this.#onTheirWay.delete(message)
    this.messages[sent.index] = { ...this.messages[sent.index]!, arrivedUs: moment.atUs, arrivedIn: moment.event }
    for (const [change, partition] of sent.news) this.add(moment, change, partition)
  }

  onFault(moment: Moment, { strike }: Fault, isDeclined: boolean, node: number): void {
    this.add(moment, { kind: 'fault', node, strike, isDeclined })
  }

  add(moment: Moment, change: Change, partition?: string): void {
    if (partition === undefined) this.steps.push({ ...moment, change })
    else if (this.#isRecorded(partition)) this.steps.push({ ...moment, change, partition })
  }

  *#newsIn({ request, body }: SeenResponse): Generator<News> {
    const node = request.server
    if (request.api === apis.produce) {
      const counts = this.#recordsIn(request.body as ProduceRequest)
      for (const { name, topicId, partitionResponses } of (body as ProduceResponse).responses) {
        for (const { index, errorCode, baseOffset } of partitionResponses) {
          const partition = this.#nameOf(name, topicId, index)
          const endOffset = baseOffset + (counts.get(partition) ?? 0)
          if (errorCode !== 0) yield [{ kind: 'refused', node, error: errorName(errorCode) }, partition]
          else yield [{ kind: 'acknowledged', node, endOffset }, partition]
        }
      }
    } else if (request.api === apis.fetch) {
      for (const { topic, topicId, partitions } of (body as FetchResponse).responses) {
        for (const { partitionIndex, records } of partitions) {
          const endOffset = records === null ? -1 : endOfBatches(records)
          if (endOffset > 0) yield [{ kind: 'consumed', node, endOffset }, this.#nameOf(topic, topicId, partitionIndex)]
        }
      }
    }
  }

  /** Newer request versions identify topics by id instead of by name. */
  #nameOf(topic: string, topicId: Uuid, index: number): string {
    return `${topic === '' ? this.#topics.get(topicId) : topic}-${index}`
  }

  /** The request's record count per partition. Producers send one batch per partition in a request. */
  #recordsIn({ topicData }: ProduceRequest): ReadonlyMap<string, number> {
    return new Map(
      topicData.flatMap(({ name, topicId, partitionData }) =>
        partitionData.map(
          ({ index, records }) => [this.#nameOf(name, topicId, index), recordCountOf(records)] as const,
        ),
      ),
    )
  }

  #isRecorded(partition: string): boolean {
    return this.#options.topics?.includes(partition.slice(0, partition.lastIndexOf('-'))) ?? true
  }
}

/** What a request and its response have in common. */
function messageOf({ atUs, event }: Moment, { api, body }: SeenRequest) {
  const isOfMetadata = api === apis.fetch && (body as FetchRequest).topics[0]?.topicId === METADATA_TOPIC_ID
  return { api: api.name, sentUs: atUs, sentIn: event, arrivedUs: undefined, isOfMetadata }
}

function partitionOf(event: BrokerEvent): string | undefined {
  if ('partition' in event) return event.partition
  return event.type === 'QuorumRoleChanged' || event.type === 'MetadataCommitted' ? METADATA_LOG : undefined
}

function changesOf(node: number, event: BrokerEvent, hasContent: boolean): readonly Change[] {
  switch (event.type) {
    case 'BrokerStarting':
      return [{ kind: 'node', node, state: 'starting' }]
    case 'BrokerReady':
      return [{ kind: 'node', node, state: 'ready' }]
    case 'ControllerElected':
      return [{ kind: 'controller', node, isActive: true, epoch: event.epoch }]
    case 'ControllerResigned':
      return [{ kind: 'controller', node, isActive: false, epoch: event.epoch }]
    case 'LogLoaded':
      return [
        { kind: 'truncated', node, endOffset: event.endOffset },
        { kind: 'start-moved', node, startOffset: event.startOffset },
      ]
    case 'BatchAppended': {
      const epoch = batchLeaderEpoch(event.batch, 0)
      const batch = { baseOffset: event.baseOffset, endOffset: event.endOffset, epoch }
      return [{ kind: 'appended', node, batch: hasContent ? { ...batch, content: contentOf(event.batch) } : batch }]
    }
    case 'LogFlushed':
      return [{ kind: 'flushed', node, endOffset: event.endOffset }]
    case 'SegmentRolled':
      return [{ kind: 'rolled', node, baseOffset: event.baseOffset }]
    case 'LogTruncated':
      return [{ kind: 'truncated', node, endOffset: event.endOffset }]
    case 'LogBegunAnew':
      return [
        { kind: 'truncated', node, endOffset: event.offset },
        { kind: 'start-moved', node, startOffset: event.offset },
      ]
    case 'LogStartMoved':
      return [{ kind: 'start-moved', node, startOffset: event.startOffset }]
    case 'HighWatermarkMoved':
      return [{ kind: 'watermark', node, offset: event.highWatermark }]
    case 'ReplicaRoleChanged':
      return [
        { kind: 'role', node, role: event.role, epoch: event.leaderEpoch },
        { kind: 'watermark', node, offset: event.highWatermark },
      ]
    case 'QuorumRoleChanged':
      return [{ kind: 'role', node, role: event.role, epoch: event.epoch }]
    case 'MetadataCommitted':
      return [{ kind: 'watermark', node, offset: event.endOffset }]
    default:
      return []
  }
}

function recordCountOf(batch: Uint8Array | null): number {
  return batch === null || batch.length < BATCH_HEADER_BYTES ? 0 : batchRecordCount(batch, 0)
}

/** The offset after the last complete batch, or −1 if there is none. */
function endOfBatches(records: Uint8Array): number {
  let end = -1
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytes(records, at)) {
    if (at + batchBytes(records, at) > records.length) break
    end = batchLastOffset(records, at) + 1
  }
  return end
}
