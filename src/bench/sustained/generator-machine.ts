/** Measures what this machine can give to the generators of a load. It takes less than a second. */

import { availableParallelism } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { producerSettings } from '../../client/options.ts'
import { batchPool } from '../load/batch-pool.ts'
import { measureCodec } from '../load/codec-cost.ts'
import { otherShareFromNow } from '../verdict/other-work.ts'
import type { DriverSettings } from './scenario.ts'
import type { GeneratorMachine } from './sizing.ts'

const SAMPLE_MS = 250
const CODEC_MS = 200
const CODEC_BATCH_BYTES_MAX = 2 ** 17
/** The time of `parseUs` on the machine whose costs `sizing.ts` has. */
const PARSE_US = 105
const PARSES = 10
const PAUSE_MS = 8

/** `localBrokers` run on this machine too. Each keeps a core, but together at most half of them. */
export async function measureMachine(
  driver: DriverSettings,
  values: readonly Uint8Array[],
  localBrokers: number,
): Promise<GeneratorMachine> {
  const cores = availableParallelism()
  const otherShare = otherShareFromNow([])
  // A core can run at half its speed for many milliseconds, so one burst would often ask for twice the generators.
  let leastUs = parseUs()
  for (const untilMs = performance.now() + SAMPLE_MS; performance.now() < untilMs; await sleep(PAUSE_MS))
    leastUs = Math.min(leastUs, parseUs())
  const idleCores = Math.round(cores * (1 - (otherShare() ?? 0)))
  const freeCores = Math.max(1, idleCores - Math.min(localBrokers, Math.floor(cores / 2)))
  const machine = { cores, freeCores, slowness: leastUs / PARSE_US }
  const { compression: codec, batchBytes } = producerSettings(driver.producer)
  if (codec === 'none') return { compressUs: 0, decompressUs: 0, ...machine }
  const shape = { codec, batchBytes: Math.min(batchBytes, CODEC_BATCH_BYTES_MAX), recordBytes: values[0]!.length }
  const sample = values.slice(0, Math.ceil(CODEC_BATCH_BYTES_MAX / shape.recordBytes))
  const { compressSeconds, decompressSeconds } = measureCodec(
    { shape, measureMs: CODEC_MS },
    batchPool({ ...shape, codec: 'none' }, sample, 0),
    batchPool(shape, sample, 0),
  )
  return { compressUs: compressSeconds / 1_000, decompressUs: decompressSeconds / 1_000, ...machine }
}

/** Native code needs no warm-up, and the shortest of many short runs does not depend on other work. */
function parseUs(): number {
  const text = JSON.stringify(
    Array.from({ length: 200 }, (_, id) => ({ id, name: `record ${id}`, parts: [id, id / 4] })),
  )
  const times = Array.from({ length: PARSES }, () => {
    const beganMs = performance.now()
    JSON.parse(text)
    return performance.now() - beganMs
  })
  return Math.min(...times) * 1_000
}
