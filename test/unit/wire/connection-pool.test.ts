import { beforeEach, expect, it } from 'vitest'
import { SimulatedMachine } from '../../../src/properties/fixtures/simulated-machine.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { encodeResponse } from '../../../src/protocol/headers.ts'
import { ConnectionPool } from '../../../src/wire/connection-pool.ts'
import type { ServerRequest } from '../../../src/wire/exchange.ts'
import { ServerConnection } from '../../../src/wire/server-connection.ts'

const address = { host: 'node-1', port: 9092 }
const KNOWN = 1
const UNKNOWN = 2

let machine: SimulatedMachine
let pool: ConnectionPool<number>
let accepted: ServerConnection[]
let backoffs: number[]
let outcomes: string[]

beforeEach(() => {
  machine = new SimulatedMachine()
  accepted = []
  backoffs = []
  outcomes = []
  pool = new ConnectionPool<number>({
    world: machine.world,
    clientId: 'test',
    setupTimeoutMs: 1000,
    requestsInFlightMax: 2,
    addressOf: (id) => (id === KNOWN ? address : undefined),
    backoffMs: (failures) => {
      backoffs.push(failures)
      return 1000
    },
  })
})

/** Starts a server that supports only ApiVersions. */
async function listen(): Promise<void> {
  const { key, versions } = apis.apiVersions
  const body = { errorCode: 0, apiKeys: [{ apiKey: key, minVersion: versions.min, maxVersion: versions.max }] }
  const handler = {
    request: (request: ServerRequest) =>
      request.reply(encodeResponse(apis.apiVersions, request.header.apiVersion, request.header.correlationId, body)),
    malformed: () => undefined,
    closed: () => undefined,
  }
  machine.world.network.listen(
    address,
    (connection) => {
      accepted.push(new ServerConnection(connection, handler))
      return accepted.at(-1)!
    },
    () => undefined,
  )
  await machine.runAll()
}

function ask(id = KNOWN, then = (): void => undefined): void {
  const body = () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' })
  pool.request(id, apis.apiVersions, body, { timeoutMs: 5000 }, (error) => {
    outcomes.push(error?.code ?? 'ok')
    then()
  })
}

it('requests to one node share a connection', async () => {
  await listen()
  ask()
  ask(KNOWN, ask)
  await machine.runAll()
  expect(outcomes).toEqual(['ok', 'ok', 'ok'])
  expect(accepted).toHaveLength(1)
})

it('a retry from within the callback of a failure waits for the backoff', async () => {
  const timesMs: number[] = []
  const note = () => timesMs.push(machine.machines.loop.nowUs / 1000)
  ask(KNOWN, () => {
    note()
    ask(KNOWN, note)
  })
  await machine.runAll()
  expect(outcomes).toEqual(['REFUSED', 'REFUSED'])
  expect(timesMs[1]! - timesMs[0]!).toBeGreaterThanOrEqual(1000)
})

it('the backoff grows with each failure, and starts again after a success', async () => {
  ask(KNOWN, ask)
  await machine.runAll()
  expect(pool.hasFailed(KNOWN)).toBe(true)
  await listen()
  ask()
  await machine.runAll()
  expect(pool.hasFailed(KNOWN)).toBe(false)
  accepted[0]!.close()
  await machine.runAll()
  expect(backoffs).toEqual([1, 2, 1])
})

it('a request that is made while a connection is closing gets the next connection', async () => {
  await listen()
  ask(KNOWN, () => {
    accepted[0]!.close()
    ask(KNOWN, ask)
  })
  await machine.runAll()
  expect(outcomes).toEqual(['ok', 'CLOSED', 'ok'])
  expect(accepted).toHaveLength(2)
})

it('a request to a node without an address is refused, never within the call', async () => {
  ask(UNKNOWN)
  expect(outcomes).toEqual([])
  await machine.runAll()
  expect(outcomes).toEqual(['REFUSED'])
})

it('no more requests wait for a connection than it could accept', async () => {
  await listen()
  for (let count = 0; count < 5; count++) ask()
  await machine.runAll()
  expect(outcomes).toEqual(['TOO_MANY_IN_FLIGHT', 'ok', 'ok', 'ok', 'ok'])
})

it('a closed pool leaves no backoff timer that would keep a process alive', async () => {
  ask(KNOWN, () => machine.world.clock.setTimer(0, () => pool.close()))
  await machine.runAll()
  expect(backoffs).toEqual([1])
  expect(machine.machines.loop.nowUs).toBeLessThan(1_000_000)
})

it('sends nothing for a callback that runs while it closes', async () => {
  await listen()
  let retried: unknown
  ask(UNKNOWN)
  ask()
  await machine.runAll()
  pool.whenOpen(UNKNOWN, () => {
    const body = () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' })
    pool.request(KNOWN, apis.apiVersions, body, { timeoutMs: 5000 }, (error) => {
      retried = error
    })
  })
  pool.close()
  await machine.runAll()
  expect(retried).toMatchObject({ code: 'CLOSED', sent: false })
})
