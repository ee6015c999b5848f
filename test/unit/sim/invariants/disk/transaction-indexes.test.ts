import { expect, test } from 'vitest'
import { batchOf, markerOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { assignOffsets } from '../../../../../src/protocol/record-batch-patch.ts'
import { transactionIndexes } from '../../../../../src/sim/invariants/disk/transaction-indexes.ts'
import { concatenated, logName, orders } from '../judge.ts'
import { TimedBroker } from '../progress/timed-broker.ts'

type Entry = readonly [producerId: number, firstOffset: number, lastOffset: number, lastStableOffset: number]

const recordOf = (producerId: number) =>
  batchOf({ producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true })

function indexOf(entries: readonly Entry[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(34 * entries.length))
  for (const [at, entry] of entries.entries()) {
    for (const [field, value] of entry.entries()) view.setBigInt64(34 * at + 2 + 8 * field, BigInt(value))
  }
  return new Uint8Array(view.buffer)
}

const abort: Entry = [7, 0, 2, 1]

test.each<[readonly Entry[], string | undefined]>([
  [[abort], undefined],
  [[], 'lacks the abort at 2'],
  [[abort, abort], 'that is out of order'],
  [[abort, [8, 1, 3, 4]], 'no transaction is aborted there'],
  [[[7, 1, 2, 1]], 'its first record is at 0'],
  [[[7, 0, 2, 3]], 'that was 1'],
  [[[7, 0, 2, 0]], 'that was 1'],
])('producer 7 aborts while the transaction of 8 is open, and the index has %j: %s', (entries, problem) => {
  const broker = new TimedBroker({}, {}, [transactionIndexes])
  const batches = [recordOf(7), recordOf(8), markerOf('ABORT', 7), markerOf('COMMIT', 8)]
  for (const [offset, batch] of batches.entries()) {
    assignOffsets(batch, 0, offset, 0)
    broker.appendBatch(1, orders, batch)
  }
  broker.files.set(logName(orders, 0), concatenated(...batches)).set(logName(orders, 0, 'txnindex'), indexOf(entries))
  broker.model.applyInspection(1)
  expect(broker.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
})
