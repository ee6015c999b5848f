import { describe, expect, test } from 'vitest'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { QuorumScript } from '../quorum-script.ts'

const begin: MetadataRecordInput = { type: 'BeginTransactionRecord', version: 0 }
const end: MetadataRecordInput = { type: 'EndTransactionRecord', version: 0 }
const abort: MetadataRecordInput = { type: 'AbortTransactionRecord', version: 0 }
const noOp: MetadataRecordInput = { type: 'NoOpRecord', version: 0 }

/** What is found once each of these is committed, in its epoch. */
function foundIn(...batches: readonly (readonly [epoch: number, ...records: readonly MetadataRecordInput[]])[]) {
  const cluster = new QuorumScript()
  let at = 0
  for (const [epoch, ...records] of batches) {
    cluster.replicate([1, 2], { at, epoch, records })
    at += records.length
  }
  return cluster.found
}

describe('S7: a metadata transaction', () => {
  test('may take several batches of its controller, and another may follow it', () => {
    expect(foundIn([1, begin, noOp], [1, noOp], [1, end], [2, begin], [2, end])).toEqual([])
  })

  test('that its controller could not end is aborted by the next one', () => {
    expect(foundIn([1, begin, noOp], [3, abort, noOp], [3, begin, end])).toEqual([])
  })

  test.each([
    ['continues', noOp],
    ['ends', end],
    ['begins another inside', begin],
  ])('is a violation if the next controller %s it', (_what, record) => {
    expect(foundIn([1, begin, noOp], [2, record])).toEqual([
      `S7: a transaction of epoch 1 is still open, but the controller of epoch 2 appends a ${record.type}`,
    ])
  })
})
