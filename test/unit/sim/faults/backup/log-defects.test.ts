import { expect, test } from 'vitest'
import { batchOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { joined } from '../../../../../src/protocol/bytes.ts'
import { LogBackup } from '../../../../../src/sim/faults/backup/log-backup.ts'
import { type LogDefectName, logDefects } from '../../../../../src/sim/faults/backup/log-defects.ts'

/** Damages the last batch of a segment that begins at offset 10. Each batch has two records. */
function lostFrom(defect: LogDefectName, baseOffsets: readonly number[]): number | undefined {
  const backup = new LogBackup('a-0', new Map())
  const batches = baseOffsets.map((baseOffset) => batchOf({ values: ['a', 'b'], baseOffset }))
  backup.files.set(backup.pathOf(10, 'log'), joined(batches))
  return logDefects[defect].apply(backup, (batches.length - 1) << 3)
}

test('a batch that repeats offsets also costs the batch before it, if that one follows a gap', () => {
  expect(lostFrom('earlier-offset', [10, 14, 16])).toBe(12)
  expect(lostFrom('earlier-offset', [14, 16])).toBe(10)
})

test('a batch that repeats offsets costs no earlier batch if the gap is elsewhere', () => {
  expect(lostFrom('earlier-offset', [10, 12, 16])).toBe(14)
  expect(lostFrom('earlier-offset', [12, 14, 16])).toBe(16)
  expect(lostFrom('earlier-offset', [14])).toBe(10)
})

test.each(['corrupt-batch', 'zeroed-batch', 'torn-segment'] as const)('%s costs no earlier batch', (defect) => {
  expect(lostFrom(defect, [10, 14, 16])).toBe(16)
})
