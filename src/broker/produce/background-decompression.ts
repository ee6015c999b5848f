/**
 * Decompresses the large batches of a Produce request on other threads, before the request is handled.
 *
 * Nothing is decided here. The request is then handled as if it had arrived at that moment, and validation takes the
 * records from here instead of decompressing them itself, and also their checksum and timestamps if the thread found those.
 */

import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import {
  BATCH_FIELD,
  BATCH_HEADER_BYTES,
  batchBytes,
  batchCompression,
  batchRecordCount,
} from '../../protocol/record-batch.ts'
import type { Background, Compressed } from '../../world/background.ts'
import type { CompressionCodec } from '../../world/codecs.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { isCompacted } from '../config/topic-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { PlainRecords } from './append-batch.ts'
import { type ProduceServices, recordsByPartition } from './append-request.ts'
import type { Prepared } from './produce-validation.ts'

export interface BackgroundRequest {
  readonly apiVersion: number
  readonly request: ProduceRequest
  readonly observer: Observer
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
 * set, it also suffices that the request has the least input that the world's threads ask for, or twice that of LZ4.
 */
export function isWorthAThread(request: ProduceRequest, settings: BrokerSettings, background: Background): boolean {
  const { bytes, work } = compressedIn(request)
  if (bytes === 0) return false
  if (work >= settings.value('internal.produce.background.bytes')) return true
  const { inputBytesMin = Number.POSITIVE_INFINITY } = background
  const isEnough = Math.min(bytes, work * BYTES_PER_GZIP_BYTE.snappy) >= inputBytesMin
  return isEnough && !settings.isSet('internal.produce.background.bytes')
}

/**
 * Starts the decompression, and returns whether it did. The records are borrowed until `done` returns, and the map is
 * empty afterwards.
 */
export function decompressInBackground(
  services: ProduceServices,
  { apiVersion, request, observer }: BackgroundRequest,
  done: (plain: PlainRecords) => void,
): boolean {
  const sent: { readonly partition: string; readonly records: Uint8Array; readonly requiresKeys: boolean }[] = []
  const inputs: Compressed[] = []
  for (const [{ log }, records] of recordsByPartition(services, apiVersion, request)) {
    const codec = codecOf(records)
    if (codec === undefined || records.length > log.config.maxMessageBytes) continue
    const requiresKeys = isCompacted(log.config)
    sent.push({ partition: log.directory, records, requiresKeys })
    const checks = { headerBytes: CHECKSUMMED_HEADER_BYTES, recordCount: batchRecordCount(records, 0), requiresKeys }
    inputs.push({ codec, bytes: records.subarray(BATCH_HEADER_BYTES, batchBytes(records, 0)), checks })
  }
  if (inputs.length === 0) return false
  return services.world.background.decompress(inputs, (outputs, findings) => {
    const plain = new Map<Uint8Array, Prepared>()
    for (const [index, { partition, records, requiresKeys }] of sent.entries()) {
      const output = outputs[index]
      if (output !== undefined) plain.set(records, { records: output, findings: findings?.[index], requiresKeys })
      if (observer.watching) observer.tell({ type: 'BatchDecompressed', partition })
    }
    done(plain)
    plain.clear()
  })
}

/** `work` is in bytes of gzip. */
function compressedIn({ topicData }: ProduceRequest): { readonly bytes: number; readonly work: number } {
  let bytes = 0
  let work = 0
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      const codec = records === null ? undefined : codecOf(records)
      if (codec === undefined) continue
      bytes += records!.length
      work += records!.length / BYTES_PER_GZIP_BYTE[codec]
    }
  }
  return { bytes, work }
}

function codecOf(records: Uint8Array): CompressionCodec | undefined {
  const codec = records.length > BATCH_HEADER_BYTES ? batchCompression(records, 0) : undefined
  return codec === 'none' ? undefined : codec
}
