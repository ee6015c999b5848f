/**
 * `samsa registry`: runs a schema registry on any Kafka cluster until it receives a signal.
 *
 * It prints one line to standard output, `ready URL`, once clients can use it. Everything else goes to
 * standard error.
 */

import { once } from 'node:events'
import type { Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostname } from 'node:os'
import { isThisMachine } from '../../broker/config/node-listeners.ts'
import { Client } from '../../client/client.ts'
import { endpointOf } from '../../cluster/endpoint.ts'
import { clusterIdOf } from '../../cluster/registry/cluster-id.ts'
import { packageVersion } from '../../real/package-version.ts'
import { createRealWorld } from '../../real/world.ts'
import { loadFormats } from '../../services/registry/node/formats/load-formats.ts'
import { withTimeLimit } from '../../services/registry/node/formats/time-limit.ts'
import { httpForward } from '../../services/registry/node/http-forward.ts'
import type { HttpSecurity } from '../../services/registry/node/http-security.ts'
import { registryServer } from '../../services/registry/node/http-server.ts'
import { Registry } from '../../services/registry/registry.ts'
import { refusal } from '../../services/registry/requests/answers.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import { messageOf } from '../../world/message-of.ts'
import type { Address } from '../../world/network.ts'
import { operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { resultOf } from '../kafka/connection.ts'
import { say, sayLogLine } from '../process/log-lines.ts'
import { type StopOptions, StopRequests } from '../process/stop-requests.ts'
import { readHttpSecurity } from './security-files.ts'

export interface RegistryCommandOptions extends StopOptions {
  readonly bootstrap: readonly Address[]
  /** Toward the brokers. */
  readonly security?: ClientSecurity
  readonly clientId?: string | undefined
  /** The paths of the files that secure the registry's own port. */
  readonly httpsConfig?: string
  readonly users?: string
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  readonly topic: string
  /** Port 0 means the port that the registry listens on. */
  readonly advertise?: Address
  readonly group?: string
  readonly sessionTimeoutMs: number
}

/** A call fails if no broker responds within this time. */
const TIMEOUT_MS = 10_000

/** Runs the command until a signal ends it; returns its exit code. */
export async function registry(options: RegistryCommandOptions): Promise<ExitCode> {
  const {
    bootstrap,
    security = {},
    clientId = 'samsa-registry',
    host,
    advertise,
    topic,
    group,
    sessionTimeoutMs,
  } = options
  const settings = { topic, sessionTimeoutMs, ...(group === undefined ? {} : { group }) }
  const http = readHttpSecurity(options)
  warnIfExposed(host, http)
  const ended = new StopRequests(options).asked
  const formats = await loadFormats()
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const timeouts = { defaultApiTimeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS }
  const client = new Client(world, { bootstrap, security, clientId, ...timeouts })
  let running: Registry | undefined
  const server = registryServer(
    async (request) => running?.handle(request) ?? refusal('noWriter', 'this instance is starting; try again'),
    (message) => sayLogLine('error', message),
    http,
  )
  try {
    // The group must learn the port, so the server listens first.
    await listen(server, options)
    const { port } = server.address() as AddressInfo
    const isWildcard = host === '0.0.0.0' || host === '::' || host === ''
    const address = { host: advertise?.host ?? (isWildcard ? hostname() : host), port: advertise?.port || port }
    const starting = clusterIdOf(client).then((id) => {
      if (id.kind === 'failed') return id
      const identity = { kafkaClusterId: id.value, version: packageVersion() }
      const supplied = { formats, forward: httpForward(http), timeLimit: withTimeLimit, log: sayLogLine }
      return Registry.start(world, client, { ...settings, ...supplied, address, identity })
    })
    const started = await Promise.race([starting, ended])
    if (typeof started === 'string') return ExitCode.ok
    running = resultOf(started)
    process.stdout.write(`ready ${http.tls === undefined ? 'http' : 'https'}://${endpointOf({ host, port })}\n`)
    await ended
    say('stopping')
    return ExitCode.ok
  } finally {
    server.close()
    await running?.close()
    server.closeAllConnections()
    client.close()
    world.close()
  }
}

function warnIfExposed(host: string, { tls, passwords }: HttpSecurity): void {
  if (isThisMachine(host) || tls?.requestCert === true) return
  if (passwords === undefined) {
    sayLogLine('warn', 'the registry has no authentication, so anyone who can reach it may change schemas; see --users')
  } else if (tls === undefined) sayLogLine('warn', 'passwords cross the network in plain text; see --https-config')
}

/** @throws {CommandError} if the address is not available. */
async function listen(server: Server, { host, port }: RegistryCommandOptions): Promise<void> {
  try {
    server.listen(port, host)
    await once(server, 'listening')
  } catch (error) {
    const address = endpointOf({ host, port })
    const next = 'choose another address with --host and --port (0 picks a free one)'
    throw operatingFailure(`cannot listen on ${address}: ${messageOf(error)}; ${next}`, error)
  }
}
