/** Connections that report each request, and each wait for a connection, to the client's trace. */

import type { Api } from '../protocol/apis.ts'
import type { Encodable, Message } from '../protocol/schema.ts'
import type { RequestDone } from '../wire/client-call.ts'
import type { Opened } from '../wire/connection-pool.ts'
import type { World } from '../world/world.ts'
import { Connections, type RequestOptions } from './connections.ts'
import type { Metadata } from './metadata.ts'
import type { ClientSettings } from './options.ts'
import type { ClientTrace, TracedError } from './trace.ts'

export class TracedConnections extends Connections {
  readonly #trace: ClientTrace

  constructor(world: World, settings: ClientSettings, metadata: Metadata, trace: ClientTrace) {
    super(world, settings, metadata)
    this.#trace = trace
  }

  override whenOpen(broker: number, opened: Opened, timeoutMs?: number): void {
    const traced: Opened = (error) => {
      this.#trace.emit({ type: 'ConnectionWaitEnded', error: withoutMessage(error) })
      opened(error)
    }
    this.#trace.emit({ type: 'ConnectionAwaited' })
    super.whenOpen(broker, traced, timeoutMs)
  }

  override request<Request extends Message, Response extends Message>(
    broker: number,
    api: Api<Request, Response>,
    bodyOf: (version: number) => Encodable<Request>,
    options: RequestOptions,
    done: RequestDone<Response>,
  ): void {
    const attempt = { broker, api }
    const tracedBodyOf = (version: number): Encodable<Request> => {
      const body = bodyOf(version)
      this.#trace.emit({ type: 'AttemptSent', attempt, version, body })
      return body
    }
    this.#trace.emit({ type: 'AttemptStarted', attempt })
    super.request(broker, api, tracedBodyOf, options, (error, response) => {
      this.#trace.emit({ type: 'AttemptEnded', attempt, error: withoutMessage(error), response })
      done(error, response)
    })
  }

  override close(): void {
    this.#trace.emit({ type: 'ClientClosed' })
    super.close()
  }
}

function withoutMessage(error: TracedError | undefined): TracedError | undefined {
  return error && { code: error.code, sent: error.sent }
}
