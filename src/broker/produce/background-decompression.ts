/**
 * Decompresses the large batches of a Produce request on other threads, before the request is handled.
 *
 * Nothing is decided here. The request is then handled as if it had arrived at that moment, and validation decompresses only
 * the batches whose findings are missing or leave a doubt.
 */

import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchBytes,
  batchCompression,
  batchRecordCount,
} from '../../protocol/record-batch.ts'
import type { Background, Compressed, Findings } from '../../world/background.ts'
import type { CompressionCodec } from '../../world/codecs.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { Observer } from '../observe/observer.ts'
import { type ProduceServices, recordsByPartition } from './append-request.ts'

export interface BackgroundRequest {
  readonly apiVersion: number
  readonly request: ProduceRequest
  readonly observer: Observer
}

/** The decompression of one request. */
export interface Decompression {
  readonly request: ProduceRequest
  /** By the array that was sent. They are complete when `isDone`. */
  readonly findings: Map<Uint8Array, Findings>
  isDone: boolean
  /** The handler sets this if it has to wait. */
  onDone: (() => void) | undefined
}

const CHECKSUMMED_HEADER_BYTES = BATCH_HEADER_BYTES - BATCH_FIELD.attributes

/** How many compressed bytes of each codec take as long to decompress as one byte of gzip. */
const BYTES_PER_GZIP_BYTE: Readonly<Record<CompressionCodec, number>> = Object.freeze({
  gzip: 1,
  zstd: 1,
  snappy: 4,
  lz4: 8,
})

/**
 * Whether decompressing the request takes at least as long as `internal.produce.background.bytes` of gzip. Unless that is
 * set, it also suffices that the request has the least input that the world's threads ask for, in the same unit.
 */
export function isWorthAThread(request: ProduceRequest, settings: BrokerSettings, background: Background): boolean {
  const work = gzipBytesIn(request)
  if (work === 0) return false
  if (work >= settings.value('internal.produce.background.bytes')) return true
  const { gzipBytesMin = Number.POSITIVE_INFINITY } = background
  return work >= gzipBytesMin && !settings.isSet('internal.produce.background.bytes')
}

/** Starts the decompression. Returns undefined if there is nothing to decompress, or if the world declines. */
export function decompressInBackground(
  services: ProduceServices,
  { apiVersion, request, observer }: BackgroundRequest,
): Decompression | undefined {
  const sent: { readonly partition: string; readonly records: Uint8Array }[] = []
  const inputs: Compressed[] = []
  for (const [{ log }, records] of recordsByPartition(services, apiVersion, request)) {
    const codec = codecOf(records)
    if (codec === undefined || records.length > log.config.maxMessageBytes) continue
    sent.push({ partition: log.directory, records })
    inputs.push(inputOf(records, codec))
  }
  if (inputs.length === 0) return undefined
  const decompression: Decompression = { request, findings: new Map(), isDone: false, onDone: undefined }
  const hasStarted = services.world.background.decompress(inputs, (findings) => {
    for (const [index, { partition, records }] of sent.entries()) {
      const found = findings[index]
      if (found !== undefined) decompression.findings.set(records, found)
      if (observer.watching) observer.tell({ type: 'BatchDecompressed', partition })
    }
    decompression.isDone = true
    decompression.onDone?.()
  })
  return hasStarted ? decompression : undefined
}

/** The input for the first batch of the records, which is compressed with `codec`. */
export function inputOf(records: Uint8Array, codec: CompressionCodec): Compressed {
  const bytes = records.subarray(BATCH_FIELD.attributes, batchBytes(records, 0))
  return { codec, bytes, headerBytes: CHECKSUMMED_HEADER_BYTES, recordCount: batchRecordCount(records, 0) }
}

/** How many bytes of gzip take as long to decompress as the request's batches. */
function gzipBytesIn({ topicData }: ProduceRequest): number {
  let work = 0
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      const codec = records === null ? undefined : codecOf(records)
      if (codec === undefined) continue
      work += records!.length / BYTES_PER_GZIP_BYTE[codec]
    }
  }
  return work
}

function codecOf(records: Uint8Array): CompressionCodec | undefined {
  const codec = records.length > BATCH_HEADER_BYTES ? batchCompression(records, 0) : undefined
  return codec === 'none' ? undefined : codec
}
