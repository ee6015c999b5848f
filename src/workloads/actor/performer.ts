/** What the actors of most workloads share: they perform their operations in order, and send bursts of records. */

import type { ProducerOptions } from '../../client/options.ts'
import type { Producer } from '../../client/producer.ts'
import { batchBytes } from '../choices/topic-choices.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'
import type { Actor } from './actor.ts'
import { type RecordContent, recordValue } from './record-content.ts'

/** The most attempts to send a record, and the first backoff in milliseconds, which then doubles. */
const attemptsMax = 5
const firstPauseMs = 200

interface Performer {
  perform(operation: PlannedOperation): Promise<void>
  close(): void
}

/** Performs the operations in order, and then closes the performer. */
export async function performAll(performer: Performer, operations: readonly PlannedOperation[]): Promise<void> {
  for (const operation of operations) await performer.perform(operation)
  performer.close()
}

/** A producer with small batches and the operation's codec. The plan's options override `options`. */
export function producerFor(
  { client, producerOptions }: ActorSession,
  { compression = 'none' }: PlannedOperation,
  options: ProducerOptions = {},
): Producer {
  const bounds = { batchBytes, deliveryTimeoutMs: 30_000, maxBlockMs: 10_000 }
  return client.producer({ ...bounds, ...options, ...producerOptions, compression })
}

/** The records of an operation, all with the current time. */
export function recordsFor(
  actor: Actor,
  { id, count }: PlannedOperation,
  keyAt: (index: number) => string,
): RecordContent[] {
  const timestampMs = actor.nowMs()
  return Array.from({ length: count }, (_, index) => ({
    value: recordValue(id, index),
    timestampMs,
    key: keyAt(index),
  }))
}

/** Sends the operation's records, and again those that have certainly failed. It stops once an outcome is unknown. */
export async function sendWithRetries(
  actor: Actor,
  producer: Producer,
  { topic, partition, count }: PlannedOperation,
  recordAt: (index: number, attempt: number) => RecordContent,
): Promise<void> {
  let indexes: readonly number[] = Array.from({ length: count }, (_, index) => index)
  for (let attempt = 0; attempt < attemptsMax && indexes.length > 0; attempt++) {
    if (attempt > 0) await actor.pause(firstPauseMs << (attempt - 1))
    const records = indexes.map((index) => recordAt(index, attempt))
    const outcomes = await actor.send(producer, { topic, partition, acks: 'all', idempotent: true, records })
    if (outcomes.some((outcome) => outcome.kind === 'failed' && outcome.certainty === 'indefinite')) return
    indexes = indexes.filter((_, position) => outcomes[position]?.kind === 'failed')
  }
}
