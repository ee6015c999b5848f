/**
 * The workload *metrics and logs*: hosts report metrics at fixed intervals and all log at once during incidents. A dashboard
 * follows the metrics. A batch job archives the logs; each run is a new consumer that starts at the offset of the last one.
 *
 * Operations: `send-metrics` (`count` samples, acks=1), `send-logs` (`count` lines, idempotent), `watch` and `archive` (`count`
 * polls). Oracles: `archive-contents.ts`, `../oracles/positions-lost.ts`.
 */

import type { Consumer } from '../../client/consumer.ts'
import type { Producer } from '../../client/producer.ts'
import { getOrInsert } from '../../world/maps.ts'
import { Actor, keyOf, type Reading } from '../actor/actor.ts'
import { performAll, producerFor, recordsFor } from '../actor/performer.ts'
import { readAll } from '../actor/read-all.ts'
import { polledRecord } from '../actor/record-times.ts'
import { partitionsOf } from '../choices/topic-choices.ts'
import { positionsLost } from '../oracles/positions-lost.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind } from '../workload-errors.ts'
import { archiveDifferences } from './archive-contents.ts'
import { planMetricsAndLogs } from './plan.ts'

const name = 'metrics-and-logs'
const styles = {
  'send-metrics': { acks: 1, idempotent: false },
  'send-logs': { acks: 'all', idempotent: true },
} as const

const START = { offset: 0, leaderEpoch: -1 }

export const metricsAndLogs: Workload = {
  name,
  summary: 'Hosts report metrics and bursts of logs; an archive that is built in separate runs must equal the log.',
  operationKinds: ['send-metrics', 'send-logs', 'watch', 'archive'],
  writesRecords: true,
  generate: planMetricsAndLogs,
  act: (session, operations) => performAll(new Monitoring(session), operations),
  readAll,
  judge: (operations, removals) => [
    ...archiveDifferences(operations, removals),
    ...positionsLost(operations, removals),
  ],
}

/** One actor: a host, the dashboard or the archiver. */
class Monitoring {
  readonly #session: ActorSession
  readonly #actor: Actor
  readonly #producers = new Map<string, Producer>()
  /** The next offset to archive and the leader epoch of the last line, by partition. */
  readonly #archived = new Map<string, { readonly offset: number; readonly leaderEpoch: number }>()
  #dashboard: Consumer | undefined

  constructor(session: ActorSession) {
    this.#session = session
    this.#actor = new Actor(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const { atMs, kind } = operation
    await this.#actor.until(atMs)
    if (kind === 'send-metrics' || kind === 'send-logs') await this.#send(kind, operation)
    else if (kind === 'watch') await this.#watch(operation)
    else if (kind === 'archive') await this.#archive(operation)
    else throw new UnknownOperationKind(name, kind)
  }

  close(): void {
    for (const producer of this.#producers.values()) producer.close()
    this.#dashboard?.close()
  }

  async #send(kind: keyof typeof styles, operation: PlannedOperation): Promise<void> {
    const { actor, topic, partition } = operation
    const options = { ...styles[kind], lingerMs: 20 }
    const producer = getOrInsert(this.#producers, kind, () => producerFor(this.#session, operation, options))
    const records = recordsFor(this.#actor, operation, () => actor)
    await this.#actor.send(producer, { topic, partition, ...styles[kind], records })
  }

  async #watch({ topic, count }: PlannedOperation): Promise<void> {
    const partitions = partitionsOf(this.#session.topics).filter((each) => each.topic === topic)
    const reading: Reading = { partitions, from: 'beginning' }
    if (this.#dashboard === undefined) {
      this.#dashboard = this.#session.client.consumer()
      this.#actor.assign(this.#dashboard, reading)
    }
    await this.#actor.pollOn(this.#dashboard, reading, count)
  }

  /** Polls are short, so a run often ends, and the next one starts, inside a batch. */
  async #archive(operation: PlannedOperation): Promise<void> {
    const key = keyOf(operation)
    const consumer = this.#session.client.consumer({ maxPollRecords: 5, fetchMinBytes: 4096, fetchMaxWaitMs: 200 })
    const { offset, leaderEpoch } = this.#archived.get(key) ?? START
    this.#actor.assign(consumer, { partitions: [operation], from: { found: offset }, leaderEpoch })
    for (let poll = 0; poll < operation.count; poll++) {
      const polled = await this.#actor.poll(consumer)
      if (polled.kind === 'failed') {
        if (polled.error === 'OFFSET_OUT_OF_RANGE' && this.#session.cleanup.deletes) await this.#skipDeleted(operation)
        break
      }
      if (polled.records.length === 0) continue
      this.#actor.processed(
        operation.actor,
        polled.records.map((record) => polledRecord(key, record)),
      )
      const leaderEpoch = consumer.leaderEpoch(operation.topic, operation.partition)
      this.#archived.set(key, { offset: polled.records.at(-1)!.offset + 1, leaderEpoch })
    }
    consumer.close()
  }

  /** It never goes back, because the archive must not have a line twice. */
  async #skipDeleted({ topic, partition }: PlannedOperation): Promise<void> {
    const key = keyOf({ topic, partition })
    const earliest = await this.#session.client.offsets([{ topic, partition }], 'earliest')
    if (earliest.kind === 'ok' && earliest.value[0]!.offset > (this.#archived.get(key) ?? START).offset)
      this.#archived.set(key, { ...START, offset: earliest.value[0]!.offset })
  }
}
