/**
 * Since when nothing has been in the way of a node's broker: what it is obliged to do, it must do from then on within its
 * bounds. Only what holds up the process or its disk counts; obligations hang on nobody else.
 */

import type { Strike } from '../plan/plan.ts'

/** After a disk was full, or an operation failed for it, brokers try again within a second or two. */
const RETRY_MS = 3000

export class Disturbances {
  readonly #untilUs = new Map<number, number>()
  readonly #untilUsButForRoom = new Map<number, number>()
  readonly #pausedUntilUs = new Map<number, number>()

  /** 0 where nothing ever was; in the future while something still is. */
  quietSinceUs(node: number): number {
    return this.#untilUs.get(node) ?? 0
  }

  /** As `quietSinceUs`, of what needs no room: a full disk is not in its way. */
  quietButForRoomSinceUs(node: number): number {
    return this.#untilUsButForRoom.get(node) ?? 0
  }

  /** The broker of a node begins to serve. */
  began(node: number, nowUs: number): void {
    this.#extend(node, nowUs)
    this.#extend(node, nowUs, this.#untilUsButForRoom)
  }

  struck(node: number, strike: Strike, nowUs: number): void {
    // Simulated transactions are written into a paused broker too; its disk begins with them when the pause is over.
    const fromUs = strike.kind === 'slow-operation' ? Math.max(nowUs, this.#pausedUntilUs.get(node) ?? 0) : nowUs
    const untilUs = fromUs + msInTheWay(strike) * 1000
    if (strike.kind === 'pause') this.#extend(node, untilUs, this.#pausedUntilUs)
    this.#extend(node, untilUs)
    if (strike.kind !== 'full-disk') this.#extend(node, untilUs, this.#untilUsButForRoom)
  }

  #extend(node: number, untilUs: number, until = this.#untilUs): void {
    until.set(node, Math.max(until.get(node) ?? 0, untilUs))
  }
}

function msInTheWay(strike: Strike): number {
  switch (strike.kind) {
    case 'pause':
    case 'stalled-append':
      return strike.forMs
    case 'slow-disk':
      return strike.forMs + strike.byMs
    case 'slow-operation':
      return strike.byMs
    case 'full-disk':
      return strike.forMs + RETRY_MS
    default:
      return 0
  }
}
