/** Broker settings and log levels that change at runtime. */

import { beforeEach, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { aclOperation } from '../../../../src/protocol/acls.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'

const OWN = { resourceType: CONFIG_RESOURCE.broker as number, resourceName: '1' }
const ALL = { ...OWN, resourceName: '' }
const LOGGERS = { ...OWN, resourceType: CONFIG_RESOURCE.brokerLogger }
let cluster: BrokerCluster

beforeEach(async () => {
  cluster = await BrokerCluster.start({ brokers: 2, settings: { 'delegation.token.secret.key': 'hunter2' } })
})

async function alter(resource: typeof OWN, values: Readonly<Record<string, string | null>>, node = 1): Promise<string> {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }))
  const request = { resources: [{ ...resource, configs }], validateOnly: false }
  const { errorCode, errorMessage } = (await cluster.ask(node, apis.incrementalAlterConfigs, request)).responses[0]!
  await cluster.pass(300)
  return [errorName(errorCode), ...(errorMessage ? [errorMessage] : [])].join(': ')
}

async function described(resource: typeof OWN, ...configurationKeys: string[]) {
  const request = { resources: [{ ...resource, configurationKeys }], includeSynonyms: true }
  return (await cluster.ask(1, apis.describeConfigs, request)).results[0]!.configs
}

it('a setting without effect changes, and a bad value leaves all old ones', async () => {
  expect(await alter(ALL, { 'num.io.threads': '16' })).toBe('NONE')
  for (const [resource, name, value, why] of [
    [OWN, 'num.io.threads', '33', 'from 16 to 33'],
    [OWN, 'num.replica.fetchers', 'many', 'it takes an integer'],
    [OWN, 'log.retention.hours', '1', 'Cannot update'],
    [OWN, 'ssl.keystore.location', '/a', 'only for one listener'],
    [OWN, 'principal.builder.class', 'my.Builder', 'Java classes'],
    [OWN, 'max.connections.per.ip', '0', 'every client'],
    [ALL, 'max.connections', '0', 'from 1 to'],
    [OWN, 'listener.name.plaintext.max.connections', '0', 'from 1 to'],
    [OWN, 'listener.name.plaintext.sasl.server.max.receive.size', '1', 'from 1024 to'],
    [OWN, 'listener.name.plaintext.connections.max.reauth.ms', '1', 'at least 1000'],
    [OWN, 'max.connections.per.ip.overrides', '[::1]:4', 'without brackets'],
    [OWN, 'log.cleanup.policy', 'delete,delete', 'twice'],
    [OWN, 'log.roll.jitter.ms', '-1', 'an integer from 0'],
    [OWN, 'log.local.retention.ms', '-1', 'exceeds log.retention.ms'],
    [OWN, 'log.remote.copy.lag.ms', '2147483647', 'exceeds log.retention.ms'],
    [OWN, 'group.streams.assignment.interval.ms', '15001', 'exceeds'],
    [OWN, 'group.consumer.assignment.interval.ms', '15001', 'is greater than'],
    [ALL, 'listener.name.a.ssl.keystore.location', '/a', 'Name a broker'],
  ] as const) {
    expect(await alter(resource, { 'num.io.threads': '20', [name]: value })).toMatch(
      new RegExp(`^INVALID_REQUEST.*${why}`),
    )
  }
  const many = Object.fromEntries(Array.from({ length: 1001 }, (_, index) => [`plugin.${index}`, '1']))
  expect(await alter(OWN, many)).toContain('at most 1000')
  expect(await described(OWN, 'num.io.threads')).toMatchObject([{ value: '16', configSource: 3, readOnly: false }])
})

it('secrets and the values of unknown names are in no description, log line or traced request', async () => {
  const secrets = { 'listener.name.a.ssl.key.password': 'hunter2', 'ssl.key.pasword': 'hunter2' }
  // One of the two brokers forwards its request.
  for (const node of cluster.ids)
    expect(await alter({ ...OWN, resourceName: String(node) }, secrets, node)).toBe('NONE')
  expect(await described(OWN, ...Object.keys(secrets))).toMatchObject(
    Array(2).fill({ isSensitive: true, configSource: 2 }),
  )
  expect(cluster.lines.join()).toContain('did you mean ssl.key.password?')
  const requests = cluster.events.filter(({ event }) => event.type.endsWith('RequestStarted'))
  const asText = (_: string, value: unknown) =>
    value instanceof Uint8Array ? Buffer.from(value).toString() : typeof value === 'bigint' ? String(value) : value
  expect(JSON.stringify([await described(OWN), cluster.lines, requests], asText)).not.toContain('hunter2')
})

it('a level silences the loggers below it, unless they have their own, until the node stops', async () => {
  const warns = async (): Promise<boolean> => {
    cluster.lines.length = 0
    await alter(OWN, { unknown: '1' })
    return cluster.lines.join().includes('unknown setting')
  }
  expect([await alter(LOGGERS, { root: 'ERROR' }), await warns()]).toEqual(['NONE', false])
  expect([await alter(LOGGERS, { 'kafka.server': 'WARN' }), await warns()]).toEqual(['NONE', true])
  expect([await alter(LOGGERS, { 'kafka.server': null }), await warns()]).toEqual(['NONE', false])
  cluster.end(1, 'kill')
  await cluster.restart(1)
  expect(await warns()).toBe(true)
})

it('requests are logged at DEBUG, and a wrong change sets no level', async () => {
  const debug = { 'kafka.request.logger': 'DEBUG' }
  expect(await alter(LOGGERS, { ...debug, kafka: 'LOUD' })).toMatch(/^INVALID_CONFIG/)
  expect(await alter(LOGGERS, { ...debug, mine: 'INFO' })).toMatch(/^INVALID_CONFIG/)
  expect(await alter(LOGGERS, { ...debug, root: null })).toMatch(/^INVALID_REQUEST/)
  expect(await alter(LOGGERS, debug, 2)).toMatch(/^INVALID_REQUEST/)
  expect(cluster.lines.join()).not.toContain('completed')
  await alter(LOGGERS, debug)
  expect(await described(LOGGERS, 'kafka.request.logger')).toMatchObject([{ value: 'DEBUG', configSource: 6 }])
  expect(cluster.lines.join()).toMatch(/completed DescribeConfigs v4 #\d+ of client "test"/)
})

it('a list grows only to the length that a record can hold', async () => {
  const subscription = { resourceType: CONFIG_RESOURCE.clientMetrics, resourceName: 'all' }
  const outcomes: string[] = []
  for (const value of ['é'.repeat(16_382), 'abc', 'ab']) {
    const resources = [{ ...subscription, configs: [{ name: 'metrics', value, configOperation: 2 }] }]
    const { responses } = await cluster.ask(1, apis.incrementalAlterConfigs, { resources, validateOnly: false })
    outcomes.push(errorName(responses[0]!.errorCode))
  }
  expect(outcomes).toEqual(['NONE', 'INVALID_CONFIG', 'NONE'])
})

it('the loggers of Kafka are listed, because its tool sets no others', async () => {
  const names = ['state.change.logger', 'kafka.server.KafkaApis', 'org.apache.kafka.controller']
  expect((await described(LOGGERS, ...names)).map(({ name }) => name).sort()).toEqual(names.toSorted())
  const all = (await described(LOGGERS)).map(({ name }) => [name, 'WARN'])
  expect(await alter(LOGGERS, Object.fromEntries(all))).toBe('NONE')
})

it('log levels need ClusterAction through a controller, and AlterConfigs through a broker', async () => {
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="a";'
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.jaas.config': login,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  }
  const security = { sasl: { mechanism: 'PLAIN', username: 'ann', password: 'a' } } as const
  cluster = await BrokerCluster.start({ brokers: 1, settings, security })
  const onCluster = { resourceType: 4, resourceName: 'kafka-cluster', resourcePatternType: 3 }
  const grant = { principal: 'User:ann', host: '*', operation: aclOperation.ClusterAction, permissionType: 3 }
  await cluster.ask(1, apis.createAcls, { creations: [{ ...onCluster, ...grant }] })
  const resources = [{ ...LOGGERS, configs: [{ name: 'root', value: 'WARN', configOperation: 0 }] }]
  const through = async (port: number) =>
    errorName(
      (await cluster.ask(1, apis.incrementalAlterConfigs, { resources, validateOnly: false }, port)).responses[0]!
        .errorCode,
    )
  expect([await through(9093), await through(9092)]).toEqual(['NONE', 'CLUSTER_AUTHORIZATION_FAILED'])
})

it("a topic's settings and an entity's quotas come in Kafka's order", async () => {
  await cluster.create('orders', 1)
  const names = ['compression.type', 'min.insync.replicas', 'cleanup.policy', 'flush.ms', 'retention.ms']
  const topic = { resourceType: CONFIG_RESOURCE.topic, resourceName: 'orders' }
  expect((await described(topic, ...names.toSorted())).map(({ name }) => name)).toEqual(names)
  const entity = ['client-id', 'user'].map((entityType) => ({ entityType, entityName: 'a' }))
  const keys = ['consumer_byte_rate', 'request_percentage', 'producer_byte_rate']
  const ops = keys.toSorted().map((key) => ({ key, value: 1000, remove: false }))
  const altered = await cluster.ask(1, apis.alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false })
  await cluster.pass(300)
  const { entries } = await cluster.ask(1, apis.describeClientQuotas, { components: [], strict: false })
  expect([altered.entries, entries]).toMatchObject([[{ entity }], [{ entity, values: keys.map((key) => ({ key })) }]])
})
