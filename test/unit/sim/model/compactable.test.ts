import { expect, test } from 'vitest'
import { markerOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { assignOffsets } from '../../../../src/protocol/record-batch-patch.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { Batch } from '../../../../src/sim/facts/batch.ts'
import { compactableIn } from '../../../../src/sim/model/partitions/compactable.ts'

function change(key: number, value: number | null, producer = {}): Uint8Array {
  const records = [{ timestamp: 0, key: Uint8Array.of(key), value: value === null ? null : Uint8Array.of(value) }]
  return encodeBatch({ baseOffset: 0, records, ...producer }, simCodecs.crc32c)
}

const inTransaction = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }
const log = [
  change(1, 0),
  change(1, 1),
  change(1, 2, inTransaction),
  change(2, null),
  change(1, 4),
  markerOf('ABORT', 7),
]
const batches = log.map((bytes, offset) => {
  assignOffsets(bytes, 0, offset, 0)
  return new Batch(bytes)
})

test.for([
  [4, true, [0, 2, 3]],
  [4, false, [0, 2]],
  [5, false, [0, 1, 2]],
  [1, true, []],
] as const)('a cleaning up to %i, with deletions %s, may remove the offsets %j', ([end, deletions, offsets]) => {
  expect([0, 1, 2, 3, 4].filter(compactableIn(batches, end, deletions))).toEqual(offsets)
})

test('a cleaning may remove nothing from an open transaction on', () => {
  expect([0, 1, 2, 3, 4].filter(compactableIn(batches.slice(0, -1), 5, true))).toEqual([0])
})
