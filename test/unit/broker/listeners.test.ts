/** Brokers with several listeners, in the simulation: what each listener advertises. */

import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'

/** Where clients of each listener connect. */
const PORTS = { inside: 9092, outside: 9094, untold: 9096 }

const settingsOf = (id: number) => ({
  listeners: `IN://node-${id}:9092,OUT://0.0.0.0:9094,UNTOLD://:9096,CTRL://node-${id}:9093`,
  'advertised.listeners': `IN://node-${id}:9092,OUT://outside:${50_000 + id}`,
  'listener.security.protocol.map': 'IN:PLAINTEXT,OUT:PLAINTEXT,UNTOLD:PLAINTEXT,CTRL:PLAINTEXT',
  'inter.broker.listener.name': 'IN',
  'controller.listener.names': 'CTRL',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
})
const start = () => BrokerCluster.start({ brokers: 2, settingsOf })

const told = (nodes: readonly { readonly host: string; readonly port: number }[]) =>
  nodes.map(({ host, port }) => `${host}:${port}`)

describe('a broker with several listeners', () => {
  it.each([
    ['inside', ['node-1:9092', 'node-2:9092']],
    ['outside', ['outside:50001', 'outside:50002']],
    ['untold', []],
  ] as const)('gives a client of %s the broker addresses of that listener', async (from, expected) => {
    const cluster = await start()
    const metadata = await cluster.ask(1, apis.metadata, { topics: [] }, PORTS[from])
    expect(told(metadata.brokers)).toEqual(expected)
    const described = await cluster.ask(
      1,
      apis.describeCluster,
      { includeClusterAuthorizedOperations: false },
      PORTS[from],
    )
    expect(told(described.brokers)).toEqual(expected)
  })

  it('gives the addresses of leaders and group coordinators for the listener of the client', async () => {
    const cluster = await start()
    await cluster.create('orders', 2)
    const { leader } = cluster.broker(1).image.topic('orders')!.partitions[0]!
    const request = { topics: [{ name: 'orders' }] }
    const found = async (port: number) => {
      const { topics } = await cluster.ask(1, apis.metadata, request, port)
      const [partition] = topics[0]!.partitions
      const paged = await cluster.ask(1, apis.describeTopicPartitions, request, port)
      return [errorName(partition!.errorCode), partition!.leaderId, paged.topics[0]!.partitions[0]!.leaderId]
    }
    expect(await found(PORTS.outside)).toEqual(['NONE', leader, leader])
    expect(await found(PORTS.untold)).toEqual(['LISTENER_NOT_FOUND', -1, -1])

    const ask = { keyType: 0, coordinatorKeys: ['group'] }
    const coordinators = async (port: number) => {
      const { coordinators: all } = await cluster.ask(1, apis.findCoordinator, ask, port)
      return all
    }
    await coordinators(PORTS.inside)
    await cluster.until(
      'there is a coordinator',
      () => cluster.broker(1).image.topic('__consumer_offsets') !== undefined,
    )
    const [{ nodeId, host, port } = { nodeId: -1, host: '', port: 0 }] = await coordinators(PORTS.outside)
    expect({ host, port }).toEqual({ host: 'outside', port: 50_000 + nodeId })
  })

  it('gives the addresses of controllers for the controller listener', async () => {
    const cluster = await start()
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const { nodes } = await cluster.ask(1, apis.describeQuorum, { topics }, PORTS.outside)
    expect(nodes).toMatchObject([1, 2].map((nodeId) => ({ nodeId, listeners: [{ name: 'CTRL', port: 9093 }] })))
  })

  it('redirects a client to the address of the leader for the listener of that client', async () => {
    const cluster = await start()
    await cluster.create('orders', 1)
    const { id: topicId, partitions } = cluster.broker(1).image.topic('orders')!
    const { leader } = partitions[0]!
    const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topicId, partitions: [partition] }] }
    const { nodeEndpoints } = await cluster.ask(leader === 1 ? 2 : 1, apis.fetch, request, PORTS.outside)
    expect(told(nodeEndpoints ?? [])).toEqual([`outside:${50_000 + leader}`])
  })

  it('replicates through the inter-broker listener, which only brokers can reach', async () => {
    const cluster = await start()
    await cluster.create('orders', 2)
    const producer = cluster.client.producer({ lingerMs: 0 })
    const sent = await cluster.run(producer.send({ topic: 'orders', value: new Uint8Array(1) }))
    expect(sent.kind).toBe('acknowledged')
    await cluster.until('both have it', () => [1, 2].every((id) => cluster.partition(id)?.log.endOffset === 1))
  })
})
