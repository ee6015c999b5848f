/** Phrases that the invariants of transactions share. */

import type { Model } from '../../model/model.ts'
import type { Problem } from '../invariant.ts'

/** A violation that concerns a transactional id, and so the partition that stores it. */
export function problemOf(model: Model, transactionalId: string, message: string, about?: string): Problem {
  const partition = model.transactionCoordinators.partitionOf(transactionalId)
  return { message, ...(partition !== undefined && { partition }), ...(about !== undefined && { about }) }
}

/** `producer 7 in epoch 2`. */
export function producerOf(producer: { readonly producerId: number; readonly producerEpoch: number }): string {
  return `producer ${producer.producerId} in epoch ${producer.producerEpoch}`
}
