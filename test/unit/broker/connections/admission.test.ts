import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { SettingError } from '../../../../src/broker/config/setting.ts'
import { Admission } from '../../../../src/broker/connections/admission.ts'
import { ListenerLimits } from '../../../../src/broker/connections/listener-limits.ts'

function admission(settings: Record<string, string>) {
  const served: string[] = []
  const all = new BrokerSettings(settings)
  return {
    settings: all,
    served,
    admission: new Admission<string>(new ListenerLimits(all, 'broker', (name) => name === 'INSIDE'), (connection) =>
      served.push(connection),
    ),
  }
}

describe('connections beyond max.connections', () => {
  const limits = { 'max.connections': '2', 'socket.listen.backlog.size': '2' }

  it('wait in order for others to leave, up to the backlog', () => {
    const { admission: at, served } = admission(limits)
    const came = ['a', 'b', 'c', 'd', 'e'].map((name) => at.arrive(name, 'host', 'OUTSIDE'))
    expect(came).toEqual(['served', 'served', 'waits', 'waits', 'rejected'])
    at.leave('e')
    expect(served).toEqual([])
    at.leave('b')
    at.leave('a')
    expect(served).toEqual(['c', 'd'])
  })

  it('that close while they wait are not served', () => {
    const { admission: at, served } = admission(limits)
    for (const name of ['a', 'b', 'c', 'd']) at.arrive(name, 'host', 'OUTSIDE')
    at.leave('c')
    at.leave('a')
    expect(served).toEqual(['d'])
  })

  it('are served as soon as the limit is raised while the broker runs', () => {
    const { admission: at, served, settings } = admission(limits)
    settings.onChanged(() => at.admitWaiting())
    for (const name of ['a', 'b', 'c', 'd']) at.arrive(name, 'host', 'OUTSIDE')
    settings.changeDynamic(new Map([['max.connections', '3']]), new Map())
    expect(served).toEqual(['c'])
  })
})

describe('connections of one address', () => {
  it('are rejected beyond max.connections.per.ip, without affecting other addresses', () => {
    const { admission: at } = admission({ 'max.connections.per.ip': '1' })
    expect(at.arrive('a', 'here', 'OUTSIDE')).toBe('served')
    expect(at.arrive('b', 'here', 'OUTSIDE')).toBe('rejected')
    expect(at.arrive('c', 'there', 'OUTSIDE')).toBe('served')
    at.leave('b')
    expect(at.arrive('d', 'here', 'OUTSIDE')).toBe('rejected')
    at.leave('a')
    expect(at.arrive('e', 'here', 'OUTSIDE')).toBe('served')
  })

  it('may have a limit of their own', () => {
    const overrides = '10.0.0.1:2,::1:0'
    const { admission: at } = admission({
      'max.connections.per.ip': '1',
      'max.connections.per.ip.overrides': overrides,
    })
    expect([
      at.arrive('a', '10.0.0.1', 'OUTSIDE'),
      at.arrive('b', '10.0.0.1', 'OUTSIDE'),
      at.arrive('c', '10.0.0.1', 'OUTSIDE'),
    ]).toEqual(['served', 'served', 'rejected'])
    expect(at.arrive('d', '::1', 'OUTSIDE')).toBe('rejected')
  })

  it('cannot have an override without a limit', () => {
    const set = () => new BrokerSettings({ 'max.connections.per.ip.overrides': '10.0.0.1' })
    expect(set).toThrow(SettingError)
  })
})

describe('a controller listener', () => {
  it('ignores dynamic limits, so that a limit of 0 can be undone', () => {
    const settings = new BrokerSettings({})
    settings.changeDynamic(
      new Map(Object.entries({ 'max.connections': '0', 'max.connections.per.ip': '0' })),
      new Map(),
    )
    expect(new Admission(new ListenerLimits(settings, 'broker'), () => undefined).arrive('a', 'here', 'OUTSIDE')).toBe(
      'rejected',
    )
    expect(
      new Admission(new ListenerLimits(settings, 'controller'), () => undefined).arrive('a', 'here', 'OUTSIDE'),
    ).toBe('served')
  })
})

it('the inter-broker listener has only its own limit, and displaces connections of the others', () => {
  const { admission: at, served } = admission({ 'max.connections': '2', 'listener.name.inside.max.connections': '2' })
  expect([at.arrive('a', 'host', 'OUTSIDE'), at.arrive('b', 'host', 'INSIDE')]).toEqual(['served', 'served'])
  expect([at.arrive('c', 'host', 'OUTSIDE'), at.displaceable()]).toEqual(['waits', []])
  expect([at.arrive('d', 'host', 'INSIDE'), at.displaceable()]).toEqual(['served', ['a']])
  expect(at.arrive('e', 'host', 'INSIDE')).toBe('waits')
  at.leave('b')
  expect(served).toEqual(['e'])
})

it('an override for localhost applies only to the loopback addresses', () => {
  const { admission: at } = admission({ 'max.connections.per.ip.overrides': 'localhost:0' })
  expect(['127.0.0.1', '::1', '192.0.2.1'].map((host) => at.arrive(host, host, 'OUTSIDE'))).toEqual([
    'rejected',
    'rejected',
    'served',
  ])
})
