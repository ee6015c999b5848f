/** Each setting is read on the node on which Apache Kafka 4.4 reads it. Node 1 is the controller, and nodes 2 and 3 are brokers. */

import { expect, test } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../../src/broker/config/authorizer-settings.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, OFFSETS_TOPIC } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'

type Settings = Readonly<Record<string, string>>

async function start(ofController: Settings, ofBrokers: Settings) {
  const cluster = await BrokerCluster.start({
    settings: { 'controller.quorum.voters': '1@node-1:9093' },
    settingsOf: (id) =>
      id === 1 ? { 'process.roles': 'controller', ...ofController } : { 'process.roles': 'broker', ...ofBrokers },
  })
  return {
    cluster,
    /** The partitions and replicas of a topic after a client has used it. */
    async use(name: string) {
      await cluster.ask(2, apis.metadata, { topics: [{ name }], allowAutoTopicCreation: true })
      await cluster.pass(300)
      const partitions = cluster.broker(2).image.topic(name)?.partitions
      return partitions && [partitions.length, partitions[0]!.replicas.length]
    },
    async create(configs: readonly { name: string; value: string }[] = []) {
      const topics = [{ name: 'orders', numPartitions: -1, replicationFactor: -1, configs }]
      return (await cluster.ask(2, apis.createTopics, { topics, timeoutMs: 5000 })).topics[0]!
    },
    async set(resourceType: number, resourceName: string, name: string, value: string) {
      const resources = [
        { resourceType, resourceName, configs: [{ name, value, configOperation: CONFIG_OPERATION.set }] },
      ]
      const { responses } = await cluster.ask(2, apis.incrementalAlterConfigs, { resources, validateOnly: false })
      return errorName(responses[0]!.errorCode)
    },
  }
}

const wide = { 'num.partitions': '3', 'default.replication.factor': '2' }
const secured = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:ANONYMOUS' }

test.each<[Settings, Settings, number[] | undefined]>([
  [{}, wide, [3, 2]],
  [secured, { ...secured, ...wide }, [3, 2]],
  [wide, {}, [3, 2]],
  [wide, { 'num.partitions': '1' }, [1, 2]],
  [wide, { 'default.replication.factor': '1' }, [3, 1]],
  [{}, { 'default.replication.factor': '65537' }, undefined],
  [{ 'auto.create.topics.enable': 'false' }, {}, [1, 1]],
  [{}, { 'auto.create.topics.enable': 'false' }, undefined],
])('with %j on the controller and %j on the brokers, an automatic topic has %j', async (controller, brokers, shape) => {
  const { use } = await start(controller, brokers)
  expect(await use('orders')).toEqual(shape)
})

test('an internal topic follows the broker', async () => {
  const offsets = (count: string) => ({
    'offsets.topic.num.partitions': count,
    'offsets.topic.replication.factor': count,
  })
  const { use } = await start(offsets('1'), offsets('2'))
  expect(await use(OFFSETS_TOPIC)).toEqual([2, 2])
})

const changed = { ...wide, 'delete.topic.enable': 'false', 'group.consumer.max.session.timeout.ms': '90000' }

test.each([
  ['the controller', changed, {}, [3, 2, 'TOPIC_DELETION_DISABLED', 'NONE']],
  ['the brokers', {}, changed, [1, 1, 'NONE', 'INVALID_CONFIG']],
])('administration follows the controller if settings are changed on %s', async (_, controller, brokers, expected) => {
  const { cluster, create, set } = await start(controller, brokers)
  const { numPartitions, replicationFactor } = await create()
  const { responses } = await cluster.ask(2, apis.deleteTopics, { topics: [{ name: 'orders' }], timeoutMs: 5000 })
  const ofGroup = await set(CONFIG_RESOURCE.group, 'readers', 'consumer.session.timeout.ms', '80000')
  expect([numPartitions, replicationFactor, errorName(responses[0]!.errorCode), ofGroup]).toEqual(expected)
})

test('a controller validates and describes a new topic with the dynamic defaults of the cluster', async () => {
  const { create, set } = await start({}, {})
  expect(await set(CONFIG_RESOURCE.broker, '', 'log.cleaner.min.compaction.lag.ms', '5000')).toBe('NONE')
  expect(errorName((await create([{ name: 'max.compaction.lag.ms', value: '1000' }])).errorCode)).toBe('INVALID_CONFIG')
  expect((await create()).configs).toContainEqual(
    expect.objectContaining({ name: 'min.compaction.lag.ms', value: '5000', configSource: 3 }),
  )
})

test('a session lasts as long as the controller says', async () => {
  const { cluster } = await start({ 'broker.session.timeout.ms': '3000' }, {})
  const isFenced = () => cluster.broker(2).image.broker(3)!.fenced
  cluster.end(3, 'kill')
  await cluster.pass(2500)
  expect(isFenced()).toBe(false)
  await cluster.until('broker 3 is fenced', isFenced, 1000)
})
