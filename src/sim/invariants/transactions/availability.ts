/** When a node may refuse a request about a transactional id, whatever its state, and which partition a violation concerns. */

import type { OnWire } from '../../facts/facts.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { Term } from '../../model/transactions/term.ts'
import type { Problem } from '../invariant.ts'

/** How long a request waits for its record to be committed. */
export function commitTimeoutUs(node: Node): number {
  return node.setting('internal.transaction.commit.timeout.ms') * 1000
}

/** The terms in which the node may have handled a request about an id. */
export function termsFor(model: Model, { node, request }: OnWire, transactionalId: string): readonly Term[] {
  return model.transactionCoordinators.termsOf(transactionalId, request.atUs).filter((term) => term.node.id === node)
}

export function unavailabilityCodes(terms: readonly Term[], { request: { atUs } }: OnWire): readonly number[] {
  const hasRefused = terms.some(({ refusedUs }) => refusedUs >= atUs)
  const isCoordinator = terms.some((term) => term.startedUs < atUs && term.isCurrent && term.replica.role === 'leader')
  return codesIf({
    NOT_COORDINATOR: !isCoordinator || hasRefused,
    COORDINATOR_LOAD_IN_PROGRESS: terms.some(({ readyUs }) => readyUs >= atUs),
    COORDINATOR_NOT_AVAILABLE: hasRefused || terms.some(({ node }) => node.mayHaveWaited(atUs, commitTimeoutUs(node))),
  })
}

/** Stories and the excuses for damage go by the partition that stores the id. */
export function problemOf(model: Model, transactionalId: string, message: string, about?: string): Problem {
  const partition = model.transactionCoordinators.partitionOf(transactionalId)
  return { message, ...(partition !== undefined && { partition }), ...(about !== undefined && { about }) }
}
