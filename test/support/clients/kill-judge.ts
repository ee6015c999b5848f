/**
 * The judge of producers whose brokers were killed, by what can be consumed in the end: every record that was acknowledged is
 * there, at the acknowledged offset; no record is there twice; records of one key are in the order in which they were sent.
 *
 * An unacknowledged record may be there or not.
 */

import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { addressesOf, type Load, type Place } from './kill-loads.ts'

export interface Found extends Required<Place> {
  readonly id: string
  readonly key: string
}

/** Every record of a topic. @throws where one cannot be consumed. */
export async function consumed(bootstrap: string, topic: string, partitions: number): Promise<readonly Found[]> {
  const world = createRealWorld({
    directory: 'memory',
    onHalt: (reason) => {
      throw reason
    },
  })
  const client = new Client(world, { bootstrap: addressesOf(bootstrap), clientId: 'judge' })
  const consumer = client.consumer({ maxPollRecords: 10_000 })
  try {
    const places = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
    const ends = await consumer.endOffsets(places)
    if (ends.kind === 'failed') throw new Error(ends.message)
    const total = ends.value.reduce((sum, { offset }) => sum + offset, 0)
    consumer.assign(places.map((place) => ({ ...place, from: 'earliest' as const })))
    const found: Found[] = []
    while (found.length < total) {
      const outcome = await consumer.poll(10_000)
      if (outcome.kind === 'failed') throw new Error(outcome.message)
      if (outcome.records.length === 0) throw new Error(`${found.length} of ${total} records can be consumed`)
      for (const { partition, offset, key, value } of outcome.records) {
        const id = Buffer.from(value!).toString().split(' ')[0]!
        found.push({ partition, offset, id, key: Buffer.from(key!).toString() })
      }
    }
    return found
  } finally {
    client.close()
    world.close()
  }
}

/** What should not be, in words; empty where all is well. */
export function judged(loads: Iterable<Load>, records: readonly Found[]): string[] {
  const wrong = [...loads].flatMap(({ acknowledged }) => missing(acknowledged, records))
  return [...wrong, ...doubled(records), ...disordered(records)]
}

function missing(acknowledged: ReadonlyMap<string, Place>, records: readonly Found[]): string[] {
  const byId = new Map(records.map((record) => [record.id, record]))
  const byPlace = new Map(records.map((record) => [placeText(record), record]))
  const wrong: string[] = []
  for (const [id, { partition, offset }] of acknowledged) {
    const record = byId.get(id)
    if (record === undefined) {
      const place = placeText({ partition, offset })
      wrong.push(`${id} was acknowledged${place} and is lost; there is ${byPlace.get(place)?.id ?? 'nothing'}`)
    } else if ((partition ?? record.partition) !== record.partition || (offset ?? record.offset) !== record.offset) {
      wrong.push(`${id} was acknowledged${placeText({ partition, offset })} and is${placeText(record)}`)
    }
  }
  return wrong
}

function doubled(records: readonly Found[]): string[] {
  const byId = new Map<string, Found>()
  const wrong: string[] = []
  for (const record of records) {
    const first = byId.get(record.id)
    if (first === undefined) byId.set(record.id, record)
    else wrong.push(`${record.id} is twice:${placeText(first)} and${placeText(record)}`)
  }
  return wrong
}

/** Ids of one producer end with numbers that rise. */
function disordered(records: readonly Found[]): string[] {
  const lastOf = new Map<string, Found>()
  const wrong: string[] = []
  const numberOf = ({ id }: Found): number => Number(id.slice(id.lastIndexOf('-') + 1))
  for (const record of [...records].sort((a, b) => a.partition - b.partition || a.offset - b.offset)) {
    const last = lastOf.get(record.key)
    lastOf.set(record.key, record)
    if (last === undefined || last.id === record.id) continue
    if (last.partition !== record.partition || numberOf(last) > numberOf(record)) {
      wrong.push(`${record.id}${placeText(record)} comes behind ${last.id}${placeText(last)}, of the same key`)
    }
  }
  return wrong
}

function placeText({
  partition,
  offset,
}: {
  readonly partition?: number | undefined
  readonly offset?: number | undefined
}) {
  return partition === undefined ? '' : ` at ${partition}/${offset}`
}
