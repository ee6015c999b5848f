import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import { fewPartitions, openTransaction } from '../../support/transactions.ts'

test('expire removes the members and aborts the transactions that it names, or else all', async () => {
  await using cluster = await startCluster({ topics: ['orders'], settings: fewPartitions })
  expect(await cluster.expire()).toEqual({ members: [], transactionalIds: [] })
  // Like dead processes, the members never learn that they were removed.
  cluster.respond('Heartbeat', { hold: true, times: Infinity })
  for (const name of ['billing', 'shipping']) {
    const member = cluster.client({ clientId: name }).groupConsumer({ groupId: name, topics: ['orders'] })
    while ((await member.poll(1000)).kind !== 'assigned');
    await openTransaction(cluster, `${name}-1`, 'orders', name)
  }
  await cluster.produce('orders', [{ key: 'behind' }])
  expect((await cluster.expire({ group: 'billing', clientId: 'shipping' })).members).toEqual([])
  expect(await cluster.expire({ group: 'billing' })).toMatchObject({
    members: [{ group: 'billing' }],
    transactionalIds: [],
  })
  expect(await cluster.expire({ transactionalIdPrefix: 'bill' })).toEqual({
    members: [],
    transactionalIds: ['billing-1'],
  })
  expect(await cluster.expire()).toMatchObject({ members: [{ group: 'shipping' }], transactionalIds: ['shipping-1'] })
  expect(await cluster.groups()).toMatchObject([{ members: [] }, { members: [] }])
  await cluster.waitForRecords('orders', [{ key: 'behind' }], { isolationLevel: 'read_committed', withinMs: 0 })
})
