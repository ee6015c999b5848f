/** The real codecs work in short steps, whatever the input. */

import { describe, expect, it } from 'vitest'
import { decompressInSteps } from '../../../src/compression/portable-codecs.ts'
import { BATCH_HEADER_BYTES } from '../../../src/protocol/record-batch.ts'
import { checkRecords } from '../../../src/protocol/record-batch-validation.ts'
import { RealWorkspace } from '../../../src/real/workspace.ts'
import type { Decompressed } from '../../../src/world/codecs.ts'
import { finished, type Steps } from '../../../src/world/steps.ts'
import { costlyBatch, costlyRecords, withEmptyBlocks, withUnusualEnd } from '../../support/protocol/costly-batches.ts'

const BYTES = 4_000_000
const LIMIT = 2 * BYTES
const workspace = new RealWorkspace(LIMIT)

async function counted<T>(steps: Steps<T>): Promise<{ readonly result: T; readonly count: number }> {
  for (let count = 1; ; count++) {
    const step = steps.next()
    if (step.done === true) return { result: step.value, count }
    if (step.value !== undefined) await new Promise<void>(step.value)
  }
}

describe.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('%s', (codec) => {
  const zeros = () => costlyBatch('zeros', codec, BYTES)

  it.each([
    ['much output', zeros, 4],
    ['much output for the portable decoder', () => withUnusualEnd(zeros(), codec), 30],
    ['many empty blocks', () => withEmptyBlocks(costlyBatch('zeros', codec, 100), codec, 4096), 16],
  ])('%s takes several steps', async (_what, batch, stepsMin) => {
    const { result, count } = await counted(workspace.decompress(codec, batch().subarray(BATCH_HEADER_BYTES), LIMIT))
    expect(result).toHaveProperty('bytes')
    expect(count).toBeGreaterThanOrEqual(stepsMin)
  })

  it('compresses long input in several steps, to one usual stream', async () => {
    const plain = Buffer.alloc(2_500_000, 'a line that is repeated\n')
    const { result, count } = await counted(workspace.compress(codec, plain, { outputLimit: LIMIT }))
    const restored = finished(decompressInSteps(codec, result!, LIMIT)) as Decompressed
    expect([restored.flaw, restored.isUnusual, plain.equals(restored.bytes), count > 1]).toEqual([
      undefined,
      false,
      true,
      true,
    ])
    expect((await counted(workspace.compress(codec, plain, { outputLimit: 100 }))).result).toBeUndefined()
  })
})

it.each(['tiny records', 'tiny headers'] as const)('%s are checked in steps', async (kind) => {
  const { result, count } = await counted(checkRecords(costlyRecords[kind](BYTES), 0, {}))
  expect(result).toBeUndefined()
  expect(count).toBeGreaterThan(5)
})
