/** Writes a test's records to a topic. */

import type { Client } from '../../client/client.ts'
import { checkFields, type FieldKinds } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'

/** Text is written as UTF-8, and any other object as JSON. */
export type Content = string | Uint8Array | null | object

/** A record to append. */
export interface NewRecord {
  /** Default null. */
  readonly key?: Content
  /** Default null, a tombstone. */
  readonly value?: Content
  readonly headers?: Readonly<Record<string, Content>>
  /** Default: chosen by the key, as Kafka's own clients do. */
  readonly partition?: number
  /** Milliseconds since the Unix epoch. Default: the cluster's time. */
  readonly timestampMs?: number
}

const content = 'text, bytes, null, or an object to be written as JSON'
const fields: FieldKinds<NewRecord> = {
  key: content,
  value: content,
  headers: 'an object',
  partition: 'a number',
  timestampMs: 'a number',
}

/** Resolves when all records are acknowledged. The records of one partition keep their order. @throws {ClusterError} */
export async function produceRecords(client: Client, topic: string, records: readonly NewRecord[]): Promise<void> {
  for (const record of records) {
    checkFields(record, 'a record', fields)
    for (const [name, value] of Object.entries(record.headers ?? {})) {
      if (typeof value === 'string' || typeof value === 'object') continue
      throw new ClusterError(`the header ${name} of a record must be ${content}, not ${value}`)
    }
  }
  const producer = client.producer({ lingerMs: 0, deliveryTimeoutMs: 10_000 })
  try {
    const outcomes = await Promise.all(
      records.map(({ key = null, value = null, headers = {}, partition, timestampMs }) =>
        producer.send({
          topic,
          key,
          value,
          headers: Object.entries(headers).map(([name, content]) => ({ key: name, value: content })),
          ...(partition === undefined ? {} : { partition }),
          ...(timestampMs === undefined ? {} : { timestampMs }),
        }),
      ),
    )
    for (const outcome of outcomes) {
      if (outcome.kind === 'failed') throw new ClusterError(`a record was not appended to ${topic}: ${outcome.message}`)
    }
  } finally {
    producer.close()
  }
}
