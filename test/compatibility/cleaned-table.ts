/** A compacted topic of many records and few keys, and what a cleaner has done with it, whoever's broker has the directory. */

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from '../../src/client/client.ts'
import { batchBytes } from '../../src/protocol/record-batch.ts'
import { decodeRecords } from '../../src/protocol/records.ts'

export const TABLE = 'table'
export const KEYS = 40
/** Segments small enough that most of the topic can be cleaned. */
export const TABLE_CONFIGS = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0.01',
  'internal.segment.bytes': '4000',
}

const utf8 = new TextEncoder()

/** Sends records `[from, to)`, whose values are `KEY NUMBER`. @throws where one is not acknowledged. */
export async function writeTable(client: Client, from: number, to: number): Promise<void> {
  const producer = client.producer({ batchBytes: 300 })
  const sends = Array.from({ length: to - from }, (_, index) => {
    const key = (from + index) % KEYS
    return producer.send({ topic: TABLE, key: utf8.encode(`key ${key}`), value: utf8.encode(`${key} ${from + index}`) })
  })
  for (const outcome of await Promise.all(sends)) if (outcome.kind === 'failed') throw new Error(outcome.message)
  producer.close()
}

/** Waits until a cleaner has recorded that it went through a log up to this offset. @throws after a minute. */
export async function whenCleaned(data: string, offset: number, topic = TABLE): Promise<void> {
  const path = join(data, 'cleaner-offset-checkpoint')
  let cleanedTo = 0
  for (let tries = 0; tries < 600; tries++) {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
    cleanedTo = Number(new RegExp(`^${topic} 0 (\\d+)$`, 'm').exec(text)?.[1] ?? 0)
    if (cleanedTo >= offset) return
    await pause(100)
  }
  throw new Error(`within a minute ${topic} was cleaned up to offset ${cleanedTo} and not ${offset}`)
}

/** The values that the files of a partition hold, as far as batches go, whoever reads them. */
export function valuesIn(directory: string): string[] {
  const values: string[] = []
  for (const path of segmentsIn(directory)) {
    const bytes = new Uint8Array(readFileSync(path))
    for (let at = 0; at + 12 < bytes.length && batchBytes(bytes, at) > 12; at += batchBytes(bytes, at)) {
      values.push(...decodeRecords(bytes, at).map(({ value }) => Buffer.from(value ?? []).toString()))
    }
  }
  return values
}

/** The `.log` files of a partition, in their order. */
export function segmentsIn(directory: string): string[] {
  const names = readdirSync(directory).filter((name) => name.endsWith('.log'))
  return names.sort().map((name) => join(directory, name))
}

/** Of each key the last value. */
export function latest(values: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    values.map((value) => [value.split(' ')[0]!, value] as const).sort(([a], [b]) => Number(a) - Number(b)),
  )
}
