/** The routes of topics and their records. */

import type { Cluster } from '../../../cluster/cluster.ts'
import { suggestTopic } from '../../../cluster/topics/suggest-topic.ts'
import { integer, listOf, mapOf, object, oneOf } from '../../../world/checks.ts'
import { limits } from '../limits.ts'
import { Refusal } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { int32, shortText, titled } from '../schema.ts'
import { brokerId, partition, topic, withinMs } from './fields.ts'
import { decoded, encoded, encoding, expectedRecord, newRecord, storedRecord } from './records.ts'

const isolationLevel = titled('IsolationLevel', oneOf('read_uncommitted', 'read_committed'))
const placed = titled(
  'Partition',
  object({ partition, leader: int32(-1), replicas: listOf(brokerId), isr: listOf(brokerId) }),
)
const topicOptions = titled(
  'TopicOptions',
  object(
    {},
    {
      partitions: integer(1, limits.partitions),
      replicationFactor: integer(1, 9),
      configs: mapOf(shortText, shortText),
    },
  ),
)

export const topicRoutes: readonly Route[] = [
  route(
    'GET /v1/topics',
    {
      id: 'topics',
      summary: 'Lists the topics, with their leaders and replicas.',
      result: listOf(titled('Topic', object({ name: topic, partitions: listOf(placed) }))),
    },
    ({ cluster }) => cluster.topics(),
  ),
  route(
    'POST /v1/topics',
    {
      id: 'createTopics',
      summary: 'Creates the topics that are missing.',
      body: object({ topics: mapOf(topicOptions, topic) }),
    },
    async ({ cluster }, { topics }) => {
      const counts = new Map(Object.entries(topics).map(([name, { partitions = 1 }]) => [name, partitions]))
      for (const { name, partitions } of await cluster.topics()) counts.set(name, partitions.length)
      if ([...counts.values()].reduce((sum, each) => sum + each, 0) > limits.partitions) {
        throw new Refusal(409, `the cluster would have more than ${limits.partitions} partitions; create fewer`)
      }
      await cluster.createTopics(topics)
    },
  ),
  route(
    'GET /v1/topics/{topic}/records',
    {
      id: 'records',
      summary: 'Reads a whole topic, ordered by partition and offset.',
      path: { topic },
      query: { isolationLevel, encoding },
      result: listOf(storedRecord),
    },
    async ({ cluster }, { topic, encoding, ...options }) => {
      await checkTopic(cluster, topic)
      checkSize(cluster, topic)
      return encoded(await cluster.records(topic, options), encoding)
    },
  ),
  route(
    'POST /v1/topics/{topic}/records',
    {
      id: 'produce',
      summary: 'Appends records, and creates the topic if it is missing.',
      path: { topic },
      body: object({ records: listOf(newRecord, limits.records) }, { encoding }),
    },
    async ({ cluster }, { topic, records, encoding }) => {
      const all = decoded(records, encoding)
      // A producer would wait for a missing partition until its timeout. So the topic is created first, and then checked.
      await cluster.produce(topic, [])
      const partitions = await checkTopic(cluster, topic)
      const stray = all.find(({ partition = 0 }) => partition >= partitions)
      if (stray !== undefined)
        throw new Refusal(400, `${topic} has the partitions 0 to ${partitions - 1}, not ${stray.partition}`)
      await cluster.produce(topic, all)
    },
  ),
  route(
    'POST /v1/wait/records',
    {
      id: 'waitForRecords',
      summary: 'Waits until a topic has these records and no others. Only the given fields are compared.',
      body: object(
        { topic, records: listOf(expectedRecord, limits.expectedRecords) },
        { encoding, isolationLevel, withinMs },
      ),
    },
    ({ cluster }, { topic, records, encoding, ...options }) => {
      checkSize(cluster, topic)
      return cluster.waitForRecords(topic, decoded(records, encoding), options)
    },
  ),
]

/** Returns its number of partitions. @throws {Refusal} if it does not exist */
export async function checkTopic(cluster: Cluster, name: string): Promise<number> {
  const found = (await cluster.topics()).find((each) => each.name === name)
  if (found === undefined) throw new Refusal(404, `there is no topic ${name}${suggestTopic(cluster, name)}`)
  return found.partitions.length
}

/** @throws {Refusal} if the topic is too large to be read into memory */
export function checkSize({ brokers }: Cluster, name: string): void {
  const replicas = brokers.flatMap(({ monitored }) => [...(monitored?.partitions.all() ?? [])])
  const logs = replicas.filter((each) => each.topic === name && each.isLeader).map(({ log }) => log)
  const offsets = logs.reduce((sum, log) => sum + log.endOffset - log.startOffset, 0)
  const bytes = logs.flatMap(({ segments }) => segments).reduce((sum, segment) => sum + segment.bytes, 0)
  if (offsets <= limits.topicOffsets && bytes <= limits.recordBytes) return
  throw new Refusal(
    409,
    `${name} has more than ${limits.topicOffsets} records or ${limits.recordBytes} bytes; read it with a Kafka client`,
  )
}
