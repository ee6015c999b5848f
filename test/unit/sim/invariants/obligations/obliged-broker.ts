/** The obligations of one broker, fed by hand: what it tells, what it answers, what lies on its disk, and how time passes. */

import { BrokerSettings } from '../../../../../src/broker/config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../../../../../src/broker/config/topic-settings.ts'
import type { BrokerEvent } from '../../../../../src/broker/observe/events.ts'
import type { Api } from '../../../../../src/protocol/apis.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import { DiskView } from '../../../../../src/sim/facts/disk-view.ts'
import { Ghost } from '../../../../../src/sim/invariants/ghost.ts'
import { ObligationWatch } from '../../../../../src/sim/invariants/obligations/obligation-watch.ts'
import { type BatchOfTest, batch, orders } from '../judge.ts'

export class ObligedBroker {
  readonly broken: string[] = []
  /** By path. */
  readonly files = new Map<string, Uint8Array>()
  readonly ghost = new Ghost(() => false)
  nowMs = 0
  quietSinceMs = 0
  quietButForRoomSinceMs = 0
  readonly #config: LogConfig
  readonly #watch: ObligationWatch
  #correlationId = 0

  constructor(settings: Readonly<Record<string, string>> = {}, topicSettings: Readonly<Record<string, string>> = {}) {
    const known = new BrokerSettings(settings)
    this.#config = logConfigOf(known, new Map(Object.entries(topicSettings)))
    const within = (directory: string) => [...this.files.keys()].filter((path) => path.startsWith(`${directory}/`))
    this.#watch = new ObligationWatch({
      ghost: this.ghost,
      nowUs: () => this.nowMs * 1000,
      wallMs: () => this.nowMs,
      quietSinceUs: () => this.quietSinceMs * 1000,
      quietButForRoomSinceUs: () => this.quietButForRoomSinceMs * 1000,
      ...{ momentUs: 20_000, syncUs: 1000, slackUs: 1_000_000 },
      setting: (name) => Number(known.value(name as Parameters<typeof known.value>[0])),
      configOf: () => this.#config,
      isServing: () => true,
      disk: () =>
        new DiskView({
          ...{ files: () => [], openFiles: [], isLocked: true },
          directories: () => [...new Set([...this.files.keys()].map((path) => path.slice(0, path.indexOf('/'))))],
          filesIn: (directory) => within(directory).map((path) => path.slice(directory.length + 1)),
          look: (directory, name) => this.files.get(`${directory}/${name}`),
        }),
      broken: (name) => (message) => this.broken.push(`${name}: ${message}`),
    })
    const about = { partition: orders, topicId: 'orders' as Uuid, leaderEpoch: 0, highWatermark: 0 }
    this.event({ type: 'ReplicaRoleChanged', role: 'leader', ...about })
  }

  event(event: BrokerEvent): void {
    this.ghost.observe(event)
    this.#watch.onEvent(event)
  }

  /** A batch is appended, and committed at once. */
  append(of: BatchOfTest): void {
    const bytes = batch(of)
    const { baseOffset, lastOffset } = readBatchHeader(bytes, 0)
    const endOffset = lastOffset + 1
    this.event({ type: 'BatchAppended', partition: orders, baseOffset, endOffset, batch: bytes })
    this.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: endOffset })
  }

  sync(path: string): void {
    this.#watch.onDisk({ kind: 'sync', path })
  }

  /** Time passes, with an event every now and then. */
  pass(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; ) {
      this.nowMs = Math.min(endMs, this.nowMs + 100)
      this.#watch.afterEvent()
    }
  }

  /** Begins with a request; gives back how to answer it. */
  asked(api: Api, body: unknown): (answer: unknown) => void {
    const correlationId = ++this.#correlationId
    const told = { api: api.key, clientId: 'reader', correlationId }
    const rest = { connection: 1, client: 10, server: 1, version: api.versions.max, atUs: 0 }
    const request = { ...rest, api, clientId: 'reader', correlationId, body }
    this.#watch.onRequest(request)
    this.event({ type: 'RequestStarted', ...told })
    return (answer) => {
      this.event({ type: 'RequestAnswered', ...told })
      this.#watch.onResponse({ request, body: answer })
    }
  }
}
