/** The type of the tables that turn facts into lines. */

import type { FactOf, FactType } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Line } from './entry.ts'

/** For each type of fact, the lines that describe it. The model is in its state before the fact. */
export type Narration = {
  readonly [Type in FactType]?: (fact: FactOf<Type>, model: Model) => Line | readonly Line[] | undefined
}

/** `offset 7` or `offsets 7 to 9`, for the range `[start, end)`. */
export function offsetRange(start: number, end: number): string {
  return end - start > 1 ? `offsets ${start} to ${end - 1}` : `offset ${start}`
}
