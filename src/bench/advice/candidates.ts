/**
 * Chooses the few producer settings that are measured for the advice. The choice depends only on the traffic and on how its records
 * compress, and on no timing, so every benchmark with the same options tries the same settings.
 *
 * Each linger time gets the cheapest codec that pays and leaves room on the network. The longest also gets the next codec that
 * saves clearly more.
 */

import { distinctBytesOf } from '../cluster/payload.ts'
import type { FullSettings } from '../cluster/settings.ts'
import { trafficOf } from '../cluster/sweep-points.ts'
import { meanOf } from '../figures/estimate.ts'
import { exampleValues, loadBatchOf, RECORD_OVERHEAD_MAX, valuesOfPool } from '../load/batch-pool.ts'
import type { LoadCodec } from '../load/load-jobs.ts'
import {
  ADVISED_CLIENTS,
  CLIENT_DEFAULTS,
  cheapestFirst,
  isDefault,
  KEY_BYTES,
  type ProducerConfig,
} from './producer-config.ts'

/** A codec pays if it leaves at most this share of the bytes. */
const PAYING_SHARE = 0.85
const NETWORK_SHARE_MAX = 0.5
const SAMPLE_BYTES = 2 ** 18
/** Java's estimate of the compressed size can be too low, and brokers accept 1 MiB by default. */
const JAVA_BATCH_BYTES_MAX = 2 ** 19
/** Java takes `batch.size` from its 32 MiB of `buffer.memory` for every batch, and those in flight need room too. */
const JAVA_OPEN_BYTES_MAX = 2 ** 23

interface Candidates {
  /** For each client, its defaults and then the others by ascending linger time. */
  readonly configs: readonly ProducerConfig[]
  readonly omissions: readonly string[]
}

export function candidatesOf(settings: FullSettings, payload?: readonly Uint8Array[]): Candidates {
  if (settings.lingerMs.length === 0) return { configs: [], omissions: [] }
  const { recordsPerSecond, producers, partitions, keys } = trafficOf(settings)
  const recordBytes = settings.recordBytes[0]!
  const values = payload ?? exampleValues(recordBytes, SAMPLE_BYTES)
  const openBatches = Math.max(1, Math.min(keys, partitions))
  const recordsIn = (ms: number) => 1 + Math.floor((recordsPerSecond * ms) / 1_000 / producers / openBatches)
  const compresses = settings.codecs.some((codec) => codec !== 'none')
  const bytesMax = payload !== undefined && compresses ? distinctBytesOf(payload) : Number.POSITIVE_INFINITY
  const repeats = (ms: number) =>
    Math.min(recordsIn(ms) * recordBytes, CLIENT_DEFAULTS.librdkafka.batchBytes) > bytesMax
  const lingers = settings.lingerMs.filter((ms) => !repeats(ms)).sort((a, b) => a - b)
  const tuned = lingers.flatMap((lingerMs) => {
    const codecs = codecsFor(settings, values, recordsIn(lingerMs)).slice(0, lingerMs === lingers.at(-1) ? 2 : 1)
    const bytes = recordsIn(lingerMs) * (recordBytes + RECORD_OVERHEAD_MAX + (keys > 0 ? KEY_BYTES : 0))
    return codecs.map((codec) => ({ lingerMs, codec, batchBytes: javaBatchBytes(bytes, openBatches) }))
  })
  const configs = ADVISED_CLIENTS.flatMap((client) => {
    const usual = CLIENT_DEFAULTS[client]
    const own = tuned.map((each) => ({ ...each, client, batchBytes: Math.max(usual.batchBytes, each.batchBytes) }))
    return [usual, ...own.filter((config) => !isDefault(config))]
  })
  const omissions = settings.lingerMs
    .filter(repeats)
    .map((ms) => `linger.ms=${ms} was not tried, because the payload has too few distinct records for its batches.`)
  return { configs, omissions }
}

/** A power of two with room for half as much again before compression, so that the linger time ends a batch. */
function javaBatchBytes(expectedBytes: number, openBatches: number): number {
  const wanted = Math.ceil(Math.log2(1.5 * expectedBytes))
  return Math.min(JAVA_BATCH_BYTES_MAX, 2 ** Math.min(wanted, Math.floor(Math.log2(JAVA_OPEN_BYTES_MAX / openBatches))))
}

/** The codec for batches of so many records, and then those that save clearly more. */
function codecsFor(settings: FullSettings, values: readonly Uint8Array[], records: number): readonly LoadCodec[] {
  const sample = valuesOfPool(values, SAMPLE_BYTES, records).slice(
    0,
    Math.ceil(SAMPLE_BYTES / (records * settings.recordBytes[0]!)),
  )
  const sized = (codec: LoadCodec) => ({
    codec,
    bytes: meanOf(sample.map((batch) => loadBatchOf(batch, codec, 0).bytes.length / batch.length)),
  })
  const plainBytes = sized('none').bytes
  const allowed = cheapestFirst(settings.codecs)
  const paying = allowed.map(sized).filter(({ bytes }) => bytes <= PAYING_SHARE * plainBytes)
  const roomBytes = (NETWORK_SHARE_MAX * settings.networkMegabits * 1e6) / 8 / settings.recordsPerSecond
  const first = paying.find(({ bytes }) => bytes <= roomBytes) ?? paying.toSorted((a, b) => a.bytes - b.bytes)[0]
  if (first === undefined) return ['none']
  return [first, ...paying.filter(({ bytes }) => bytes <= PAYING_SHARE * first.bytes)].map(({ codec }) => codec)
}
