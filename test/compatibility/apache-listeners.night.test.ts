/** The settings of listeners mean what they mean to Apache Kafka, and what it refuses is refused; skipped where it is absent. */

import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../src/broker/config/broker-settings.ts'
import { clusterPlace } from '../../src/broker/config/cluster-settings.ts'
import type { NodeListener } from '../../src/broker/config/node-listeners.ts'
import { SettingError } from '../../src/broker/config/setting.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'

const program = fileURLToPath(new URL('programs/Listeners.java', import.meta.url))

type Settings = Readonly<Record<string, string>>

const node: Settings = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.quorum.voters': '1@localhost:9093',
  'controller.listener.names': 'CONTROLLER',
}
const broker: Settings = { ...node, 'process.roles': 'broker', 'node.id': '2' }
const controller: Settings = { ...node, 'process.roles': 'controller' }
const pair = 'PLAINTEXT://:9092,CONTROLLER://:9093'
const map = (...names: readonly string[]) => ({
  'listener.security.protocol.map': names.map((name) => `${name}:PLAINTEXT`).join(','),
})

const cases: readonly Settings[] = [
  { ...node, listeners: pair },
  { ...node, listeners: ' PLAINTEXT://:9092 , CONTROLLER://:9093 ' },
  { ...node, listeners: 'plaintext://host:9092,controller://:9093' },
  { ...node, listeners: 'PLAINTEXT://:0,CONTROLLER://:0' },
  { ...node, listeners: 'PLAINTEXT://:9092,CONTROLLER://0.0.0.0:9093' },
  { ...node, listeners: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093' },
  { ...node, listeners: pair, 'advertised.listeners': 'PLAINTEXT://host:19092' },
  { ...node, listeners: pair, 'advertised.listeners': 'PLAINTEXT://host:19092,CONTROLLER://host:19093' },
  { ...node, listeners: pair, 'advertised.listeners': 'PLAINTEXT://:9092' },
  { ...node, listeners: pair, 'advertised.listeners': 'PLAINTEXT://0.0.0.0:9092' },
  { ...node, listeners: pair, 'advertised.listeners': 'CONTROLLER://host:9093' },
  { ...node, listeners: pair, 'advertised.listeners': 'PLAINTEXT://host:9092,SSL://host:9094' },
  { ...node, listeners: pair, 'advertised.listeners': 'MINE://host:9092' },
  { ...node, listeners: pair, 'advertised.listeners': '' },
  { ...node, listeners: pair, 'inter.broker.listener.name': 'CONTROLLER' },
  { ...node, listeners: pair, 'inter.broker.listener.name': 'NOWHERE' },
  { ...node, listeners: pair, 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT' },
  { ...node, listeners: pair, 'listener.security.protocol.map': 'plaintext:plaintext,controller:plaintext' },
  { ...node, listeners: pair, 'listener.security.protocol.map': 'PLAINTEXT:NONSENSE,CONTROLLER:PLAINTEXT' },
  { ...node, listeners: pair, 'listener.security.protocol.map': 'PLAINTEXT,CONTROLLER:PLAINTEXT' },
  { ...node, listeners: 'PLAINTEXT://:9092' },
  { ...node, listeners: 'PLAINTEXT://:9092,CONTROLLER://:9092' },
  { ...node, listeners: 'PLAINTEXT://host,CONTROLLER://:9093' },
  { ...node, listeners: 'PLAINTEXT:9092,CONTROLLER://:9093' },
  { ...node, listeners: 'PLAINTEXT://:9092,plaintext://:9094,CONTROLLER://:9093' },
  { ...node, listeners: 'MINE://:9092,CONTROLLER://:9093' },
  { ...node, listeners: 'MINE://:9092,CONTROLLER://:9093', ...map('MINE', 'CONTROLLER') },
  {
    ...node,
    listeners: 'MINE://:9092,CONTROLLER://:9093',
    ...map('MINE', 'CONTROLLER'),
    'inter.broker.listener.name': 'MINE',
  },
  {
    ...node,
    listeners: 'MINE://:9092,CONTROLLER://:9093',
    ...map('MINE', 'CONTROLLER'),
    'inter.broker.listener.name': 'MINE',
    'security.inter.broker.protocol': 'PLAINTEXT',
  },
  ...['127.0.0.1', '127.0.0.2', '[::1]', 'host'].map((host) => ({
    ...node,
    ...map('PLAINTEXT', 'MINE', 'CONTROLLER'),
    listeners: `PLAINTEXT://127.0.0.1:9092,MINE://${host}:9092,CONTROLLER://:9093`,
  })),
  { ...broker },
  { ...broker, listeners: pair },
  { ...broker, listeners: 'PLAINTEXT://host:9092' },
  { ...controller, listeners: pair },
  { ...controller, listeners: 'CONTROLLER://host:9093' },
  { ...controller, listeners: 'CONTROLLER://:9093', 'advertised.listeners': 'CONTROLLER://host:9093' },
]

function ours(settings: Settings): string {
  try {
    const { listeners } = clusterPlace(new BrokerSettings(settings))
    const open = new Map([...listeners.broker, ...listeners.controller].map((each) => [each.name, each.listen]))
    const told = (some: readonly NodeListener[]) =>
      some.flatMap(({ name, advertised }) => (advertised === undefined ? [] : [text(name, advertised)])).join(',')
    const all = [...open].map(([name, listen]) => text(name, listen)).join(',')
    return [all, told(listeners.broker), told(listeners.controller), listeners.interBroker].join(' | ')
  } catch (error) {
    if (error instanceof SettingError) return 'refused'
    throw error
  }
}

const text = (name: string, { host, port }: NodeListener['listen']) => `${name}://${host}:${port}`
const line = (settings: Settings) =>
  Object.entries(settings)
    .map(([name, value]) => `${name}=${value}`)
    .join(';')

describe.skipIf(apacheKafka === undefined)('beside Apache Kafka (skipped without SAMSA_APACHE_KAFKA)', () => {
  it('the same listeners are accepted and refused', async () => {
    const said = await output(apacheKafka!, ['run', program], { input: `${cases.map(line).join('\n')}\n` })
    const theirs = said.trimEnd().split('\n')
    expect(theirs).toHaveLength(cases.length)
    expect(cases.map((settings) => `${line(settings)}: ${ours(settings)}`)).toEqual(
      cases.map((settings, index) => `${line(settings)}: ${theirs[index]}`),
    )
  })
})
