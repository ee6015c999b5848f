/** Tests a service that reads as a consumer group while one of its instances crashes. */

import 'samsa/vitest'
import { type Client, type Cluster, startCluster } from 'samsa'
import { afterAll, beforeAll, expect, test } from 'vitest'

/** The application: each instance bills the orders of its partitions, and then commits them. */
function openBilling(client: Client, billed: string[]) {
  const member = client.groupConsumer({ groupId: 'billing', topics: ['orders'], sessionTimeoutMs: 6_000 })
  let isOpen = true
  const work = async (): Promise<void> => {
    while (isOpen) {
      const outcome = await member.poll(100)
      if (outcome.kind === 'failed') return
      if (outcome.kind !== 'records' || outcome.records.length === 0) continue
      billed.push(...outcome.records.map(({ key }) => new TextDecoder().decode(key!)))
      await member.commit()
    }
  }
  const working = work()
  return {
    get partitions() {
      return member.assignment.length
    },
    /** Stops without leaving the group, like a process that is killed. */
    die: async () => {
      isOpen = false
      member.close()
      await working
    },
  }
}

let cluster: Cluster

beforeAll(async () => {
  const settings = { 'group.min.session.timeout.ms': '1000' }
  cluster = await startCluster({ topics: { orders: { partitions: 2 } }, settings })
})
afterAll(() => cluster.close())

test('every order is billed although an instance crashes', { timeout: 30_000 }, async () => {
  const billed: string[] = []
  const first = openBilling(cluster.client({ clientId: 'billing-1' }), billed)
  const second = openBilling(cluster.client({ clientId: 'billing-2' }), billed)
  await expect.poll(() => [first.partitions, second.partitions], { timeout: 10_000 }).toEqual([1, 1])
  await cluster.produce('orders', [
    { key: 'o-1', value: '30', partition: 0 },
    { key: 'o-2', value: '12', partition: 1 },
  ])
  await expect(cluster).toHaveCommitted('billing', 'orders', [1, 1], { withinMs: 5_000 })

  await second.die()
  await cluster.produce('orders', [
    { key: 'o-3', value: '5', partition: 0 },
    { key: 'o-4', value: '8', partition: 1 },
  ])
  await expect(cluster).toHaveCommitted('billing', 'orders', [2, 2], { withinMs: 15_000 })
  expect(billed.sort()).toEqual(['o-1', 'o-2', 'o-3', 'o-4'])
  await first.die()
})
