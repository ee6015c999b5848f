import { describe, expect, it } from 'vitest'
import { formatDirectory, randomUuid } from '../../../../src/broker/format.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'

const settings = { 'initial.broker.registration.timeout.ms': '600000' }
const hasOrders = (cluster: BrokerCluster, ids = cluster.ids) =>
  ids.every((id) => cluster.broker(id)?.image.topic('orders') !== undefined)

/** Nodes 1 and 2 commit a topic without node 3. Then all are down. */
async function committedByTwo(options = {}): Promise<BrokerCluster> {
  const cluster = await BrokerCluster.start({ settings, ...options })
  cluster.end(3, 'kill')
  await cluster.pass(3000)
  await cluster.run(cluster.client.createTopics([{ name: 'orders', numPartitions: 1, replicationFactor: 2 }]))
  await cluster.until('the topic exists', () => hasOrders(cluster, [1, 2]))
  for (const id of [1, 2]) cluster.end(id, 'kill')
  return cluster
}

async function expectNoLeaderAmong(cluster: BrokerCluster, ...ids: number[]): Promise<void> {
  cluster.events.length = 0
  for (const id of ids) void cluster.launch(id)
  await cluster.pass(6000)
  expect(cluster.events.filter(({ event }) => event.type === 'ControllerElected')).toEqual([])
}

describe('a new cluster', () => {
  it.each([2, 3, 5])('of %i voters starts on empty directories, and logs that it formats them', async (brokers) => {
    const cluster = new BrokerCluster({ brokers })
    await cluster.restart(...cluster.ids)
    expect(cluster.lines.filter((line) => line.includes('formatting the empty directory'))).toHaveLength(brokers)
  })

  it.each([3, 5])('of %i voters starts with a majority, and the others vote once they have joined', async (brokers) => {
    const cluster = new BrokerCluster({ brokers })
    const minority = brokers >> 1
    await cluster.restart(...cluster.ids.slice(0, -minority))
    for (const id of cluster.ids.slice(-minority)) await cluster.restart(id)
    for (const id of cluster.ids) cluster.end(id, 'powerLoss')
    await cluster.restart(...cluster.ids.slice(minority))
    expect(cluster.broker(brokers)).toBeDefined()
  })
})

describe('a voter that has lost', () => {
  it.each(['its disk', 'its metadata log'])(
    '%s elects nobody until it has caught up, even after a restart',
    async (what) => {
      const cluster = await committedByTwo()
      const node = cluster.machines.node(2)
      if (what === 'its disk') node.disk.wipe()
      else node.disk.tree.remove(node.disk.tree.placeOf('__cluster_metadata-0'))
      await expectNoLeaderAmong(cluster, 2, 3)
      expect(cluster.lines).toContainEqual(
        expect.stringMatching(/^2 warn still starting: .*does not vote.*docs\/running\/recovery.md/),
      )
      cluster.end(2, 'powerLoss')
      await expectNoLeaderAmong(cluster, 2)
      await cluster.restart(1)
      await cluster.until('all have the topic', () => hasOrders(cluster))
    },
  )

  it('its disk together with another starts no second cluster, and votes once the user formats it', async () => {
    const cluster = await committedByTwo()
    for (const id of [2, 3]) cluster.machines.node(id).disk.wipe()
    for (const id of [2, 3]) void cluster.launch(id)
    await cluster.pass(300)
    await expectNoLeaderAmong(cluster, 1)
    const format = async (ignoreFormatted: boolean) => {
      cluster.end(2, 'kill')
      const world = cluster.machines.node(2).startProcess()
      await cluster.run(formatDirectory(world, { nodeId: 2, clusterId: 'c2ltdWxhdGVkLWNsdXN0ZQ', ignoreFormatted }))
      cluster.end(2, 'kill')
    }
    // Start scripts do this at every start.
    await format(true)
    await expectNoLeaderAmong(cluster, 2)
    await format(false)
    await cluster.restart(2)
    await cluster.until('all have the topic', () => hasOrders(cluster))
  })

  it('its disk together with another waits for the third, if the cluster id is from samsa', async () => {
    const clusterId = randomUuid(new BrokerCluster({}).clientWorld)
    const cluster = await committedByTwo({ clusterId })
    for (const id of [2, 3]) cluster.machines.node(id).disk.wipe()
    await expectNoLeaderAmong(cluster, 2, 3)
    expect(cluster.lines.join('\n')).toContain('the controllers 1 have not responded')
    await expectNoLeaderAmong(cluster, 1)
    cluster.end(2, 'kill')
    await cluster.run(formatDirectory(cluster.machines.node(2).startProcess(), { nodeId: 2, clusterId }))
    cluster.end(2, 'kill')
    await cluster.restart(2)
    await cluster.until('all have the topic', () => hasOrders(cluster))
  })

  it("its disk does not vote with the leader's snapshot alone", async () => {
    const cluster = await BrokerCluster.start({
      settings: { 'metadata.log.max.record.bytes.between.snapshots': '2000' },
    })
    const eventsOf = (type: string) => cluster.events.filter(({ event }) => event.type === type)
    for (let count = 0; eventsOf('SnapshotWritten').length < 3; count++) await cluster.create(`topic-${count}`, 3)
    await cluster.create('orders', 3)
    const id = (eventsOf('ControllerElected').at(-1)!.node % 3) + 1
    cluster.end(id, 'kill')
    cluster.machines.node(id).disk.wipe()
    cluster.events.length = 0
    void cluster.launch(id)
    await cluster.until('it votes', () => cluster.lines.some((line) => line.includes('votes from now on')))
    for (const type of ['SnapshotLoaded', 'QuorumHighWatermarkMoved'])
      expect(eventsOf(type).map(({ node }) => node)).toContain(id)
  })
})
