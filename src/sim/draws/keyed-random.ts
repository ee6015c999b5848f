/**
 * The random numbers of a simulated process: a function of the seed, the node, the incarnation and the number of
 * earlier calls. One node's draws never affect another's.
 */

import type { Random } from '../../world/random.ts'
import type { DrawKey, KeyedDraws } from './keyed-draws.ts'

export class KeyedRandom implements Random {
  readonly #key: DrawKey
  #ordinal = 0

  constructor(draws: KeyedDraws, node: number, incarnation: number) {
    this.#key = draws.of('world.random', node, incarnation)
  }

  u32(): number {
    return this.#key.u32(this.#ordinal++)
  }
}
