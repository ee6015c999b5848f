/**
 * The work that every produced record costs: decoding the Produce request and encoding its response, the checksum, the
 * codec if the batch is compressed, and validating the batch in place.
 */

import { crc32c } from '../compression/crc32c.ts'
import { apis } from '../protocol/apis.ts'
import { decodeMessage, encodeMessage } from '../protocol/codec.ts'
import { BATCH_HEADER_BYTES } from '../protocol/record-batch.ts'
import { validateBatch } from '../protocol/record-batch-validation.ts'
import { nativeCodecs } from '../real/codecs.ts'
import type { Benchmark } from './benchmark.ts'
import { exampleBatch, pattern } from './example-batch.ts'
import { batchPool, exampleValues } from './load/batch-pool.ts'
import { sizeName } from './report/units.ts'

const PRODUCE_VERSION = 9
const PARTITIONS = 10
const RECORDS = 100
const BATCH_BYTES = 65_536
/** A run of a checksum or a codec processes this much. */
const RUN_BYTES = 1_048_576
const MESSAGES_PER_RUN = 100

export function protocolBenchmarks(): readonly Benchmark[] {
  return [...produceBenchmarks(), validationBenchmark()]
}

function produceBenchmarks(): readonly Benchmark[] {
  const records = exampleBatch(RECORDS, nativeCodecs.crc32c)
  const partitionData = Array.from({ length: PARTITIONS }, (_, index) => ({ index, records }))
  const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: 'orders', partitionData }] }
  const bytes = encodeMessage(apis.produce.request, PRODUCE_VERSION, request)
  const partitionResponses = partitionData.map(({ index }) => ({ index, errorCode: 0, baseOffset: 1_000_000 + index }))
  const response = { responses: [{ name: 'orders', partitionResponses }] }
  return [
    {
      name: `decode a Produce request of ${PARTITIONS} partitions`,
      unit: 'messages',
      unitsPerCall: 1,
      callsPerRun: MESSAGES_PER_RUN,
      call: (keep) => keep(decodeMessage(apis.produce.request, PRODUCE_VERSION, bytes)),
    },
    {
      name: `encode a Produce response of ${PARTITIONS} partitions`,
      unit: 'messages',
      unitsPerCall: 1,
      callsPerRun: MESSAGES_PER_RUN,
      call: (keep) => keep(encodeMessage(apis.produce.response, PRODUCE_VERSION, response)),
    },
  ]
}

/** The broker uses the CPU's instruction if it can load the addon for that. The lab in a browser uses JavaScript. */
export function checksumBenchmarks(): readonly Benchmark[] {
  const implementations = { 'as in the broker': nativeCodecs.crc32c, 'in JavaScript': crc32c }
  return Object.entries(implementations).flatMap(([name, checksum]) =>
    [100, 16_384, 1_048_576].map((size): Benchmark => {
      const bytes = pattern(size, 1)
      return {
        name: `CRC-32C of ${sizeName(size)}, ${name}`,
        unit: 'bytes',
        unitsPerCall: size,
        callsPerRun: Math.ceil(RUN_BYTES / size),
        call: (keep) => keep(checksum(bytes, 0, size)),
      }
    }),
  )
}

/** Measured per uncompressed byte, on the JSON events that `samsa bench` sends. */
export function codecBenchmarks(): readonly Benchmark[] {
  const [batch] = batchPool({ codec: 'none', recordBytes: 1_000, batchBytes: BATCH_BYTES }, exampleValues(1_000), 0)
  const plain = batch!.bytes.subarray(BATCH_HEADER_BYTES)
  return (['gzip', 'snappy', 'lz4', 'zstd'] as const).flatMap((codec): Benchmark[] => {
    const compressed = nativeCodecs.compress(codec, plain)
    const size = { unit: 'bytes', unitsPerCall: plain.length, callsPerRun: RUN_BYTES / BATCH_BYTES }
    return [
      {
        name: `${codec}: compress ${sizeName(BATCH_BYTES)} of JSON`,
        ...size,
        compressionRatio: plain.length / compressed.length,
        call: (keep) => keep(nativeCodecs.compress(codec, plain)),
      },
      {
        name: `${codec}: decompress ${sizeName(BATCH_BYTES)} of JSON`,
        ...size,
        call: (keep) => keep(nativeCodecs.decompress(codec, compressed, BATCH_BYTES)),
      },
    ]
  })
}

function validationBenchmark(): Benchmark {
  const batch = exampleBatch(RECORDS, nativeCodecs.crc32c)
  return {
    name: `validate a batch of ${RECORDS} records in place`,
    unit: 'records',
    unitsPerCall: RECORDS,
    callsPerRun: MESSAGES_PER_RUN,
    call: (keep) => keep(validateBatch(batch, 0, batch.length, nativeCodecs.crc32c, { isFromClient: true })),
  }
}
