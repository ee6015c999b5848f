/** The append that triggers the fault fails after a partial write. Any other operation just fails. */

import type { FaultKind } from '../../fault-kind.ts'

export interface TornAppend {
  readonly kind: 'torn-append'
}

export const tornAppend: FaultKind<TornAppend> = {
  kind: 'torn-append',
  summary: 'an append fails after a partial write',
  fields: {},
  operations: ['append'],
  weight: 1,
  draw: () => ({}),
  isAllowed: (_strike, budget, node) => budget.allowsCrash(node),
  onDisk: (_strike, _target, { kind }) => ({ kind: kind === 'append' ? 'torn' : 'error' }),
  describe: (_strike, victim) => `an append${victim.of} fails after a partial write`,
}
