import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import {
  type DescribedSetting,
  describeAllBrokers,
  describeBroker,
  describeTopic,
} from '../../../../src/broker/config/describe-settings.ts'
import { topicSettingProblem } from '../../../../src/broker/config/topic-settings.ts'

const named = (settings: readonly DescribedSetting[], name: string) => settings.find((each) => each.name === name)

describe('dynamic settings', () => {
  it('include the connection limits, but not the limits on request size', () => {
    const all = describeBroker(new BrokerSettings())
    const names = ['max.connections', 'max.connections.per.ip', 'socket.request.max.bytes', 'queued.max.request.bytes']
    expect(names.map((name) => named(all, name)?.isReadOnly)).toEqual([false, false, true, true])
  })

  it('of this broker override the cluster-wide ones, which override the static ones', () => {
    const settings = new BrokerSettings({ 'log.retention.ms': '1', 'log.segment.bytes': '100' })
    expect(settings.value('log.retention.ms')).toBe(1)
    settings.changeDynamic(new Map([['log.retention.ms', '2']]), new Map())
    expect(settings.value('log.retention.ms')).toBe(2)
    settings.changeDynamic(new Map([['log.retention.ms', '2']]), new Map([['log.retention.ms', '3']]))
    expect([settings.value('log.retention.ms'), settings.value('log.segment.bytes')]).toEqual([3, 100])
    expect(named(describeBroker(settings), 'log.retention.ms')).toMatchObject({
      value: '3',
      source: 2,
      type: 5,
      isReadOnly: false,
      synonyms: [
        { name: 'log.retention.ms', value: '3', source: 2 },
        { name: 'log.retention.ms', value: '2', source: 3 },
        { name: 'log.retention.ms', value: '1', source: 4 },
        { name: 'log.retention.hours', value: '168', source: 5 },
      ],
    })
    settings.changeDynamic(new Map(), new Map())
    expect(settings.value('log.retention.ms')).toBe(1)
  })

  it('that are not known or do not parse are skipped', () => {
    const settings = new BrokerSettings()
    settings.changeDynamic(new Map([['what', '1']]), new Map([['log.retention.ms', 'x']]))
    expect(settings.value('log.retention.ms')).toBe(604_800_000)
  })
})

it('a default that Kafka keeps under another name is described as null, but still applies', () => {
  const settings = new BrokerSettings()
  expect(named(describeBroker(settings), 'log.retention.ms')).toMatchObject({ value: null, source: 5, synonyms: [] })
  expect(named(describeTopic(settings, new Map()), 'retention.ms')).toMatchObject({ value: '604800000', synonyms: [] })
  expect(settings.value('log.retention.ms')).toBe(604_800_000)
})

it('a replication quota is described only if it is set, and without its default', () => {
  const leaders = 'leader.replication.throttled.rate'
  const followers = 'follower.replication.throttled.rate'
  const settings = new BrokerSettings()
  expect(named(describeBroker(settings), leaders)).toBeUndefined()
  settings.changeDynamic(new Map([[followers, '2000']]), new Map([[leaders, '1000']]))
  const described = describeBroker(settings)
  expect(named(described, leaders)).toMatchObject({
    value: '1000',
    source: 2,
    isReadOnly: false,
    synonyms: [{ name: leaders, value: '1000', source: 2 }],
  })
  expect(named(described, followers)).toMatchObject({ value: '2000', source: 3, isReadOnly: false })
  expect(describeAllBrokers(new Map([[followers, '2000']]))).toMatchObject([{ value: '2000', isReadOnly: false }])
})

it('a topic inherits from its broker the settings that it does not set', () => {
  const settings = new BrokerSettings()
  settings.changeDynamic(new Map(), new Map([['log.retention.ms', '3']]))
  const described = describeTopic(settings, new Map([['segment.bytes', '2048']]))
  expect(named(described, 'retention.ms')).toMatchObject({ value: '3', source: 2 })
  expect(named(described, 'segment.bytes')).toMatchObject({ value: '2048', source: 1 })
})

it('a setting that cannot change at run time is described as read-only', () => {
  const described = describeBroker(new BrokerSettings())
  expect(named(described, 'node.id')).toMatchObject({ isReadOnly: true, type: 3, value: '1' })
  expect(named(described, 'auto.create.topics.enable')).toMatchObject({ isReadOnly: true, type: 1 })
  for (const { doc } of described) expect(doc).not.toBe('')
})

it('the cluster-wide defaults list only what is set', () => {
  const set = new Map([
    ['log.retention.ms', '9223372036854775807'],
    ['unknown', '1'],
  ])
  expect(describeAllBrokers(set)).toMatchObject([
    { name: 'log.retention.ms', value: '9223372036854775807', source: 3, isReadOnly: false },
    { name: 'unknown', value: null, isSensitive: true },
  ])
})

describe('topic settings without effect', () => {
  it('are described with the defaults of Kafka, or with what was set', () => {
    const all = describeTopic(new BrokerSettings(), new Map([['local.retention.bytes', '50']]))
    const names = ['preallocate', 'local.retention.bytes', 'local.retention.ms', 'remote.storage.enable']
    expect(names.map((name) => named(all, name)?.value)).toEqual(['false', '50', '-2', 'false'])
  })

  it('are accepted, except for enabling tiered storage', () => {
    expect(topicSettingProblem('preallocate', 'true')).toBeUndefined()
    expect(topicSettingProblem('remote.storage.enable', 'false')).toBeUndefined()
    expect(topicSettingProblem('remote.storage.enable', 'true')).toMatch(/tiered storage is not supported/)
  })
})
