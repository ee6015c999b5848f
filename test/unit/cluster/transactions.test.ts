import { expect, test } from 'vitest'
import '../../../src/testing/matchers/vitest.ts'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import { fewPartitions, openTransaction } from '../../support/transactions.ts'

const committed = { isolationLevel: 'read_committed' } as const
const start = (brokers = 1) => startCluster({ brokers, topics: ['orders'], settings: fewPartitions })
const keysOf = async (cluster: Cluster, options = {}) =>
  (await cluster.records('orders', options)).map(({ key }) => Buffer.from(key!).toString())

test.for([1, 2])(
  'with %i brokers, read_committed skips aborted records and stops at an open transaction',
  async (brokers) => {
    await using cluster = await start(brokers)
    await (await openTransaction(cluster, 'a', 'orders', 'aborted')).abort()
    await (await openTransaction(cluster, 'b', 'orders', 'committed')).commit()
    expect(await keysOf(cluster, committed)).toEqual(['committed'])
    const open = await openTransaction(cluster, 'c', 'orders', 'open')
    await cluster.produce('orders', [{ key: 'behind' }])
    expect(await keysOf(cluster)).toEqual(['aborted', 'committed', 'open', 'behind'])
    await expect(cluster).toHaveRecords('orders', [{ key: 'committed' }], committed)
    await expect(cluster.waitForRecords('orders', [], { ...committed, withinMs: 0 })).rejects.toThrow(
      /it has 1:.*These transactional ids have an open transaction: c\./s,
    )
    await open.commit()
    expect(await keysOf(cluster, committed)).toEqual(['committed', 'open', 'behind'])
  },
)

test('a misspelt isolation level is refused', async () => {
  await using cluster = await start()
  const wrong = { isolationLevel: 'committed' as never }
  const message = 'must be one of "read_uncommitted", "read_committed", not "committed"'
  await expect(cluster.records('orders', wrong)).rejects.toThrow(message)
  await expect(cluster.waitForRecords('orders', [], wrong)).rejects.toThrow(message)
  await expect(expect(cluster).toHaveRecords('orders', [], wrong)).rejects.toThrow(message)
})

test('offsets count once their transaction has committed, and a group need not commit aborted records', async () => {
  await using cluster = await start()
  await cluster.produce('orders', [{ key: 'first' }])
  const last = await openTransaction(cluster, 'shop', 'orders', 'last')
  await cluster.createTopics(['invoices'])
  const billing = await openTransaction(cluster, 'billing', 'invoices', 'first')
  await billing.sendOffsets([{ topic: 'orders', partition: 0, offset: 1 }], 'billing')
  await expect(cluster).toHaveCommitted('billing', 'orders', [null])
  await billing.commit()
  await expect(cluster).toHaveCommitted('billing', 'orders', [1])
  await expect(cluster.waitForGroup('billing', 'orders', { withinMs: 0 })).rejects.toThrow(
    'partition 0 has an open transaction at offset 1',
  )
  await last.abort()
  await cluster.waitForGroup('billing', 'orders')
})

test('advance aborts a transaction that is past its timeout, and later forgets its id', async () => {
  await using cluster = await start()
  const producer = await openTransaction(cluster, 'shop', 'orders', 'late')
  await cluster.produce('orders', [{ key: 'behind' }])
  await cluster.advance({ seconds: 30 })
  expect(await keysOf(cluster, committed)).toEqual([])
  await cluster.advance({ minutes: 1 })
  expect(await keysOf(cluster, committed)).toEqual(['behind'])
  expect(await producer.commit()).toMatchObject({ kind: 'failed', certainty: 'definite' })
  await cluster.advance({ days: 8 })
  expect(await cluster.client().transactions()).toEqual({ kind: 'ok', value: [] })
})

test.for([
  ['InitProducerId', {}],
  ['AddPartitionsToTxn', { topic: 'orders', partition: 0 }],
  ['Produce', {}],
  ['AddOffsetsToTxn', { group: 'billing' }],
  ['TxnOffsetCommit', { group: 'billing', topic: 'orders', partition: 0 }],
  ['EndTxn', {}],
] as const)('a script of %s fails the transaction of one transactional id', async ([api, filter]) => {
  await using cluster = await start()
  const error = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  cluster.respond(api, { error, transactionalId: 'refused', times: Infinity, ...filter })
  const run = (transactionalId: string) =>
    cluster
      .client({ retryBackoffMs: 5, defaultApiTimeoutMs: 5000 })
      .transactionalProducer({ transactionalId, transactionProtocol: 'old' })
      .transaction(async (transaction) => {
        await transaction.send({ topic: 'orders', key: 'k', value: 'v' })
        await transaction.sendOffsets([{ topic: 'orders', partition: 0, offset: 1 }], 'billing')
      })
  expect(await run('other')).toMatchObject({ kind: 'ok' })
  expect(await run('refused')).toMatchObject({ kind: 'failed', error })
})

test('a script of FindCoordinator tells a group from a transactional id of the same name', async () => {
  await using cluster = await start()
  const ofGroup = cluster.respond('FindCoordinator', { delayMs: 0, group: 'shop' })
  const ofId = cluster.respond('FindCoordinator', { delayMs: 0, transactionalId: 'shop' })
  await openTransaction(cluster, 'shop', 'orders', 'k')
  expect([ofGroup.answered, ofId.answered]).toEqual([0, 1])
})

test('a filter by transactional id is refused for requests without one', async () => {
  await using cluster = await start()
  expect(() => cluster.respond('Fetch', { delayMs: 1, transactionalId: 'a' })).toThrow(
    'Fetch requests do not name a transactional id',
  )
})

test('the verifications and markers between brokers are neither counted nor scripted', async () => {
  await using cluster = await startCluster({
    brokers: 2,
    topics: { orders: { partitions: 2 } },
    settings: fewPartitions,
  })
  const script = cluster.respond('WriteTxnMarkers', { closeConnection: true })
  const producer = await openTransaction(cluster, 'shop', 'orders', 'one')
  await producer.send({ topic: 'orders', partition: 1, key: 'two', value: null })
  await producer.commit()
  expect(await keysOf(cluster, committed)).toEqual(['one', 'two'])
  expect([script.answered, cluster.requestCounts.AddPartitionsToTxn]).toEqual([0, undefined])
})
