/** Relates a violation to the partition that stores a transactional id, which stories and the excuses for damage go by. */

import type { Model } from '../../model/model.ts'
import type { Problem } from '../invariant.ts'

export function problemOf(model: Model, transactionalId: string, message: string, about?: string): Problem {
  const partition = model.transactionCoordinators.partitionOf(transactionalId)
  return { message, ...(partition !== undefined && { partition }), ...(about !== undefined && { about }) }
}
