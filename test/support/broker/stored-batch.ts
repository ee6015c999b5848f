/** Runs the jobs of a world's lanes at once, with the portable codecs or others. */

import type { LogConfig } from '../../../src/broker/config/topic-settings.ts'
import type { ProduceProblem } from '../../../src/broker/produce/produce-validation.ts'
import { storedBatch, type Validation } from '../../../src/broker/produce/stored-batch.ts'
import { crc32c } from '../../../src/compression/crc32c.ts'
import { compressPortably, decompressInSteps } from '../../../src/compression/portable-codecs.ts'
import { DECOMPRESSED_BYTES_MAX } from '../../../src/world/codecs.ts'
import type { JobCodecs } from '../../../src/world/lanes.ts'
import { finished, noSteps } from '../../../src/world/steps.ts'

export const portableJobCodecs: JobCodecs = {
  decompress: (codec, bytes) => decompressInSteps(codec, bytes, DECOMPRESSED_BYTES_MAX),
  *compress(codec, bytes) {
    yield
    return compressPortably(codec, bytes)
  },
  reserve: noSteps,
}

/** What a topic with these settings stores of a batch, or why it refuses it. */
export function stored(config: LogConfig, batch: Uint8Array, more: Partial<Validation> = {}) {
  const usual = { codecs: portableJobCodecs, crc32c, config, nowMs: 1_700_000_000_000, recordErrorsMax: 100 }
  return finished(storedBatch(batch, { ...usual, ...more }))
}

export function produceProblem(...given: Parameters<typeof stored>): ProduceProblem | undefined {
  const result = stored(...given)
  return result instanceof Uint8Array ? undefined : result
}
