/** Checks the history of a workload, first with the checker and then with the workload's own oracle. */

import type { Finding } from './checker/anomalies.ts'
import { checkHistory } from './checker/check-history.ts'
import { deletedBelow, type RestoredPrefix } from './checker/deleted-prefix.ts'
import { type ForsakenRecord, withoutForsaken } from './checker/forsaken-records.ts'
import type { LostSuffix } from './checker/lost-suffix.ts'
import { isExplainedBy, type RepeatedBatch } from './checker/repeated-batches.ts'
import type { Key, Operation } from './history/operation.ts'
import { RequestCopies, type RequestCopy } from './history/request-copies.ts'
import type { OracleFinding } from './oracles/oracle-anomalies.ts'
import type { Workload } from './workload.ts'

/** Facts from outside the history that excuse anomalies. */
export interface Excuses {
  /** The records that power losses were allowed to remove. Default: none. */
  readonly lost?: readonly LostSuffix[]
  /** Records that retention had deleted and a crash brought back. Default: none. */
  readonly restored?: readonly RestoredPrefix[]
  /** Records with acks=1 that were lost in a failover. Default: none. */
  readonly forsaken?: readonly ForsakenRecord[]
  /**
   * Every copy of an administrative request that was sent. Default: the wire was not observed, so any may have been
   * retried.
   */
  readonly copies?: readonly RequestCopy[]
  /**
   * Compacted partitions in which a replica was allowed to miss a tombstone, so that deleted rows may reappear.
   * Default: none.
   */
  readonly missedDeletions?: readonly Key[]
  /** Batches that a leader stored again because it never had their deleted first copy. Default: none. */
  readonly repeated?: readonly RepeatedBatch[]
}

/** Returns the findings for a history that ends with the workload's final read. */
export function judgeHistory(
  workload: Workload,
  recorded: readonly Operation[],
  excuses: Excuses = {},
): readonly (Finding | OracleFinding)[] {
  const operations = withoutForsaken(recorded, excuses.forsaken ?? [])
  const { lost = [], restored = [], missedDeletions = [], repeated = [] } = excuses
  const copies = new RequestCopies(excuses.copies)
  const deleted = workload.keepsEverything ? undefined : deletedBelow(operations, restored)
  const { rowChangeOf } = workload
  const options = {
    excuses: lost,
    copies,
    ...(deleted === undefined ? {} : { deletedBelow: deleted }),
    ...(rowChangeOf === undefined ? {} : { rowChangeOf }),
  }
  const checked = checkHistory(operations, options).filter((finding) => !isExplainedBy(repeated, finding))
  const findings = [...checked, ...workload.judge(operations, lost, restored, copies)]
  return findings.filter(
    ({ anomaly, key }) => anomaly !== 'row-went-back' || !missedDeletions.some((one) => one === key),
  )
}
