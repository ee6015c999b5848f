/** The dynamic settings of a cluster's listeners stay in effect through restarts and edited files, and can be dropped offline. */

import { beforeEach, expect, it } from 'vitest'
import { dropAtNextStart } from '../../../../src/broker/format.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { Peers } from '../../../../src/wire/peers.ts'

const login = (username: string) =>
  ({ sasl: { mechanism: username === 'sam' ? 'SCRAM-SHA-256' : 'PLAIN', username, password: 'hunter2' } }) as const
const users = (...names: string[]) =>
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="hunter2" ${names.map((name) => `user_${name}="hunter2"`).join(' ')};`
const jaas = (listener: string) => `listener.name.${listener}.plain.sasl.jaas.config`
const PORTS = { INNER: 9092, CONTROLLER: 9093, OUTER: 9094, EXTRA: 9095 }
type Listener = keyof typeof PORTS
const listed = (id: number, ...names: Listener[]) => names.map((name) => `${name}://node-${id}:${PORTS[name]}`).join()
const MAP = 'listener.security.protocol.map'
const protocols = (extra = 'SASL_PLAINTEXT') =>
  `INNER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,OUTER:SASL_PLAINTEXT,EXTRA:${extra}`

let cluster: BrokerCluster
/** What has been edited in the file of node 1. */
let edits: Record<string, string>

beforeEach(async () => {
  edits = {}
  cluster = await BrokerCluster.start({
    security: login('node'),
    scramUsers: [{ mechanism: 'SCRAM-SHA-256', name: 'sam', password: 'hunter2' }],
    settings: {
      [MAP]: protocols(),
      'inter.broker.listener.name': 'INNER',
      'controller.listener.names': 'CONTROLLER',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',

      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'sasl.jaas.config': users('node', 'ann'),
    },
    settingsOf: (id) => ({
      listeners: listed(id, 'INNER', 'CONTROLLER', 'OUTER'),
      'advertised.listeners': listed(id, 'INNER', 'OUTER'),
      ...(id === 1 && edits),
    }),
  })
})

/** Returns the error message, or null. */
async function alter(values: Record<string, string | null>, { name = '1', via = 1, port = 9092 } = {}) {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? 1 : 0,
  }))
  const request = { resources: [{ resourceType: 4, resourceName: name, configs }], validateOnly: false }
  const { responses } = await cluster.ask(via, apis.incrementalAlterConfigs, request, port)
  await cluster.pass(600)
  return responses[0]!.errorMessage
}

/** The active controller does not know the file of node 1, so it commits what that node would refuse. */
async function commitUnchecked(values: Record<string, string | null>): Promise<void> {
  cluster.end(1, 'kill')
  await cluster.pass(3000)
  await cluster.restart(1)
  const outcomes = [await alter(values, { via: 2, port: 9093 }), await alter(values, { via: 3, port: 9093 })]
  expect(outcomes).toContain(null)
}

async function described(name: string) {
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: [name] }]
  return (await cluster.ask(1, apis.describeConfigs, { resources })).results[0]!.configs[0]
}

function peersOf(user: string): Peers {
  return new Peers({ world: cluster.clientWorld, security: login(user), clientId: user, setupTimeoutMs: 500 })
}

function serves(port: number, user: string | Peers): Promise<boolean> {
  const peers = typeof user === 'string' ? peersOf(user) : user
  return cluster.run(
    new Promise((resolve) =>
      peers.request(
        { host: 'node-1', port },
        apis.describeConfigs,
        () => ({ resources: [] }),
        500,
        (error) => {
          cluster.clientWorld.promises.mark()
          if (peers !== user) peers.close()
          resolve(error === undefined)
        },
      ),
    ),
  )
}

function restart(file: Record<string, string> = {}): Promise<void> {
  edits = file
  cluster.end(1, 'kill')
  return cluster.restart(1)
}

async function drop(own: string[], allBrokers: string[] = []): Promise<void> {
  cluster.end(1, 'kill')
  const world = cluster.machines.node(1).startProcess()
  cluster.machines.loop.mark()
  await cluster.run(dropAtNextStart(world, { own, allBrokers }))
}

it('a removed user is refused at once, and after a restart with a file that the dynamic listeners no longer fit', async () => {
  expect(
    await alter({ [jaas('outer')]: users('bob'), listeners: listed(1, 'INNER', 'CONTROLLER', 'OUTER', 'EXTRA') }),
  ).toBeNull()
  expect([await serves(PORTS.OUTER, 'ann'), await serves(PORTS.OUTER, 'bob')]).toEqual([false, true])
  const moved = (text: string) => text.replace('9094', '9099')
  await restart({
    listeners: moved(listed(1, 'INNER', 'CONTROLLER', 'OUTER')),
    'advertised.listeners': moved(listed(1, 'INNER', 'OUTER')),
  })
  await cluster.pass(100)
  expect([await serves(9099, 'ann'), await serves(9099, 'bob'), await serves(PORTS.EXTRA, 'ann')]).toEqual([
    false,
    true,
    true,
  ])
  expect((await described('listeners'))?.value).toBe(moved(listed(1, 'INNER', 'OUTER', 'EXTRA', 'CONTROLLER')))
  expect(await alter({ [jaas('outer')]: users('cy') })).toBeNull()
})

it('a controller that cannot catch up still refuses a removed user', async () => {
  expect(await alter({ [jaas('controller')]: users('node') })).toBeNull()
  for (const id of cluster.ids) cluster.end(id, 'kill')
  void cluster.launch(1)
  await cluster.pass(500)
  expect([await serves(PORTS.CONTROLLER, 'ann'), await serves(PORTS.CONTROLLER, 'node')]).toEqual([false, true])
})

it('a controller takes no SCRAM credential from its snapshot until it has caught up', async () => {
  await restart({ 'metadata.log.max.record.bytes.between.snapshots': '1' })
  await cluster.pass(1000)
  for (const id of cluster.ids) cluster.end(id, 'kill')
  const started = cluster.launch(1)
  await cluster.pass(500)
  expect([await serves(PORTS.CONTROLLER, 'sam'), await serves(PORTS.CONTROLLER, 'ann')]).toEqual([false, true])
  await cluster.run(Promise.all([started, cluster.launch(2), cluster.launch(3)]))
  expect(await serves(PORTS.CONTROLLER, 'sam')).toBe(true)
})

it('a controller that has missed the removal of a user ends the connections from before it caught up', async () => {
  cluster.end(1, 'kill')
  await cluster.pass(3000)
  for (const via of [2, 3]) await alter({ [jaas('controller')]: users('node') }, { via, port: 9093 })
  for (const id of [2, 3]) cluster.end(id, 'kill')
  const started = cluster.launch(1)
  await cluster.pass(500)
  const ann = peersOf('ann')
  expect(await serves(PORTS.CONTROLLER, ann)).toBe(true)
  await cluster.run(Promise.all([started, cluster.launch(2), cluster.launch(3)]))
  expect(await serves(PORTS.CONTROLLER, ann)).toBe(false)
})

it('unusable settings close only their listener, and keep the node from starting until they are dropped', async () => {
  await commitUnchecked({ [jaas('outer')]: 'hunter2', [jaas('inner')]: users('node') })
  const servesAnn = async () => [await serves(PORTS.OUTER, 'ann'), await serves(PORTS.INNER, 'ann')]
  expect(await servesAnn()).toEqual([false, false])
  expect(await alter({ [jaas('inner')]: users('node', 'ann') })).toBeNull()
  expect(await servesAnn()).toEqual([false, true])
  const refusal = await restart().catch((error: Error) => error.message)
  expect(refusal).toContain(`samsa drop-setting ${jaas('outer')} --dir`)
  expect([refusal, ...cluster.lines].join()).not.toContain('hunter2')
  await drop([jaas('outer')]).then(() => restart())
  expect(await servesAnn()).toEqual([true, true])
})

it('a change that would keep nodes from logging in to each other is refused', async () => {
  expect(await alter({ [jaas('inner')]: users('ann') })).toContain("lack this node's own username")
  expect(await alter({ 'listener.name.inner.sasl.enabled.mechanisms': 'SCRAM-SHA-256' })).toContain(
    'is not in sasl.enabled',
  )
})

it.each([
  [
    'renames a listener that has dynamic settings',
    { [jaas('outer')]: users('bob') },
    'EXTRA has replaced OUTER',
    ['EXTRA'],
  ],
  [
    'removes a listener that the dynamic ones have',
    { listeners: listed(1, 'INNER', 'CONTROLLER', 'OUTER') },
    'would open it',
    [],
  ],
  [
    'advertises a listener that the dynamic ones lack',
    { listeners: listed(1, 'INNER', 'CONTROLLER', 'OUTER') },
    'dynamic listeners lack',
    ['OUTER', 'EXTRA'],
  ],
] as const)('a node whose file %s does not start', async (_, dynamic, why, others) => {
  expect(await alter(dynamic)).toBeNull()
  const file = {
    listeners: listed(1, 'INNER', 'CONTROLLER', ...others),
    'advertised.listeners': listed(1, 'INNER', ...others),
  }
  await expect(restart(file)).rejects.toThrow(why)
  await expect(restart(file)).rejects.toThrow(why)
  await drop(Object.keys(dynamic)).then(() => restart(file))
  expect(cluster.broker(1).listeners.map(({ name }) => name)).toEqual(['INNER', ...others])
})

it('a listener that is not advertised stays removed, and stays closed if the file and the map disagree on its protocol', async () => {
  const file = { listeners: listed(1, 'INNER', 'CONTROLLER', 'OUTER', 'EXTRA') }
  const isOpen = () => cluster.broker(1).listeners.some(({ name }) => name === 'EXTRA')
  await restart({ ...file, [MAP]: protocols('PLAINTEXT') })
  expect(
    await alter({ [MAP]: protocols('PLAINTEXT'), listeners: listed(1, 'INNER', 'CONTROLLER', 'OUTER') }),
  ).toBeNull()
  await restart(file)
  expect(isOpen()).toBe(false)
  expect(await alter({ listeners: null })).toContain("SASL_PLAINTEXT in the node's file")
  expect(await alter({ listeners: null, [MAP]: null })).toBeNull()
  expect(isOpen()).toBe(true)
})

it('a default that locks every broker out is dropped through one stopped node, and only once', async () => {
  const limit = { 'max.connections.per.ip': '0' }
  for (const via of cluster.ids) await alter(limit, { name: '', via, port: 9093 })
  await restart()
  expect(await serves(PORTS.OUTER, 'ann')).toBe(false)
  expect(cluster.lines.join()).toContain('samsa drop-setting max.connections.per.ip --all-brokers')
  await drop(['log.retention.ms'], Object.keys(limit)).then(() => restart())
  await cluster.pass(600)
  expect(await serves(PORTS.OUTER, 'ann')).toBe(true)
  expect(cluster.ids.filter((id) => cluster.broker(id).image.settings(4, '').has('max.connections.per.ip'))).toEqual([])
  expect(cluster.lines.join()).toContain('there is no dynamic setting log.retention.ms')
  await alter({ 'max.connections.per.ip': '99' }, { name: '' })
  await restart()
  expect((await described('max.connections.per.ip'))?.value).toBe('99')
})

it('a limit that controller listeners ignore is not described as in effect', async () => {
  expect(await alter({ 'listener.name.controller.max.connections': '5' })).toBeNull()
  expect(await described('listener.name.controller.max.connections')).toBeUndefined()
  expect(cluster.lines.join()).toContain('has no effect, because controller listeners')
})
