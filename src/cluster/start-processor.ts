/** Runs a stream processor in this process, on real sockets, against any Kafka cluster. */

import { Client } from '../client/client.ts'
import { securityProblem } from '../client/security-fields.ts'
import { createRealWorld } from '../real/world.ts'
import { Processor } from '../services/streams/processor.ts'
import { type ProcessorOptions, processorFields } from '../services/streams/processor-options.ts'
import type { ClientSecurity } from '../wire/client-security.ts'
import { checkedOptions } from '../world/checked-options.ts'
import type { Address } from '../world/network.ts'
import { hostOrEndpoint } from './endpoint.ts'

/** The options of `startProcessor`. */
export interface StartProcessorOptions<Value = unknown> extends ProcessorOptions<Value> {
  /** Brokers as `HOST:PORT`, such as `cluster.bootstrap`. */
  readonly bootstrap: readonly string[]
  /** TLS and SASL, such as `cluster.clientConfig().security`. Default: neither. */
  readonly security?: ClientSecurity
}

/**
 * Starts one instance, which keeps the process alive until it stops. `await using` stops it too. If it fails and nobody
 * handles `done`, the failure is an unhandled rejection. @throws {TypeError} on invalid options
 */
export function startProcessor<Value = unknown>(
  given: StartProcessorOptions<Value>,
): Processor<Value> & AsyncDisposable {
  const fields = { bootstrap: 'a list', security: 'an object', ...processorFields } as const
  const {
    bootstrap = [],
    security = {},
    ...options
  } = checkedOptions(given, 'the options object of startProcessor', fields)
  if (bootstrap.length === 0) throw new TypeError("startProcessor needs bootstrap, such as ['127.0.0.1:9092']")
  const problem = securityProblem(security)
  if (problem !== undefined) throw new TypeError(problem)
  const clientOptions = { bootstrap: bootstrap.map(addressOf), security, clientId: options.applicationId }
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const processor = new Processor(
    { world, connect: () => new Client(world, clientOptions), onEnd: () => world.close() },
    options,
  )
  return Object.assign(processor, { [Symbol.asyncDispose]: () => processor.stop() })
}

function addressOf(text: string): Address {
  const address = hostOrEndpoint(text)
  if (address !== undefined && address.port > 0) return address
  throw new TypeError(`bootstrap takes HOST:PORT, such as 127.0.0.1:9092, not ${JSON.stringify(text)}`)
}
