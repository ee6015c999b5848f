import { expect, test } from 'vitest'
import { NumberedRecords } from '../../src/bench/sustained/generator/numbered-records.ts'
import { preparedLoop } from '../support/open-loop.ts'

const transactions = { records: 10, concurrency: 1, timeoutMs: 60_000 }
const committedOnly = { autoOffsetReset: 'earliest', isolationLevel: 'read_committed' } as const

/** A record with this number, as a generator writes it. */
function copyOf(topic: string, number: number, valueBytes = 5) {
  const { value, headers } = new NumberedRecords({ keys: 'NO_KEY' }, [new Uint8Array(valueBytes)]).record(number, 0, 0)
  return { topic, value, headers: headers! }
}

test('a batch that is retried without idempotence is counted as doubled, record by record', async () => {
  const { cluster, loop, measure, topic } = await preparedLoop({
    workload: { recordsPerSecond: 20_000, partitionsPerTopic: 3, keys: 'NO_KEY' },
    driver: { producer: { idempotent: false, maxInFlight: 5 } },
  })
  cluster.respond('Produce', { error: 'REQUEST_TIMED_OUT', carriedOut: true, times: 4 })
  const { counts, doubled } = await loop.check(await measure())
  const numbers = (await cluster.records(topic)).flatMap(({ headers }) => headers.map(({ value }) => value!.join()))
  const copies = numbers.length - new Set(numbers).size
  expect(copies).toBeGreaterThan(4)
  expect(doubled).toBe(copies)
  expect(counts).toMatchObject({ acknowledged: 4_000, received: 8_000, unread: 0, lost: 0 })
})

test('truncated, changed and foreign records do not replace lost ones, but a copy with further headers does', async () => {
  const { client, loop, measure, topic } = await preparedLoop({ workload: { producersPerTopic: 1 } })
  const recording = await measure()
  await client.deleteRecords({ topic, partition: 0, below: 6 })
  const annotated = copyOf(topic, 2)
  const producer = client.producer()
  await producer.send(copyOf(topic, 0, 4))
  await producer.send({ ...copyOf(topic, 1), value: Uint8Array.of(0, 0, 0, 0, 1) })
  await producer.send({ topic, value: 'other', headers: [{ key: 'n', value: Uint8Array.of(1) }] })
  await producer.send({ ...annotated, headers: [{ key: 'proxy', value: 'a' }, ...annotated.headers] })
  for (const number of [39, 7, 7, 2 ** 40, 2 ** 40]) await producer.send(copyOf(topic, number))
  expect(await loop.check(recording)).toMatchObject({ counts: { lost: 4 }, doubled: 3 })
})

test('an aborted copy does not replace a lost record of a transaction', async () => {
  const { client, loop, measure, topic } = await preparedLoop({
    workload: { producersPerTopic: 1 },
    driver: { transactions },
  })
  const recording = await measure()
  // The record that tries the settings has a marker of its own.
  await client.deleteRecords({ topic, partition: 0, below: 4 })
  const other = client.transactionalProducer({ transactionalId: 'other' })
  await other.init()
  other.begin()
  for (const number of [0, 1, 30]) await other.send(copyOf(topic, number))
  await other.abort()
  expect(await loop.check(recording)).toMatchObject({ counts: { checked: 40, lost: 2 }, doubled: 0 })
})

test('the records of a transaction that aborts fail, although they were appended', async () => {
  const { cluster, loop, measure } = await preparedLoop({
    workload: { producersPerTopic: 1 },
    driver: { transactions, consumer: committedOnly },
  })
  cluster.respond('EndTxn', { error: 'TRANSACTION_ABORTABLE' })
  const { counts, errors } = await loop.check(await measure())
  expect(counts).toMatchObject({ sent: 40, acknowledged: 30, received: 60, unread: 0, lost: 0 })
  expect(errors).toEqual([expect.stringContaining('TRANSACTION_ABORTABLE')])
})

test('a fenced producer is replaced, and the later records are committed', async () => {
  const { cluster, loop, measure } = await preparedLoop({
    workload: { producersPerTopic: 1 },
    driver: { transactions, consumer: committedOnly },
  })
  cluster.respond('EndTxn', { error: 'PRODUCER_FENCED' })
  const { counts } = await loop.check(await measure())
  expect(counts).toMatchObject({ sent: 40, acknowledged: 30, received: 60, unread: 0, lost: 0 })
})

test('records that are visible although their commit was refused are reported', async () => {
  const { cluster, loop, measure } = await preparedLoop({
    workload: { producersPerTopic: 1 },
    driver: { transactions, consumer: committedOnly },
  })
  cluster.respond('EndTxn', { error: 'TRANSACTION_ABORTABLE', carriedOut: true })
  const { errors } = await loop.check(await measure())
  expect(errors).toContain('the log has 10 records of aborted transactions as if they were committed')
})

test('topics and producers share a schedule, which may begin and end with a pause', async () => {
  const rates = [
    { atMs: 50, recordsPerSecond: 0 },
    { atMs: 100, recordsPerSecond: 24_000 },
    { atMs: 150, recordsPerSecond: 0 },
  ]
  const { cluster, measure, topic } = await preparedLoop({ workload: { rates, topics: 3, partitionsPerTopic: 2 } })
  expect((await measure()).counts).toMatchObject({ due: 1_200, acknowledged: 1_200, received: 2_400 })
  expect((await cluster.records(topic)).length / 400).toBeCloseTo(1, 0)
})
