/** Checks the producer id of each write of output without transactions. */

import { recordsIn } from '../../facts/batch.ts'
import { oneProducerId } from '../one-producer-id.ts'
import { INPUT, OUTPUT, originOf, sourceOf } from './applications.ts'

export const processorFencesPredecessors = oneProducerId(
  'a processor fences its predecessors',
  'All owners of an input partition write its output with one producer id, so that a later epoch stops the earlier ones.',
  ({ replica: { name }, sent }) =>
    name.startsWith(OUTPUT)
      ? recordsIn(sent).map((record) => `the owner of ${INPUT}-${originOf(sourceOf(record)).partition}`)
      : [],
)
