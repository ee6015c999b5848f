import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../../src/protocol/constants.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { rawRequest } from '../../../../src/sim/programs/security/raw-connection.ts'
import { connected } from '../../../support/broker/raw-requests.ts'

const RATE = 'max.connection.creation.rate'
const OUTSIDE = { port: 9094 }
const SECONDS = 10

function start(settings: Readonly<Record<string, string>> = {}): Promise<BrokerCluster> {
  const listeners = {
    listeners: 'PLAINTEXT://node-1:9092,CONTROLLER://node-1:9093,OUTSIDE://node-1:9094',
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:PLAINTEXT',
  }
  return BrokerCluster.start({ brokers: 1, settings: { 'quota.window.num': '2', ...listeners, ...settings } })
}

type Route = Parameters<typeof connected>[2]

async function isServed(cluster: BrokerCluster, route?: Route): Promise<boolean> {
  const request = rawRequest(apis.listGroups, {}, 0)
  return (await connected(cluster, (connection) => connection.request(request, 10_000), route)) !== undefined
}

/** Connects again and again. Returns the served connections per second, up to 10, and whether any was closed. */
async function measure(cluster: BrokerCluster, route?: Route) {
  const { loop } = cluster.machines
  const endUs = loop.nowUs + SECONDS * 1e6
  const outcomes: boolean[] = []
  while (loop.nowUs < endUs && outcomes.length < 10 * SECONDS)
    outcomes.push(await cluster.run(isServed(cluster, route)))
  return { rate: Math.round(outcomes.filter(Boolean).length / SECONDS), closes: outcomes.includes(false) }
}

const UNLIMITED = { rate: 10, closes: false }

async function set(cluster: BrokerCluster, name: string, value: string): Promise<number> {
  const resources = [
    { resourceType: CONFIG_RESOURCE.broker, resourceName: '1', configs: [{ name, value, configOperation: 0 }] },
  ]
  return (await cluster.ask(1, apis.incrementalAlterConfigs, { resources, validateOnly: false })).responses[0]!
    .errorCode
}

it("the broker's rate delays clients but not nodes, and stays if a new value is bad", async () => {
  const cluster = await start()
  expect(await set(cluster, RATE, '3')).toBe(errorCode.NONE)
  for (const bad of ['0', 'many']) expect(await set(cluster, RATE, bad)).toBe(errorCode.INVALID_REQUEST)
  expect(await measure(cluster, OUTSIDE)).toEqual({ rate: 3, closes: false })
  expect(await measure(cluster)).toEqual(UNLIMITED)
})

it("a listener's rate delays only its own connections", async () => {
  const cluster = await start({ [`listener.name.plaintext.${RATE}`]: '2' })
  expect(await measure(cluster)).toEqual({ rate: 2, closes: false })
  expect(await measure(cluster, OUTSIDE)).toEqual(UNLIMITED)
  expect(await set(cluster, `listener.name.outside.${RATE}`, '3')).toBe(errorCode.NONE)
  expect(await measure(cluster, OUTSIDE)).toEqual({ rate: 3, closes: false })
})

it('connections beyond the backlog are reset, and the others are served even at a rate of 0', async () => {
  const cluster = await start({ [RATE]: '0', 'socket.listen.backlog.size': '3' })
  const outcomes = await cluster.run(Promise.all(Array.from({ length: 5 }, () => isServed(cluster, OUTSIDE))))
  expect(outcomes.filter(Boolean)).toHaveLength(3)
  expect(cluster.lines.join()).toContain('the backlog is full')
})

it('an address has its own quota in any spelling, or else the default, until that is removed', async () => {
  const cluster = await start()
  const world = cluster.machines.addNode({ id: 11, hostName: 'other', address: '2001:db8::7' }).startProcess()
  await cluster.run(cluster.client.setQuotas({ ip: '2001:DB8:0::7' }, { connection_creation_rate: 4 }))
  await cluster.run(cluster.client.setQuotas({ ip: null }, { connection_creation_rate: 2 }))
  // A client that connects one by one loses some of its quota while a refused connection is held.
  expect(await measure(cluster, { world })).toEqual({ rate: 3, closes: true })
  expect(await measure(cluster)).toEqual({ rate: 2, closes: true })
  await cluster.run(cluster.client.setQuotas({ ip: null }, { connection_creation_rate: null }))
  expect(await measure(cluster)).toEqual(UNLIMITED)
})
