/** The bytes that the user's traffic costs, for the page and for a terminal: a table for each client, and the sum in a sentence. */

import { aligned } from '../../render/columns.ts'
import { counted, grouped } from '../../render/figures.ts'
import { isSameConfig, type ProducerConfig, type Traffic } from '../advice/producer-config.ts'
import type { Cost, Costs } from '../cluster/cluster-benchmark.ts'
import type { BenchTable } from './tables.ts'
import { clientName, codingName, digits, percent, rate } from './units.ts'

const TITLES = ['setting', 'batch.size', 'records/batch', 'B/record', 'share', 'disk GB/day', 'network GB/day']

export function costTables({ rows, isOwnBaseline }: Costs): readonly BenchTable[] {
  return [...Map.groupBy(rows, ({ config }) => config.client)].map(([client, own]) => ({
    title: clientName(client),
    titles: TITLES,
    rows: own.map(({ config, isBaseline, recordsPerBatch, bytesPerRecord, ...perDay }) => [
      `${isBaseline ? baselineLabel(isOwnBaseline) : 'linger'} ${config.lingerMs} ms, ${codingName(config)}`,
      grouped(config.batchBytes),
      digits(recordsPerBatch),
      digits(bytesPerRecord),
      percent(bytesPerRecord / own[0]!.bytesPerRecord),
      gigabytes(perDay.diskBytesPerDay),
      gigabytes(perDay.networkBytesPerDay),
    ]),
  }))
}

export function baselineLabel(isOwnBaseline: boolean): string {
  return isOwnBaseline ? 'yours:' : 'defaults:'
}

/** What the baseline costs, and the least that another setting does. */
export function costSentences({ rows, traffic, replicas, isOwnBaseline }: Costs): readonly string[] {
  const sums = [...Map.groupBy(rows, ({ config }) => config.client)].map(([client, own]) => {
    const now = own[0]!
    const least = own.toSorted((a, b) => a.bytesPerRecord - b.bytesPerRecord)[0]!
    const share = percent(least.bytesPerRecord / now.bytesPerRecord)
    const { lingerMs, batchBytes } = least.config
    const room = batchBytes === now.config.batchBytes ? '' : ` and batch.size=${batchBytes}`
    const better =
      share === percent(1)
        ? ''
        : `; linger.ms=${lingerMs} with ${codingName(least.config)}${room} stores ${share} of that`
    return `With ${isOwnBaseline ? 'your settings' : 'its defaults'}, ${clientName(client)} stores ${digits(now.bytesPerRecord)} B for each record, or ${gigabytes(now.diskBytesPerDay)} GB a day${better}.`
  })
  return [`The bytes are for ${trafficText(traffic)}, with ${counted(replicas, 'replica')}.`, ...sums]
}

export const COST_NOTE =
  'The bytes are computed from each client’s batching rules and an even rate, with the batches’ headers. The share is of the first row. The disk has every replica. The network carries each batch to the leader, to each follower and to one consumer group, without the headers of requests and TCP.'

/** The tables as text, each followed by an empty line. */
export function costLines(costs: Costs): readonly string[] {
  return costTables(costs).flatMap(({ title, titles, rows }) => [
    `Stored bytes with ${title}`,
    ...aligned([titles, ...rows]),
    '',
  ])
}

export function costOf(costs: Costs | undefined, config: ProducerConfig): Cost | undefined {
  return costs?.rows.find((row) => isSameConfig(row.config, config))
}

export function gigabytes(bytes: number): string {
  return bytes >= 1e11 ? rate(bytes / 1e9) : (bytes / 1e9).toPrecision(3)
}

export function trafficText({ recordsPerSecond, producers, partitions, keys }: Traffic): string {
  const keyed = keys === 0 ? 'without keys' : `with ${counted(keys, 'key')}`
  return `${counted(recordsPerSecond, 'record')} per second ${keyed}, from ${counted(producers, 'producer')} to ${counted(partitions, 'partition')}`
}
