/** An operator changes `transaction.version` in a running cluster (KIP-584, KIP-890). */

import { integer } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface TransactionVersion {
  readonly kind: 'transaction-version'
  readonly level: number
}

export const transactionVersion: FaultKind<TransactionVersion> = {
  kind: 'transaction-version',
  summary: 'the level of transaction.version changes',
  fields: { level: integer(0, 2) },
  weight: 0,
  draw: (choose) => ({ level: choose.between('level', 0, 2) }),
  inject: ({ level }, { operator }) => operator?.setTransactionVersion(level),
  describe: ({ level }) => `an operator sets transaction.version to ${level}`,
}
