/** Both worlds treat each odd stream as its table says. */

import { describe, expect, it } from 'vitest'
import { inputOf } from '../../../../src/broker/produce/background-decompression.ts'
import { configOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { BATCH_HEADER_BYTES } from '../../../../src/protocol/record-batch.ts'
import { decompressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { decodeRecords } from '../../../../src/protocol/records.ts'
import { nativeCodecs, wasm } from '../../../../src/real/codecs.ts'
import { RealWorkspace } from '../../../../src/real/workspace.ts'
import { simFindings } from '../../../../src/sim/devices/sim-background.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import type { Codecs } from '../../../../src/world/codecs.ts'
import type { JobCodecs } from '../../../../src/world/lanes.ts'
import { portableJobCodecs, stored } from '../../../support/broker/stored-batch.ts'
import { oddStreams } from '../../../support/protocol/odd-streams.ts'

const LIMIT = 1_000_000
const workspace = new RealWorkspace(LIMIT)
const realJobCodecs: JobCodecs = {
  ...portableJobCodecs,
  decompress: (codec, bytes) => workspace.decompress(codec, bytes, LIMIT),
  compress: (...given) => workspace.compress(...given),
}

function firstValue(batch: Uint8Array, codecs: Codecs): string {
  const plain = decompressBatch(batch, 0, codecs)
  if (!(plain instanceof Uint8Array)) throw plain
  return Buffer.from(decodeRecords(plain, 0)[0]!.value!).toString()
}

describe.each([
  ['portable', portableJobCodecs, simCodecs],
  ['real', realJobCodecs, nativeCodecs],
] as const)('with the %s codecs', (_world, codecs, readers) => {
  it.each(oddStreams)('$name is $fate', ({ batch, fate, value }) => {
    const result = stored(configOf(), batch, { codecs })
    if (fate === 'stored') expect(result).toBe(batch)
    else if (fate !== 'rewritten') expect(result).toMatchObject({ errorCode: errorCode.INVALID_RECORD })
    else {
      expect(result).not.toEqual(batch)
      expect(stored(configOf(), result as Uint8Array, { codecs })).toBe(result)
    }
    if (result instanceof Uint8Array) expect(firstValue(result, readers)).toBe(value)
    if (fate === 'flawed') expect(firstValue(batch, readers)).toBe(value)
  })
})

it.each(oddStreams.filter(({ fate }) => fate !== 'stored'))('no thread vouches for $name', ({ batch, codec }) => {
  expect(wasm.decompress(codec, batch.subarray(BATCH_HEADER_BYTES), LIMIT)).toBeUndefined()
  expect(simFindings(inputOf(batch, codec))).toBeUndefined()
})
