import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { type StartProcessorOptions, startProcessor } from '../../../../src/cluster/start-processor.ts'
import type { Process } from '../../../../src/services/streams/process.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await startCluster({ topics: ['in', 'out'] })
  await produce(2)
})
afterEach(() => cluster.close())

const count: Process<number> = (_record, { table, emit }) => {
  table.set('count', (table.get('count') ?? 0) + 1)
  emit({ topic: 'out', value: String(table.get('count')) })
}
const produce = (length: number) =>
  cluster.produce(
    'in',
    Array.from({ length }, () => ({ value: '' })),
  )
const start = (options: Partial<StartProcessorOptions<number>> = {}) =>
  startProcessor({ bootstrap: cluster.bootstrap, applicationId: 'app', input: 'in', process: count, ...options })

async function countAll(options: Partial<StartProcessorOptions<number>> = {}): Promise<number | undefined> {
  const processor = start(options)
  await cluster.waitForGroup('app', 'in', { withinMs: 30_000 })
  const counted = processor.table(0)?.get('count')
  await processor.stop()
  return counted
}

test.for(['classic', 'consumer'] as const)(
  'no record counts twice when the offsets of a %s group are lost',
  async (protocol) => {
    await countAll({ consumer: { protocol } })
    expect((await cluster.client().deleteGroup('app')).kind).toBe('ok')
    await produce(1)
    expect(await countAll({ consumer: { protocol } })).toBe(3)
    const sources = (await cluster.records('out')).map(({ headers }) => Buffer.from(headers[0]!.value!).toString())
    expect(sources).toEqual(['in:0:0:0', 'in:0:1:0', 'in:0:2:0'])
  },
)

test('a function that throws stops the processor and leaves no trace of its batch', async () => {
  const process: Process<number> = (record, context) => {
    count(record, context)
    if (record.offset === 1) throw new Error('bad order')
  }
  await expect(start({ process }).done).rejects.toThrow('process failed at offset 1 of in-0: bad order')
  expect(await countAll()).toBe(2)
  expect(await cluster.records('out')).toHaveLength(2)
})

test.for<[string, Process<number>]>([
  ['must be synchronous', async () => undefined],
  ['cannot hold NaN', (_, { table }) => table.set('a', Number.NaN)],
  ['cannot hold undefined', (_, { table }) => table.set('a', undefined as never)],
  ['key must be a string', ({ value }, { table }) => table.set(value as never, 1)],
  ['emit takes a record', (_, { emit }) => emit('out' as never)],
  ['more than maxRequestBytes', (_, { table }) => table.set('a'.repeat(1 << 20), 1)],
])('a faulty function fails with: %s', async ([message, process]) => {
  await expect(start({ process }).done).rejects.toThrow(message)
})

test('a deleted changelog is reported, and deleting the group rebuilds it', async () => {
  await countAll()
  await cluster.client().deleteTopics(['app-in-changelog'])
  await expect(start().done).rejects.toMatchObject({ code: 'STATE_LOST' })
  await cluster.client().deleteGroup('app')
  expect(await countAll()).toBe(2)
})

test.for([
  [2, 'partition count'],
  [1, 'cleanup.policy=delete'],
] as const)('an unsuitable changelog is rejected: %s, %s', async ([partitions, message]) => {
  await cluster.createTopics({ 'app-in-changelog': { partitions } })
  await expect(start().done).rejects.toThrow(message)
})

test('restarts are reported and bounded', async () => {
  const events: string[] = []
  const processor = start({ input: 'missing', restartsMax: 2, onEvent: ({ kind }) => events.push(kind) })
  await expect(processor.done).rejects.toThrow('there is no such topic')
  expect(events).toEqual(['restarting', 'restarting'])
})

test('invalid options are named', () => {
  expect(() => start({ bootstrap: [] })).toThrow('needs bootstrap')
  expect(() => start({ bootstrap: ['127.0.0.1'] })).toThrow('HOST:PORT')
  expect(() => start({ applicationId: 'my app' })).toThrow('applicationId')
  expect(() => start({ process: undefined as never })).toThrow('process function')
  expect(() => start({ consumer: { startAt: 'latest' } as never })).toThrow('consumer.startAt')
  expect(() => start({ changelogConfigs: { 'cleanup.policy': 'delete' } })).toThrow('compact')
})
