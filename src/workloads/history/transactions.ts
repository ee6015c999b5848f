/** Groups the operations of a history by transaction, and derives the outcome that each producer saw. */

import type { BegunTransaction, Operation, OperationOf, TransactionName } from './operation.ts'

export interface RecordedTransaction extends BegunTransaction {
  /** The invocations and completions of its operations in order, starting with the invocation of its beginning. */
  readonly entries: readonly Operation[]
  /** The first invocation of its commit. Undefined if no commit was requested. */
  readonly commitRequest: Operation | undefined
  /** `unknown` if no commit succeeded and one has an unknown outcome, even if an abort follows. */
  readonly outcome: 'committed' | 'aborted' | 'unknown'
}

/** The transactions of a history, in the order in which they began. */
export function transactionsIn(operations: readonly Operation[]): readonly RecordedTransaction[] {
  const groups = new Map<TransactionName, { readonly begun: BegunTransaction; readonly entries: Operation[] }>()
  for (const operation of operations) {
    const name = transactionOf(operation)
    if (name === undefined) continue
    if (operation.f === 'begin-transaction' && operation.type === 'invoke') {
      groups.set(name, { begun: operation.value, entries: [] })
    }
    groups.get(name)?.entries.push(operation)
  }
  return [...groups.values()].map(({ begun, entries }) => {
    const commits = entries.filter(({ f }) => f === 'commit-transaction')
    return { ...begun, entries, commitRequest: commits[0], outcome: outcomeOf(commits) }
  })
}

/** The transaction that an operation belongs to, or undefined. */
export function transactionOf(operation: Operation): TransactionName | undefined {
  switch (operation.f) {
    case 'begin-transaction':
      return operation.value.name
    case 'commit-transaction':
    case 'abort-transaction':
      return operation.value
    case 'send':
    case 'commit':
      return operation.transaction
    default:
      return undefined
  }
}

/** The invocations of a transaction's sends. */
export function sendsOf({ entries }: RecordedTransaction): readonly OperationOf<'send'>[] {
  return entries.flatMap((entry) => (entry.f === 'send' && entry.type === 'invoke' ? [entry] : []))
}

function outcomeOf(commits: readonly Operation[]): RecordedTransaction['outcome'] {
  const count = (wanted: Operation['type']) => commits.filter(({ type }) => type === wanted).length
  if (count('ok') > 0) return 'committed'
  return count('fail') === count('invoke') ? 'aborted' : 'unknown'
}
