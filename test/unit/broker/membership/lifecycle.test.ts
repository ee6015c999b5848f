import { describe, expect, it } from 'vitest'
import { Broker } from '../../../../src/broker/broker.ts'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { BrokerLifecycle, checkHeartbeats } from '../../../../src/broker/membership/lifecycle.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

it.each([
  [4_500, []],
  [
    4_501,
    [
      'error: broker.heartbeat.interval.ms=4501 is more than half of broker.session.timeout.ms=9000: one late heartbeat fences the broker; set it to 4500 or less',
    ],
  ],
  [
    9_000,
    [
      'error: broker.heartbeat.interval.ms=9000 is more than half of broker.session.timeout.ms=9000: the broker uses 4500 instead; set it to 4500 or less',
    ],
  ],
])('a broker with a heartbeat every %i ms logs these problems: %j', (intervalMs, said) => {
  const lines: string[] = []
  const { trace } = new SimulatedMachine().world
  const settings = new BrokerSettings({ 'broker.heartbeat.interval.ms': String(intervalMs) })
  checkHeartbeats(settings, new Observer(trace, (level, message) => void lines.push(`${level}: ${message}`)))
  expect(lines).toEqual(said)
})

it('a node that is only a broker does not take its own default for the session timeout of the controllers', () => {
  const lines: string[] = []
  const { trace } = new SimulatedMachine().world
  const settings = new BrokerSettings({ 'process.roles': 'broker', 'broker.heartbeat.interval.ms': '10000' })
  checkHeartbeats(settings, new Observer(trace, (level, message) => void lines.push(`${level}: ${message}`)))
  expect(lines).toEqual([
    expect.stringMatching(/^warn: .* needs broker.session.timeout.ms=20000 or more on the controllers/),
  ])
})

it.each([true, false])(
  'with controlled.shutdown.enable=%s, that is whether a broker is fenced as it stops',
  async (isEnabled) => {
    const machine = new SimulatedMachine()
    const settings = { 'controlled.shutdown.enable': String(isEnabled) }
    const broker = await machine.run(Broker.start(machine.world, { listen: { host: 'node-1', port: 9092 }, settings }))
    await machine.run(broker.stop())
    expect(broker.image.broker(1)?.fenced).toBe(isEnabled)
  },
)

describe('a broker that registers', () => {
  it('sends the epoch with which its previous process shut down cleanly', () => {
    const { world } = new SimulatedMachine()
    const asked: unknown[] = []
    const lifecycle = new BrokerLifecycle({
      world,
      observer: new Observer(world.trace),
      settings: new BrokerSettings(),
      clusterId: 'c',
      nodeId: 1,
      directoryId: topicIdOf(1),
      previousEpoch: 42,
      listeners: [],
      channel: { request: (_api, body) => void asked.push(body) },
      cordon: () => undefined,
      appliedEnd: () => 0,
    })
    lifecycle.start()
    expect(asked).toEqual([expect.objectContaining({ brokerId: 1, previousBrokerEpoch: 42 })])
  })

  it('stores its epoch when it stops', async () => {
    const machine = new SimulatedMachine()
    const broker = await machine.run(Broker.start(machine.world, { listen: { host: 'node-1', port: 9092 } }))
    await machine.run(broker.stop())
    const registered = machine.events.find(({ type }) => type === 'BrokerRegistered')
    expect(registered).toMatchObject({ brokerId: 1, brokerEpoch: expect.any(Number) })
    const { brokerEpoch } = registered as unknown as { readonly brokerEpoch: number }
    const marker = String.fromCharCode(...machine.peek('.kafka_cleanshutdown'))
    expect(JSON.parse(marker)).toEqual({ version: 0, brokerEpoch })
  })
})

describe('a registered broker', () => {
  function registered(settings = {}) {
    const machine = new SimulatedMachine()
    const { world } = machine
    const pending: { api: string; body: object; done(response: object): void }[] = []
    const lifecycle = new BrokerLifecycle({
      world,
      observer: new Observer(world.trace),
      settings: new BrokerSettings(settings),
      clusterId: 'c',
      nodeId: 1,
      directoryId: topicIdOf(1),
      previousEpoch: -1,
      listeners: [],
      channel: { request: ({ name }, body, _, done) => void pending.push({ api: name, body, done: done as never }) },
      cordon: () => undefined,
      appliedEnd: () => 9,
    })
    const respond = (code: number) => pending.shift()!.done({ errorCode: code, brokerEpoch: 5, isFenced: true })
    lifecycle.start()
    respond(errorCode.NONE)
    return { machine, lifecycle, pending, respond }
  }

  it('sends no heartbeat while it registers again', () => {
    const { lifecycle, pending, respond } = registered()
    respond(errorCode.STALE_BROKER_EPOCH)
    lifecycle.ready(() => undefined)
    expect(pending.map(({ api }) => api)).toEqual(['BrokerRegistration'])
  })

  it('does not go on registering after its shutdown', async () => {
    const { machine, lifecycle, pending, respond } = registered()
    respond(errorCode.STALE_BROKER_EPOCH)
    lifecycle.shutDown(() => undefined)
    respond(errorCode.KAFKA_STORAGE_ERROR)
    await machine.runAll()
    expect(pending).toEqual([])
  })

  it('asks neither to stop nor to be unfenced after a shutdown that is not controlled', () => {
    const { lifecycle, pending, respond } = registered({ 'controlled.shutdown.enable': 'false' })
    lifecycle.ready(() => undefined)
    respond(errorCode.NONE)
    lifecycle.shutDown(() => undefined)
    lifecycle.applied()
    expect(pending).toEqual([])
  })
})
