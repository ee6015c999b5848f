/** Broker settings and log levels that change at runtime. */

import { beforeEach, expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { BrokerCluster } from '../../../support/broker/broker-cluster.ts'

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
