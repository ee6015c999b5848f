/**
 * Slow motion. A message takes milliseconds, which nobody can follow, so the cursor moves slowly while records or votes are on
 * the network and at full speed in between. Everything on the page follows the same cursor, and no time is falsified.
 */

import { countWhile } from '../../../world/binary-search.ts'
import { type Flight, movesOf } from './flights.ts'

/** The playing time of a usual message. */
export const HOP_US = 600_000
/** A run that always has messages on the network plays at most this many times longer than it is. */
const LENGTH_FACTOR_MAX = 8

interface Stretch {
  readonly fromUs: number
  untilUs: number
  /** The total length of the earlier stretches. */
  readonly beforeUs: number
}

export class Pace {
  /** How many times slower the cursor moves while records are on the network. At least 1. */
  readonly factor: number
  readonly #stretches: Stretch[] = []

  constructor(flights: readonly Pick<Flight, 'kind' | 'message'>[], usualUs: number, endUs: number) {
    const moves = flights.flatMap(({ kind, message }) => {
      // The moment before a Produce request is slow too, to show its records in the producer.
      const leadUs = kind === 'produce' ? usualUs / 2 : 0
      return movesOf(message, usualUs).map(([fromUs, untilUs]) => [fromUs - leadUs, untilUs] as const)
    })
    let slowUs = 0
    for (const [fromUs, untilUs] of moves.sort(([one], [other]) => one - other)) {
      const last = this.#stretches.at(-1)
      slowUs += Math.max(0, untilUs - Math.max(fromUs, last?.untilUs ?? fromUs))
      if (last !== undefined && fromUs <= last.untilUs) last.untilUs = Math.max(last.untilUs, untilUs)
      else this.#stretches.push({ fromUs, untilUs, beforeUs: slowUs - (untilUs - fromUs) })
    }
    const affordable = 1 + ((LENGTH_FACTOR_MAX - 1) * endUs) / Math.max(1, slowUs)
    this.factor = Math.max(1, Math.round(Math.min(HOP_US / Math.max(1, usualUs), affordable)))
  }

  /** The playing time at which the cursor is at `atUs`. */
  playedUs(atUs: number): number {
    const last = this.#stretches[countWhile(this.#stretches, ({ fromUs }) => fromUs <= atUs) - 1]
    const slowUs = last === undefined ? 0 : last.beforeUs + Math.min(atUs, last.untilUs) - last.fromUs
    return atUs + slowUs * (this.factor - 1)
  }

  /** The cursor after playing from `atUs` for `elapsedUs`. */
  advance(atUs: number, elapsedUs: number): number {
    const playedUs = this.playedUs(atUs) + elapsedUs
    const startOf = ({ fromUs, beforeUs }: Stretch): number => fromUs + beforeUs * (this.factor - 1)
    const last = this.#stretches[countWhile(this.#stretches, (each) => startOf(each) <= playedUs) - 1]
    if (last === undefined) return playedUs
    const sinceUs = playedUs - startOf(last)
    const slowUs = Math.min(sinceUs / this.factor, last.untilUs - last.fromUs)
    return last.fromUs + sinceUs - slowUs * (this.factor - 1)
  }
}
