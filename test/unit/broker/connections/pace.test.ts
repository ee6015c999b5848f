/** Limited bandwidth, in virtual time. */

import { expect, test } from 'vitest'
import { pacedResponse, paceRequest } from '../../../../src/broker/connections/pace.ts'
import type { Pace } from '../../../../src/broker/handlers/interceptor.ts'
import { Bandwidth, slowestOf } from '../../../../src/cluster/requests/bandwidth.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import type { Part } from '../../../../src/protocol/writer.ts'
import { Exchange } from '../../../../src/wire/exchange.ts'
import type { StoredBytes } from '../../../../src/world/stored-bytes.ts'

function setUp() {
  const machine = new SimulatedMachine()
  const { clock } = machine.world
  const startUs = clock.monotonicUs()
  const nowMs = () => Math.round((clock.monotonicUs() - startUs) / 1000)
  const link = (bytesPerSecond: number, liftedAtMs = Infinity) =>
    new Bandwidth(
      bytesPerSecond,
      () => clock.monotonicUs(),
      () => nowMs() >= liftedAtMs,
    )
  /** `bytes` includes the length field. */
  const send = (pace: Pace, bytes: number) => {
    const request = new Exchange({} as never, new Uint8Array(bytes - 4), () => undefined)
    const sent = { request, arrivedAtMs: undefined as number | undefined }
    paceRequest(clock, pace, request, () => {
      sent.arrivedAtMs = nowMs()
    })
    return sent
  }
  return { machine, clock, nowMs, link, send }
}

test('a request arrives when its bytes have passed, and later ones wait until then', async () => {
  const { machine, link, send } = setUp()
  const sent = send(link(1000), 2500)
  expect(sent.request.pausesPipeline).toBe(true)
  await machine.runAll()
  expect(sent).toMatchObject({ arrivedAtMs: 2500, request: { pausesPipeline: false } })
})

test('connections share a link, and a small request does not wait for a large one', async () => {
  const { machine, link, send } = setUp()
  const shared = link(1000)
  const large = send(shared, 10_000)
  const small = send(shared, 100)
  await machine.runAll()
  expect([small.arrivedAtMs, large.arrivedAtMs]).toEqual([200, 10_100])
})

test('an idle link saves nothing for later', async () => {
  const { machine, clock, link, send } = setUp()
  const shared = link(1000)
  send(shared, 100)
  await machine.run(new Promise<void>((resolve) => clock.setTimer(5_000_000, resolve)))
  const late = send(shared, 1000)
  await machine.runAll()
  expect(late.arrivedAtMs).toBe(6000)
})

test('the request of a lost connection never arrives, and leaves the link to others', async () => {
  const { machine, clock, link, send } = setUp()
  const shared = link(1000)
  const lost = send(shared, 10_000)
  const other = send(shared, 1000)
  clock.setTimer(190_000, () => lost.request.abandon())
  await machine.runAll()
  // The lost request had taken six turns of 20 bytes.
  expect([lost.arrivedAtMs, other.arrivedAtMs]).toEqual([undefined, 1120])
})

test('of two limits the lower one holds, until it is lifted', async () => {
  const { machine, link, send } = setUp()
  const sent = send(slowestOf([link(1000), link(100, 1000)])!, 1100)
  await machine.runAll()
  expect(sent.arrivedAtMs).toBeGreaterThan(1950)
  expect(sent.arrivedAtMs).toBeLessThan(2050)
})

test('a response leaves in small slices at the limit, with its bytes from memory and disk unchanged', async () => {
  const { machine, clock, nowMs, link } = setUp()
  const bytes = Uint8Array.from({ length: 1000 }, (_, index) => index % 251)
  const stored: StoredBytes = {
    length: 890,
    read: (position, into, done) => {
      into.set(bytes.subarray(30 + position, 30 + position + into.length))
      clock.setTimer(0, () => done(undefined))
    },
  }
  const parts: Part[] = [bytes.subarray(0, 30), new Uint8Array(0), stored, bytes.subarray(920)]
  const received: number[] = []
  for (const slice of pacedResponse(clock, link(1000), parts) as StoredBytes[]) {
    const into = new Uint8Array(slice.length)
    await machine.run(new Promise((resolve) => slice.read(0, into, resolve)))
    received.push(...into)
    expect(slice.length).toBeLessThanOrEqual(20)
    expect(nowMs()).toBe(received.length)
  }
  expect(received).toEqual([...bytes])
})

test('a huge response on a slow link has a bounded number of slices', () => {
  const { clock, link } = setUp()
  expect(pacedResponse(clock, link(1), [{ length: 2 ** 30, read: () => undefined }])).toHaveLength(4096)
})
