/**
 * Sends this node's requests to voters and posts each result as an event. A delayed request is dropped if the node's
 * role changes first. Also tracks which voters have responded to a resignation.
 */

import type { Clock } from '../../world/clock.ts'
import type { Effect, PeerAnswer, PeerRequest, RaftEvent } from './raft/raft-events.ts'

/** Sends a request to a voter. `done` is called once, asynchronously, with undefined if there was no response. */
export type SendToPeer = (to: number, request: PeerRequest, done: (answer: PeerAnswer | undefined) => void) => void

export interface OutboxOptions {
  readonly clock: Clock
  readonly send: SendToPeer
  readonly isTurn: (turn: number) => boolean
  readonly post: (event: RaftEvent) => void
}

export class Outbox {
  readonly #options: OutboxOptions
  /** The turn of the latest resignation. Requests of an earlier one do not count, because they may be waiting for a timeout. */
  #resignedTurn: number | undefined
  /** The number of its EndQuorumEpoch requests that have not completed. */
  #pendingEndEpochs = 0
  #whenAcknowledged: () => void = () => undefined

  constructor(options: OutboxOptions) {
    this.#options = options
  }

  send(effect: Extract<Effect, { type: 'send' }>): void {
    const { turn, delayUs, request } = effect
    const { clock, isTurn } = this.#options
    if (request.kind === 'end-epoch') this.#countEndEpoch(turn)
    if (delayUs === 0) this.#sendNow(effect)
    else clock.setTimer(delayUs, () => isTurn(turn) && this.#sendNow(effect))
  }

  /** Calls `done` when all requests of the latest resignation have completed, or after `limitUs`. It may be called twice. */
  whenAcknowledged(limitUs: number, done: () => void): void {
    const limit = this.#options.clock.setTimer(limitUs, done)
    this.#whenAcknowledged = () => {
      limit.cancel()
      done()
    }
  }

  #countEndEpoch(turn: number): void {
    if (turn !== this.#resignedTurn) this.#pendingEndEpochs = 0
    this.#resignedTurn = turn
    this.#pendingEndEpochs++
  }

  #sendNow({ to, turn, request }: Extract<Effect, { type: 'send' }>): void {
    const { send, post } = this.#options
    send(to, request, (answer) => {
      post({ type: 'answered', by: to, turn, request, answer })
      const isCounted = request.kind === 'end-epoch' && turn === this.#resignedTurn
      if (isCounted && --this.#pendingEndEpochs === 0) this.#whenAcknowledged()
    })
  }
}
