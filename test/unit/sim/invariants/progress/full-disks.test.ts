import { expect, test } from 'vitest'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { METADATA, metadataBatch, ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { writableWithRoom } from '../../../../../src/sim/invariants/progress/full-disks.ts'

const SNAPSHOT_BYTES = 20_000
const STILL_LEADS = 'it has a full disk and still leads orders-0'

/**
 * Node 2 leads `orders-0` on a full disk without a reserve, and the controller has deleted the metadata that it needs next. It has
 * applied the metadata below `imageEnd`; the partition is at offset 1.
 */
function afterAMinute(freeBytes: number, imageEnd: number): ObservedCluster {
  const cluster = new ObservedCluster({ invariants: [writableWithRoom], nodes: [1, 2], observers: [2] })
  cluster.trace(1, { type: 'ControllerElected', epoch: 1 })
  cluster.commitMetadata(topicRecord('orders', topicIdOf(1)))
  cluster.commitMetadata(partitionRecord(topicIdOf(1), 0, [2, 1]))
  cluster.trace(2, { type: 'ImageApplied', endOffset: imageEnd, hash: '' })
  cluster.appendBatch(1, METADATA, metadataBatch([topicRecord('later', topicIdOf(2))], 2))
  cluster.filesOf(1).set(`${METADATA}/00000000000000000003-0000000001.checkpoint`, new Uint8Array(SNAPSHOT_BYTES))
  cluster.trace(1, { type: 'LogStartMoved', partition: METADATA, startOffset: 3 })
  cluster.freeBytes = freeBytes
  cluster.model.apply({ type: 'ProcessReady', node: 2 })
  cluster.trace(2, { type: 'DiskFilled' })
  cluster.pass(60_000)
  return cluster
}

const violationsWith = (freeBytes: number, imageEnd: number) => afterAMinute(freeBytes, imageEnd).violations

test('a full broker may keep a leadership that it does not know of only if the metadata snapshot does not fit', () => {
  expect(violationsWith(SNAPSHOT_BYTES - 1, 1)).toEqual([])
  expect(violationsWith(2 * SNAPSHOT_BYTES, 1)[0]).toContain(STILL_LEADS)
})

test('a full broker must hand over a partition that it knows, even without room for further metadata', () => {
  expect(violationsWith(SNAPSHOT_BYTES - 1, 2)[0]).toContain(STILL_LEADS)
})

test('a broker that gets room for the metadata again has the whole time to hand over', () => {
  const cluster = afterAMinute(SNAPSHOT_BYTES - 1, 1)
  cluster.freeBytes = 2 * SNAPSHOT_BYTES
  cluster.pass(2000)
  expect(cluster.violations).toEqual([])
  cluster.pass(60_000)
  expect(cluster.violations[0]).toContain(STILL_LEADS)
})
