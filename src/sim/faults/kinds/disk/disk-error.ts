/** The operation that triggers the fault fails with an I/O error. A failed sync drops its dirty pages. */

import type { DiskOperationKind } from '../../../devices/sim-disk/disk-faults.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface DiskError {
  readonly kind: 'disk-error'
}

export const diskError: FaultKind<DiskError> = {
  kind: 'disk-error',
  summary: 'a disk operation fails',
  fields: {},
  operations: ['append', 'append', 'sync', 'sync', 'read', 'rename', 'syncDirectory', 'create', 'truncate', 'remove'],
  weight: 1,
  draw: () => ({}),
  isAllowed: (_strike, budget, node, operation) =>
    budget.allowsCrash(node) && (!isSync(operation) || budget.allowsPowerLoss([node])),
  onDisk: (_strike, target, { kind }) => {
    if (isSync(kind)) target.victim().syncFailed()
    return { kind: 'error' }
  },
  describe: (_strike, victim) => `a disk operation${victim.of} fails`,
}

function isSync(operation: DiskOperationKind | undefined): boolean {
  return operation === 'sync' || operation === 'syncDirectory'
}
