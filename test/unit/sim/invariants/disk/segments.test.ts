import { describe, expect, test } from 'vitest'
import { assignOffsets } from '../../../../../src/protocol/record-batch-patch.ts'
import { compactionRemoves } from '../../../../../src/sim/invariants/disk/cleaner.ts'
import { indexesAreComplete, segmentsRollWhenFull } from '../../../../../src/sim/invariants/disk/segments.ts'
import { keyed } from '../../../../support/broker/cleaner-fixture.ts'
import { batch, concatenated, logName, orders } from '../judge.ts'
import { TimedBroker } from '../progress/timed-broker.ts'

const BYTES = batch({ at: 0 }).length
const int32s = (...values: readonly number[]) =>
  new Uint8Array(values.flatMap((value) => [0, 0, value >> 8, value & 255]))

describe('a segment', () => {
  const secondBatch = (settings: Readonly<Record<string, string>>, rolls: boolean): readonly string[] => {
    const broker = new TimedBroker({}, settings, [segmentsRollWhenFull])
    broker.files.set(logName(orders, 0), batch({ at: 0 }))
    broker.append({ at: 0, timestamp: 1000 })
    if (rolls) broker.event({ type: 'SegmentRolled', partition: orders, baseOffset: 1 })
    broker.append({ at: 1, timestamp: 1100 })
    return broker.violations
  }

  test.each([
    [{ 'internal.segment.bytes': `${2 * BYTES}` }, false],
    [{ 'internal.segment.bytes': `${2 * BYTES - 1}` }, true],
    [{ 'segment.ms': '100' }, false],
    [{ 'segment.ms': '99' }, true],
    [{ 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '99' }, true],
  ])('with %j rolls before the second batch: %s', (settings, rolls) => {
    expect(secondBatch(settings, rolls)).toEqual([])
    expect(secondBatch(settings, !rolls)).toHaveLength(Number(rolls))
  })

  test('does not roll late because of jitter', () => {
    expect(secondBatch({ 'segment.ms': '99', 'segment.jitter.ms': '50' }, false)).toHaveLength(1)
  })

  test.each([
    [{}, 8, 0],
    [{}, 9, 1],
    [{ 'internal.segment.bytes': `${4 * BYTES}` }, 20, 0],
  ])('with %j may roll after each of %i batches, with %i violations', (settings, count, violations) => {
    const broker = new TimedBroker({}, settings, [segmentsRollWhenFull])
    broker.files.set(logName(orders, 0), batch({ at: 0 }))
    broker.append({ at: 0 })
    for (let at = 1; at <= count; at++) {
      broker.event({ type: 'SegmentRolled', partition: orders, baseOffset: at })
      broker.append({ at })
    }
    expect(broker.violations).toHaveLength(violations)
  })

  test('may roll for a batch that a full disk rejects, even if a smaller one follows in the same microsecond', () => {
    const broker = new TimedBroker({}, {}, [segmentsRollWhenFull])
    broker.files.set(logName(orders, 0), batch({ at: 0 }))
    broker.append({ at: 0 })
    broker.event({ type: 'SegmentRolled', partition: orders, baseOffset: 1 })
    broker.model.applyEventEnd()
    broker.append({ at: 1 })
    expect(broker.violations).toEqual([])
  })
})

describe('a full disk', () => {
  const fill = (broker: TimedBroker) => broker.clock.apply({ node: 1, resource: 'space', untilUs: broker.nowUs })
  const roll = (broker: TimedBroker) => broker.event({ type: 'SegmentRolled', partition: orders, baseOffset: 3 })

  test.each([
    ['excuses the index of a segment that was begun before', [roll, fill], 0],
    ['does not excuse that of a later segment', [fill, roll], 1],
  ])('%s', (_, steps, violations) => {
    const broker = new TimedBroker({}, {}, [indexesAreComplete])
    for (const kind of ['log', 'snapshot']) broker.files.set(logName(orders, 3, kind), new Uint8Array(0))
    for (const step of steps) {
      broker.nowUs += 1000
      step(broker)
    }
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual(Array(violations).fill(expect.stringContaining('has no offset index')))
  })

  test('does not excuse a roll without a producer snapshot', () => {
    const broker = new TimedBroker({}, {}, [indexesAreComplete])
    broker.pass(1)
    fill(broker)
    roll(broker)
    expect(broker.violations).toHaveLength(1)
  })
})

describe('the indexes of a finished segment', () => {
  const inspected = (index: Uint8Array, timeIndex: Uint8Array): readonly string[] => {
    const broker = new TimedBroker({}, { 'index.interval.bytes': `${BYTES}` }, [indexesAreComplete])
    broker.files.set(logName(orders, 0), concatenated(...[0, 1, 2].map((at) => batch({ at }))))
    broker.files.set(logName(orders, 0, 'index'), index).set(logName(orders, 0, 'timeindex'), timeIndex)
    for (const kind of ['log', 'index']) broker.files.set(logName(orders, 3, kind), new Uint8Array(0))
    broker.model.applyInspection(1)
    return broker.violations
  }
  const index = int32s(2, 2 * BYTES)
  const timeIndex = int32s(0, 1002, 2)

  test('have an entry after each interval, and may have others', () => {
    expect(inspected(index, timeIndex)).toEqual([])
    expect(inspected(int32s(), timeIndex)).toEqual([expect.stringContaining('offset 2 is not indexed')])
    expect(inspected(int32s(1, BYTES), timeIndex)).toEqual([])
  })

  test.each([
    ['may lack an entry that had a flipped bit', logName(orders, 0, 'index'), []],
    [
      'lack none for a bit in the time index',
      logName(orders, 0, 'timeindex'),
      [expect.stringContaining('not indexed')],
    ],
    ['lack none for a bit in another segment', logName(orders, 3, 'index'), [expect.stringContaining('not indexed')]],
  ])('%s', (_, path, violations) => {
    const broker = new TimedBroker({}, { 'index.interval.bytes': `${BYTES}` }, [indexesAreComplete])
    broker.files.set(path, index)
    const { rot } = broker.model.node(1)
    rot.applyFlip(path, 7)
    rot.applyStart()
    rot.applyReady()
    broker.files.set(logName(orders, 0), concatenated(...[0, 1, 2].map((at) => batch({ at }))))
    broker.files.set(path, int32s()).set(logName(orders, 0, 'index'), int32s())
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual(violations)
  })

  test('do not have an entry for every small batch', () => {
    const broker = new TimedBroker({}, {}, [indexesAreComplete])
    const offsets = Array.from({ length: 10 }, (_, at) => at)
    broker.files.set(logName(orders, 0), concatenated(...offsets.map((at) => batch({ at }))))
    broker.files.set(logName(orders, 0, 'index'), int32s(...offsets.slice(1).flatMap((at) => [at, at * BYTES])))
    broker.model.applyInspection(1)
    expect(broker.violations).toEqual([expect.stringContaining('offset 9 is indexed')])
  })

  test('end with its highest timestamp', () => {
    expect(inspected(index, int32s(0, 1001, 1))).toEqual([expect.stringContaining('but its highest timestamp is 1002')])
  })
})

test.each([
  [['a=1', 'b=1', 'a=2'], 2, undefined],
  [['a=1', 'b=1', 'a=2'], 3, 'still has offset 0, which offset 2 replaces'],
  [['a'], 1, 'the tombstone at 0 without a delete horizon'],
])('a log with %j that is cleaned up to %i: %s', (records, endOffset, problem) => {
  const broker = new TimedBroker({}, {}, [compactionRemoves])
  const batches = records.map((one) => keyed(one))
  for (const [at, bytes] of batches.entries()) assignOffsets(bytes, 0, at, 0)
  broker.files.set(logName(orders, 0), concatenated(...batches))
  broker.event({ type: 'LogCleaned', partition: orders, endOffset })
  expect(broker.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
})

test.each([
  [900, true, undefined],
  [151, false, undefined],
  [901, true, 'merges 1001 bytes into segment 0'],
  [150, false, 'segments 0 and 5 are not merged'],
])('segments of 100 and %i bytes, of at most 1000; merged: %s', (bytes, isMerged, problem) => {
  const broker = new TimedBroker({ 'log.segment.bytes': '1000' }, {}, [compactionRemoves])
  for (const [offset, size] of Object.entries({ 0: 100, 5: bytes, 9: 0 }))
    broker.files.set(logName(orders, Number(offset)), new Uint8Array(size))
  broker.event({ type: 'CleaningBegun', partition: orders, endOffset: 9, removesTombstones: true })
  if (isMerged) broker.files.delete(logName(orders, 5))
  broker.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: isMerged ? 9 : 5 })
  broker.event({ type: 'LogCleaned', partition: orders, endOffset: 9 })
  expect(broker.violations).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
})
