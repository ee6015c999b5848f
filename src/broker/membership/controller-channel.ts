/**
 * Sends requests to the active controller, on this node or another.
 *
 * A request is retried until its timeout if no controller is known, or the controller is unreachable or responds with
 * NOT_CONTROLLER. An attempt is abandoned as soon as another node is known to lead, because the old one may be hung. As
 * in Kafka, a request without a response is resent although it may have taken effect, so callers must allow for that.
 *
 * A client's request can be slow work for the controller. If it is large or outlasts an attempt, it moves to a connection of its own and
 * waits there. More copies would overload the controller, and hold up the requests behind them. Registrations and heartbeats have a third
 * connection, because a broker is fenced if they wait behind a slow commit.
 * Source: Kafka's `NodeToControllerChannelManager`.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Peers } from '../../wire/peers.ts'
import type { Address } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import type { Quorum } from '../quorum/quorum.ts'

/** Handles a request on this node, as if it had arrived on the controller listener. */
export type CallLocally = <Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  body: Encodable<Request>,
  done: (response: Decoded<Response>) => void,
) => void

/**
 * Responses are ordered, so two kinds of request have their own connections: a broker's registration and heartbeats (`session`), and
 * forwarded requests that have outlasted an attempt (`slow`).
 */
export type PoolUse = 'shared' | 'slow' | 'session'
type Pool = Pick<Peers, 'request' | 'close'>

export interface ControllerChannelOptions {
  readonly world: World
  readonly nodeId: number
  readonly quorum: Pick<Quorum, 'leader' | 'listen'>
  /** The address of a voter's controller listener. Undefined for other nodes. */
  readonly addressOf: (nodeId: number) => Address | undefined
  /** Called once for each pool. The channel closes them. */
  readonly createPool: (use: PoolUse) => Pool
  /** The timeout of one attempt, unless the leader changes first. */
  readonly attemptMs: number
  readonly callLocally: CallLocally
}

/** The delay between attempts. */
export const RETRY_US = 50_000
/** A larger forwarded request counts as slow from the start. */
const QUICK_BYTES_MAX = 2048

export class ControllerChannel {
  readonly #options: ControllerChannelOptions
  readonly #pools: Readonly<Record<PoolUse, Pool>>
  #pending = 0
  #isClosed = false
  /** The attempts in flight to other nodes, oldest first. */
  readonly #tries = new Set<{ readonly at: number; readonly giveUp: () => void }>()

  /** Create the channel before the quorum starts. */
  constructor(options: ControllerChannelOptions) {
    this.#options = options
    const { createPool } = options
    this.#pools = { shared: createPool('shared'), slow: createPool('slow'), session: createPool('session') }
    options.quorum.listen({ leaderChanged: ({ leaderId }) => this.#giveUpOthers(leaderId) })
  }

  /** The number of pending requests. */
  get pending(): number {
    return this.#pending
  }

  /** Sends a request to the active controller. `done` is called once, with undefined after `timeoutMs`. */
  request<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: Encodable<Request>,
    timeoutMs: number,
    done: (response: Decoded<Response> | undefined, attempts: number) => void,
  ): void {
    const { world, attemptMs } = this.#options
    const isOfSession = api.key === apis.brokerHeartbeat.key || api.key === apis.brokerRegistration.key
    const usual = isOfSession ? 'session' : 'shared'
    const { clock } = world
    const untilUs = clock.monotonicUs() + timeoutMs * 1000
    let attempts = 0
    const forwardedBytes = (body as { readonly requestData?: Uint8Array }).requestData?.length ?? 0
    let isSlow = forwardedBytes > QUICK_BYTES_MAX
    // Summed, because the timeout of another request on the same connection can end each attempt just before its own.
    let unansweredUs = 0
    this.#pending++
    const finish = (response: Decoded<Response> | undefined): void => {
      this.#pending--
      done(response, attempts)
    }
    const attempt = (): void => {
      const startedUs = clock.monotonicUs()
      const leftMs = Math.ceil((untilUs - startedUs) / 1000)
      if (leftMs <= 0 || this.#isClosed) return finish(undefined)
      const waitMs = isSlow ? leftMs : Math.min(attemptMs, leftMs)
      this.#try(this.#pools[isSlow ? 'slow' : usual], api, body, waitMs, (response, wasSent = true) => {
        if (wasSent) attempts++
        if (wasSent && response === undefined) unansweredUs += clock.monotonicUs() - startedUs
        isSlow ||= api.key === apis.envelope.key && unansweredUs >= attemptMs * 1000
        if (response !== undefined && !isNotController(response)) finish(response)
        else clock.setTimer(RETRY_US, attempt)
      })
    }
    attempt()
  }

  /** Closes the connections, and makes all later requests and retries fail. */
  close(): void {
    this.#isClosed = true
    for (const pool of Object.values(this.#pools)) pool.close()
  }

  #try<Request extends Message, Response extends Message>(
    pool: Pool,
    api: Api<Request, Response>,
    body: Encodable<Request>,
    timeoutMs: number,
    done: (response: Decoded<Response> | undefined, wasSent?: boolean) => void,
  ): void {
    const { quorum, nodeId, addressOf, callLocally } = this.#options
    const { leaderId } = quorum.leader
    if (leaderId === nodeId) return callLocally(api, body, done)
    const address = addressOf(leaderId)
    if (address === undefined) return done(undefined, false)
    let isOver = false
    const end = (response: Decoded<Response> | undefined, wasSent = true): void => {
      if (isOver) return
      isOver = true
      this.#tries.delete(attempt)
      done(response, wasSent)
    }
    const attempt = { at: leaderId, giveUp: () => end(undefined) }
    this.#tries.add(attempt)
    pool.request(
      address,
      api,
      () => body,
      timeoutMs,
      (error, response) => end(response, error?.sent !== false),
    )
  }

  /** Abandons the attempts to nodes that no longer lead. */
  #giveUpOthers(leaderId: number): void {
    if (leaderId < 0) return
    for (const { at, giveUp } of [...this.#tries]) if (at !== leaderId) giveUp()
  }
}

function isNotController(response: object): boolean {
  return 'errorCode' in response && response.errorCode === errorCode.NOT_CONTROLLER
}
