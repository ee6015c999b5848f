/** Values with which Kafka starts, and what a broker does with them. */

import { expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

const PROTOCOLS = 'group.coordinator.rebalance.protocols'
const start = (settings: Readonly<Record<string, string>>) => BrokerCluster.start({ brokers: 1, settings })

it.each(['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'])(
  '%s enforces ACLs, and the log names its replacement',
  async (name) => {
    const cluster = await start({ 'authorizer.class.name': name })
    await expect(cluster.create('orders', 1)).rejects.toThrow('AUTHORIZATION_FAILED')
    expect(cluster.lines.join()).toContain(`${name} is taken as`)
  },
)

it.each([
  ['classic,consumer,share', true],
  ['CLASSIC, share', false],
])('%s starts with a warning, and turns the consumer protocol on or off', async (value, isEnabled) => {
  const cluster = await start({ [PROTOCOLS]: value })
  const { groups } = await cluster.ask(1, apis.consumerGroupDescribe, {
    groupIds: ['a'],
    includeAuthorizedOperations: false,
  })
  expect(groups[0]!.errorCode).toBe(isEnabled ? errorCode.NOT_COORDINATOR : errorCode.UNSUPPORTED_VERSION)
  expect(cluster.lines.join()).toContain(`warn ${PROTOCOLS}: share is not needed`)
})

it('the classic protocol cannot be turned off', () => {
  expect(() => new BrokerSettings({ [PROTOCOLS]: 'consumer' })).toThrow('must include classic')
})

it('connections stay open if their idle time is -1', async () => {
  const cluster = await start({ 'connections.max.idle.ms': '-1' })
  await cluster.ask(1, apis.listGroups, {})
  await cluster.pass(2000)
  expect(cluster.broker(1).load.connections).toBe(1)
})

it.each([
  [{ 'broker.id': '-1' }, 'node.id', 1],
  [{ 'broker.id': '-1', 'node.id': '4' }, 'node.id', 4],
  [
    { 'group.consumer.assignors': 'org.apache.kafka.coordinator.group.assignor.RangeAssignor,uniform' },
    'group.consumer.assignors',
    'range,uniform',
  ],
] as const)('%j gives %s=%s', (set, name, value) => {
  expect(new BrokerSettings(set).value(name)).toBe(value)
})

it.each([
  'group.share.enable',
  'unstable.api.versions.enable',
  'sasl.kerberos.service.name',
  'delegation.token.secret.key',
])('%s is listed as without effect', (name) => {
  expect([...new BrokerSettings({ [name]: 'true' }).withoutEffect.values()]).toEqual([[name]])
})
