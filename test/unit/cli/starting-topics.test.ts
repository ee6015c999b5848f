import { expect, onTestFinished, test } from 'vitest'
import { createStartingTopics } from '../../../src/cli/broker/starting-topics.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

test('another failure does not end the wait for brokers', async () => {
  const cluster = await startCluster()
  onTestFinished(() => cluster.close())
  for (const error of ['UNKNOWN_SERVER_ERROR', 'INVALID_REPLICATION_FACTOR'] as const)
    cluster.respond('CreateTopics', { error, times: 1 })
  const [host = '', port] = String(cluster.bootstrap).split(':')
  const start = { bootstrap: [{ host, port: Number(port) }], topics: { orders: {} }, areBrokersToCome: true }
  await expect(createStartingTopics({ ...start, asked: new Promise(() => undefined) })).resolves.toBeUndefined()
})
