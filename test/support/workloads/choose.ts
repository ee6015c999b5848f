/** Draws for plans in tests: a function of seed, purpose and ordinal, as a plan's own draws are. */

import type { Choose } from '../../../src/workloads/workload.ts'
import { scramble } from '../../../src/world/scramble.ts'

export function chooseBy(seed: number): Choose {
  return (purpose, ordinal, below) => {
    let state = scramble(seed + 1)
    for (const letter of purpose) state = scramble(state ^ letter.charCodeAt(0))
    return scramble(state ^ scramble(ordinal + 1)) % below
  }
}
