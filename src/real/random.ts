/**
 * Random numbers from the system's secure generator, for ids that must not collide or be guessed. They are fetched
 * about a thousand at a time, because each system call costs as much as hundreds of reads. They cannot be replayed.
 */

import { randomFillSync } from 'node:crypto'
import type { Random } from '../world/random.ts'

const poolWords = 1024

/** The random source of one incarnation. */
export class RealRandom implements Random {
  readonly #pool = new Uint32Array(poolWords)
  #next = poolWords

  u32(): number {
    if (this.#next === poolWords) {
      randomFillSync(this.#pool)
      this.#next = 0
    }
    return this.#pool[this.#next++] as number
  }
}
