import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { Changelog } from '../../../../src/services/streams/changelog.ts'
import { streamRules } from '../../../../src/services/streams/rules.ts'

let cluster: Cluster
beforeEach(async () => {
  cluster = await startCluster({ topics: ['state', 'out'] })
})
afterEach(() => cluster.close())

function restore(topic = 'state'): Promise<Changelog> {
  const client = cluster.client()
  return Changelog.restore({ client, producer: client.producer(), rules: streamRules }, { topic, partition: 0 })
}
const changes = (rows: Record<string, string | undefined>) => new Map(Object.entries(rows))
const stateOf = ({ rows, inputOffset }: Changelog) => [
  Object.fromEntries([...rows].map(([key, { json }]) => [key, json])),
  inputOffset,
]

/** The keys that compaction would keep. */
async function liveKeys(): Promise<string[]> {
  const last = new Map((await cluster.records('state')).map(({ key, value }) => [Buffer.from(key!).toString(), value]))
  return [...last.keys()].filter((key) => last.get(key) !== null)
}

test('the next owner restores the rows and the input offset', async () => {
  const first = await restore()
  await first.commit(changes({ a: '1', b: '2', '"한\ud800': 'null' }), 3)
  await first.commit(changes({ a: '[4]', b: undefined }), 5)
  expect(stateOf(await restore())).toEqual([{ a: '[4]', '"한\ud800': 'null' }, 5])
})

test.for([
  ['rows', { a: '2', b: '2' }],
  ['deletions', { a: undefined }],
  ['checkpoints', {}],
] as const)("a zombie's %s never count, even after a later checkpoint", async ([, stale]) => {
  const zombie = await restore()
  await zombie.commit(changes({ a: '1' }), 1)
  await (await restore()).commit(changes({ a: '5' }), 5)
  await expect(zombie.commit(changes(stale), 2)).rejects.toMatchObject({ code: 'FENCED' })
  const next = await restore()
  expect(stateOf(next)).toEqual([{ a: '5' }, 5])
  await next.commit(changes({ c: '6' }), 6)
  expect(stateOf(await restore())).toEqual([{ a: '5', c: '6' }, 6])
})

const result = (value: string, inputOffset: number) => ({
  output: [{ topic: 'out', key: 'count', value }],
  changes: changes({ count: value }),
  inputOffset,
})
const outputs = async () => (await cluster.records('out')).map(({ value }) => Buffer.from(value!).toString())

test.for([0, 1])(
  "a zombie's output never follows that of a later owner, with %i owners in between",
  async (between) => {
    const zombie = await restore()
    if (between > 0) await restore()
    const owner = await restore()
    for (const count of [1, 2]) await owner.write(result(`${count}`, count))
    await expect(zombie.write(result('1', 1))).rejects.toMatchObject({ code: 'INVALID_PRODUCER_EPOCH' })
    expect(await outputs()).toEqual(['1', '2'])
  },
)

test('a checkpoint without a producer id is restored, and the owners after it are fenced', async () => {
  await cluster.produce('state', [
    { key: '["fence"]', value: '[]' },
    { key: '["row",0,1,"count"]', value: '[1]' },
    { key: '["checkpoint",0,1]', value: '[2,1]' },
  ])
  const zombie = await restore()
  expect(stateOf(zombie)).toEqual([{ count: '1' }, 1])
  await (await restore()).write(result('3', 3))
  await expect(zombie.write(result('2', 2))).rejects.toMatchObject({ code: 'INVALID_PRODUCER_EPOCH' })
})

test('a copy of a changelog does not share its producer id', async () => {
  const original = await restore()
  await cluster.produce(
    'copy',
    (await cluster.records('state')).map(({ key, value }) => ({ key, value })),
  )
  await (await restore('copy')).write(result('1', 1))
  await original.write(result('2', 2))
  expect(await outputs()).toEqual(['1', '2'])
})

test('old versions, deletions and checkpoints get tombstones, also from later owners', async () => {
  let changelog = await restore()
  for (let offset = 1; offset <= 12; offset++) {
    if (offset % 4 === 0) changelog = await restore()
    await changelog.commit(changes({ sum: String(offset), [offset]: '0', [offset - 1]: undefined }), offset)
  }
  for (const offset of [13, 14]) await changelog.commit(changes({}), offset)
  expect((await liveKeys()).map((key) => JSON.parse(key)[0])).toEqual([
    'fence',
    'row',
    'row',
    'checkpoint',
    'checkpoint',
  ])
})

test('a missing row fails the restore', async () => {
  await (await restore()).commit(changes({ a: '1' }), 1)
  await cluster.produce('state', [{ key: (await liveKeys()).find((key) => key.startsWith('["row"'))!, value: null }])
  await expect(restore()).rejects.toMatchObject({ code: 'CHECKSUM_MISMATCH' })
})

test.for([
  ['order', '[]'],
  ['["row",0,1,"a"]', '{'],
  ['["checkpoint",0,-1]', '[0,0]'],
])('the foreign record %s fails the restore', async ([key, value]) => {
  await cluster.produce('state', [{ key: key!, value: value! }])
  await expect(restore()).rejects.toMatchObject({ code: 'INVALID_CHANGELOG' })
})
