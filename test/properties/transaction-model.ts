/** The transactions in a list of batches, found the slow way, and what readers of committed records must learn of them. */

import { expect } from 'vitest'
import type { AbortedTransaction } from '../../src/broker/log/segments/transaction-index.ts'
import { readEndTxnMarker } from '../../src/protocol/control-records.ts'
import type { ModelBatch } from './log-model.ts'

interface Transaction {
  readonly producerId: number
  /** Its batches, as `[first, last]` offset each. */
  readonly batches: [first: number, last: number][]
  markerOffset?: number
  isAborted?: boolean
}

function transactionsIn(batches: readonly ModelBatch[]): Transaction[] {
  const found: Transaction[] = []
  const open = new Map<number, Transaction>()
  for (const { bytes, header } of batches) {
    const { producerId, baseOffset, lastOffset } = header
    if (!header.isTransactional) continue
    const known = open.get(producerId)
    const marker = header.isControl ? readEndTxnMarker(bytes, 0) : undefined
    if (marker === undefined) {
      const transaction = known ?? { producerId, batches: [] }
      transaction.batches.push([baseOffset, lastOffset])
      if (known === undefined) found.push(transaction)
      open.set(producerId, transaction)
    } else if (known !== undefined) {
      known.markerOffset = baseOffset
      known.isAborted = marker.isAborted
      open.delete(producerId)
    }
  }
  return found
}

/** Where records cease to be decided, and whether that is sure: what was deleted may be forgotten in a crash. */
export function lastStableOffset(
  batches: readonly ModelBatch[],
  start: number,
  highWatermark: number,
): { readonly offset: number; readonly isSure: boolean } {
  const unstable = transactionsIn(batches)
    .filter(({ markerOffset }) => markerOffset === undefined || markerOffset >= highWatermark)
    .map((transaction) => transaction.batches[0]![0])
  const first = Math.min(highWatermark, ...unstable)
  return { offset: Math.max(first, Math.min(start, highWatermark)), isSure: first >= start }
}

/** A transaction counts by the first of its batches that is not deleted: of others there may be no memory. */
export function expectAborted(
  batches: readonly ModelBatch[],
  start: number,
  [from, to]: readonly [number, number],
  told: readonly AbortedTransaction[],
): void {
  const aborted = transactionsIn(batches).filter(({ isAborted }) => isAborted === true)
  // If only deleted batches lie below `to`, the log may know the transaction by them, or may have forgotten them.
  const neededOf = (transaction: Transaction) => {
    const kept = firstKept(transaction, start)
    return transaction.batches[0]![0] < to && (kept?.firstOffset ?? 0) >= to ? undefined : kept
  }
  const expected = aborted
    .filter(({ batches, markerOffset }) => batches[0]![0] < to && markerOffset! >= from)
    .sort((a, b) => a.markerOffset! - b.markerOffset!)
    .map(neededOf)
  const found = told.map(({ producerId, firstOffset }) => {
    const transaction = aborted.find(
      (each) => each.producerId === producerId && each.batches.some(([first]) => first === firstOffset),
    )
    expect(transaction, `${producerId} aborted what it began at ${firstOffset}`).toBeDefined()
    return neededOf(transaction!)
  })
  expect(found.filter((each) => each !== undefined)).toEqual(expected.filter((each) => each !== undefined))
}

function firstKept({ producerId, batches }: Transaction, start: number): AbortedTransaction | undefined {
  const first = batches.find(([, last]) => last >= start)
  return first === undefined ? undefined : { producerId, firstOffset: first[0] }
}
