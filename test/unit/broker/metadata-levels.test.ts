/** What the levels 30 to 33 of metadata.version change in a running cluster. */

import { beforeEach, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../src/broker/config/authorizer-settings.ts'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { errorName } from '../../../src/protocol/errors.ts'

const settings = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:ANONYMOUS' }
const DOWNGRADE = 2
let cluster: BrokerCluster

beforeEach(async () => {
  cluster = await BrokerCluster.start({ brokers: 3, settings, counters: true })
  await cluster.pass(1000)
})

async function moveTo(maxVersionLevel: number, upgradeType = 1): Promise<string> {
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel, upgradeType }]
  return errorName((await cluster.ask(1, apis.updateFeatures, { featureUpdates })).errorCode)
}

async function cordon(value: string): Promise<string> {
  const resources = [
    { resourceType: 4, resourceName: '2', configs: [{ name: 'cordoned.log.dirs', configOperation: 0, value }] },
  ]
  const { responses } = await cluster.ask(2, apis.incrementalAlterConfigs, { resources, validateOnly: false })
  // Far less than the interval of heartbeats.
  await cluster.pass(100)
  return errorName(responses[0]!.errorCode)
}

it('a new cluster has the level and the records of Kafka 4.2, and cannot return to it after an upgrade', async () => {
  const { image } = cluster.broker(1)
  expect([image.features().get('metadata.version'), image.broker(1)?.version]).toEqual([29, 3])
  expect([await moveTo(31), await moveTo(30, DOWNGRADE), await moveTo(29, DOWNGRADE)]).toEqual([
    'NONE',
    'NONE',
    'INVALID_UPDATE_VERSION',
  ])
})

it('from level 30, a cordoned broker gets no new replicas, even after a restart', async () => {
  expect([await cordon('*'), await moveTo(30), await cordon('*')]).toEqual(['INVALID_CONFIG', 'NONE', 'NONE'])
  cluster.end(2, 'kill')
  await cluster.restart(2)
  expect((await cluster.ask(2, apis.describeLogDirs, { topics: null })).results).toMatchObject([{ isCordoned: true }])
  await expect(cluster.create('wide', 3)).rejects.toThrow('cordoned log directories do not count: 2')
  await cluster.create('orders', 2)
  expect(cluster.broker(1).image.topic('orders')!.partitions[0]!.replicas).not.toContain(2)
  expect([await cordon('/another'), await cordon('')]).toEqual(['INVALID_REQUEST', 'NONE'])
  expect(cluster.broker(1).image.broker(2)!.cordonedLogDirs).toEqual([])
  await cluster.create('wide', 3)
})

it('from level 32, an ACL can have a well-formed subnet', async () => {
  const acl = { principal: 'User:ann', operation: 'Read', resourceType: 'Topic', resourceName: 'a' } as const
  const create = (host: string) => cluster.run(cluster.client.createAcls([{ ...acl, host }]))
  await moveTo(31)
  expect(await create('10.0.0.0/8')).toMatchObject({ error: 'UNSUPPORTED_VERSION' })
  await moveTo(32)
  expect(await create('10.0.0.0/8')).toMatchObject({ kind: 'ok' })
  for (const host of ['10.0.0.0/33', '::/129', 'localhost/8', '10.0.0.0/', '::ffff:10.0.0.0/8'])
    expect(await create(host), host).toMatchObject({ error: 'INVALID_REQUEST' })
})

it('from level 33, a controller that is not the active one can be unregistered, and registers again when it returns', async () => {
  const active = cluster.ids.find((id) => cluster.broker(id).monitored!.controller.isActive)!
  const other = active === 3 ? 2 : 3
  const unregister = async (controllerId: number) =>
    errorName((await cluster.ask(1, apis.unregisterController, { controllerId })).errorCode)
  cluster.end(other, 'kill')
  expect([await unregister(other), await moveTo(33)]).toEqual(['UNSUPPORTED_VERSION', 'NONE'])
  expect([await unregister(active), await unregister(other), await unregister(other)]).toEqual([
    'INVALID_REQUEST',
    'NONE',
    'CONTROLLER_ID_NOT_REGISTERED',
  ])
  await cluster.restart(other)
  await cluster.until('it has registered', () => cluster.broker(active).image.controller(other) !== undefined)
})
