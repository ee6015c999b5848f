import { describe, expect, test } from 'vitest'
import { QuickReads } from '../../../src/real/quick-reads.ts'

/** The share of a minute for which a reader without a pause holds the thread, where each read takes so long. */
function heldShare(readMs: number, reads = new QuickReads(), fromMs = 0): number {
  let heldMs = 0
  for (let nowMs = fromMs; nowMs < fromMs + 60_000; nowMs += readMs) {
    if (!reads.allows(65_536, nowMs)) continue
    reads.took(65_536, nowMs, nowMs + readMs)
    heldMs += readMs
  }
  return heldMs / 60_000
}

describe('reads in the main thread', () => {
  test('continue while they are quick', () => {
    expect(heldShare(0.25)).toBe(1)
  })

  test.each([1, 10, 500])('block it for a twentieth of the time if each takes %d ms', (readMs) => {
    expect(heldShare(readMs)).toBeCloseTo(0.05, 1)
    expect(heldShare(readMs)).toBeLessThan(0.06)
  })

  test('resume after the disk was slow', () => {
    const reads = new QuickReads()
    heldShare(10, reads)
    expect(heldShare(0.25, reads, 61_000)).toBe(1)
  })

  test('are never large', () => {
    expect(new QuickReads().allows(10_000_000, 0)).toBe(false)
  })
})
