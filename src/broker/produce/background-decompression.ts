/**
 * Decompresses the large batches of a Produce request on other threads, before the request is handled.
 *
 * Nothing is decided here. The request is then handled as if it had arrived at that moment, and validation takes the
 * records from here instead of decompressing them itself.
 */

import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import { BATCH_HEADER_BYTES, batchBytes, batchCompression } from '../../protocol/record-batch.ts'
import type { Compressed } from '../../world/background.ts'
import type { CompressionCodec } from '../../world/codecs.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { Observer } from '../observe/observer.ts'
import type { PlainRecords } from './append-batch.ts'
import { type ProduceServices, recordsByPartition } from './append-request.ts'

export interface BackgroundRequest {
  readonly apiVersion: number
  readonly request: ProduceRequest
  readonly observer: Observer
}

/** How many compressed bytes of each codec take as long to decompress as one byte of gzip. */
const BYTES_PER_GZIP_BYTE: Readonly<Record<CompressionCodec, number>> = Object.freeze({
  gzip: 1,
  zstd: 1,
  snappy: 4,
  lz4: 8,
})

/** Whether decompressing the request takes at least as long as `internal.produce.background.bytes` of gzip. */
export function isWorthAThread(request: ProduceRequest, settings: BrokerSettings): boolean {
  const work = workOf(request)
  return work > 0 && work >= settings.value('internal.produce.background.bytes')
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
  const sent: { readonly partition: string; readonly records: Uint8Array }[] = []
  const inputs: Compressed[] = []
  for (const [{ log }, records] of recordsByPartition(services, apiVersion, request)) {
    const codec = codecOf(records)
    if (codec === undefined || records.length > log.config.maxMessageBytes) continue
    sent.push({ partition: log.directory, records })
    inputs.push({ codec, bytes: records.subarray(BATCH_HEADER_BYTES, batchBytes(records, 0)) })
  }
  if (inputs.length === 0) return false
  return services.world.background.decompress(inputs, (outputs) => {
    const plain = new Map<Uint8Array, Uint8Array>()
    for (const [index, { partition, records }] of sent.entries()) {
      const output = outputs[index]
      if (output !== undefined) plain.set(records, output)
      if (observer.watching) observer.tell({ type: 'BatchDecompressed', partition })
    }
    done(plain)
    plain.clear()
  })
}

/** In bytes of gzip. */
function workOf({ topicData }: ProduceRequest): number {
  let bytes = 0
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      const codec = records === null ? undefined : codecOf(records)
      if (codec !== undefined) bytes += records!.length / BYTES_PER_GZIP_BYTE[codec]
    }
  }
  return bytes
}

function codecOf(records: Uint8Array): CompressionCodec | undefined {
  const codec = records.length > BATCH_HEADER_BYTES ? batchCompression(records, 0) : undefined
  return codec === 'none' ? undefined : codec
}
