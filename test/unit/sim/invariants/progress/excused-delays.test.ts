/** A slow response is excused by its request and the log, whatever the broker reports. */

import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { BATCH_HEADER_BYTES } from '../../../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { batch, concatenated, logName, orders } from '../judge.ts'
import { TimedBroker } from './timed-broker.ts'

const topic = { name: 'orders', topic: 'orders', topicId: ZERO_UUID }
const late = [expect.stringContaining('could have completed')]

/** Positions in the header of a batch. */
const AT = { length: 8, crc: 17, attributes: 21, codec: 22, recordCount: 57 }
const GZIP = 1

function emptied(whole: Uint8Array): Uint8Array {
  const bytes = whole.slice(0, BATCH_HEADER_BYTES)
  const view = new DataView(bytes.buffer)
  view.setInt32(AT.length, bytes.length - AT.length - 4)
  view.setInt32(AT.recordCount, 0)
  view.setUint32(AT.crc, crc32c(bytes, AT.attributes, bytes.length))
  return bytes
}

test.each([
  ['is excused if that is empty on the disk', emptied(batch({ at: 0 })), 25, []],
  ['is late if it takes more than a moment for that', emptied(batch({ at: 0 })), 100, late],
  ['is late if that has records', batch({ at: 0 }), 25, late],
  ['is late if that is gone, because a gap takes no read', new Uint8Array(0), 25, late],
])('a slow fetch that skips a batch %s', (_, skipped, ms, violations) => {
  const broker = new TimedBroker()
  const records = batch({ at: 1 })
  for (const at of [0, 1]) broker.append({ at })
  broker.files.set(logName(orders, 0), concatenated(skipped, records))
  const topics = [{ ...topic, partitions: [{ partition: 0, fetchOffset: 0 }] }]
  const respond = broker.asked(apis.fetch, { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics })
  broker.pass(ms)
  const partitions = [{ partitionIndex: 0, errorCode: 0, divergingEpoch: { endOffset: -1 }, records }]
  respond({ responses: [{ ...topic, partitions }] })
  expect(broker.violations).toEqual(violations)
})

/** Something happens 10 ms after a fetch for which a record is ready, and the response follows after this time. */
function fetchAround(broker: TimedBroker, happen: () => void, ms: number) {
  broker.append({ at: 0 })
  const respond = broker.asked(apis.fetch, { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics: [] })
  broker.pass(10)
  happen()
  broker.pass(ms)
  const partitions = [{ partitionIndex: 0, errorCode: 0, divergingEpoch: { endOffset: -1 }, records: batch({ at: 0 }) }]
  respond({ responses: [{ ...topic, partitions }] })
  return [broker.violations, broker.excuses]
}

test.each([
  ['is excused for as long as the pause', 100, [[], ['a delay']]],
  ['is late if it takes longer', 150, [late, []]],
])('a fetch during a pause %s', (_, ms, expected) => {
  const broker = new TimedBroker()
  const pause = () =>
    broker.clock.apply({ node: 1, resource: 'process', untilUs: broker.nowUs + 100_000, isStall: true })
  expect(fetchAround(broker, pause, ms)).toEqual(expected)
})

test.each([
  ['is excused until the segments are replaced', 10, [[], ['a Fetch during a cleaning']]],
  ['is late if it waits on', 100, [late, []]],
])('a fetch during a cleaning %s', (_, ms, expected) => {
  const broker = new TimedBroker()
  const clean = () => broker.event({ type: 'SegmentsCleaned', partition: orders, baseOffset: 0, endOffset: 1 })
  expect(fetchAround(broker, clean, ms)).toEqual(expected)
})

test('a full disk excuses no slow fetch', () => {
  const broker = new TimedBroker()
  const fill = () => broker.clock.apply({ node: 1, resource: 'space', untilUs: 9_000_000 })
  expect(fetchAround(broker, fill, 100)).toEqual([late, []])
})

test('short pauses do not hide a flush that never comes', () => {
  const broker = new TimedBroker({}, { 'flush.ms': '1000' })
  broker.append({ at: 0 })
  for (let pauses = 0; pauses < 5; pauses++) {
    broker.clock.apply({ node: 1, resource: 'process', untilUs: broker.nowUs + 100_000, isStall: true })
    broker.pass(1000)
  }
  expect(broker.violations[0]).toContain('is flushed only up to 0')
})

/** The broker acknowledges a retry after this time, and claims to have verified and decompressed it. */
function produce(broker: TimedBroker, records: Uint8Array, ms: number, transactionalId: string | null) {
  const topicData = [{ ...topic, partitionData: [{ index: 0, records }] }]
  const respond = broker.asked(apis.produce, { acks: -1, timeoutMs: 1000, transactionalId, topicData })
  broker.pass(ms)
  broker.event({ type: 'StateEntered', state: 'verifying-transaction', partition: orders })
  broker.event({ type: 'BatchDecompressed', partition: orders })
  respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }] })
  return broker.violations
}

test.each([
  ['a compressed batch may wait for a thread', GZIP, 1, 40, []],
  ['it waits no longer than a thread takes', GZIP, 1, 60, late],
  ['a small batch waits for no thread', GZIP, 1000, 40, late],
  ['an uncompressed batch waits for no thread', 0, 1, 40, late],
])('%s', (_, codec, bytesMin, ms, violations) => {
  const broker = new TimedBroker({ 'internal.produce.background.bytes': `${bytesMin}` })
  expect(produce(broker, batch({ at: 0 }).with(AT.codec, codec), ms, null)).toEqual(violations)
})

test.each([
  ['a request may wait for its last slice', 7, 0, []],
  ['it waits no longer than that', 7, 40, late],
  ['it does not wait for the slices of another request', 8, 0, late],
])('%s', (_, correlationId, afterMs, violations) => {
  const broker = new TimedBroker()
  const topicData = [{ ...topic, partitionData: [{ index: 0, records: batch({ at: 0 }).with(AT.codec, GZIP) }] }]
  const respond = broker.asked(apis.produce, { acks: -1, timeoutMs: 1000, transactionalId: null, topicData }, 7)
  broker.pass(60)
  broker.event({ type: 'BatchValidated', partition: orders, clientId: 'reader', correlationId })
  broker.pass(afterMs)
  respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }] })
  expect(broker.violations).toEqual(violations)
})

function transactional(producerId: number, producerEpoch: number): Uint8Array {
  const records = [{ timestamp: 0, key: null, value: null }]
  return encodeBatch(
    { baseOffset: 0, producerId, producerEpoch, baseSequence: 0, isTransactional: true, records },
    crc32c,
  )
}

test.each([
  ['a new producer may wait', transactional(8, 0), []],
  ['a new epoch may wait', transactional(7, 1), []],
  ['an open transaction does not wait', transactional(7, 0), late],
])('a batch of %s for the coordinator', (_, records, violations) => {
  const broker = new TimedBroker()
  broker.appendBatch(1, orders, transactional(7, 0))
  broker.pass(1)
  expect(produce(broker, records, 100, 'writer')).toEqual(violations)
})
