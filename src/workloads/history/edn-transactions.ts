/**
 * Folds each transaction into one operation, as Jepsen records it. The operation is invoked when the transaction begins
 * and completes with its last entry: `ok` if it committed, `fail` if it was aborted, and otherwise `info`.
 *
 * A process does one thing at a time. The polls of the process that began the transaction therefore become steps of the
 * transaction, and anything else that it did in the meantime is moved after the completion.
 */

import type { Occurrence, Operation, OperationOf } from './operation.ts'
import { type RecordedTransaction, transactionOf, transactionsIn } from './transactions.ts'

/** The invocation or the completion of a whole transaction. */
export interface FoldedTransaction extends Occurrence {
  readonly f: 'txn'
  readonly steps: readonly OperationOf<'send' | 'poll'>[]
}

type Entry = Operation | FoldedTransaction

const completions = { committed: 'ok', aborted: 'fail', unknown: 'info' } as const

/** Returns the history with its transactions folded. Indexes are not renumbered. */
export function foldTransactions(operations: readonly Operation[]): readonly Entry[] {
  const replacements = new Map<Operation, readonly Entry[]>()
  for (const transaction of transactionsIn(operations)) {
    const [first, last] = [transaction.entries[0]!, transaction.entries.at(-1)!]
    const span = operations
      .slice(first.index, last.index + 1)
      .filter((entry) => transactionOf(entry) === transaction.name || isAside(entry, first))
    for (const entry of span) replacements.set(entry, [])
    const [invocation, completion] = fold(transaction, span)
    const moved = span.filter((entry) => isAside(entry, first) && entry.f !== 'poll')
    replacements.set(first, [invocation])
    replacements.set(last, [
      ...(first === last ? [invocation] : []),
      completion,
      ...moved.map((entry) => ({ ...entry, timeUs: last.timeUs })),
    ])
  }
  return operations.flatMap((operation) => replacements.get(operation) ?? [operation])
}

/** Whether the process that began a transaction performs this entry outside of any transaction. */
function isAside(entry: Operation, { process }: Operation): boolean {
  return entry.process === process && transactionOf(entry) === undefined
}

function fold(
  { entries, outcome }: RecordedTransaction,
  span: readonly Operation[],
): readonly [FoldedTransaction, FoldedTransaction] {
  const [{ index, process, timeUs }, last] = [entries[0]!, entries.at(-1)!]
  const steps = span.flatMap((entry) =>
    entry.f === 'poll' || (entry.f === 'send' && entry.transaction !== undefined) ? [entry] : [],
  )
  const invoked = steps.filter(({ type }) => type === 'invoke')
  const completed = invoked.map(
    (step) => steps.find((later) => later.index > step.index && later.process === step.process) ?? step,
  )
  const error = outcome === 'committed' ? undefined : entries.findLast((entry) => entry.error !== undefined)?.error
  const ending = { index: last.index, timeUs: last.timeUs, ...(error === undefined ? {} : { error }) }
  return [
    { f: 'txn', process, type: 'invoke', steps: invoked, index, timeUs },
    { f: 'txn', process, type: completions[outcome], steps: completed, ...ending },
  ]
}
