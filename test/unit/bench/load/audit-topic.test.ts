import { afterAll, beforeAll, expect, test } from 'vitest'
import { auditTopic } from '../../../../src/bench/load/audit-topic.ts'
import type { AuditJob } from '../../../../src/bench/load/load-jobs.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { createRealWorld } from '../../../../src/real/world.ts'

const values = ['a', 'b'].map((letter) => Buffer.from(letter.repeat(500)))
const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
let cluster: Awaited<ReturnType<typeof startCluster>>

beforeAll(async () => {
  cluster = await startCluster({ topics: { plain: {}, tiny: {}, zipped: { configs: { 'compression.type': 'gzip' } } } })
  for (const topic of ['plain', 'zipped'])
    await cluster.produce(
      topic,
      [0, 0, 1].map((index) => ({ value: values[index]! })),
    )
  await cluster.produce('tiny', [{ value: 'x' }])
})
afterAll(() => Promise.all([cluster.close(), world.close()]))

function audit(topic: string, claim: Partial<AuditJob>, given = values) {
  const leaders = [{ host: '127.0.0.1', port: Number(cluster.clientConfig().kafkajs.brokers[0]!.split(':')[1]) }]
  const job = { kind: 'audit', leaders, topic, acks: -1, records: 3, recordBytes: 500, codec: 'none' } as const
  return auditTopic(world, { ...job, ...claim }, given)
}

test('a true claim passes in any order, and the stored sizes are reported', async () => {
  const { tally, plainBytes } = await audit('zipped', { codec: 'gzip' })
  expect(tally.records).toBe(3)
  expect(plainBytes).toBeGreaterThan(1_500)
  expect(tally.bytes).toBeLessThan(500)
})

test('missing, extra and changed records are found', async () => {
  for (const records of [2, 4]) await expect(audit('plain', { records })).rejects.toThrow('the broker has 3')
  await expect(audit('zipped', { codec: 'gzip' }, values.toReversed())).rejects.toThrow('other values')
})

test('another codec is found, but a batch that does not shrink may stay uncompressed', async () => {
  await expect(audit('plain', { codec: 'gzip' })).rejects.toThrow('none instead of gzip')
  await expect(audit('zipped', { codec: 'lz4' })).rejects.toThrow('gzip instead of lz4')
  expect((await audit('tiny', { codec: 'gzip', records: 1 }, [Buffer.from('x')])).tally.records).toBe(1)
})
