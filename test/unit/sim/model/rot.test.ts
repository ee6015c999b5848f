import { expect, test } from 'vitest'
import { RECOVERY_POINTS } from '../../../../src/broker/log/directory/file-names.ts'
import { DIRECTORY, indexFile, logFile } from '../../../../src/properties/fixtures/log-fixture.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { createSimulatedMachines } from '../../../../src/sim/devices/simulated-machines.ts'
import { DiskView } from '../../../../src/sim/facts/disk-view.ts'
import { Rot } from '../../../../src/sim/model/nodes/rot.ts'

const OFFSETS = [0, 1, 2, 3, 4, 5]
const batches = OFFSETS.map((baseOffset) =>
  encodeBatch({ baseOffset, records: [{ timestamp: 1, key: null, value: null }] }, simCodecs.crc32c),
)
const BATCH_BYTES = batches[0]!.length

/** A flip on a disk with a checkpoint, and a log of two segments with three batches each. */
function rotAt(path: string, position: number): Rot {
  const node = createSimulatedMachines({ seed: 1 }).addNode({ id: 1, hostName: 'broker' })
  const { disk } = node.startProcess()
  disk.makeDirectory(DIRECTORY)
  for (const base of [0, 3]) disk.open(logFile(base), { create: true }).append(batches.slice(base, base + 3))
  disk.open(indexFile(0), { create: true }).append([new Uint8Array(8)])
  disk.open(RECOVERY_POINTS, { create: true }).append([new Uint8Array(8)])
  const view = new DiskView(node.disk)
  const rot = new Rot(() => view)
  expect(node.disk.rot(path, position, 0)).toBe(true)
  rot.applyFlip(path, position)
  return rot
}

function reachedBy(path: string, position: number): number[] {
  const rot = rotAt(path, position)
  return OFFSETS.filter((offset) => rot.isAtOffsets(DIRECTORY, offset, offset))
}

test('rot in a segment reaches its batch and the neighbours, also in the next segment', () => {
  expect(reachedBy(logFile(0), 2 * BATCH_BYTES + 30)).toEqual([1, 2, 3])
  expect(reachedBy(logFile(3), 2 * BATCH_BYTES + 30)).toEqual([4, 5])
})

test('a wrong base offset leaves the checksum valid, and reaches no further', () => {
  expect(reachedBy(logFile(3), 5)).toEqual([2, 3, 4])
})

test('rot in another file may reach any offset', () => {
  expect(reachedBy(indexFile(0), 3)).toEqual(OFFSETS)
})

test("rot in a checkpoint concerns every log, but is in no log's directory", () => {
  expect(rotAt(RECOVERY_POINTS, 3).isInFilesOf(DIRECTORY)).toBe(true)
  expect(rotAt(RECOVERY_POINTS, 3).isInDirectoryOf(DIRECTORY)).toBe(false)
  expect(rotAt(logFile(0), 30).isInDirectoryOf(DIRECTORY)).toBe(true)
  expect(rotAt(logFile(0), 30).isInDirectoryOf('other-0')).toBe(false)
})
