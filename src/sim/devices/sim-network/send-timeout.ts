/**
 * TCP's retransmission timeout. If a fault blocks a sender's oldest bytes for too long, the sender closes the
 * connection. As in TCP, a receiver that only reads slowly causes no timeout.
 */

import { EventKind } from '../../loop/event-kinds.ts'
import type { ScheduledEvent } from '../../loop/event-queue.ts'
import type { PipeEnd, Wire } from './wire.ts'

interface WatchedPipe {
  readonly sender: PipeEnd
  readonly heldUntilUs: number
  readonly oldestDepartUs: number | undefined
  abandon(): void
}

export class SendTimeout {
  readonly #wire: Wire
  readonly #pipe: WatchedPipe
  #end: ScheduledEvent | undefined = undefined

  constructor(wire: Wire, pipe: WatchedPipe) {
    this.#wire = wire
    this.#pipe = pipe
  }

  /** Starts the timer if it could expire. Called after a segment is sent or the pipe is blocked. */
  watch(): void {
    const { loop, profile } = this.#wire
    // The listener's direction has no sender until the connection is accepted.
    const sender: PipeEnd | undefined = this.#pipe.sender
    if (this.#end !== undefined || sender === undefined || sender.gone) return
    if (this.#pipe.heldUntilUs - loop.nowUs <= profile.giveUpUs) return
    const oldestUs = this.#pipe.oldestDepartUs
    if (oldestUs === undefined) return
    const atUs = Math.max(oldestUs + profile.giveUpUs, loop.nowUs)
    this.#end = loop.scheduleAt(atUs, EventKind.closed, this.#pipe.sender.incarnation, () => this.#giveUp())
  }

  /** Stops the timer, because the pipe is no longer blocked. */
  cancel(): void {
    this.#end?.cancel()
    this.#end = undefined
  }

  #giveUp(): void {
    this.#end = undefined
    const { loop, profile } = this.#wire
    const oldestUs = this.#pipe.oldestDepartUs
    if (oldestUs === undefined || this.#pipe.sender.gone || this.#pipe.heldUntilUs <= loop.nowUs) return
    if (oldestUs + profile.giveUpUs > loop.nowUs) {
      this.watch()
      return
    }
    this.#pipe.abandon()
    this.#pipe.sender.broken('TIMED_OUT', 'the peer has not acknowledged any data for too long')
  }
}
