/**
 * Gives each send in a transaction the outcome of its transaction, so that the checks of single records apply to it.
 *
 *   - The sends of an aborted transaction have failed. Reading one is `G1a`.
 *   - The acknowledged sends of a committed transaction stay acknowledged. Missing one is `lost-write` or `unseen`.
 *   - A transaction with an unknown outcome has committed if any of its records was read (Jepsen's
 *     `must-have-committed?`). Otherwise the outcome of its sends is unknown.
 *   - The outcome of every send is unknown if a late request may have torn the transaction (`../torn-transactions.ts`).
 */

import { getOrInsert } from '../../../world/maps.ts'
import type {
  CommittedPosition,
  Key,
  Operation,
  OperationOf,
  Send,
  TransactionName,
  Value,
} from '../../history/operation.ts'
import { type RecordedTransaction, sendsOf, transactionsIn } from '../../history/transactions.ts'
import { isAmong, type TornTransaction } from '../torn-transactions.ts'

export interface SettledTransaction extends RecordedTransaction {
  /** One of its records that a poll returned, with the index of that poll. Undefined if none was read. */
  readonly witness: (Send & { readonly poll: number }) | undefined
  /** Whether the protocol allows that only a part of it took effect. */
  readonly mayBeTorn: boolean
  /** Its offsets, if they arrived so late that they joined a later transaction. */
  readonly lateOffsets: readonly CommittedPosition[]
}

export interface SettledHistory {
  /** Every operation keeps its index. */
  readonly operations: readonly Operation[]
  readonly transactions: ReadonlyMap<TransactionName, SettledTransaction>
}

/** Returns the history with the final outcomes of its transactions and of their sends. */
export function settleTransactions(
  recorded: readonly Operation[],
  torn: readonly TornTransaction[] = [],
): SettledHistory {
  const found = transactionsIn(recorded)
  if (found.length === 0) return { operations: recorded, transactions: new Map() }
  const polls = firstPolls(recorded)
  const transactions = new Map(found.map((each) => [each.name, settle(each, polls, torn)]))
  const operations = recorded.map((operation) => {
    if (operation.f !== 'send' || operation.transaction === undefined) return operation
    return withOutcome(operation, transactions.get(operation.transaction)!)
  })
  return { operations, transactions }
}

type FirstPolls = ReadonlyMap<Key, ReadonlyMap<Value, number>>

/** For each record that was read, the index of the first poll that returned it. */
function firstPolls(operations: readonly Operation[]): FirstPolls {
  const polls = new Map<Key, Map<Value, number>>()
  for (const operation of operations) {
    if (operation.f !== 'poll' || operation.type !== 'ok') continue
    for (const { key, value } of operation.value) {
      const ofKey = getOrInsert(polls, key, () => new Map())
      if (!ofKey.has(value)) ofKey.set(value, operation.index)
    }
  }
  return polls
}

function settle(
  transaction: RecordedTransaction,
  polls: FirstPolls,
  torn: readonly TornTransaction[],
): SettledTransaction {
  const pollOf = ({ key, value }: Send) => polls.get(key)?.get(value)
  const read = sendsOf(transaction)
    .flatMap(({ value }) => value)
    .find((send) => pollOf(send) !== undefined)
  const witness = read === undefined ? undefined : { ...read, poll: pollOf(read)! }
  const tears = torn.filter((tear) => isAmong([tear], transaction))
  const mayBeTorn = tears.length > 0
  const lateOffsets = tears.flatMap(({ cause, offsets }) => (cause === 'TxnOffsetCommit' ? offsets : []))
  const isProven = transaction.outcome === 'unknown' && witness !== undefined
  const outcome = mayBeTorn ? 'unknown' : isProven ? 'committed' : transaction.outcome
  return { ...transaction, outcome, witness, mayBeTorn, lateOffsets }
}

function withOutcome(send: OperationOf<'send'>, { outcome, entries }: SettledTransaction): Operation {
  if (send.type === 'invoke' || send.type === 'fail' || outcome === 'committed') return send
  const value = send.value.map(({ key, value }) => ({ key, value }))
  if (outcome === 'unknown') return { ...send, value, type: 'info', error: 'the outcome of its transaction is unknown' }
  const end = entries.findLast(({ f }) => f === 'commit-transaction' || f === 'abort-transaction')
  const error = end?.f === 'commit-transaction' ? `the commit failed with ${end.error}` : end ? 'aborted' : 'abandoned'
  return { ...send, value, type: 'fail', error }
}
