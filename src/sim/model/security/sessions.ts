/**
 * The SASL session of every connection of a secured cluster, from the wire alone. A broker responds in order, so a response is
 * judged by the session that the earlier responses on its connection have established.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import { decodeUtf8 } from '../../../protocol/utf8.ts'
import type { OnWire, TraceOf } from '../../facts/facts.ts'
import { isTenant } from '../../facts/tenants.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { UndisturbedClock } from '../clock.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import { ConnectionDelays } from './connection-delays.ts'
import type { Session } from './facts.ts'
import { isComplete, isValid, type Login, remainingMs, userOf } from './login.ts'
import { quotaOf, type SecurityState } from './security-state.ts'

type Needs = Pick<Cluster, 'nowUs' | 'voters' | 'metadataHistory' | 'node' | 'nodes'>

/** The ends of images when a request was sent. */
interface Sent {
  readonly own: number
  readonly ofControllers: number
}

interface Connection {
  session?: Session
  login?: (Login & { readonly imageEnd: number }) | undefined
  mayHaveExpired?: () => boolean
  /** The requests since the first response that no response has answered or passed, oldest first. */
  readonly waiting: SeenRequest[]
}

/** A throttle time for request time is at most one sample of the quota's window. */
const MUTED_US_MAX = 1_000_000

export class Sessions {
  readonly #model: Needs
  readonly #bus: FactBus
  readonly #clock: UndisturbedClock
  readonly #delays: ConnectionDelays
  /** How a connection begins. */
  readonly #first: Pick<Connection, 'session'>
  readonly #connections = new Map<number, Connection>()
  readonly #sent = new WeakMap<SeenRequest, Sent>()

  constructor(model: Needs, bus: FactBus, clock: UndisturbedClock, hasSasl: boolean) {
    this.#first = hasSasl ? {} : { session: { user: 'ANONYMOUS', expiredUs: Infinity } }
    this.#model = model
    this.#bus = bus
    this.#clock = clock
    this.#delays = new ConnectionDelays(model, clock)
    bus.addPart({ Tick: () => this.#delays.applyTick(), SessionExpired: (fact) => this.#applyExpiry(fact) })
  }

  applyRequest(request: SeenRequest): void {
    const model = this.#model
    const own = model.node(request.server).imageEnd
    const ofControllers = Math.min(...model.voters.map((id) => model.node(id).imageEnd))
    this.#sent.set(request, { own, ofControllers })
    const connection = this.#connections.get(request.connection)
    if (connection === undefined) this.#delays.applyFirstRequest(request)
    else connection.waiting.push(request)
  }

  applyResponse({ request, body }: SeenResponse, isFromClient: boolean): void {
    const connection = this.#connections.get(request.connection) ?? { ...this.#first, waiting: [] }
    this.#connections.set(request.connection, connection)
    connection.waiting.splice(0, connection.waiting.indexOf(request) + 1)
    this.#delays.applyResponse(request)
    const at = { node: request.server, request, isFromClient }
    const sent = this.#sent.get(request)!
    if (request.api === apis.saslHandshake) {
      const { mechanism } = request.body as Decoded<typeof apis.saslHandshake.request>
      const isAccepted = (body as Decoded<typeof apis.saslHandshake.response>).errorCode === errorCode.NONE
      connection.login = isAccepted ? { mechanism, messages: [], imageEnd: sent.own } : undefined
    } else if (request.api === apis.saslAuthenticate) {
      this.#continueLogin(connection, at, body as Decoded<typeof apis.saslAuthenticate.response>)
    } else {
      const { session } = connection
      if (mayBeClosedAtNext(connection))
        this.#clock.apply({ node: request.client, peer: at.node, resource: 'network', untilUs: this.#model.nowUs })
      const states = this.#statesOf(at.node, sent.own)
      const statesOfControllers = () => this.#statesBetween(sent.ofControllers, Infinity)
      this.#bus.emit({
        type: 'Served',
        node: at.node,
        request,
        isFromClient,
        body,
        session,
        states,
        statesOfControllers,
        imageEnd: sent.own,
      })
      // Most requests of nodes are exempt, so only a throttle time shows that such a connection is muted.
      const { throttleTimeMs = 0 } = body as { readonly throttleTimeMs?: number }
      if (session !== undefined && (isFromClient || throttleTimeMs > 0)) this.#noteMuting(request, session, states)
    }
  }

  /** The event does not name the connection, so any one on which such a request waits will do. */
  #applyExpiry({ node, clientId, correlationId }: TraceOf<'SessionExpired'>): void {
    const candidates = [...this.#connections.values()].flatMap(({ waiting, mayHaveExpired }) =>
      waiting
        .filter((one) => one.server === node && one.clientId === clientId && one.correlationId === correlationId)
        .map((request) => ({ request, mayBeDue: mayHaveExpired?.() === true })),
    )
    const candidate = candidates.find(({ mayBeDue }) => mayBeDue) ?? candidates.at(-1)
    if (candidate !== undefined) this.#bus.emit({ type: 'SessionEnded', node, ...candidate })
  }

  #continueLogin(connection: Connection, at: OnWire, response: Decoded<typeof apis.saslAuthenticate.response>): void {
    if (connection.login === undefined) return
    const { authBytes } = at.request.body as Decoded<typeof apis.saslAuthenticate.request>
    const isAccepted = response.errorCode === errorCode.NONE
    const texts = [authBytes, ...(isAccepted ? [response.authBytes] : [])].map((bytes) => decodeUtf8(bytes) ?? '')
    const login = { ...connection.login, messages: [...connection.login.messages, ...texts] }
    connection.login = login
    if (isAccepted && !isComplete(login)) return
    const node = this.#model.node(at.node)
    const { mechanism } = login
    const user = userOf(login)
    const verdicts = this.#statesOf(at.node, login.imageEnd).map((state) => isValid(login, node, state))
    this.#bus.emit({ type: 'LoginEnded', ...at, mechanism, user, isAccepted, verdicts, previous: connection.session })
    connection.login = undefined
    if (!isAccepted) return
    const sessionMs = Number(node.options.settings['connections.max.reauth.ms'] ?? Infinity)
    const lifetimeMs = Math.max(0, Math.min(sessionMs, remainingMs(login, node)))
    connection.session = { user, expiredUs: node.surelyWaitedUs(lifetimeMs * 1000) }
    connection.mayHaveExpired = () => node.mayHaveWaited(at.request.atUs, lifetimeMs * 1000)
  }

  /** A connection that a committed quota may have muted delays its next request, as a slow network would. */
  #noteMuting({ server, client, clientId }: SeenRequest, { user }: Session, states: readonly SecurityState[]): void {
    const isLimited = (state: SecurityState) =>
      (quotaOf(state, 'request_percentage', user, clientId ?? '')?.value ?? 100) < 100
    if (isTenant(clientId) || !states.some(isLimited)) return
    this.#clock.applyMuting(server, client, this.#model.nowUs + MUTED_US_MAX)
  }

  #statesOf(node: number, fromOffset: number): readonly SecurityState[] {
    const { imageEnd, deliveredEnd } = this.#model.node(node)
    return this.#statesBetween(Math.min(fromOffset, imageEnd), Math.max(imageEnd, deliveredEnd))
  }

  #statesBetween(fromOffset: number, toOffset: number): readonly SecurityState[] {
    const states = this.#model.metadataHistory.since(fromOffset).filter(({ endOffset }) => endOffset <= toOffset)
    return [...new Set(states.map(({ security }) => security))]
  }
}

/** Whether the next request was sent in time, but has waited behind others until the session may be over. A renewal may be late. */
function mayBeClosedAtNext({ session, waiting: [next], mayHaveExpired }: Connection): boolean {
  if (next === undefined || session === undefined || next.api === apis.saslHandshake) return false
  return next.atUs <= session.expiredUs && mayHaveExpired?.() === true
}
