/** The rows of docs/running/recovery.md about the logs of partitions. `groups-bad-input.slow.test.ts` has that of `__consumer_offsets`. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { storedRecords } from '../../tools/soak/damage/batches.ts'
import { asWritten, FIRST_SEGMENT, type Node, nodesInTests, SLOWLY, valuesIn, valuesOf } from './recovery-steps.ts'

const { startSingle, startNodes, rescue } = nodesInTests()
const ALL = valuesIn(0, 20)
const CORRUPT = expect.stringContaining('CORRUPT_MESSAGE')
const READ_COMMITTED = ['--isolation-level', 'read_committed']
const UNCLEAN = 'samsa topics elect orders --partition 0 --unclean'

async function withOrders(node: Node, ...options: readonly string[]): Promise<Node> {
  await node.succeed(['topics', 'create', 'orders', '--partitions', '1', ...options])
  await node.write(ALL)
  return node
}

async function stateOf(node: Node): Promise<{ leader: number | null; replicas: number[]; inSync: number[] }> {
  return JSON.parse(await node.succeed(['topics', 'show', 'orders', '--json']))
}

/** Two brokers that both have all records. `first` is the preferred leader. */
async function startPair() {
  const [one, two] = await startNodes('broker', 'broker', 'controller')
  await withOrders(one, '--replicas', '2')
  const { replicas, inSync } = await stateOf(one)
  expect(inSync).toHaveLength(2)
  return replicas[0] === 1 ? { first: one, second: two, replicas } : { first: two, second: one, replicas }
}

/** Afterwards, only `first` is in sync. */
async function stoppedPair() {
  const pair = await startPair()
  await pair.second.process.stop()
  await pair.first.process.stop()
  return pair
}

/** It has one record. */
function writeTransaction(node: Node, state: 'open' | 'aborted'): Promise<void> {
  return node.withClient(async (client) => {
    const producer = client.transactionalProducer({ transactionalId: 'shop' })
    await producer.init()
    producer.begin()
    await producer.send({ topic: 'orders', value: state })
    if (state === 'open') return
    await producer.abort()
    const stableEnd = () =>
      client.offsets([{ topic: 'orders', partition: 0 }], 'latest', { isolationLevel: 'read_committed' })
    await expect.poll(stableEnd).toMatchObject({ value: [{ offset: ALL.length + 2 }] })
  })
}

const segmentOf = (node: Node): Buffer => readFileSync(node.files('orders-0', /\.log$/)[0]!)

test('a killed broker recovers by itself', async () => {
  const node = await withOrders(await startSingle())
  await node.process.kill()
  await node.start().ready()
  expect(await node.read()).toEqual(ALL)
})

describe('a damaged replica', () => {
  test('is copied again if another one is in sync, and can then lead again', async () => {
    const { first, second, replicas } = await startPair()
    await first.process.stop()
    first.damage('orders-0', 13)
    await first.start().ready()
    expect(await second.read()).toEqual(ALL)
    await first.logs(/orders-0 is in service again/)
    await expect.poll(async () => (await stateOf(first)).inSync, SLOWLY).toHaveLength(2)
    await first.succeed(['topics', 'elect', 'orders', '--partition', '0'])
    await expect.poll(() => stateOf(first), SLOWLY).toMatchObject({ leader: replicas[0] })
    expect([await first.read(), segmentOf(first)]).toEqual([ALL, segmentOf(second)])
  })

  test('leads until another one is in sync', async () => {
    const { first, second } = await stoppedPair()
    first.damage('orders-0', 13)
    await first.start().ready()
    await expect.poll(() => first.read(), SLOWLY).toEqual([...valuesIn(0, 13), CORRUPT])
    second.start()
    await expect.poll(() => first.read(), SLOWLY).toEqual(ALL)
  })

  test('is repaired by one that is damaged at another offset', async () => {
    const { first, second } = await stoppedPair()
    const intact = segmentOf(first)
    first.damage('orders-0', 13)
    second.damage('orders-0', 5)
    await Promise.all([first.start().ready(), second.start().ready()])
    await expect.poll(() => first.read(), SLOWLY).toEqual(ALL)
    await expect.poll(() => [first, second].map(segmentOf), SLOWLY).toEqual([intact, intact])
  })

  test('keeps what only it has if all lack the same record, and the partition can go on without that', async () => {
    const { first, second } = await stoppedPair()
    for (const offset of [5, 13]) first.damage('orders-0', offset)
    second.damage('orders-0', 5)
    await Promise.all([first.start().ready(), second.start().ready()])
    await expect.poll(() => second.files('orders-0', /\.kept$/), SLOWLY).toHaveLength(1)
    expect(await first.read()).toEqual([...valuesIn(0, 5), CORRUPT])
    expect(valuesOf(await rescue(second.files('orders-0', /\.kept$/)))).toEqual(valuesIn(6, 20))
    await first.succeed(asWritten('samsa topics delete-records orders --partition 0 --below 14'))
    expect(await first.read()).toEqual(valuesIn(14, 20))
    await expect.poll(async () => (await stateOf(first)).inSync, SLOWLY).toHaveLength(2)
  })

  test('without others is read past the damage by a group, and by all once those records are deleted', async () => {
    const node = await withOrders(await startSingle())
    await node.process.stop()
    node.damage('orders-0', 13)
    await node.start().ready()
    expect(await node.read()).toEqual([...valuesIn(0, 13), CORRUPT])
    await node.succeed(asWritten('samsa groups reset billing --topic orders --partition 0 --to 14'))
    const consumed = await node.succeed(['consume', 'orders', '--group', 'billing', '--until-end', '--format', 'json'])
    expect(valuesOf(consumed)).toEqual(valuesIn(14, 20))
    await node.succeed(asWritten('samsa topics delete-records orders --partition 0 --below 14'))
    expect(await node.read()).toEqual(valuesIn(14, 20))
  })

  test('that has lost the outcome of a transaction is read before and after it', async () => {
    const node = await withOrders(await startSingle())
    await writeTransaction(node, 'aborted')
    await node.write(['behind'])
    await node.process.kill()
    node.damage('orders-0', 21)
    node.remove(`orders-0/${FIRST_SEGMENT.replace('log', 'txnindex')}`)
    await node.start().ready()
    await node.logs(/orders-0 cannot be read with read_committed from offset 20 to 20/)
    expect(await node.read(...READ_COMMITTED)).toEqual([...ALL, CORRUPT])
    expect(await node.read(...READ_COMMITTED, '--from', '22')).toEqual(['behind'])
  })

  test('whose whole log is gone leaves the partition without a leader, until an unclean election', async () => {
    const { first, second } = await stoppedPair()
    first.remove('orders-0')
    await Promise.all([first.start().ready(), second.start().ready()])
    await first.logs(/orders-0 has no leader/)
    expect(await stateOf(second)).toMatchObject({ leader: null })
    await second.succeed(asWritten(UNCLEAN))
    expect(await second.read()).toEqual(ALL)
  })
})

test('the open transactions of a damaged partition of __transaction_state are aborted by hand', async () => {
  const node = await withOrders(await startSingle())
  await writeTransaction(node, 'open')
  await node.write(['behind'])
  await node.process.stop()
  node.damage('__transaction_state-0', 0)
  await node.start().ready()
  await node.logs(/__transaction_state-0 cannot be loaded.*remove that directory/)
  await node.process.stop()
  node.remove('__transaction_state-0')
  await node.start().ready()
  expect(await node.read(...READ_COMMITTED)).toEqual(ALL)
  await node.succeed(['transactions', 'abort', '--topic', 'orders', '--partition', '0', '--start-offset', '20'])
  expect(await node.read(...READ_COMMITTED)).toEqual([...ALL, 'behind'])
})

describe('a second broker reads', () => {
  test('the committed records that a follower has truncated', async () => {
    const { first, second } = await startPair()
    await second.process.stop()
    await first.write(valuesIn(20, 25))
    await first.process.stop()
    await second.start().ready()
    await second.succeed(asWritten(UNCLEAN))
    await first.start().logs(/orders-0 loses the committed records from offset 20 to 24/)
    await expect.poll(async () => (await stateOf(second)).inSync, SLOWLY).toHaveLength(2)
    const lines = await rescue(first.files('orders-0', /\.log\.stray$/))
    await second.succeed(asWritten('samsa produce orders --format json --partition 0'), lines)
    expect(await second.read()).toEqual(valuesIn(0, 25))
  })

  test('a stray directory', async () => {
    const node = await withOrders(await startSingle())
    await node.process.stop()
    node.remove('__cluster_metadata-0')
    await node.start().logs(/orders-0 belongs to no known partition; renamed to orders-0\.0-stray/)
    expect(valuesOf(await rescue(node.files('orders-0.0-stray', /\.log$/)))).toEqual(ALL)
  })

  test('the segments of a compacted log, which have gaps', async () => {
    const settings = ['cleanup.policy=compact', 'internal.segment.bytes=500'].flatMap((each) => ['--set', each])
    const node = await withOrders(await startSingle('data', { 'log.cleaner.backoff.ms': '100' }), ...settings)
    await expect.poll(() => node.read(), SLOWLY).not.toContain(ALL[0])
    await node.process.stop()
    const stored = [...storedRecords(join(node.directory, 'orders-0')).values()].map(({ value }) => value)
    expect(valuesOf(await rescue(node.files('orders-0', /\.log$/)))).toEqual(stored)
  })

  test('stray segments', async () => {
    const node = await withOrders(await startSingle(), '--set', 'internal.segment.bytes=500')
    await node.process.kill()
    node.remove('recovery-point-offset-checkpoint')
    node.remove(`orders-0/${FIRST_SEGMENT.replace('0.', '6.')}`)
    await node.start().ready()
    expect(valuesOf(await rescue(node.files('orders-0', /\.log\.stray$/)))).toEqual(valuesIn(12, 20))
  })
})
