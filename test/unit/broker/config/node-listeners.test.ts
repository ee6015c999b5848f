/** What the settings of listeners come to, and what is wrong with those that are refused. */

import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { clusterPlace, type ListenAddresses } from '../../../../src/broker/config/cluster-settings.ts'
import { SettingError } from '../../../../src/broker/config/setting.ts'

type Settings = Readonly<Record<string, string>>

const place = (settings: Settings, addresses?: ListenAddresses) => clusterPlace(new BrokerSettings(settings), addresses)

/** `NAME: where it listens -> what is advertised`, of the listeners for clients, then of those for controllers. */
function listenersOf(settings: Settings, addresses?: ListenAddresses): readonly string[] {
  const { broker, controller } = place(settings, addresses).listeners
  return [...broker, ...controller].map(({ name, listen, advertised }) => {
    const told = advertised === undefined ? 'nothing' : `${advertised.host}:${advertised.port}`
    return `${name}: ${listen.host}:${listen.port} -> ${told}`
  })
}

/** A single broker, as people write it for a container. */
const container = {
  listeners: 'INTERNAL://0.0.0.0:29092,EXTERNAL://0.0.0.0:9092,CONTROLLER://broker:29093',
  'advertised.listeners': 'INTERNAL://broker:29092,EXTERNAL://localhost:9092',
  'listener.security.protocol.map': 'INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'INTERNAL',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '1@broker:29093',
}

describe('the listeners of a node', () => {
  it('default to one listener at the requested address', () => {
    const listen = { host: '127.0.0.1', port: 9100 }
    expect(listenersOf({}, { listen })).toEqual(['PLAINTEXT: 127.0.0.1:9100 -> 127.0.0.1:9100'])
    expect(listenersOf({}, { listen: { host: '0.0.0.0', port: 9100 } })).toEqual(['PLAINTEXT: 0.0.0.0:9100 -> :9100'])
    const advertised = { 'advertised.listeners': 'PLAINTEXT://broker.example:0' }
    expect(listenersOf(advertised, { listen })).toEqual(['PLAINTEXT: 127.0.0.1:9100 -> broker.example:9100'])
  })

  it('each have an advertised address of their own', () => {
    expect(listenersOf(container)).toEqual([
      'INTERNAL: 0.0.0.0:29092 -> broker:29092',
      'EXTERNAL: 0.0.0.0:9092 -> localhost:9092',
      'CONTROLLER: broker:29093 -> broker:29093',
    ])
    expect(place(container).listeners.interBroker).toBe('INTERNAL')
  })

  it('use the host name of this machine if they have no host', () => {
    expect(listenersOf({ listeners: 'PLAINTEXT://:9092,CONTROLLER://0.0.0.0:9093' })).toEqual([
      'PLAINTEXT: :9092 -> :9092',
      'CONTROLLER: 0.0.0.0:9093 -> :9093',
    ])
  })

  it('may have IPv6 addresses, and share a port with one of IPv4', () => {
    const listeners = 'PLAINTEXT://127.0.0.1:9092,SIX://[::1]:9092'
    expect(listenersOf({ listeners, 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SIX:PLAINTEXT' })).toEqual([
      'PLAINTEXT: 127.0.0.1:9092 -> 127.0.0.1:9092',
      'SIX: ::1:9092 -> ::1:9092',
    ])
  })

  it('are not advertised if advertised.listeners leaves them out', () => {
    expect(listenersOf({ ...container, 'advertised.listeners': 'INTERNAL://broker:29092' })).toContain(
      'EXTERNAL: 0.0.0.0:9092 -> nothing',
    )
  })
})

describe('a node without controller.quorum.voters', () => {
  const listeners = 'PLAINTEXT://broker:9092,CONTROLLER://:9093'

  it('is its own voter, at its controller listener', () => {
    expect([...place({}).voters]).toEqual([[1, undefined]])
    expect([...place({ listeners }).voters]).toEqual([[1, { host: '', port: 9093 }]])
  })

  it.each(['localhost:9093', 'broker:9093'])('may find itself by controller.quorum.bootstrap.servers=%s', (servers) => {
    const { voters } = place({ listeners, 'controller.quorum.bootstrap.servers': servers })
    expect([...voters.keys()]).toEqual([1])
  })

  it.each(['other:9093', 'localhost:9999', 'localhost:9093,other:9093'])('learns the voters through %s', (servers) => {
    const { voters, bootstrapServers } = place({ listeners, 'controller.quorum.bootstrap.servers': servers })
    expect(voters.size).toBe(0)
    expect(bootstrapServers.map(({ host, port }) => `${host}:${port}`).join()).toBe(servers)
  })

  it.each(['other', '1@other:9093', 'other:70000'])('refuses the bootstrap servers %s', (servers) => {
    expect(() => place({ listeners, 'controller.quorum.bootstrap.servers': servers })).toThrow(/form HOST:PORT/)
  })
})

describe('listeners are refused', () => {
  const broker = { 'process.roles': 'broker', 'node.id': '2', 'controller.quorum.voters': '1@one:9093' }
  const controller = { 'process.roles': 'controller', 'controller.quorum.voters': '1@one:9093' }

  it.each<[string, Settings, RegExp]>([
    ['without a port', { listeners: 'PLAINTEXT://host' }, /PLAINTEXT:\/\/host is not of the form NAME:\/\/HOST:PORT/],
    ['with an invalid port', { listeners: 'PLAINTEXT://host:65536' }, /is not of the form/],
    ['if there are none', { listeners: '' }, /listeners is empty/],
    ['with one name twice', { listeners: 'PLAINTEXT://:1,plaintext://:2' }, /two listeners named PLAINTEXT/],
    ['with one port twice', { listeners: 'PLAINTEXT://a:1,CONTROLLER://b:1' }, /CONTROLLER have the same port 1/],
    ['without a protocol', { listeners: 'MINE://:1' }, /MINE has no protocol: add MINE:PLAINTEXT to/],
    ['with an unknown protocol', { 'listener.security.protocol.map': 'A:B' }, /there is no protocol B/],
    ['with TLS but no key', { listeners: 'SSL://:1' }, /SSL uses SSL, so it needs ssl\.keystore\.location/],
    [
      'with a wrong mapping rule',
      { listeners: 'SSL://:1', 'listener.name.ssl.ssl.principal.mapping.rules': 'RULE' },
      /listener\.name\.ssl\.ssl\.principal\.mapping\.rules: RULE is neither/,
    ],
    ['if 0.0.0.0 would be advertised', { listeners: 'PLAINTEXT://0.0.0.0:9' }, /set advertised\.listeners=PLAINTEXT/],
    [
      'if 0.0.0.0 is advertised',
      { 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9' },
      /clients cannot connect to 0\.0\.0\.0/,
    ],
    ['if an unknown name is advertised', { 'advertised.listeners': 'SSL://a:9' }, /SSL, which is not in listeners/],
    ['if none is for clients', { listeners: 'CONTROLLER://:9093' }, /needs a listener for clients/],
    ['of a controller, on a broker', { ...broker, listeners: 'PLAINTEXT://:1,CONTROLLER://:2' }, /is only a broker/],
    ['of a broker, on a controller', { ...controller, listeners: 'PLAINTEXT://:1' }, /can only have the listeners in/],
    [
      'if other nodes expect a controller on this node',
      { ...container, listeners: 'INTERNAL://:1,EXTERNAL://:2' },
      /has no CONTROLLER/,
    ],
    [
      'if the inter-broker listener is that of the controllers',
      { ...container, 'inter.broker.listener.name': 'CONTROLLER' },
      /through the listener CONTROLLER/,
    ],
    ['if the inter-broker listener does not exist', { 'inter.broker.listener.name': 'MINE' }, /map does not have/],
    [
      'if brokers are to use TLS',
      { 'security.inter.broker.protocol': 'SSL' },
      /through the listener SSL, which is not advertised/,
    ],
    [
      'if brokers are given a name and a protocol',
      { ...container, 'security.inter.broker.protocol': 'PLAINTEXT' },
      /only one of inter\.broker\.listener\.name and/,
    ],
  ])('%s', (_what, settings, problem) => {
    expect(() => place(settings)).toThrow(SettingError)
    expect(() => place(settings)).toThrow(problem)
  })
})
