/**
 * The surroundings of a real coordinator: a clock, a metadata image, stand-in partitions, and the real handlers. The simulator's
 * model follows all of it. Construct the part with `options`, `add` it, and then create its topic with `createReplicas`.
 */

import { BrokerSettings } from '../../../src/broker/config/broker-settings.ts'
import { anonymousSession } from '../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../src/broker/handlers/services.ts'
import { handlersOf } from '../../../src/broker/handlers/table.ts'
import { MetadataImage } from '../../../src/broker/metadata/image.ts'
import type { BrokerEvent } from '../../../src/broker/observe/events.ts'
import { Observer } from '../../../src/broker/observe/observer.ts'
import type { Partitions } from '../../../src/broker/replication/partitions.ts'
import type { Api } from '../../../src/protocol/apis.ts'
import { joined } from '../../../src/protocol/bytes.ts'
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts'
import { decodeResponse, encodeResponse } from '../../../src/protocol/headers.ts'
import type { MetadataRecordInput } from '../../../src/protocol/metadata-records/table.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import type { Uuid } from '../../../src/protocol/uuid.ts'
import { simCodecs } from '../../../src/sim/devices/sim-codecs.ts'
import type { AnyInvariant } from '../../../src/sim/invariants/invariant.ts'
import { re2Patterns } from '../../../src/world/re2-patterns.ts'
import type { Sizes } from '../../../src/world/sizes.ts'
import type { World } from '../../../src/world/world.ts'
import { decoded, partitionRecord, topicIdOf, topicRecord } from '../../support/broker/metadata-records.ts'
import { CLIENT } from '../../support/sim/observed-cluster.ts'
import { JudgedCluster } from '../harness/invariants.ts'
import { type Context, ensure } from '../harness/property.ts'
import { EPOCH_MS, ManualClock } from './manual-clock.ts'
import { NODE, type StandInPartition } from './stand-in-partition.ts'
import { StandInPartitions } from './stand-in-partitions.ts'

export interface StandInOptions {
  readonly invariants: readonly AnyInvariant[]
  /** `message.max.bytes` limits the batches of the stand-in partitions. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>
  readonly sizes?: Sizes
  /** The nodes that the model knows. Default: only this one. */
  readonly nodes?: readonly number[]
  /** A step takes 1 ms. If this is above 0, steps happen between the slices of long work. Default: 0. */
  readonly timersLateMs?: number
}

interface Part {
  checkBetweenEvents(): void
  stop(): void
  checkStopped(): void
}

interface Sender {
  /** Default: the highest. */
  readonly version?: number | undefined
  readonly clientId?: string
  /** The sending machine. Default: a client. */
  readonly client?: number
}

const TICK_US = 250_000
const EVENTS_PER_TICK_MAX = 2000
const origin = { session: anonymousSession('client'), listener: 'PLAINTEXT', remote: { host: 'client', port: 1 } }

export class StandInBroker {
  readonly clock: ManualClock
  readonly cluster: JudgedCluster
  readonly image = new MetadataImage()
  readonly partitions: StandInPartitions
  /** What the constructors of coordinators and the handlers have in common. */
  readonly options
  /** The warnings and errors that were logged. */
  readonly problems: string[] = []
  /** The requests without a response. */
  readonly pending = new Set<{ readonly api: Api }>()
  readonly #parts: Part[] = []
  #topics = 0
  #requests = 0

  constructor({ rules, note }: Context<never>, { invariants, sizes, timersLateMs = 0, ...given }: StandInOptions) {
    const entries = Object.entries({ 'min.insync.replicas': 2, ...given.settings })
    const texts = Object.fromEntries(entries.map(([name, value]) => [name, String(value)]))
    const settings = new BrokerSettings(texts)
    const clock = new ManualClock(timersLateMs * 1000)
    const cluster = new JudgedCluster({ invariants, settings: texts, nodes: given.nodes ?? [NODE] })
    Object.assign(cluster, { epochMs: EPOCH_MS, nowUs: clock.nowUs }).delayTimers(timersLateMs * 1000)
    const trace = { listening: true, emit: (event: object) => cluster.model.applyTrace(NODE, event as BrokerEvent) }
    let draws = 0
    const random = { u32: () => Math.imul(++draws, 0x9e37_79b1) >>> 0 }
    const world: Partial<World> = {
      clock,
      trace,
      random,
      sizes,
      codecs: simCodecs,
      patterns: re2Patterns,
      checksState: true,
    }
    this.clock = clock
    this.cluster = cluster
    this.partitions = new StandInPartitions(this.image, {
      clock,
      rules: rules.log,
      batchBytesMax: settings.value('message.max.bytes'),
      trace: trace.emit,
      disturb: (resource) => cluster.clock.apply({ node: NODE, resource, untilUs: clock.nowUs, isFailure: true }),
    })
    this.options = {
      world: world as World,
      observer: new Observer(trace, (level, line) => {
        note(`${level}: ${line}`)
        if (level !== 'info') this.problems.push(line)
      }),
      settings,
      rules,
      nodeId: NODE,
      image: this.image,
      partitions: this.partitions as unknown as Partitions,
      hasFellowVoters: false,
      askController: () => ensure(false, 'the controller is asked for a topic that exists'),
    }
    cluster.model.apply({ type: 'ProcessReady', node: NODE })
  }

  /** Gives the handlers a part under this name. Its assertions run after every event. */
  add<Added extends Part>(name: string, part: Added): Added {
    Object.assign(this.options, { [name]: part })
    this.#parts.push(part)
    return part
  }

  commitMetadata(...inputs: readonly MetadataRecordInput[]): void {
    const baseOffset = this.image.endOffset
    this.cluster.commitMetadata(...inputs)
    this.image.apply({ baseOffset, endOffset: baseOffset + inputs.length, epoch: 1, records: inputs.map(decoded) })
    this.endEvent()
  }

  /** By default, the broker has no replica of it. */
  createTopic(name: string, count: number, replicas: readonly number[] = [2, 3]): Uuid {
    const id = topicIdOf(++this.#topics)
    const partitions = Array.from({ length: count }, (_, index) => partitionRecord(id, index, replicas))
    this.commitMetadata(topicRecord(name, id), ...partitions)
    return id
  }

  /** Creates a topic whose partitions the broker leads. */
  createReplicas(name: string, count: number): StandInPartition[] {
    this.createTopic(name, count, [NODE, 2])
    return this.partitions.all.slice(-count)
  }

  /** A change that names a leader begins a new leader epoch. */
  change(
    { topicId, index }: Pick<StandInPartition, 'topicId' | 'index'>,
    to: { leader?: number; isr?: number[] },
  ): void {
    this.commitMetadata({ type: 'PartitionChangeRecord', version: 0, topicId, partitionId: index, ...to })
  }

  /** Passes a request to its handler. `done` may be called within this call, and must not send another request. */
  request<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    sent: Encodable<Request>,
    { version = api.versions.max, clientId = 'client', client = CLIENT }: Sender = {},
    done?: (response: Decoded<Response>) => void,
  ): void {
    const { model, nowUs: atUs } = this.cluster
    const body = decodeMessage(api.request, version, encodeMessage(api.request, version, sent))
    const correlationId = ++this.#requests
    const request = {
      connection: correlationId,
      client,
      server: NODE,
      api,
      version,
      correlationId,
      clientId,
      body,
      atUs,
    }
    const traced = { api: api.key, clientId, correlationId, request: { version, body } }
    this.pending.add(request)
    model.applyRequest(request)
    model.applyTrace(NODE, { type: 'RequestStarted', ...traced })
    const context = { apiVersion: version, clientId, ...origin }
    const handler = handlersOf('broker').get(api.key)!
    handler.handle(this.options as unknown as Services, context, body, (answer) => {
      ensure(this.pending.delete(request), () => `a ${api.name} is answered twice`)
      const frame = encodeResponse(api, version, correlationId, answer as Encodable<Response>)
      const response = decodeResponse(api, version, joined(frame), 4).body
      model.applyTrace(NODE, { type: 'RequestAnswered', ...traced, response: frame })
      model.applyResponse({ request, body: response })
      done?.(response)
    })
    this.endEvent()
  }

  /** Call it after anything that has run the part's code directly. */
  endEvent(): void {
    for (const part of this.#parts) part.checkBetweenEvents()
    this.cluster.endEvent()
  }

  pass(ms: number): void {
    const { clock, cluster } = this
    const endUs = clock.nowUs + ms * 1000
    do {
      const tickUs = Math.min(endUs, clock.nowUs + TICK_US)
      for (let events = 0; clock.nextUs <= tickUs; events++) {
        ensure(events < EVENTS_PER_TICK_MAX, 'the broker spins')
        clock.nowUs = cluster.nowUs = clock.nextUs
        clock.fireNext()
        this.endEvent()
      }
      clock.nowUs = cluster.nowUs = tickUs
      cluster.endEvent()
    } while (clock.nowUs < endUs)
  }

  /** Ends the faults of all partitions, and lets the broker lead them. A load that has failed is tried again only by a new leader. */
  heal(): void {
    for (const partition of this.partitions.all) {
      partition.failingAppends = partition.log.failingReads = 0
      partition.commits = 'soon'
      if (!partition.isLeader || !partition.hasEnoughInSync) this.change(partition, { leader: NODE, isr: [NODE, 2] })
      this.commit(partition)
    }
  }

  commit(partition: StandInPartition, highWatermark?: number): void {
    partition.commit(highWatermark)
    this.partitions.completeWaiting()
    this.endEvent()
  }

  /** Stops the parts. After `lingerMs`, every request must have its response, and no timer may be left. */
  stop(lingerMs: number): void {
    this.options.observer.tell({ type: 'BrokerStopping' })
    for (const part of this.#parts) part.stop()
    for (const part of this.#parts) part.checkStopped()
    this.pass(lingerMs)
    for (const { api } of this.pending) ensure(false, `a ${api.name} has no response, although the broker has stopped`)
    ensure(this.clock.nextUs === Infinity, 'a timer is left, although the broker has stopped')
  }
}
