/**
 * `money-not-conserved`: in the final read, the entries of a transfer do not add up to zero.
 *
 *   teller: begin t; send the debit of 40 to checking-0; send the credit of 40 to savings-1; …
 *   reader: the debit, but no credit
 *
 * It does not depend on the outcomes that the tellers saw. Transfers that the old protocol was allowed to tear are left
 * out. An entry that the final read lacks counts if it may be deleted or compacted. A record's value determines
 * its amount: a debit has an even index, and its credit the next one.
 */

import { scramble } from '../../../world/scramble.ts'
import { partsOf } from '../../actor/record-content.ts'
import { ascending } from '../../checker/anomalies.ts'
import type { Removals } from '../../checker/removals.ts'
import type { SettledHistory } from '../../checker/transactions/transaction-outcomes.ts'
import type { Value } from '../../history/operation.ts'
import { sendsOf } from '../../history/transactions.ts'
import { finalReadingOf } from '../../oracles/acknowledged.ts'
import type { OracleFinding } from '../../oracles/oracle-anomalies.ts'

const AMOUNT_MAX = 1000

export function unbalancedTransfers(
  { operations, transactions }: SettledHistory,
  removals: Removals,
): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined) return []
  return [...transactions.values()].flatMap((transaction): OracleFinding[] => {
    if (transaction.mayBeTorn) return []
    const sends = sendsOf(transaction)
    const booked = sends
      .flatMap(({ value }) => value)
      .flatMap(({ key, value }) =>
        (final.offsetsOf.get(key)?.get(value) ?? []).map((offset) => ({ key, value, offset })),
      )
    const removed = transaction.entries
      .flatMap((entry) => (entry.f === 'send' && entry.type !== 'invoke' ? entry.value : []))
      .filter((sent) => !final.offsetsOf.get(sent.key)?.has(sent.value) && removals.mayLack(sent.key, sent))
    const entries = booked.filter(
      ({ key, value, offset }, at) => !removals.isStoredTwice(key, offset) || booked[at - 1]?.value !== value,
    )
    const total = [...entries, ...removed].reduce((sum, { value }) => sum + amountOf(value), 0)
    if (total === 0 || booked.length === 0) return []
    const { key, value, offset } = booked[0]!
    const change = total > 0 ? `created ${total}` : `destroyed ${-total}`
    return [
      {
        anomaly: 'money-not-conserved',
        key,
        message: `Transaction ${transaction.name} ${change}: the final read has ${booked.length} of its entries, the first at offset ${offset} of ${key}.`,
        operations: ascending([...sends.map(({ index }) => index), ...final.polls]),
        values: [value],
        offsets: [offset],
      },
    ]
  })
}

/** Entries are numbered from here. Records with lower indexes come from `send`, and move no money. */
export const FIRST_ENTRY_INDEX = 1_000_000

/** Negative for a debit. */
function amountOf(value: Value): number {
  const parts = partsOf(value)
  if (parts === undefined || parts.index < FIRST_ENTRY_INDEX) return 0
  const amount = 1 + (scramble(scramble(parts.operationId + 1) ^ (parts.index >> 1)) % AMOUNT_MAX)
  return parts.index % 2 === 0 ? -amount : amount
}
