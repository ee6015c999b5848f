import { expect, test } from 'vitest'
import { readSetup, written } from './read-setup.ts'

const TOPIC = { brokers: 4, partitions: 10, replicas: 3, rate: 2000, recordSize: 500 }

test('a size limit decides how long a consumer may be down, and the disk levels off', async () => {
  const { text } = await readSetup({
    ...TOPIC,
    diskSize: 100e9,
    topicSet: { 'retention.bytes': '3600000000', 'segment.bytes': '400000000' },
  })
  expect(text).toContain('2000 records/s × 500 B = 1 MB/s, or 100 kB/s in each of 10 partitions')
  expect(text).toContain(
    'may be down for 10 h 00 min before retention can overtake it (retention.bytes of 3.6 GB ÷ 100 kB/s).',
  )
  expect(text).toContain(
    'up to 8 replicas × (3.6 GB retained + a segment of 400 MB) = 32 GB. That is 32% of its 100 GB.',
  )
})

test("a disk is full before a week's retention ends", async () => {
  const { text } = await readSetup({ ...TOPIC, diskSize: 207.36e9 })
  expect(text).toContain('may be down for 7 days before retention can overtake it (retention.ms).')
  expect(text).toContain('FULL after 207 GB ÷ (8 replicas × 100 kB/s) = 3 days.')
})

test("without retention, the offsets expire and the smaller of Strimzi's volumes may get the replica and fill", async () => {
  const storage = { type: 'jbod', volumes: ['6G', '1200M'].map((size) => ({ type: 'persistent-claim', size })) }
  const spec = { kafka: { replicas: 1, storage, config: { 'log.retention.ms': -1 } }, zookeeper: {} }
  const config = written({
    'kafka.json': JSON.stringify({ apiVersion: 'kafka.strimzi.io/v1beta2', kind: 'Kafka', spec }),
  })
  const { text } = await readSetup({ config, rate: 2000, recordSize: 500 })
  expect(text).toContain(
    'retention never overtakes one. If all of its group are down for 7 days, their offsets expire.',
  )
  expect(text).toContain('= 86.4 GB a day. Its disk is FULL after 1.2 GB ÷ (1 replica × 1 MB/s) = 20 min 00 s.')
})

test.for([
  ['aaaabc', 3, 12],
  ['aabbcc', 3, 6],
  ['aaab', 3, 12],
  ['aaaabc', 2, 8],
] as const)('in the racks %s, %i replicas of 12 partitions put %i on one broker', async ([racks, replicas, most]) => {
  const { text } = await readSetup({ brokerRacks: [...racks], partitions: 12, replicas, rate: 1, recordSize: 1 })
  expect(text).toContain(`the fullest broker keeps up to ${most} replicas`)
})

test('the replicas of an existing topic count where they are, unless an option changes them', async () => {
  const rows = ['1,2', '1,3', '1,4'].map(
    (ids, at) => `Topic: o Partition: ${at} Leader: 1 Replicas: ${ids} Isr: ${ids}`,
  )
  const config = written({
    'topics.txt': ['Topic: o PartitionCount: 3 ReplicationFactor: 2 Configs:', ...rows].join('\n'),
  })
  const flags = { config, brokers: 6, rate: 1, recordSize: 1 }
  expect((await readSetup(flags)).text).toContain('keeps up to 3 replicas')
  expect((await readSetup({ ...flags, replicas: 3 })).text).toContain('keeps up to 2 replicas')
})

test('a rate without a size is refused', async () => {
  await expect(readSetup({ rate: 1 })).rejects.toThrow('need both --rate and --record-size')
})
