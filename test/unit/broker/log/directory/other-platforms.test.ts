import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../../src/properties/fixtures/broker-cluster.ts'
import { appendAll } from '../../../../../src/properties/fixtures/log-fixture.ts'

const windows = { ignoresCase: true, ignoresDirectorySyncs: true }
const onWindows = (settings = {}) => BrokerCluster.start({ brokers: 1, diskOf: () => windows, settings })
const create = (cluster: BrokerCluster, ...names: string[]) =>
  cluster.run(cluster.client.createTopics(names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))))
const halts = ({ lines }: BrokerCluster) => lines.filter((line) => line.includes('halted'))

describe('topics whose names differ only in case', () => {
  it('are legal on a disk that tells them apart', async () => {
    const cluster = await BrokerCluster.start({ brokers: 1 })
    expect(await create(cluster, 'orders', 'Orders')).toMatchObject([{ kind: 'created' }, { kind: 'created' }])
  })

  it('are refused on a disk that does not, with the name of the first', async () => {
    const cluster = await onWindows()
    await create(cluster, 'orders', 'a.b')
    const refused = (first: string) => ({
      error: 'INVALID_TOPIC_EXCEPTION',
      message: expect.stringContaining(`'${first}'`),
    })
    expect(
      await create(cluster, 'Orders', 'A_b', 'NEW', 'new', '__Consumer_Offsets', '__CLUSTER_METADATA'),
    ).toMatchObject([
      refused('orders'),
      { kind: 'created' },
      { kind: 'created' },
      refused('NEW'),
      refused('__consumer_offsets'),
      refused('__cluster_metadata'),
    ])
  })

  it('do not inherit the directory of a log that a full disk left unfinished', async () => {
    const cluster = await onWindows()
    cluster.machines.node(1).disk.injector = ({ kind, path }) =>
      kind === 'create' && path.startsWith('Orders-0/') ? { kind: 'full' } : undefined
    await create(cluster, 'Orders')
    await cluster.run(cluster.client.deleteTopics(['Orders']))
    await cluster.pass(5000)
    await cluster.create('orders', 1)
    await cluster.run(cluster.client.producer().send({ topic: 'orders', value: 'placed' }))
    cluster.end(1, 'kill')
    await cluster.restart(1)
    expect(cluster.partition(1)?.log.endOffset).toBe(1)
  })

  it('never share a directory if only the broker has such a disk', async () => {
    const cluster = await BrokerCluster.start({
      brokers: 2,
      settings: { 'controller.quorum.voters': '1@node-1:9093' },
      settingsOf: (id) => (id === 2 ? { 'process.roles': 'broker' } : {}),
      diskOf: (id) => (id === 2 ? windows : {}),
    })
    const ends = () => ['orders', 'Orders'].map((topic) => cluster.partition(2, topic)?.log.endOffset)
    await cluster.create('orders', 2)
    await cluster.run(cluster.client.producer().send({ topic: 'orders', value: 'placed' }))
    await cluster.create('Orders', 2)
    expect(ends()).toEqual([1, undefined])
    expect(cluster.lines).toContainEqual(expect.stringMatching(/^2 error Orders-0 has no log.*belongs to orders-0/))
    cluster.end(2, 'kill')
    await cluster.restart(2)
    expect(ends()).toEqual([1, undefined])
    await cluster.run(cluster.client.deleteTopics(['orders']))
    await cluster.pass(1000)
    expect(ends()).toEqual([undefined, 0])
  })
})

describe('a name that another program holds', () => {
  const hold = ({ machines }: BrokerCluster, path: string, ms: number) =>
    machines.node(1).disk.heldUntilUs.set(path, machines.loop.nowUs + ms * 1000)

  it.each([
    [5000, []],
    [15_000, [expect.stringContaining('virus scanners')]],
  ])('for %i ms stops the broker only beyond the limit', async (ms, expected) => {
    const cluster = await onWindows()
    await cluster.create('orders', 1)
    hold(cluster, 'orders-0/leader-epoch-checkpoint.tmp', ms)
    const { log } = cluster.partition(1)!
    appendAll(log, [{}])
    log.flush()
    await cluster.pass(20_000)
    expect(halts(cluster)).toEqual(expected)
    expect(log.flushedEnd).toBe(1 - expected.length)
  })

  it('delays the removal of a log, while the broker goes on serving', async () => {
    const cluster = await onWindows({ 'log.segment.delete.delay.ms': '2000' })
    const left = () =>
      cluster.machines
        .node(1)
        .disk.directories()
        .filter((name) => name.startsWith('orders'))
    await cluster.create('orders', 1)
    hold(cluster, 'orders-0', 15_000)
    await cluster.run(cluster.client.deleteTopics(['orders']))
    await cluster.create('clicks', 1)
    expect(left()).toEqual(['orders-0'])
    await cluster.until('it is renamed', () => left()[0] !== 'orders-0')
    hold(cluster, left()[0]!, 15_000)
    await cluster.until('it is gone', () => left().length === 0)
    expect(halts(cluster)).toEqual([])
  })
})

it.each(['.DS_Store', 'lost+found', 'desktop.ini'])('a directory with only %s counts as empty', async (name) => {
  const cluster = new BrokerCluster({ brokers: 1 })
  cluster.machines.node(1).disk.tree.makeDirectory(name)
  await expect(cluster.restart(1)).resolves.toBeUndefined()
})

it('a clean stop of 100 logs takes the time of fewer than 100 syncs', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1, diskOf: () => ({ syncMinUs: 10_000, syncMeanUs: 10_000 }) })
  await cluster.run(cluster.client.createTopics([{ name: 'orders', numPartitions: 100, replicationFactor: 1 }]))
  await cluster.until('all logs exist', () => cluster.partition(1, 'orders', 99) !== undefined)
  await cluster.run(cluster.broker(1).leave())
  const { loop } = cluster.machines
  const beganUs = loop.nowUs
  await cluster.run(cluster.broker(1).stop())
  expect((loop.nowUs - beganUs) / 10_000).toBeLessThan(100)
})
