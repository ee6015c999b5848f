/**
 * `zombie-committed`: a producer committed a transaction after a newer one had taken over its transactional id.
 *
 *   process 0: init → ok; begin t; send 17 in t → ok
 *   process 1: init → ok
 *   process 0: commit t → ok
 *
 * One instance is newer than another if its initialization was invoked after the other's had completed. A commit that was
 * requested before the takeover completed may succeed. A transaction without records is left out, because the client
 * commits it without asking the coordinator.
 */

import type { SettledHistory, SettledTransaction } from '../../checker/transactions/transaction-outcomes.ts'
import type { Operation, ProducerInstance } from '../../history/operation.ts'
import { sendsOf } from '../../history/transactions.ts'
import type { OracleFinding } from '../../oracles/oracle-anomalies.ts'

/** A successful initialization, with the indexes of its invocation and completion. */
interface Start extends ProducerInstance {
  readonly invoked: number
  readonly completed: number
}

export function zombieCommits({ operations, transactions }: SettledHistory): readonly OracleFinding[] {
  const starts = startsIn(operations)
  return [...transactions.values()].flatMap((transaction) => zombieCommit(transaction, starts) ?? [])
}

function zombieCommit(transaction: SettledTransaction, starts: readonly Start[]): OracleFinding | undefined {
  const { name, transactionalId, instance, outcome, commitRequest } = transaction
  const own = starts.find((start) => start.instance === instance)
  const record = sendsOf(transaction)[0]?.value[0]
  if (outcome !== 'committed' || commitRequest === undefined || own === undefined || record === undefined)
    return undefined
  const newer = starts.find(
    (start) =>
      start.transactionalId === transactionalId &&
      start.invoked > own.completed &&
      start.completed < commitRequest.index,
  )
  if (newer === undefined) return undefined
  return {
    anomaly: 'zombie-committed',
    key: record.key,
    message: `Producer ${instance} committed transaction ${name}, although ${newer.instance} had already taken over its transactional id.`,
    operations: [own.completed, newer.completed, commitRequest.index],
    values: [record.value],
    offsets: [],
  }
}

function startsIn(operations: readonly Operation[]): readonly Start[] {
  const invocations = new Map<number, number>()
  return operations.flatMap((operation) => {
    if (operation.f !== 'init-producer') return []
    const { type, process, index, value } = operation
    if (type === 'invoke') invocations.set(process, index)
    return type === 'ok' ? [{ ...value, invoked: invocations.get(process)!, completed: index }] : []
  })
}
