/** After a crash, only its own bytes say whether the last batch of an unflushed segment is torn or damaged. */

import { describe, expect, it } from 'vitest'
import { batchOf, DIRECTORY, load, logFile, markerOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { BATCH_FIELD, batchRecordCount } from '../../../../../src/protocol/record-batch.ts'
import { compressBatch } from '../../../../../src/protocol/record-batch-compression.ts'
import { assignOffsets } from '../../../../../src/protocol/record-batch-patch.ts'
import { nativeCodecs } from '../../../../../src/real/codecs.ts'
import { everyNth } from '../../../../support/amount.ts'

const plain = () => batchOf({ values: ['first', 'the second', 'x'.repeat(70), 'last'] })
const BATCHES = {
  'a batch': plain,
  'a marker': () => markerOf('COMMIT', 7),
  'a compressed batch': () => compressBatch(plain(), nativeCodecs, 'gzip'),
}
const { batchLength, lastOffsetDelta, recordCount, crc } = BATCH_FIELD

function at(offset: number, batch: Uint8Array): Uint8Array {
  assignOffsets(batch, 0, offset, 0)
  return batch
}

/** Loads these segments, by their base offsets, after a crash. Returns where the damage begins, and where the log ends. */
async function recovered(segments: Record<number, Uint8Array[]>, policy = 'delete') {
  const machine = new SimulatedMachine()
  machine.world.disk.makeDirectory(DIRECTORY)
  for (const [base, batches] of Object.entries(segments)) {
    const file = machine.world.disk.open(logFile(Number(base)), { create: true })
    file.append(batches)
    file.close()
  }
  const log = await load(machine, { settings: { 'cleanup.policy': policy } })
  return [log.damage.from, log.endOffset]
}

/** Loads one record and then `last`, which `change` has damaged. With `isRolled`, a segment with one more record follows. */
async function loaded(last: Uint8Array, change: (bytes: Uint8Array) => Uint8Array, isRolled: boolean) {
  const end = 1 + batchRecordCount(last, 0)
  const later = isRolled ? { [end]: [at(end, batchOf())] } : {}
  const found = await recovered({ 0: [at(0, batchOf()), change(at(1, last))], ...later })
  return { found, wholeEnd: end + Number(isRolled) }
}

const changed = (indexes: readonly number[], bits: number) => (bytes: Uint8Array) =>
  bytes.map((byte, at) => (indexes.includes(at) ? byte ^ bits : byte))
const bytesOfFields = (...fields: number[]) =>
  fields.flatMap((field) =>
    [0, 1, 2, 3].flatMap((byte) => [1, 4, 0x35, 0x80].map((bits) => [field + byte, bits] as const)),
  )

describe.each([
  ['the last segment', false],
  ['an earlier segment', true],
])('at the end of %s', (_segment, isRolled) => {
  it.each(Object.entries(BATCHES))('%s that is cut anywhere ends the log, without damage', async (_kind, make) => {
    for (const size of everyNth(3, [...make().keys()])) {
      const { found } = await loaded(make(), (bytes) => bytes.subarray(0, size), isRolled)
      expect(found, `${size} bytes`).toEqual([undefined, 1])
    }
  })

  it.each(['a batch', 'a marker'] as const)(
    '%s with a wrong length or count and other wrong bytes keeps its offsets',
    async (kind) => {
      for (const [index, bits] of everyNth(3, bytesOfFields(batchLength, lastOffsetDelta, recordCount))) {
        const { found, wholeEnd } = await loaded(BATCHES[kind](), changed([index, crc, crc + 3], bits), isRolled)
        expect(found, `byte ${index}, bits ${bits}`).toEqual([1, wholeEnd])
      }
    },
  )

  it.each(['a batch', 'a marker'] as const)('%s whose whole header is wrong keeps its offsets', async (kind) => {
    const { found, wholeEnd } = await loaded(BATCHES[kind](), changed([...Array(61).keys()], 0x35), isRolled)
    expect(found).toEqual([1, wholeEnd])
  })

  it('a compressed batch with a wrong count loses no offset', async () => {
    for (const [index, bits] of everyNth(3, bytesOfFields(lastOffsetDelta, recordCount))) {
      const { found, wholeEnd } = await loaded(BATCHES['a compressed batch'](), changed([index, crc], bits), isRolled)
      expect(found[0], `byte ${index}, bits ${bits}`).toBe(1)
      expect(found[1], `byte ${index}, bits ${bits}`).toBeGreaterThanOrEqual(wholeEnd)
    }
  })

  it('a compressed batch with several wrong bytes in its length keeps its offsets', async () => {
    const twice = changed([batchLength + 1, batchLength + 2], 1)
    const { found, wholeEnd } = await loaded(BATCHES['a compressed batch'](), twice, isRolled)
    expect(found).toEqual([1, wholeEnd])
  })
})

it('a compacted log keeps its later segments if the last batch of one overlaps a marker that follows a gap', async () => {
  const segments = { 0: [at(3, BATCHES['a marker']()), at(3, plain())], 8: [at(8, batchOf())] }
  expect(await recovered(segments, 'compact')).toEqual([0, 9])
})

it('a compacted log keeps its later segments if the last batch of one follows a gap, and has a wrong count', async () => {
  const compressed = changed([recordCount + 3, crc], 4)(at(3, BATCHES['a compressed batch']()))
  expect(await recovered({ 0: [compressed], 7: [at(7, batchOf())] }, 'compact')).toEqual([0, 8])
})

it.each([9, 10, 11])(
  'the zeros of a length are no lost sector if %i bytes of the batch are in that sector',
  async (bytes) => {
    const sized = (length: number) => batchOf({ values: ['x'.repeat(length)] })
    const first = sized(300 + 512 - bytes - sized(300).length)
    expect(first.length).toBe(512 - bytes)
    const last = changed([recordCount + 2, crc, crc + 3], 0x80)(at(1, plain()))
    expect(await recovered({ 0: [at(0, first), last] })).toEqual([1, 5])
  },
)
