import { beforeEach, expect, it } from 'vitest'
import { SimulatedMachine } from '../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { Peers } from '../../../src/wire/peers.ts'

let machine: SimulatedMachine
let peers: Peers
let outcomes: { readonly code: string | undefined; readonly afterMs: number }[]

beforeEach(() => {
  machine = new SimulatedMachine()
  peers = new Peers({ world: machine.world, clientId: 'node-1', setupTimeoutMs: 1000 })
  outcomes = []
})

function ask(host: string, timeoutMs: number): void {
  const { clock } = machine.world
  const startUs = clock.monotonicUs()
  const body = () => ({ clusterId: null, topics: [] })
  peers.request({ host, port: 9093 }, apis.vote, body, timeoutMs, (error) => {
    outcomes.push({ code: error?.code, afterMs: (clock.monotonicUs() - startUs) / 1000 })
  })
}

it('a request to a node that does not listen fails with the connection attempt, never synchronously', async () => {
  ask('node-1', 500)
  ask('node-1', 500)
  expect(outcomes).toEqual([])
  await machine.runAll()
  expect(outcomes.map(({ code }) => code)).toEqual(['REFUSED', 'REFUSED'])
  expect(peers.size).toBe(0)
})

it('a request waits for the backoff after a failed attempt, but not beyond its own timeout', async () => {
  ask('node-1', 500)
  machine.world.clock.setTimer(20_000, () => ask('node-1', 5))
  await machine.runAll()
  expect(outcomes[1]).toEqual({ code: 'TIMED_OUT', afterMs: expect.closeTo(5, 0) })
})

it('pending requests fail when the connections are closed, and no more are accepted', async () => {
  ask('node-1', 500)
  peers.close()
  expect(outcomes.map(({ code }) => code)).toEqual(['CLOSED'])
  ask('node-1', 500)
  expect(outcomes).toHaveLength(1)
  await machine.runAll()
  expect(outcomes.map(({ code }) => code)).toEqual(['CLOSED', 'CLOSED'])
})
