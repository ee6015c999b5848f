import { describe, expect, it } from 'vitest'
import { brokerSettings } from '../../../../src/broker/config/broker-setting-table.ts'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { refusedSettings } from '../../../../src/broker/config/refused-settings.ts'
import { overlaid, settingAliases } from '../../../../src/broker/config/setting-aliases.ts'
import { settingsWithoutEffect } from '../../../../src/broker/config/settings-without-effect.ts'
import { sayWithoutEffect } from '../../../../src/broker/config/unserved-settings.ts'

const started = (set: Readonly<Record<string, string>>) => new BrokerSettings(set)

describe('a setting of Kafka’s', () => {
  it('is exactly one of: supported, without effect, or refused', () => {
    const names = [
      ...[...Object.keys(brokerSettings), ...settingAliases.map(({ name }) => name)],
      ...[...settingsWithoutEffect, ...refusedSettings].flatMap(({ settings }) => Object.keys(settings)),
    ]
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([])
  })

  it('that has no effect is logged with the reason, in one line for all such settings', () => {
    const { withoutEffect } = started({
      'num.io.threads': '8',
      'num.network.threads': '3',
      'socket.send.buffer.bytes': '102400',
      'num.partitions': '3',
      'zookeeper.connect': 'localhost:2181',
    })
    expect(sayWithoutEffect(withoutEffect)).toBe(
      'settings without effect here: num.io.threads, num.network.threads (one thread does all the work); ' +
        'socket.send.buffer.bytes (the operating system sizes socket buffers); ' +
        'zookeeper.connect (Kafka 4.4 ignores them too)',
    )
  })

  it('that has no effect is still checked against its type', () => {
    expect(() => started({ 'num.io.threads': 'many' })).toThrow('Invalid value many for configuration num.io.threads')
    expect(() => started({ 'num.io.threads': '0' })).toThrow('it takes an integer from 1')
  })

  it.each([
    ['ssl.engine.factory.class', 'org.example.Engines', 'Java classes cannot be loaded'],
    ['listener.name.internal.ssl.provider', 'Conscrypt', 'Java classes cannot be loaded'],
    ['listener.name.a.oauthbearer.sasl.login.class', 'org.example.Login', 'Java classes cannot be loaded'],
    ['client.quota.callback.class', 'org.example.Quotas', 'Java classes cannot be loaded'],
    ['remote.log.storage.system.enable', 'true', 'tiered storage is not supported'],
  ])('that a user would rely on is refused: %s=%s', (name, value, reason) => {
    expect(() => started({ [name]: value })).toThrow(`${name} cannot be set: ${reason}`)
    expect(() => started({ [name]: value })).not.toThrow('secret')
  })

  it.each([
    ['ssl.provider', ''],
    ['authorizer.class.name', ''],
    ['remote.log.storage.system.enable', 'False'],
    ['connections.max.reauth.ms', '0'],
    ['group.coordinator.rebalance.protocols', 'classic,consumer'],
  ])('whose value enables nothing is accepted: %s=%s', (name, value) => {
    expect(started({ [name]: value }).withoutEffect.size).toBe(0)
  })
})

describe('an unknown setting name', () => {
  it.each([
    ['num.partions', 'num.partitions'],
    ['log.segment.byte', 'log.segment.bytes'],
    ['log.retention.hour', 'log.retention.hours'],
    ['nmu.io.threads', 'num.io.threads'],
    ['retention.ms', 'log.retention.ms'],
    ['Log.Dirs', 'log.dirs'],
    ['listener.name.a.ssl.client.aut', 'listener.name.a.ssl.client.auth'],
    ['listener.name.sasl.ssl.ssl.client.auth', 'listener.name.sasl_ssl.ssl.client.auth'],
    ['listener.name.a.num.partitions', 'num.partitions'],
  ])('%s gets the nearest name, %s, as a suggestion', (name, meant) => {
    expect(() => started({ [name]: '1' })).toThrow(new RegExp(`^unknown setting ${name}; did you mean ${meant}\\?$`))
  })

  it('gets no suggestion if no name is similar', () => {
    expect(() => started({ 'color.of.the.sky': 'blue' })).toThrow(/^unknown setting color\.of\.the\.sky$/)
  })
})

describe('several names of one setting', () => {
  it.each([
    [{ 'log.retention.hours': '24' }, 86_400_000],
    [{ 'log.retention.hours': '24', 'log.retention.minutes': '5' }, 300_000],
    [{ 'log.retention.minutes': '5', 'log.retention.hours': '24' }, 300_000],
    [{ 'log.retention.hours': '24', 'log.retention.ms': '7', 'log.retention.minutes': '5' }, 7],
    [{ 'log.retention.hours': '-1' }, -1],
    [{ 'log.retention.hours': '2147483647' }, 7_730_941_129_200_000],
  ] as const)('%j: the finest unit wins', (set, ms) => {
    expect(started(set).value('log.retention.ms')).toBe(ms)
  })

  it('accept and refuse the same values as in Kafka', () => {
    expect(started({ 'log.roll.hours': '2' }).value('log.roll.ms')).toBe(7_200_000)
    expect(started({ 'log.roll.jitter.hours': '2' }).value('log.roll.jitter.ms')).toBe(7_200_000)
    expect(started({ 'log.roll.jitter.ms': '-1' }).value('log.roll.jitter.ms')).toBe(-1)
    expect(started({ 'log.flush.scheduler.interval.ms': '50' }).value('log.flush.interval.ms')).toBe(50)
    expect(started({ 'broker.id': '3' }).value('node.id')).toBe(3)
    expect(started({ 'broker.id': '3', 'node.id': '3' }).value('node.id')).toBe(3)
    expect(() => started({ 'broker.id': '3', 'node.id': '4' })).toThrow('two names of one setting')
    expect(() => started({ 'log.retention.hours': '0' })).toThrow('for configuration log.retention.hours')
    expect(() => started({ 'log.retention.hours': 'week', 'log.retention.ms': '1' })).toThrow('Invalid value week')
  })

  it('from two sources: the source with priority wins, whichever name it uses', () => {
    const file = { 'log.retention.ms': '7', 'num.partitions': '3' }
    expect(overlaid(file, { 'log.retention.hours': '1' })).toEqual({
      'log.retention.hours': '1',
      'num.partitions': '3',
    })
    expect(overlaid({ 'broker.id': '1' }, { 'node.id': '2' })).toEqual({ 'node.id': '2' })
  })
})
