import { expect, test } from 'vitest'
import { Availability } from '../../../../src/verify/load/availability.ts'

function measuring(): Availability {
  const availability = new Availability(500)
  availability.startMeasuring(0)
  return availability
}

test('a gap lasts from the start of a wait to the next success, and has the errors in between', () => {
  const writes = measuring()
  writes.expect(0)
  writes.noteError('EARLIER')
  writes.succeed(499, false)
  writes.expect(5000)
  writes.expect(5400)
  for (const error of ['B', 'A', 'B']) writes.noteError(error)
  expect([writes.isInGap(5499), writes.isInGap(5500)]).toEqual([false, true])
  writes.succeed(6000, true)
  expect(writes.finish(6700)).toEqual({
    gapCount: 2,
    unavailableMs: 1700,
    longestWaitMs: 1000,
    gaps: [
      { fromMs: 5000, durationMs: 1000, isOpen: false, errors: ['B', 'A'] },
      { fromMs: 6000, durationMs: 700, isOpen: true, errors: [] },
    ],
  })
})

test('the wait for the first connection is not a gap', () => {
  const reads = new Availability(500)
  reads.expect(0)
  reads.succeed(2000, true)
  reads.startMeasuring(3000)
  expect(reads.finish(3100)).toMatchObject({ gapCount: 0, longestWaitMs: 100 })
})

test('of very many gaps all are counted, and the longest are kept', () => {
  const writes = measuring()
  for (let index = 0; index < 1000; index++) {
    writes.expect(index * 10_000)
    writes.succeed(index * 10_000 + (index === 3 ? 9000 : 600), false)
  }
  const { gapCount, gaps } = writes.finish(10_000_000)
  expect([gapCount, gaps.length, gaps[0]?.durationMs]).toEqual([1000, 200, 9000])
})
