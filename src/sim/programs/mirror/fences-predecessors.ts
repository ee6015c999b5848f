/** Checks the producer id of each write of a mirror to a copy. */

import { oneProducerId } from '../one-producer-id.ts'
import { TOPICS } from './plan.ts'

export const mirrorFencesPredecessors = oneProducerId(
  'a mirror fences its predecessors',
  'All mirrors of one direction write with one producer id, so that a later epoch stops the earlier ones.',
  ({ replica: { name }, request: { clientId } }) =>
    clientId?.endsWith('-mirror') && TOPICS.some((topic) => name.includes(topic)) ? [clientId] : [],
)
