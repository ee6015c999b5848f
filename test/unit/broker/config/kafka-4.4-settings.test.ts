/** The settings of brokers, topics and groups, beside the `ConfigDef`s of Apache Kafka 4.4.0: scope, name, type, range and default. */

import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { BrokerSettings, brokerSetting } from '../../../../src/broker/config/broker-settings.ts'
import { groupResourceSetting, groupResourceValue } from '../../../../src/broker/config/group-resource-settings.ts'
import { kafkaConflicts } from '../../../../src/broker/config/kafka-conflicts.ts'
import { refusedSettings } from '../../../../src/broker/config/refused-settings.ts'
import { type Setting, settingText, type UnservedSetting } from '../../../../src/broker/config/setting.ts'
import { settingAliases } from '../../../../src/broker/config/setting-aliases.ts'
import { settingsWithoutEffect } from '../../../../src/broker/config/settings-without-effect.ts'
import { topicSetting } from '../../../../src/broker/config/topic-settings.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { startShareCluster } from '../../../support/broker/share-group-cluster.ts'

const GROUP = 32
/** 0 would cause a busy loop. */
const POSITIVE =
  /^(controller\.quorum\..*(timeout|backoff).*|log\.flush\.offset\.checkpoint\.interval\.ms|log\.cleaner\.threads)$/

function settingOf(scope: string, name: string): (UnservedSetting & Pick<Setting, 'minAsked'>) | undefined {
  if (scope !== 'broker') return scope === 'topic' ? topicSetting(name) : groupResourceSetting(name)
  const unserved = [...settingsWithoutEffect, ...refusedSettings].find(({ settings }) => name in settings)
  return brokerSetting(name) ?? settingAliases.find((alias) => alias.name === name) ?? unserved?.settings[name]
}

it('every setting has the type, the range and the default that it has in Kafka', () => {
  const lines = readFileSync(new URL('./kafka-4.4-settings.tsv', import.meta.url), 'utf8')
    .trim()
    .split(/\r?\n/)
  const described = lines.map((line) => {
    const [scope = '', name = '', type = '', range = '', value = ''] = line.split('\t')
    const setting = settingOf(scope, name)
    if (setting === undefined) return `${name} is missing`
    const hasRange = range !== '-' && !POSITIVE.test(name)
    // Kafka defines these from 0, but its listeners refuse 0 at runtime.
    const min = ['max.connection.creation.rate', 'max.connections'].includes(name)
      ? setting.min
      : (setting.minAsked ?? setting.min)
    const hasDefault = value !== 'null' && value !== '<none>'
    return [
      scope,
      name,
      /password|class/.test(type) ? type : setting.type,
      hasRange ? `${min}..${setting.max ?? ''}` : range,
      hasDefault ? settingText(setting, setting.default ?? '') || '-' : value,
    ].join('\t')
  })
  expect(described).toEqual(lines)
})

async function configure(cluster: BrokerCluster, values: Readonly<Record<string, string>>): Promise<string | null> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }))
  const resources = [{ resourceType: GROUP, resourceName: 'g', configs }]
  const { responses } = await cluster.ask(1, apis.incrementalAlterConfigs, { resources, validateOnly: false })
  await cluster.pass(100)
  return responses[0]!.errorMessage
}

it.each(['consumer', 'share'])('the session of a %s group must be longer than its heartbeat interval', async (type) => {
  const cluster = await BrokerCluster.start({
    brokers: 1,
    settings: { [`group.${type}.max.heartbeat.interval.ms`]: '60000' },
  })
  const session = `${type}.session.timeout.ms`
  const interval = `${type}.heartbeat.interval.ms`
  expect(await configure(cluster, { [interval]: '45000' })).toBe(`${session} must be greater than ${interval}`)
  expect(await configure(cluster, { [interval]: '45000', [session]: '45001' })).toBeNull()
  expect(await configure(cluster, { [session]: '45000' })).toContain('must be greater')
})

it('a group takes and describes settings without effect, but no dead-letter topic', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1, settings: { 'group.share.session.timeout.ms': '50000' } })
  expect(await configure(cluster, { 'errors.deadletterqueue.topic.name': 'dlq.g' })).toContain('must be empty')
  expect(await configure(cluster, { 'share.assignment.interval.ms': '15001' })).toContain('range 0 to 15000')
  expect(await configure(cluster, { 'share.assignor.offload.enable': 'FALSE' })).toBeNull()
  const configurationKeys = [
    'share.session.timeout.ms',
    'consumer.assignor.offload.enable',
    'share.assignor.offload.enable',
  ]
  const { results } = await cluster.ask(1, apis.describeConfigs, {
    resources: [{ resourceType: GROUP, resourceName: 'g', configurationKeys }],
  })
  expect(results[0]!.configs).toMatchObject([
    { name: 'share.session.timeout.ms', value: '50000', configSource: 4 },
    { name: 'share.assignor.offload.enable', value: 'false', configSource: 8 },
  ])
})

it('a stored group setting is clamped to the bounds of the broker', () => {
  const own = new Map([['share.session.timeout.ms', '90000']])
  expect(groupResourceValue(new BrokerSettings(), own, 'share.session.timeout.ms')).toBe(60_000)
})

it('a default outside its bounds is a warning', () => {
  expect(kafkaConflicts(new BrokerSettings())).toEqual([])
  expect(kafkaConflicts(new BrokerSettings({ 'group.share.heartbeat.interval.ms': '200' }))).toEqual([
    'group.share.min.heartbeat.interval.ms=5000 is greater than group.share.heartbeat.interval.ms=200; Apache Kafka would not start',
  ])
})

it.each([
  ['consumer', apis.consumerGroupHeartbeat],
  ['share', apis.shareGroupHeartbeat as unknown as typeof apis.consumerGroupHeartbeat],
])('a %s group waits for its assignment interval', async (type, api) => {
  const { cluster, ask } = await startShareCluster()
  const joining = {
    groupId: 'g',
    memberEpoch: 0,
    subscribedTopicNames: ['orders'],
    rebalanceTimeoutMs: 1000,
    topicPartitions: [],
  }
  const epochOf = async (memberId: string) => (await ask(api, { memberId, ...joining })).memberEpoch
  await configure(cluster, { [`${type}.assignment.interval.ms`]: '5000' })
  const first = await epochOf('a')
  await cluster.pass(4000)
  expect(await epochOf('b')).toBe(first)
  await cluster.pass(1500)
  expect(await epochOf('c')).toBeGreaterThan(first)
})

it('max.decompressed.message.bytes limits each record of a compressed batch', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  await cluster.create('orders', 1, { 'max.decompressed.message.bytes': '207' })
  const { codecs, clock } = cluster.clientWorld
  const produce = async (valueBytes: number, codec: 'gzip' | 'none') => {
    // Besides its value, such a record has 7 bytes.
    const record = { timestamp: clock.wallMs(), key: null, value: new Uint8Array(valueBytes) }
    const plain = encodeBatch({ baseOffset: 0, records: [record, record] }, codecs.crc32c)
    const partitionData = [{ index: 0, records: codec === 'none' ? plain : compressBatch(plain, codecs, codec) }]
    const topicData = [{ topicId: cluster.broker(1).image.topic('orders')!.id, partitionData }]
    const { responses } = await cluster.ask(1, apis.produce, { acks: 1, timeoutMs: 1000, topicData })
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  }
  expect(await produce(200, 'gzip')).toBe('NONE')
  expect(await produce(201, 'gzip')).toBe('INVALID_RECORD')
  expect(await produce(201, 'none')).toBe('NONE')
})
