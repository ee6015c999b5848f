import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Client } from '../../../../src/client/client.ts'
import type { TransactionalProducer } from '../../../../src/client/transactions/transactional-producer.ts'
import { record, TransactionFixture } from './transaction-fixture.ts'

let fixture: TransactionFixture
let admin: Client
let producer: TransactionalProducer
beforeEach(async () => {
  fixture = await TransactionFixture.start()
  admin = fixture.client()
  producer = await fixture.begun()
  await producer.send(record('open'))
})
afterEach(() => fixture.cluster.close())

const place = { topic: 'out', partition: 0 }

test('an open transaction is listed and described', async () => {
  const { producerId, epoch: producerEpoch } = producer.identity!
  const listing = { transactionalId: 'writer', producerId, state: 'Ongoing' }
  expect(await admin.transactions({ states: ['Ongoing'], producerIds: [producerId] })).toMatchObject({
    value: [listing],
  })
  expect(await admin.transactions({ runningLongerThanMs: 60_000 })).toMatchObject({ value: [] })
  expect(await admin.describeTransaction('writer')).toMatchObject({
    value: { ...listing, producerEpoch, timeoutMs: 60_000, partitions: [place], startTimeMs: expect.any(Number) },
  })
  expect(await admin.describeProducers(place)).toMatchObject({
    value: [{ producerId, producerEpoch, lastSequence: 0, transactionStartOffset: 0 }],
  })
})

test('fencing a producer aborts its transaction', async () => {
  expect(await admin.fenceProducer('writer')).toMatchObject({ kind: 'ok' })
  expect(await producer.commit()).toMatchObject({ error: 'PRODUCER_FENCED' })
  expect(await fixture.committed()).toEqual([])
})

test('an abort marker ends the transaction in one partition', async () => {
  expect(await admin.abortTransaction({ ...place, startOffset: 5 })).toMatchObject({
    error: 'NO_SUCH_TRANSACTION',
    message: expect.stringContaining('start at 0'),
  })
  expect(await admin.abortTransaction({ ...place, startOffset: 0 })).toMatchObject({ kind: 'ok' })
  expect(await fixture.committed()).toEqual([])
})

test('unknown names fail at once', async () => {
  expect(await admin.describeTransaction('nobody')).toMatchObject({ error: 'TRANSACTIONAL_ID_NOT_FOUND' })
  expect(await admin.fenceProducer('nobody')).toMatchObject({ error: 'TRANSACTIONAL_ID_NOT_FOUND' })
  expect(await admin.describeProducers({ ...place, topic: 'missing' })).toMatchObject({
    error: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
  expect(await admin.describeProducers({ ...place, partition: 2 })).toMatchObject({ error: 'INVALID_PARTITION' })
  expect(await admin.transactions({ states: ['Open'] })).toMatchObject({
    message: expect.stringContaining('called Open'),
  })
  expect(() => admin.transactions({ producerIds: [1.5] })).toThrow('integers')
  expect(() => admin.transactions({ state: 'Ongoing' } as never)).toThrow('has no field state')
})
