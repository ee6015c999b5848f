import { describe, expect, test } from 'vitest'
import { encodeOffsetCheckpoint } from '../../../../../src/broker/log/checkpoint-text.ts'
import { RECOVERY_POINTS } from '../../../../../src/broker/log/directory/file-names.ts'
import { recordsAreFlushed } from '../../../../../src/sim/invariants/progress/housekeeping.ts'
import { batch, logName, orders } from '../judge.ts'
import { FIRST_TOPIC_ID, TimedBroker } from './timed-broker.ts'

describe('L7: on a full disk', () => {
  test('a broker accepts records again once there is room', () => {
    const broker = new TimedBroker()
    broker.event({ type: 'DiskFilled' })
    broker.quietSinceMs = 8000
    broker.pass(8900)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toMatch(
      /^L7 room is noticed: records are still rejected, although the disk has had free space for 1200 ms/,
    )
  })

  test('a broker that accepts records again, or was restarted, is not reported as refusing them', () => {
    const broker = new TimedBroker()
    broker.event({ type: 'DiskFilled' })
    broker.event({ type: 'DiskHasRoom' })
    broker.event({ type: 'DiskFilled' })
    broker.event({ type: 'BrokerStarting', clean: true })
    broker.pass(20_000)
    expect(broker.violations).toEqual([])
  })
})

describe('L7: unflushed records', () => {
  test('are flushed within flush.ms', () => {
    const broker = new TimedBroker({}, { 'flush.ms': '300' })
    broker.append({ at: 0 })
    broker.pass(1200)
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 1 })
    broker.pass(5000)
    expect(broker.violations).toEqual([])
    broker.append({ at: 1 })
    broker.pass(2000)
    expect(broker.violations[0]).toBe(
      'L7 records are flushed: orders-0 is flushed only up to 1 and ends at 2, although flush.ms is 300',
    )
  })

  test('are no more than flush.messages, and may be any without limits', () => {
    const broker = new TimedBroker({}, { 'flush.messages': '3' })
    broker.append({ at: 0, count: 2 })
    broker.pass(60_000)
    expect(broker.violations).toEqual([])
    broker.append({ at: 2 })
    broker.pass(2000)
    expect(broker.violations[0]).toContain(
      'L7 records are flushed: orders-0 is flushed only up to 0 and ends at 3, although flush.messages is 3',
    )
  })

  test('need no recovery one checkpoint interval after their segment was flushed', () => {
    const withCheckpoint = (offset: number) => {
      const broker = new TimedBroker({ 'log.flush.offset.checkpoint.interval.ms': '200' }, {}, [recordsAreFlushed])
      broker.append({ at: 0 })
      broker.event({ type: 'SegmentRolled', partition: orders, baseOffset: 1 })
      broker.append({ at: 1 })
      broker.event({ type: 'LogFlushed', partition: orders, endOffset: 2 })
      broker.files.set(RECOVERY_POINTS, encodeOffsetCheckpoint(new Map([[orders, offset]])))
      broker.pass(2000)
      return broker.violations
    }
    expect(withCheckpoint(1)).toEqual([])
    expect(withCheckpoint(0)[0]).toContain(
      'orders-0 is flushed up to 2, but its checkpointed recovery point is still 0',
    )
  })

  test('may wait while the disk is busy, but a short sync of another log does not start the wait again', () => {
    const afterSyncsOf = (ms: number) => {
      const broker = new TimedBroker({}, { 'flush.ms': '300' })
      broker.append({ at: 0 })
      for (let syncs = 0; syncs < 10; syncs++) {
        broker.clock.apply({ node: 1, resource: 'busy', untilUs: broker.nowUs + ms * 1000 })
        broker.pass(1000)
      }
      return broker.violations
    }
    expect(afterSyncsOf(950)).toEqual([])
    expect(afterSyncsOf(10)[0]).toContain('although flush.ms is 300')
  })
})

describe('L7: data beyond the retention limits', () => {
  const checks = { 'log.retention.check.interval.ms': '100' }
  /** Two segments, with the first record's time at the beginning of the run. */
  const written = (kept: Readonly<Record<string, string>>): TimedBroker => {
    const broker = new TimedBroker(checks, kept)
    broker.append({ at: 0, timestamp: 0 })
    broker.append({ at: 1, timestamp: 1_000_000 })
    for (const base of [0, 1]) broker.files.set(logName(orders, base), new Uint8Array(0))
    return broker
  }

  test('is deleted once it is too old', () => {
    const broker = written({ 'retention.ms': '5000' })
    broker.pass(6000)
    expect(broker.violations).toEqual([])
    broker.pass(2000)
    expect(broker.violations[0]).toBe(
      'L7 expired records go: orders-0 still starts at 0, although its records below 1 exceed the retention limits',
    )
  })

  test('is deleted once the log is too large, and its files soon after', () => {
    const broker = written({ 'retention.ms': '-1', 'retention.bytes': '10' })
    broker.pass(1000)
    broker.event({ type: 'LogStartMoved', partition: orders, startOffset: 1 })
    broker.pass(1000)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toBe('L7 expired records go: orders-0 starts at 1, but its segment 0 is still on disk')
  })

  test('may exist at every check, if it is deleted by the next one', () => {
    const broker = written({ 'retention.ms': '5000' })
    broker.pass(10_000)
    const before = broker.violations.length
    for (let startOffset = 1; startOffset < 40; startOffset++) {
      broker.append({ at: startOffset + 1, timestamp: 0 })
      broker.files.delete(logName(orders, startOffset - 1))
      broker.files.set(logName(orders, startOffset + 1), new Uint8Array(0))
      broker.event({ type: 'LogStartMoved', partition: orders, startOffset })
      broker.pass(200)
    }
    expect(broker.violations.slice(before)).toEqual([])
  })

  test('stays on a full disk only if the reserve is gone too', () => {
    const broker = written({ 'retention.ms': '-1', 'retention.bytes': '10' })
    broker.freeBytes = 0
    broker.pass(10_000)
    expect(broker.violations).toEqual([])
    broker.files.set('.samsa-reserve', new Uint8Array(4096))
    broker.pass(3000)
    expect(broker.violations[0]).toContain('orders-0 still starts at 0')
  })

  test('does not exist if retention is unlimited', () => {
    const broker = written({ 'retention.ms': '-1' })
    broker.pass(60_000)
    expect(broker.violations).toEqual([])
  })
})

describe('L7: a compacted log', () => {
  /** Two segments of which the first may be cleaned. */
  const written = (topicSettings: Readonly<Record<string, string>> = {}, settings = {}): TimedBroker => {
    const broker = new TimedBroker(
      { 'log.cleaner.backoff.ms': '100', ...settings },
      { 'cleanup.policy': 'compact', ...topicSettings },
    )
    for (const at of [0, 1]) {
      broker.append({ at, timestamp: 0 })
      broker.files.set(logName(orders, at), batch({ at }))
    }
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 2 })
    return broker
  }
  const expected = 'L7 logs are compacted: orders-0 is compacted only up to 0, but could be compacted up to 1'

  test('is left alone if the cleaner is disabled', () => {
    const broker = written({}, { 'log.cleaner.enable': 'false' })
    broker.pass(5000)
    expect(broker.violations).toEqual([])
    broker.event({ type: 'CleaningBegun', partition: orders, endOffset: 1 })
    expect(broker.violations[0]).toContain('although the cleaner is disabled')
  })

  test('is cleaned within a few pauses of the cleaner', () => {
    const broker = written()
    broker.pass(1000)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toBe(expected)
  })

  test('has its whole time again after a repair', () => {
    const broker = written()
    const { rot } = broker.model.node(1)
    broker.files.set(logName(orders, 1), batch({ at: 1 }).with(30, 99))
    rot.applyFlip(logName(orders, 1), 30)
    broker.pass(5000)
    broker.files.set(logName(orders, 1), batch({ at: 1 }))
    broker.pass(1000)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toBe(expected)
  })

  test('takes longer to clean while its node works', () => {
    const broker = written()
    broker.clock.apply({ node: 1, resource: 'busy', untilUs: broker.nowUs + 1_000_000 })
    broker.pass(2200)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toBe(expected)
  })

  test('need not be cleaned if its dirty segments are deleted first', () => {
    const broker = written()
    broker.append({ at: 2, timestamp: 0 })
    broker.files.set(logName(orders, 2), batch({ at: 2 }))
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 3 })
    broker.pass(1000)
    broker.event({ type: 'LogStartMoved', partition: orders, startOffset: 1 })
    broker.files.delete(logName(orders, 0))
    broker.pass(1000)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toContain('could be compacted up to 2')
  })

  test('is cleaned after max.compaction.lag.ms, however little of it is dirty', () => {
    const broker = written({ 'min.cleanable.dirty.ratio': '1', 'max.compaction.lag.ms': '5000' })
    broker.files.set(logName(orders, 0), batch({ at: 0, timestamp: 1 }))
    broker.pass(6000)
    expect(broker.violations).toEqual([])
    broker.pass(2000)
    expect(broker.violations[0]).toBe(expected)
  })

  test('need not be cleaned again before enough of it is new', () => {
    const broker = written()
    broker.event({ type: 'LogCleaned', partition: orders, endOffset: 1 })
    broker.pass(60_000)
    expect(broker.violations).toEqual([])
  })

  test('is left until its records are old enough', () => {
    const broker = written({ 'min.compaction.lag.ms': '5000' })
    broker.pass(5500)
    expect(broker.violations).toEqual([])
    broker.pass(2000)
    expect(broker.violations[0]).toBe(expected)
  })

  const takeRole = (broker: TimedBroker, role: 'leader' | 'none', partition = orders) =>
    broker.event({
      type: 'ReplicaRoleChanged',
      role,
      partition,
      topicId: FIRST_TOPIC_ID,
      leaderEpoch: 0,
      highWatermark: 2,
    })

  function expectOverdueBetween(broker: TimedBroker, fromMs: number, toMs: number): void {
    broker.pass(fromMs)
    expect(broker.violations).toEqual([])
    broker.pass(toMs - fromMs)
    expect(broker.violations[0]).toContain('orders-0 is compacted only up to 0')
  }

  test('waits for the newest record of a segment to age, even if that is not its last', () => {
    const broker = written({ 'min.compaction.lag.ms': '1000' })
    broker.files.delete(logName(orders, 1))
    broker.append({ at: 2, timestamp: 10_000 })
    broker.append({ at: 3, timestamp: 0 })
    broker.files.set(logName(orders, 4), new Uint8Array(0))
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: 4 })
    expectOverdueBetween(broker, 10_000, 15_000)
  })

  test('may wait for a late timer after each slice that the cleaner reads', () => {
    const broker = written({}, { 'internal.log.read.bytes': '256' })
    broker.delayTimers(10_000)
    broker.append({ at: 2, values: [new Uint8Array(64_000)] })
    expectOverdueBetween(broker, 5000, 10_000)
  })

  test('may wait for the throttled cleaning of a larger log that has been removed since', () => {
    const broker = written({}, { 'log.cleaner.io.max.bytes.per.second': '3000' })
    takeRole(broker, 'leader', 'orders-1')
    broker.appendBatch(1, 'orders-1', batch({ at: 0, values: [new Uint8Array(6000)] }))
    broker.pass(1000)
    takeRole(broker, 'none', 'orders-1')
    expectOverdueBetween(broker, 5000, 10_000)
  })

  test('is still clean if a crash undoes its removal', () => {
    const broker = written()
    broker.event({ type: 'LogCleaned', partition: orders, endOffset: 1 })
    takeRole(broker, 'none')
    const found = { startOffset: 0, endOffset: 2, recovered: true, truncatedBytes: 0 }
    broker.event({ type: 'LogLoaded', partition: orders, ...found })
    takeRole(broker, 'leader')
    broker.pass(10_000)
    expect(broker.violations).toEqual([])
  })

  test.each([true, false])('keeps the files of a replaced segment only after a disk error: %s', (hasFailed) => {
    const broker = written({ 'file.delete.delay.ms': '100' })
    broker.pass(1)
    broker.event({ type: 'CleaningBegun', partition: orders, endOffset: 1 })
    broker.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: 1 })
    broker.event({ type: 'LogCleaned', partition: orders, endOffset: 1 })
    broker.files.set(logName(orders, 0, 'index.deleted'), new Uint8Array(0))
    broker.clock.apply({ node: 1, resource: 'disk', untilUs: broker.nowUs, isFailure: hasFailed, isStall: !hasFailed })
    broker.pass(70_000)
    expect(broker.violations.slice(0, 1)).toEqual(hasFailed ? [] : [expect.stringContaining('is still on disk')])
  })
})

describe('L7: a directory that waits to be deleted', () => {
  test('is renamed and deleted when its replica is removed', () => {
    const broker = new TimedBroker({ 'log.segment.delete.delay.ms': '0' })
    const { topicId } = broker.model.node(1).replicas.get(orders)!
    broker.files.set(logName(orders, 0), new Uint8Array(0))
    const role = { role: 'none', leaderEpoch: 0, highWatermark: 0 } as const
    broker.event({ type: 'ReplicaRoleChanged', partition: orders, topicId: topicId!, ...role })
    broker.pass(2000)
    expect(broker.violations[0]).toContain('orders-0 is still on disk')
  })

  test('is deleted after its delay', () => {
    const broker = new TimedBroker({ 'log.segment.delete.delay.ms': '2000' })
    broker.files.set('clicks-0.abc-delete/00000000000000000000.log', new Uint8Array(0))
    broker.pass(3000)
    expect(broker.violations).toEqual([])
    broker.pass(1000)
    expect(broker.violations[0]).toBe(
      'L7 leftovers go: clicks-0.abc-delete is still on disk, but should have been deleted after 2000 ms',
    )
  })
})

describe('L7: a snapshot of the metadata', () => {
  const METADATA = '__cluster_metadata-0'
  const commit = (broker: TimedBroker, at: number): void => {
    const bytes = batch({ at })
    broker.event({ type: 'BatchAppended', partition: METADATA, baseOffset: at, endOffset: at + 1, batch: bytes })
    broker.event({ type: 'ImageApplied', endOffset: at + 1, hash: '' })
    broker.pass(1000)
  }

  test('is due once the committed bytes since the last snapshot exceed the limit', () => {
    const broker = new TimedBroker({ 'metadata.log.max.record.bytes.between.snapshots': '150' })
    for (const at of [0, 1, 2, 3, 4]) commit(broker, at)
    broker.event({ type: 'SnapshotWritten', endOffset: 5, epoch: 0 })
    for (const at of [5, 6, 7, 8]) commit(broker, at)
    expect(broker.violations).toEqual([])
    for (const at of [9, 10, 11]) commit(broker, at)
    expect(broker.violations[0]).toContain('and the last snapshot ends at 5, with more than 150 bytes between them')
  })
})
