/**
 * The checker. It checks what clients saw from the history alone, so it works the same for simulated and real clusters.
 *
 * `anomalies.ts` lists what it can find. It never looks inside a broker. From outside it learns only what may be gone
 * (`removals.ts`), and which administrative requests were in flight (`../history/request-copies.ts`). It raises no false alarms: if a
 * correct cluster could have produced the history, it finds nothing. Its time is n log n in the number of records sent
 * and polled, times the few losses of a partition.
 *
 * It does not check stale reads, isolation between transactions, group ownership or liveness.
 */

import type { Operation } from '../history/operation.ts'
import type { RequestCopies } from '../history/request-copies.ts'
import type { Finding } from './anomalies.ts'
import { duplicates } from './duplicates.ts'
import { gatherEvidence } from './evidence.ts'
import { inconsistentOffsets } from './inconsistent-offsets.ts'
import { lostTopics } from './lost-topics.ts'
import { lostWrites } from './lost-writes.ts'
import { pollOrder } from './poll-order.ts'
import { Removals } from './removals.ts'
import { sendOrder } from './send-order.ts'
import type { TornTransaction } from './torn-transactions.ts'
import { precommittedReads, tornTransactions } from './transactions/transaction-anomalies.ts'
import { settleTransactions } from './transactions/transaction-outcomes.ts'
import { wrongReads } from './wrong-reads.ts'
import { wrongTimes } from './wrong-times.ts'

export interface CheckOptions {
  /**
   * What may be gone. Deleted and compacted records need not be read (`lost-write`, `unseen`, skips); all other checks still apply
   * to them. Default: nothing.
   */
  readonly removals?: Removals
  /**
   * Whether every partition was read from start to end after the last send. Default: true. If not, `unseen` is not
   * checked, and `lost-write` only for consumers that started at the beginning.
   */
  readonly readToTheEnd?: boolean
  /** The requests that were sent on behalf of administrators. Default: the wire was not observed. */
  readonly copies?: RequestCopies
  /** The transactions that late requests of the old protocol have torn. Default: none. */
  readonly torn?: readonly TornTransaction[]
}

/**
 * Returns every anomaly in a well-formed history, as `History` records it or `parseHistory` accepts it. Torn
 * transactions come first. The others are ordered by the first mention of their partition, and then by anomaly.
 */
export function checkHistory(recorded: readonly Operation[], options: CheckOptions = {}): readonly Finding[] {
  const { removals = new Removals(), readToTheEnd = true, copies, torn } = options
  const { operations, transactions } = settleTransactions(recorded, torn)
  const findings: Finding[] = [...lostTopics(operations, copies)]
  for (const evidence of gatherEvidence(operations, removals)) {
    findings.push(
      ...inconsistentOffsets(evidence),
      ...duplicates(evidence),
      ...wrongReads(evidence),
      ...precommittedReads(evidence, transactions),
      ...lostWrites(evidence, readToTheEnd),
      ...pollOrder(evidence),
      ...sendOrder(evidence),
      ...wrongTimes(evidence),
    )
  }
  return [...tornTransactions(transactions, findings), ...findings]
}
