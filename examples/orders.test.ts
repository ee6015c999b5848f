/** Tests an application with scripted errors. A real application would be in its own files, and could use any Kafka client. */

import 'samsa/vitest'
import { type Client, type Cluster, startCluster } from 'samsa'
import { afterAll, beforeAll, expect, test } from 'vitest'

/** The application: it places orders, and returns whether that succeeded. */
function openShop(client: Client) {
  const producer = client.producer({ deliveryTimeoutMs: 5_000 })
  return {
    place: async (id: string, total: number): Promise<boolean> => {
      const outcome = await producer.send({ topic: 'orders', key: id, value: { total } })
      return outcome.kind === 'acknowledged'
    },
  }
}

let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: { partitions: 1 } } })
})
afterAll(() => cluster.close())

test('an order is placed once although the leader changes', async () => {
  const shop = openShop(cluster.client({ clientId: 'shop' }))
  expect(await shop.place('o-1', 30)).toBe(true)
  cluster.respond('Produce', { error: 'NOT_LEADER_OR_FOLLOWER', times: 2 })
  expect(await shop.place('o-2', 12)).toBe(true)
  await expect(cluster).toHaveRecords('orders', [
    { key: 'o-1', value: { total: 30 } },
    { key: 'o-2', value: { total: 12 } },
  ])
})

test('a refused order is reported as failed', async () => {
  const shop = openShop(cluster.client({ clientId: 'unlucky' }))
  cluster.respond('Produce', { error: 'TOPIC_AUTHORIZATION_FAILED', clientId: 'unlucky' })
  expect(await shop.place('o-3', 5)).toBe(false)
  await expect(cluster).not.toHaveRecords('orders', [{ key: 'o-3' }])
})
