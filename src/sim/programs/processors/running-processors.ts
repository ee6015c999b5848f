/** The processors of one run. Records every table that an instance restores or checkpoints, and checks them all at the end. */

import type { Client } from '../../../client/client.ts'
import { Changelog } from '../../../streams/changelog.ts'
import { changelogTopicOf } from '../../../streams/changelog-topic.ts'
import { Processor } from '../../../streams/processor.ts'
import { ProcessorError } from '../../../streams/processor-error.ts'
import type { ProcessorEvent } from '../../../streams/processor-options.ts'
import { mix } from '../../../workloads/actor/record-content.ts'
import { partitionsOf } from '../../../workloads/choices/topic-choices.ts'
import { awaitGroup, readToEnd } from '../../../workloads/stream-processing/processor-results.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import type { Machine, RunningService, Stage } from '../program.ts'
import { APPLICATION_ID, applications, eventOf, INPUT, type InputEvent, OUTPUT } from './applications.ts'
import { checkOutput, checkTables, type SeenTable, sourceOf, TABLE_IS_FOLD } from './invariants.ts'

export type ProcessorsSettings = {
  readonly application: keyof typeof applications
  readonly assignor: 'cooperative-sticky' | 'range'
  readonly sessionMs: number
  readonly batchRecords: number
  /** The changelog's `delete.retention.ms`. */
  readonly tombstoneMs: number
  /** When the first node stops cleanly and starts again; 0 for never. */
  readonly redeployMs: number
}

/** Tombstones with this retention outlast every run and clock jump. */
export const KEPT_MS = 9_000_000_000
const MISMATCHES_MAX = 5
const RETRY_MS = 200

/** See the head of this file. */
export class RunningProcessors implements RunningService {
  readonly #stage: Stage
  readonly #settings: ProcessorsSettings
  readonly #tables: SeenTable[] = []
  #mismatches = 0

  constructor(stage: Stage) {
    this.#stage = stage
    this.#settings = stage.planned.settings as ProcessorsSettings
  }

  async run(node: Machine): Promise<void> {
    const { application, assignor, sessionMs, batchRecords, tombstoneMs, redeployMs } = this.#settings
    const host = { world: node.world, connect: () => node.client(), rules: this.#stage.rules.streams }
    const processor: Processor = new Processor(host, {
      applicationId: APPLICATION_ID,
      input: INPUT,
      process: applications[application].process,
      consumer: {
        assignors: [assignor],
        maxPollRecords: batchRecords,
        maxPollIntervalMs: 20_000,
        sessionTimeoutMs: sessionMs,
        heartbeatIntervalMs: Math.floor(sessionMs / 3),
      },
      changelogConfigs: {
        'segment.ms': '500',
        'min.cleanable.dirty.ratio': '0.01',
        'delete.retention.ms': String(tombstoneMs),
      },
      restartsMax: Number.POSITIVE_INFINITY,
      onEvent: (event) => this.#observe(node, processor, event),
    })
    if (redeployMs === 0 || node.world.incarnation > 1 || node.name !== this.#stage.planned.nodes[0])
      return processor.done
    await Promise.race([processor.done, node.sleepUntil(redeployMs)])
    node.say('stops for a deployment')
    await processor.stop()
  }

  /** Outcomes do not matter: the invariants go by what the input log holds in the end. */
  async act(user: Machine, operations: readonly PlannedOperation[]): Promise<void> {
    const producer = user.client().producer({ deliveryTimeoutMs: 10_000, maxBlockMs: 10_000 })
    for (const { id, atMs, topic, partition, count } of operations) {
      await user.sleepUntil(atMs)
      user.say(`sends events to ${topic}-${partition}: ${count}`)
      for (let index = 0; index < count; index++) {
        const drawn = mix(mix(id) + index)
        const timeMs = Math.max(0, atMs - (drawn % 4 === 0 ? (drawn >>> 16) % 1500 : 0))
        const event: InputEvent = { key: `key-${(drawn >>> 2) % 4}`, timeMs, isLast: (drawn >>> 4) % 5 === 0 }
        void producer.send({ topic, partition, key: event.key, value: JSON.stringify(event) })
      }
    }
    await producer.flush()
    producer.close()
  }

  async finish(judge: Machine): Promise<void> {
    const all = partitionsOf(this.#stage.planned.topics)
    const inputs = all.filter(({ topic }) => topic === INPUT)
    const outputs = all.filter(({ topic }) => topic === OUTPUT)
    const used = await this.#retrying(judge, (client) => awaitGroup(judge.world, client, APPLICATION_ID, inputs))
    await Promise.all(
      used.map(({ partition }) => this.#retrying(judge, (client) => this.#restore(judge, client, partition))),
    )
    const tables = [...this.#tables]
    const output = await this.#retrying(judge, (client) => readToEnd(client, outputs))
    const input = await this.#retrying(judge, (client) => readToEnd(client, inputs))
    for (const { partition } of inputs) {
      const evidence = {
        partition,
        tables: tables.filter((table) => table.partition === partition),
        output: output.filter((record) => sourceOf(record).startsWith(`${INPUT}:${partition}:`)),
        input: input.filter((record) => record.partition === partition).map(eventOf),
      }
      for (const check of [checkTables, checkOutput])
        check(this.#stage, applications[this.#settings.application], evidence)
    }
  }

  #observe(node: Machine, processor: Processor, event: ProcessorEvent): void {
    if (event.kind === 'restarting') {
      node.say(`restarts: ${event.error.message}`)
      this.#stage.covered(`processor restarted after ${event.error.code}`)
      this.#checkFailure(node, event.error)
      return
    }
    const { kind, partition, offset } = event
    node.say(`has ${kind} the table of ${INPUT}-${partition} at offset ${offset}`)
    if (offset > 0) this.#stage.covered(`processor ${kind} a table`)
    this.#tables.push({ node: node.name, partition, offset, table: processor.table(partition)! })
  }

  /** Only a tombstone that expires during a restore excuses a wrong checksum, and the next restore then succeeds. */
  #checkFailure({ name }: Machine, { code }: ProcessorError): void {
    if (code !== 'CHECKSUM_MISMATCH') return
    if (this.#settings.tombstoneMs < KEPT_MS && ++this.#mismatches <= MISMATCHES_MAX) return
    this.#stage.broken(TABLE_IS_FOLD, `${name} restored rows that do not match their checkpoint`)
  }

  /** Restores the table as the next owner would, after everything that zombies and the cleaner did. */
  async #restore(judge: Machine, client: Client, partition: number): Promise<void> {
    const topic = changelogTopicOf({ applicationId: APPLICATION_ID, input: INPUT })
    const reached = Math.max(
      0,
      ...this.#tables.filter((seen) => seen.partition === partition).map(({ offset }) => offset),
    )
    const services = { client, producer: client.producer(), rules: this.#stage.rules.streams }
    const { rows, inputOffset: offset } = await Changelog.restore(services, { topic, partition })
    const table = new Map([...rows].map(([key, { json }]) => [key, JSON.parse(json!)]))
    this.#tables.push({ node: judge.name, partition, offset, table })
    if (offset >= reached) return
    this.#stage.broken(
      TABLE_IS_FOLD,
      `the table of ${INPUT}-${partition} went back from offset ${reached} to ${offset}`,
    )
  }

  /** The run's deadline for services bounds the retries. */
  async #retrying<T>(judge: Machine, attempt: (client: Client) => Promise<T>): Promise<T> {
    for (;;) {
      const client = judge.client()
      try {
        return await attempt(client)
      } catch (error) {
        if (!(error instanceof ProcessorError)) throw error
        judge.say(`retries: ${error.message}`)
        this.#checkFailure(judge, error)
      } finally {
        client.close()
      }
      await judge.sleep(RETRY_MS)
    }
  }
}
