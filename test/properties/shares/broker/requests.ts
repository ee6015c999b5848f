/** Passes the requests of clients and of the broker itself to the real handlers, and shows them to the model. */

import { shareStateApis } from '../../../../src/broker/coordinator/share-state-client.ts'
import { anonymousSession } from '../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import type { BrokerChannel } from '../../../../src/broker/membership/broker-channel.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { encodeAnswer } from '../../../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../../src/protocol/schema.ts'
import { CLIENT } from '../../../support/sim/observed-cluster.ts'
import { ensure } from '../../harness/property.ts'
import type { Surroundings } from './memory-log.ts'
import { NODE } from './schedule.ts'

export interface Connection {
  readonly id: number
  readonly clientId: string
  isClosed: boolean
}

interface Pending {
  readonly api: Api
  readonly connection: Connection
  abandon?: () => void
}

/** Their handler traces all that the model needs. */
const SELF_TRACING = new Set<number>(Object.values(shareStateApis).map(({ key }) => key))
const HOST = '192.0.2.1'
const ORIGIN = { session: anonymousSession(HOST), listener: 'PLAINTEXT', remote: { host: HOST, port: 1 } }

export class Requests implements Pick<BrokerChannel, 'request' | 'close'> {
  /** By correlation id. */
  readonly pending = new Map<number, Pending>()
  readonly #around: Surroundings
  readonly #services: () => Services
  #lastId = 0

  constructor(around: Surroundings, services: () => Services) {
    this.#around = around
    this.#services = services
  }

  connect(clientId: string): Connection {
    return { id: ++this.#lastId, clientId, isClosed: false }
  }

  disconnect(connection: Connection): void {
    if (connection.isClosed) return
    connection.isClosed = true
    for (const request of this.pending.values()) if (request.connection === connection) request.abandon?.()
    this.#services().queues.sessions.disconnected(connection)
  }

  send<Request extends Message, Response extends Message>(
    connection: Connection,
    api: Api<Request, Response>,
    given: Encodable<Request>,
    done: (response: Decoded<Response>) => void,
  ): void {
    const { model } = this.#around.cluster
    const { clientId } = connection
    const version = api.versions.max
    const correlationId = ++this.#lastId
    const body = decodeMessage(api.request, version, encodeMessage(api.request, version, given))
    const traced = { api: api.key, clientId, correlationId, request: { version, body } }
    const request = {
      connection: connection.id,
      client: CLIENT,
      server: NODE,
      clientId,
      correlationId,
      api,
      version,
      body,
      atUs: model.nowUs,
    }
    const pending: Pending = { api, connection }
    const whenGone = (abandon: () => void) => Object.assign(pending, { abandon })
    const context = { apiVersion: version, clientId, connection, whenGone, ...ORIGIN }
    this.pending.set(correlationId, pending)
    const isShown = !SELF_TRACING.has(api.key)
    if (isShown) model.applyTrace(NODE, { type: 'RequestStarted', ...traced })
    handlersOf('broker')
      .get(api.key)!
      .handle(this.#services(), context, body, (response) => {
        ensure(this.pending.delete(correlationId), `a ${api.name} request is answered twice`)
        if (!isShown) return done(response as Decoded<Response>)
        const frame = encodeAnswer(api, version, correlationId, response as Encodable<Response>)
        model.applyTrace(NODE, { type: 'RequestAnswered', response: frame, ...traced })
        if (!connection.isClosed) model.applyResponse({ request, body: response })
        done(response as Decoded<Response>)
      })
  }

  /** The broker reaches itself as it would another broker, so a request may still arrive after its timeout. */
  readonly request: BrokerChannel['request'] = (_, api, body, timeoutMs, done) => {
    const { schedule } = this.#around
    const fail = () => end(undefined)
    const timer = schedule.setTimer(timeoutMs * 1000, fail)
    let hasEnded = false
    const end: typeof done = (response) => {
      if (hasEnded) return
      hasEnded = true
      timer.cancel()
      done(response)
    }
    const respond: typeof done = (response) =>
      schedule.start({ kind: 'response', of: `to ${api.name}`, finish: () => end(response), fail })
    const finish = () =>
      api.key === apis.listOffsets.key
        ? respond(this.#endsOf(body as never) as never)
        : this.send(this.connect(`node-${NODE}`), api, body, respond)
    schedule.start({ kind: 'request', of: api.name, finish, fail })
  }

  close(): void {
    // Requests that are on their way cannot be recalled.
  }

  #endsOf({ topics }: Encodable<typeof apis.listOffsets.request>) {
    const endOf = (name: string, partitionIndex: number) => {
      const found = this.#services().partitions.led(name, partitionIndex)
      return typeof found === 'number'
        ? { partitionIndex, errorCode: found, offset: -1 }
        : { partitionIndex, errorCode: errorCode.NONE, offset: found.highWatermark }
    }
    return {
      topics: topics.map(({ name, partitions }) => ({
        partitions: partitions.map((one) => endOf(name, one.partitionIndex)),
      })),
    }
  }
}
