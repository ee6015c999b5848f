/** The sentences about the transactions of a run of `samsa verify --transactions`. */

import { counted, grouped } from '../../render/figures.ts'
import { anomalies } from '../../workloads/checker/anomalies.ts'
import type { TransactionDamage } from '../load/transactions/transaction-ledger.ts'
import type { TransactionsResult } from '../load/transactions/transaction-load.ts'

/** `180 committed, 45 aborted on purpose, …`. */
export function transactionCounts({ committed, aborted, failed, unknown, protocol }: TransactionsResult): string {
  const counts = `${grouped(committed)} committed, ${grouped(aborted)} aborted on purpose, ${grouped(failed)} failed, ${grouped(unknown)} with unknown outcome`
  return protocol === null ? counts : `${counts}; ${protocol === 'v2' ? 'protocol of KIP-890' : 'old protocol'}`
}

/** Why the run may have missed an anomaly of a transaction. */
export function transactionDoubts({ committed, incomplete, error, topic }: TransactionsResult): readonly string[] {
  const why = error === null ? '' : ` (${error})`
  if (committed === 0) {
    return [
      `No transaction was committed${why}. The cluster must allow the transactional id ${topic}, and needs as many brokers as transaction.state.log.replication.factor.`,
    ]
  }
  if (incomplete === null) return []
  const sentences = {
    'not-ended': `The last transaction could not be committed${why}, so transactions may be lost unnoticed.`,
    'not-read': `The final read of the transactions did not finish${why}. A transaction may be hanging, or lost unnoticed.`,
    deleted: 'The first transactions were deleted before the final read, by retention or by request.',
  }
  return [sentences[incomplete]]
}

/** What the anomalies mean. */
export function transactionExplanations({ damage }: TransactionsResult): readonly string[] {
  const kinds = [...new Set(damage.map(({ kind }) => kind))]
  return kinds.map((kind) => `${kind} in transactions: ${anomalies[kind].definition}`)
}

export function transactionDamageText({ kind, transaction, partitions }: TransactionDamage): string {
  const where =
    partitions.length === 0
      ? 'the committed offset'
      : `${counted(partitions.length, 'record')}, in partition ${partitions.join(', ')}`
  return `ANOMALY ${kind}: ${transaction === null ? 'no transaction' : `transaction ${transaction}`}, ${where}`
}
