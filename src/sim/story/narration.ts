/** The type of the tables that turn facts into lines. */

import type { BatchHeader } from '../../protocol/record-batch.ts'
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

/** `, producer 5 sequence 3`, with its epoch unless that is the first. It is empty for a batch without a producer id. */
export function producerClause({
  producerId,
  producerEpoch,
  baseSequence,
}: Pick<BatchHeader, 'producerId' | 'producerEpoch' | 'baseSequence'>): string {
  if (producerId < 0) return ''
  return `, producer ${producerId}${producerEpoch > 0 ? ` epoch ${producerEpoch}` : ''} sequence ${baseSequence}`
}
