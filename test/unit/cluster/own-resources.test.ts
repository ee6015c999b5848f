import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import { OwnResources } from '../../../src/cluster/topics/own-resources.ts'

async function open() {
  const cluster = await startCluster({ topics: ['theirs'] })
  onTestFinished(() => cluster.close())
  const own = new OwnResources(cluster.client({ retryBackoffMs: 1, reconnectBackoffMs: 1 }))
  return { cluster, own, topics: async () => (await cluster.topics()).map(({ name }) => name) }
}

const forever = () => Infinity

test('a topic that existed before is not removed', async () => {
  const { own, topics } = await open()
  expect(await own.createTopic({ name: 'theirs' })).toMatchObject({ error: 'TOPIC_ALREADY_EXISTS' })
  expect(await own.createTopic({ name: 'ours' })).toBeUndefined()
  expect(await own.remove(forever)).toEqual([])
  await expect.poll(topics).toEqual(['theirs'])
})

test('a topic is removed even if the response to its creation was lost, and its deletion fails at first', async () => {
  const { cluster, own, topics } = await open()
  cluster.respond('CreateTopics', { closeConnection: true, carriedOut: true })
  expect(await own.createTopic({ name: 'ours' })).toBeUndefined()
  await expect.poll(topics).toContain('ours')
  cluster.respond('DeleteTopics', { error: 'REQUEST_TIMED_OUT' })
  own.claim('topic', 'never-created')
  expect(await own.remove(forever)).toEqual([])
  await expect.poll(topics).toEqual(['theirs'])
})

test.for([
  ['TOPIC_AUTHORIZATION_FAILED', Infinity],
  ['REQUEST_TIMED_OUT', 0],
] as const)('a topic whose deletion keeps failing with %s is reported once', async ([error, patienceMs]) => {
  const { cluster, own } = await open()
  await own.createTopic({ name: 'ours' })
  cluster.respond('DeleteTopics', { error, times: Infinity })
  expect(await own.remove(() => patienceMs)).toMatchObject([{ kind: 'topic', name: 'ours', error }])
  expect(await own.remove(forever)).toEqual([])
})
