/**
 * Hands out producer ids on a broker, from blocks that the controller has committed. The rest of a block is discarded
 * at a restart, so no id is used twice. KIP-730.
 */

import { assert } from '../../world/assert.ts'
import type { ProducerIdBlock } from './producer-id-blocks.ts'
import { Refusal } from './refusal.ts'

type Done = (refusal: Refusal | undefined, producerId: number) => void
/** Requests a block from the active controller. */
type Allocate = (done: (answer: ProducerIdBlock | Refusal) => void) => void

/** The most requests that may wait for a block. One block could not serve more. */
const WAITING_MAX = 1000

export class ProducerIds {
  readonly #allocate: Allocate
  #block: ProducerIdBlock = { first: 0, end: 0 }
  #next = 0
  #waiting: Done[] = []
  #asked = false

  constructor(allocate: Allocate) {
    this.#allocate = allocate
  }

  /** Calls `done` with the next id when one is available. Returns false if too many requests are waiting. */
  next(done: Done): boolean {
    if (this.#next < this.#block.end) {
      done(undefined, this.#next++)
      return true
    }
    if (this.#waiting.length >= WAITING_MAX) return false
    this.#waiting.push(done)
    if (!this.#asked) this.#ask()
    return true
  }

  checkBetweenEvents(): void {
    assert(this.#asked === this.#waiting.length > 0, 'a block is requested exactly while producers wait for one')
    assert(this.#next >= this.#block.first && this.#next <= this.#block.end, 'producer ids come from the current block')
  }

  #ask(): void {
    this.#asked = true
    this.#allocate((answer) => {
      this.#asked = false
      const waiting = this.#waiting
      this.#waiting = []
      const refusal = answer instanceof Refusal ? answer : undefined
      if (!(answer instanceof Refusal)) {
        this.#block = answer
        this.#next = answer.first
      }
      for (const done of waiting) {
        if (refusal === undefined) this.next(done)
        else done(refusal, -1)
      }
    })
  }
}
