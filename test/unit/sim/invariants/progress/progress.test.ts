import { describe, expect, test } from 'vitest'
import { encodeOffsetCheckpoint } from '../../../../../src/broker/log/checkpoint-text.ts'
import { RECOVERY_POINTS } from '../../../../../src/broker/log/directory/file-names.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { recordsAreFlushed } from '../../../../../src/sim/invariants/progress/housekeeping.ts'
import { batch, logName, orders } from '../judge.ts'
import { FIRST_TOPIC_ID, TimedBroker } from './timed-broker.ts'

describe('L2: a fetch that waits', () => {
  const request = { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics: [] }
  const nothing = { errorCode: 0, divergingEpoch: { epoch: -1, endOffset: -1 }, records: null }
  const answer = (told: object) => ({
    responses: [{ topic: 'orders', topicId: ZERO_UUID, partitions: [{ partitionIndex: 0, ...nothing, ...told }] }],
  })
  /** What is found where it is answered like that, so long after it was asked and after a change of the partition. */
  const answeredAfter = (ms: number, told: object, sinceChangeMs?: number): readonly string[] => {
    const broker = new TimedBroker()
    broker.pass(1000)
    const reply = broker.asked(apis.fetch, request)
    broker.pass(ms - (sinceChangeMs ?? ms))
    if (sinceChangeMs !== undefined) broker.append({ at: 0 })
    broker.pass(sinceChangeMs ?? ms)
    reply(answer(told))
    return broker.violations
  }

  test('is answered with nothing when its time is up, and never later', () => {
    expect(answeredAfter(500, {})).toEqual([])
    expect(answeredAfter(700, {})).toEqual([
      'L2 answers come when they can: a fetch that may wait for 500 ms was held for 700 ms',
    ])
  })

  test('is answered as soon as there are records', () => {
    const records = { records: batch({ at: 0 }) }
    expect(answeredAfter(300, records, 0)).toEqual([])
    expect(answeredAfter(500, records, 200)).toEqual([
      'L2 answers come when they can: a fetch with enough records available completed after 500 ms, but could have completed 200 ms earlier, at the last change to orders-0',
    ])
  })

  test('is not timed by the request of another connection with the same client id and correlation id', () => {
    const broker = new TimedBroker()
    broker.pass(1000)
    const reply = broker.asked(apis.fetch, { ...request, maxWaitMs: 100 }, 7)
    broker.event({ type: 'RequestStarted', api: apis.fetch.key, clientId: 'reader', correlationId: 7 })
    broker.pass(500)
    reply(answer({}))
    expect(broker.violations).toEqual([])
  })

  test('is answered at once if the logs diverge, or there is an error to report', () => {
    const diverging = { divergingEpoch: { epoch: 1, endOffset: 4 } }
    expect([answeredAfter(0, diverging), answeredAfter(0, { errorCode: 1 })]).toEqual([[], []])
    expect(answeredAfter(500, diverging)[0]).toContain(
      'L2 answers come when they can: a fetch with a diverging epoch completed after 500 ms, but could have completed 500 ms earlier, at the last change to orders-0',
    )
    expect(answeredAfter(500, { errorCode: 1 })[0]).toContain(
      'L2 answers come when they can: a fetch that returns an error completed after 500 ms, but could have completed 500 ms earlier, at the last change to orders-0',
    )
  })

  test('may fail when a truncation removes only a leader epoch without records, and no later', () => {
    const failedAfter = (ms: number, state: 'truncating' | 'cleaning', partition: string): readonly string[] => {
      const broker = new TimedBroker()
      broker.pass(1000)
      const reply = broker.asked(apis.fetch, request)
      broker.pass(200)
      broker.event({ type: 'StateEntered', state, partition })
      broker.pass(ms)
      reply(answer({ errorCode: 1 }))
      return broker.violations
    }
    const late = (ms: number) => [expect.stringContaining(`could have completed ${ms} ms earlier`)]
    expect(failedAfter(0, 'truncating', 'orders-0')).toEqual([])
    expect(failedAfter(100, 'truncating', 'orders-0')).toEqual(late(100))
    expect(failedAfter(0, 'truncating', 'orders-1')).toEqual(late(200))
    expect(failedAfter(0, 'cleaning', 'orders-0')).toEqual(late(200))
  })

  test('may time out with an error while the removal of its deleted topic is queued', () => {
    const broker = new TimedBroker({}, { 'retention.ms': '-1' })
    const reply = broker.asked(apis.fetch, request)
    broker.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: FIRST_TOPIC_ID })
    broker.pass(500)
    reply({ responses: answer({ errorCode: 100 }).responses.map((topic) => ({ ...topic, topicId: FIRST_TOPIC_ID })) })
    expect(broker.violations).toEqual([])
  })

  test.each([
    [100_000, 0],
    [50_000, 1],
  ])('that takes 100 ms while its disk reads for %i µs has %i violations', (readUs, violations) => {
    const broker = new TimedBroker()
    broker.append({ at: 0 })
    broker.pass(1000)
    const reply = broker.asked(apis.fetch, request)
    broker.pass(100)
    Object.assign(broker.model.node(1).options.disk, { readUs })
    reply(answer({ records: batch({ at: 0 }) }))
    expect(broker.violations).toHaveLength(violations)
  })

  test('may be answered late by a broker that was held up', () => {
    const broker = new TimedBroker()
    const reply = broker.asked(apis.fetch, request)
    broker.pass(5000)
    broker.quietSinceMs = 4000
    reply(answer({}))
    expect(broker.violations).toEqual([])
  })

  test.each([
    [10, 0],
    [1000, 1],
  ])('counts a first batch towards minBytes only up to the partition limit of %i', (partitionMaxBytes, violations) => {
    const broker = new TimedBroker()
    broker.append({ at: 0 })
    broker.pass(1000)
    const topics = [{ topic: 'orders', topicId: ZERO_UUID, partitions: [{ partition: 0, partitionMaxBytes }] }]
    const reply = broker.asked(apis.fetch, { ...request, minBytes: 50, topics })
    broker.pass(500)
    reply(answer({ records: batch({ at: 0 }) }))
    expect(broker.violations).toHaveLength(violations)
  })
})

describe('L2: a produce', () => {
  test('is answered as soon as its records are acknowledged', () => {
    const produced = (sinceCommitMs: number): readonly string[] => {
      const broker = new TimedBroker()
      const reply = broker.asked(apis.produce, { topicData: [] })
      broker.append({ at: 0 })
      broker.pass(sinceCommitMs)
      const partitionResponses = [{ index: 0, errorCode: 0 }]
      reply({ responses: [{ name: 'orders', topicId: ZERO_UUID, partitionResponses }] })
      return broker.violations
    }
    expect(produced(0)).toEqual([])
    expect(produced(900)[0]).toContain(
      'L2 answers come when they can: a produce whose records are acknowledged completed after 900 ms, but could have completed 900 ms earlier, at the last change to orders-0',
    )
  })
})

test('L2: a produce with acks=1 does not wait for a later flush than the one that covers it', () => {
  const broker = new TimedBroker({}, { 'flush.messages': '1' })
  const respond = broker.asked(apis.produce, { acks: 1, topicData: [] })
  for (const at of [0, 1]) {
    broker.pass(200)
    broker.append({ at })
    broker.event({ type: 'LogFlushed', partition: orders, endOffset: at + 1 })
  }
  respond({
    responses: [
      { name: 'orders', topicId: ZERO_UUID, partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] },
    ],
  })
  expect(broker.violations).toEqual([expect.stringContaining('could have completed 200 ms earlier')])
})

test('L2: a flush of a deleted topic does not cover a produce to a new topic of the same name', () => {
  const broker = new TimedBroker({}, { 'flush.messages': '1' })
  broker.append({ at: 0 })
  broker.event({ type: 'LogFlushed', partition: orders, endOffset: 1 })
  broker.recreateTopic()
  const respond = broker.asked(apis.produce, { acks: 1, topicData: [] })
  broker.appendBatch(1, orders, batch({ at: 0 }))
  broker.pass(200)
  broker.event({ type: 'LogFlushed', partition: orders, endOffset: 1 })
  const partitionResponses = [{ index: 0, errorCode: 0, baseOffset: 0 }]
  respond({ responses: [{ name: 'orders', topicId: ZERO_UUID, partitionResponses }] })
  expect(broker.violations).toEqual([])
  expect(broker.checked).toContain('L2 answers come when they can')
})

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

  test('takes longer to clean if each batch waits for a late timer', () => {
    const broker = written()
    Object.assign(broker.model.sizes, { stepsPerSlice: 1 })
    broker.delayTimers(100_000)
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
