/** The metrics of simulated nodes, whose values follow from what a test does in virtual time. */

import { afterAll, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { requestsOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { exposition, type Naming } from '../../../../src/services/metrics/exposition.ts'
import { families } from '../../../../src/services/metrics/families/table.ts'
import { ProcessWatch } from '../../../../src/services/metrics/process-watch.ts'
import { takeReading } from '../../../../src/services/metrics/reading.ts'
import { Peers } from '../../../../src/wire/peers.ts'
import { startShareCluster } from '../../../support/broker/share-group-cluster.ts'
import { parseMetrics } from '../../../support/scrape.ts'

const RAFT = 'kafka_server_raftmetrics'
const TRANSACTIONS = 'kafka_server_transaction_coordinator_metrics'
const REQUESTS = 'kafka_network_requestmetrics'
const STATE = 'kafka_server_kafkaserver_brokerstate'
const LATE = 'kafka_server_replicamanager_partitionswithlatetransactionscount'
const watch = new ProcessWatch()
afterAll(() => watch.close())

async function read(cluster: BrokerCluster, id = 1, naming: Naming = 'strimzi') {
  const reading = await takeReading(cluster.broker(id).monitored!, await watch.read())
  return Object.fromEntries(parseMetrics([...exposition(families, reading, naming)].join('')))
}

async function start(brokers: number, settings: Readonly<Record<string, string>> = {}, counters = true) {
  const cluster = await BrokerCluster.start({ brokers, counters, settings })
  await cluster.create('orders', brokers)
  return cluster
}

it.each([
  ['confluent', [STATE, 'kafka_log_log_size{topic=', `${REQUESTS}_totaltimems{request="CreateTopics",quantile=`]],
  [
    'strimzi',
    [
      'kafka_server_replicamanager_leadercount',
      'kafka_cluster_partition_replicascount{topic=',
      `${RAFT}_current_leader`,
      'kafka_broker_info',
      'kafka_topic_partition_current_offset{topic=',
    ],
  ],
] as const)('the variables of the dashboards of %s find an idle broker and its topics', async (naming, selectors) => {
  const series = Object.keys(await read(await start(1), 1, naming))
  expect(selectors.filter((selector) => !series.some((each) => each.startsWith(selector)))).toEqual([])
})

it('the state of a broker follows its controlled shutdown', async () => {
  const cluster = await start(1)
  expect((await read(cluster))[STATE]).toBe(3)
  const left = cluster.broker(1).leave()
  expect((await read(cluster))[STATE]).toBe(6)
  await cluster.run(left)
  expect((await read(cluster))[STATE]).toBe(7)
})

it('the leader of the quorum reports appends and commits, and a follower fetches and lag', async () => {
  const cluster = await start(3)
  const { leaderId } = cluster.broker(1).monitored!.quorum.leader
  const followerId = (leaderId % 3) + 1
  const leader = await read(cluster, leaderId)
  const follower = await read(cluster, followerId)
  const lag = 'kafka_controller_kafkacontroller_lastappliedrecordlagms'
  // The record that opens the epoch is not a metadata record.
  expect(leader[`${RAFT}_append_records_rate`]).toBeCloseTo((leader[`${RAFT}_log_end_offset`]! - 1) / 60)
  expect(follower[`${RAFT}_fetch_records_rate`]).toBeCloseTo(follower[`${RAFT}_log_end_offset`]! / 60)
  expect(leader[`${RAFT}_commit_latency_avg`]).toBeGreaterThan(0)
  expect(leader[`${RAFT}_election_latency_max`]).toBeGreaterThan(0)
  expect(leader['kafka_controller_controllereventmanager_eventqueuetimems_count']).toBeGreaterThan(3)
  expect([leader[lag], follower[`${RAFT}_commit_latency_avg`]]).toEqual([0, Number.NaN])
  for (const name of ['request', 'response', 'incoming_byte', 'outgoing_byte'])
    expect(follower[`kafka_server_raftchannelmetrics_${name}_total`]).toBeGreaterThan(3)
  const others = cluster.ids.filter((id) => id !== followerId)
  for (const id of others) cluster.end(id, 'kill')
  await cluster.pass(3000)
  expect((await read(cluster, followerId))[lag]).toBeGreaterThanOrEqual(3000)
})

it('a request behind a waiting fetch shows in the queue of its connection', async () => {
  const cluster = await start(1)
  const { clientWorld: world } = cluster
  const peers = new Peers({ world, clientId: 'patient', setupTimeoutMs: 1000 })
  const { address, image } = cluster.broker(1)
  await cluster.pass(100)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const fetch = { maxWaitMs: 2000, minBytes: 1, topics: [{ topicId: image.topic('orders')!.id, partitions }] }
  peers.request(
    address,
    apis.fetch,
    () => fetch,
    5000,
    () => undefined,
  )
  peers.request(
    address,
    apis.listGroups,
    () => ({}),
    5000,
    () => undefined,
  )
  await cluster.pass(1000)
  expect((await read(cluster))['kafka_network_requestchannel_requestqueuesize']).toBe(1)
  await cluster.pass(2000)
  const all = await read(cluster)
  expect(all[`${REQUESTS}_requestqueuetimems_sum{request="ListGroups"}`]).toBeCloseTo(2000, -2)
  expect(all).toMatchObject({
    kafka_network_requestchannel_requestqueuesize: 0,
    kafka_network_requestchannel_responsequeuesize: 0,
    [`${REQUESTS}_responsequeuetimems_count{request="FetchConsumer"}`]: 1,
    [`${REQUESTS}_responsesendtimems_count{request="FetchConsumer"}`]: 1,
  })
  const software = Object.keys(all).find((series) => /client_software_name="samsa".*PLAINTEXT/.test(series))!
  peers.close()
  await cluster.pass(100)
  expect((await read(cluster))[software]).toBe(all[software]! - 1)
})

it('an open transaction ages, becomes late, and times out', async () => {
  const cluster = await start(1, {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'transaction.max.timeout.ms': '60000',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '400000',
    'broker.heartbeat.interval.ms': '5000',
    'broker.session.timeout.ms': '20000',
    'metadata.max.idle.interval.ms': '0',
  })
  const producer = cluster.client.transactionalProducer({ transactionalId: 'billing' })
  const record = { topic: 'orders', value: 'a' }
  await cluster.run(producer.transaction((transaction) => transaction.send(record)))
  producer.begin()
  await cluster.run(producer.send(record))
  await cluster.pass(1000)
  const open = await read(cluster)
  expect(open).toMatchObject({
    [LATE]: 0,
    kafka_server_replicamanager_produceridcount: 1,
    [`${TRANSACTIONS}_transactional_id_count`]: 1,
  })
  expect(open[`${TRANSACTIONS}_active_transaction_total_time_max`]).toBeGreaterThanOrEqual(1000)
  expect(open[`${TRANSACTIONS}_partitions_total_size`]).toBe(
    open['kafka_log_log_size{topic="__transaction_state",partition="0"}'],
  )
  expect(open[`${TRANSACTIONS}_prepare_commit_to_complete_commit_latency`]).toBeGreaterThanOrEqual(0)
  await cluster.pass(370_000)
  expect(await read(cluster)).toMatchObject({ [LATE]: 1, [`${TRANSACTIONS}_transaction_timeout_count`]: 0 })
  await cluster.pass(40_000)
  expect(await read(cluster)).toMatchObject({ [LATE]: 0, [`${TRANSACTIONS}_transaction_timeout_count`]: 1 })
  cluster.end(1, 'kill')
  await cluster.restart(1)
  await cluster.pass(1000)
  expect((await read(cluster))[`${TRANSACTIONS}_partition_load_time_max`]).toBeGreaterThan(0)
})

it('an append to the metadata log that fails is counted', async () => {
  const cluster = await start(1)
  const errors = 'kafka_controller_kafkacontroller_metadataerrorcount'
  expect((await read(cluster))[errors]).toBe(0)
  cluster.machines.node(1).disk.injector = ({ kind }) => (kind === 'append' ? { kind: 'full' } : undefined)
  await cluster.pass(1000)
  expect((await read(cluster))[errors]).toBeGreaterThan(0)
})

it('counting does not change what a cluster does', async () => {
  const history = async (counters: boolean) => {
    const cluster = await start(3, {}, counters)
    await cluster.run(cluster.client.producer().send({ topic: 'orders', value: 'a' }))
    return [cluster.machines.loop.nowUs, ...cluster.events.map(({ node, event }) => `${node} ${event.type}`)]
  }
  expect(await history(true)).toEqual(await history(false))
})

it('follows a share group through its acknowledgements, an expiry and a restart', async () => {
  const { cluster, topicId, ask, alter, heartbeat } = await startShareCluster({ counters: true })
  const shares = async () => {
    const all = Object.entries(await read(cluster)).filter(
      ([name, value]) => name.includes('share') && !name.includes('topic=') && value > 0,
    )
    return Object.fromEntries(all.map(([name, value]) => [name.replace(/^.*(metrics|cache)_/, ''), value]))
  }
  expect(await shares()).toEqual({})
  const producer = cluster.client.producer()
  for (let count = 0; count < 12; count++) await cluster.run(producer.send({ topic: 'orders', value: 'x' }))
  await alter(0)
  await heartbeat('ann', 0)
  const next = requestsOf('ann', topicId)
  const fields = { groupId: 'g', isRenewAck: true }
  await ask(apis.shareFetch, next([], { groupId: 'g', maxWaitMs: 5000 }))
  await ask(
    apis.shareAcknowledge,
    next(
      [
        [0, 0, 'accept'],
        [1, 2, 'release'],
        [3, 5, 'reject'],
        [6, 9, 'renew'],
      ],
      fields,
    ),
  )
  // This one is refused, and does not count.
  await ask(apis.shareAcknowledge, next([[3, 3, 'accept']], fields))
  const acknowledged = {
    'recordacknowledgements_total{acktype="Accept"}': 1,
    'recordacknowledgements_total{acktype="Release"}': 2,
    'recordacknowledgements_total{acktype="Reject"}': 3,
    'recordacknowledgements_total{acktype="Renew"}': 4,
  }
  expect(await shares()).toEqual({
    ...acknowledged,
    'share_group_count{state="Stable"}': 1,
    share_group_rebalance_count: 1,
    sharesessionscount: 1,
    sharepartitionscount: 1,
    inflightmessagecount: 11,
    write_total: 2,
  })
  await cluster.pass(31_000)
  await ask(apis.shareAcknowledge, next([], { ...fields, shareSessionEpoch: -1 }))
  await heartbeat('ann', -1)
  expect(await shares()).toEqual({
    ...acknowledged,
    'share_group_count{state="Empty"}': 1,
    share_group_rebalance_count: 1,
    acquisitionlocktimeout_total: 6,
    write_total: 4,
  })
  cluster.end(1, 'kill')
  cluster.machines.node(1).disk.injector = ({ kind, path }) =>
    kind === 'read' && path.includes('__share_group_state') ? { kind: 'delay', us: 100_000 } : undefined
  await cluster.restart(1)
  await cluster.pass(2000)
  const loaded = await shares()
  expect(loaded['partition_load_time_max']).toBeGreaterThanOrEqual(100)
  expect(loaded['partition_load_time_avg']).toBe(loaded['partition_load_time_max'])
})
