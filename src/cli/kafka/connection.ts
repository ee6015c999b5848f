/** Connects commands to a cluster, and turns the client's failures into command errors. */

import { Client } from '../../client/client.ts'
import type { ClientOptions } from '../../client/options.ts'
import type { Failure, Outcome } from '../../client/outcomes.ts'
import { createRealWorld } from '../../real/world.ts'
import { printable } from '../../render/printable.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address, Network } from '../../world/network.ts'
import { operatingFailure } from '../command-error.ts'

export interface BootstrapOptions {
  readonly bootstrap: readonly Address[]
  /** Default: plaintext, without authentication. */
  readonly security?: ClientSecurity
  readonly clientId?: string | undefined
  /** Maps an advertised address to the one to connect to. Default: the advertised address. */
  readonly placeOf?: (advertised: Address) => Address
}

/** A user is waiting, so calls time out sooner than the client's default. */
const TIMEOUT_MS = 10_000

/** Runs `use` with a new client, and closes the client afterwards. */
export async function withClient<T>(
  { bootstrap, security = {}, clientId = 'samsa', placeOf = (advertised) => advertised }: BootstrapOptions,
  use: (client: Client) => Promise<T>,
  options: Partial<ClientOptions> = {},
): Promise<T> {
  const real = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const world = { ...real, network: throughPlaces(real.network, placeOf) }
  const usual = { bootstrap, security, clientId, defaultApiTimeoutMs: TIMEOUT_MS }
  const client = new Client(world, { ...usual, ...options })
  try {
    return await use(client)
  } finally {
    client.close()
    real.close()
  }
}

function throughPlaces(network: Network, placeOf: (advertised: Address) => Address): Network {
  return {
    listen: (...args) => network.listen(...args),
    connect: (address, owner, tls) => network.connect(placeOf(address), owner, tls),
    ownName: (done) => network.ownName(done),
  }
}

/** Returns the value of an outcome. @throws {CommandError} if it is a failure. */
export function resultOf<T>(outcome: Outcome<T>): T {
  if (outcome.kind === 'ok') return outcome.value
  throw failed(outcome)
}

/** The command error for a failure. A timeout gets a hint to check the address, and a refusal one to the client's settings. */
export function failed({ error, message }: Failure): Error {
  if (error === 'AUTHENTICATION_FAILED') {
    return operatingFailure(`${printable(message)}; the settings for TLS and SASL come from --command-config FILE`)
  }
  const hint = TIMEOUT_ERRORS.has(error)
    ? '; check that a broker is running there, or name another with --bootstrap; TLS and SASL need --command-config FILE'
    : ''
  return operatingFailure(`${printable(message)}${hint}`)
}

const TIMEOUT_ERRORS: ReadonlySet<string> = new Set(['API_TIMED_OUT', 'METADATA_TIMED_OUT'])
