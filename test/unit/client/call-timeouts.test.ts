import { expect, test } from 'vitest'
import type { Client } from '../../../src/client/client.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

const orders = { topic: 'orders', partition: 0 }

test.each<[string, (client: Client) => Promise<unknown>]>([
  ['a connection', (client) => client.describeTopics()],
  ['a coordinator', (client) => client.committedOffsets('billing')],
  ['the leader of an offset', (client) => client.offsets([orders], 'latest')],
  ['the leader of records to delete', (client) => client.deleteRecords(orders)],
])('a call that waits for %s ends at its timeout if the network drops everything', async (_, call) => {
  const cluster = new ScriptedCluster()
  cluster.machines.network.partition(100, 1, 'aToB', 500_000_000)
  const outcome = await cluster.until(call(cluster.client({ defaultApiTimeoutMs: 2000 })))
  expect(outcome).toMatchObject({ error: 'API_TIMED_OUT', certainty: 'definite' })
  expect(cluster.nowMs).toBe(2000)
})
