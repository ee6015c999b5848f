/**
 * The anomalies that only transactions have.
 *
 * `precommitted-read`: a poll returned a record before its producer had requested the commit.
 *
 *   process 0: begin t; send 17 in t → ok at offset 5
 *   process 1: poll → 17 at offset 5
 *   process 0: commit t → ok
 *
 * `torn-transaction`: one record of a transaction was read, so it has committed, but another is lost.
 *
 *   process 0: begin t; send 17 to x-0 in t → ok; send 18 to y-0 in t → ok; commit t → info
 *   process 1: poll → 17                          and no poll ever returns 18
 *
 * The lost records are also reported as `lost-write` or `unseen`, and have the same excuses. A read of a transaction
 * that was aborted is `G1a`, whenever it happened.
 */

import type { TransactionName } from '../../history/operation.ts'
import { sendsOf } from '../../history/transactions.ts'
import { ascending, type Finding } from '../anomalies.ts'
import type { Copy, KeyEvidence } from '../evidence.ts'
import type { SettledHistory } from './transaction-outcomes.ts'

type Transactions = SettledHistory['transactions']

/** Reports each record once, at its first read. */
export function precommittedReads({ key, readings }: KeyEvidence, transactions: Transactions): readonly Finding[] {
  const findings = new Map<Copy, Finding>()
  for (const { copy, operation } of readings) {
    const name = copy.attempt?.invocation.transaction
    if (name === undefined || operation.type !== 'ok' || findings.has(copy)) continue
    const { outcome, mayBeTorn, commitRequest } = transactions.get(name)!
    if (outcome === 'aborted' || mayBeTorn || commitRequest === undefined) continue
    if (commitRequest.index < operation.index) continue
    findings.set(copy, {
      anomaly: 'precommitted-read',
      key,
      message: `A poll returned value ${copy.value} at offset ${copy.offset} of ${key} before the commit of transaction ${name} was requested.`,
      operations: [operation.index, commitRequest.index],
      values: [copy.value],
      offsets: [copy.offset],
    })
  }
  return [...findings.values()]
}

/** Finds the transactions that were partly read among the losses in `findings`. Reports each transaction once. */
export function tornTransactions(transactions: Transactions, findings: readonly Finding[]): readonly Finding[] {
  const losses = findings.filter(({ anomaly }) => anomaly === 'lost-write' || anomaly === 'unseen')
  if (losses.length === 0) return []
  const owners = ownersOfRecords(transactions)
  const torn = new Map<TransactionName, Finding>()
  for (const { key, values, offsets } of losses) {
    for (const [position, value] of values.entries()) {
      const owner = owners.get(JSON.stringify([key, value]))
      const witness = owner === undefined ? undefined : transactions.get(owner.name)!.witness
      if (owner === undefined || witness === undefined || torn.has(owner.name)) continue
      const offset = offsets[position]!
      torn.set(owner.name, {
        anomaly: 'torn-transaction',
        key,
        message: `Transaction ${owner.name} is torn: value ${witness.value} of ${witness.key} was read, but value ${value} at offset ${offset} of ${key} never was.`,
        operations: ascending([owner.send, witness.poll]),
        values: [value, witness.value],
        offsets: [offset],
      })
    }
  }
  return [...torn.values()]
}

/** The transaction and the send of each record, by the JSON of its partition and value. */
function ownersOfRecords(transactions: Transactions): ReadonlyMap<string, { name: TransactionName; send: number }> {
  const owners = new Map<string, { name: TransactionName; send: number }>()
  for (const [name, transaction] of transactions) {
    for (const { index, value: records } of sendsOf(transaction)) {
      for (const { key, value } of records) owners.set(JSON.stringify([key, value]), { name, send: index })
    }
  }
  return owners
}
