/** Checks the history of a workload, first with the checker and then with the workload's own oracle. */

import type { Finding } from './checker/anomalies.ts'
import { assumedRemovals } from './checker/assumed-removals.ts'
import { checkHistory } from './checker/check-history.ts'
import { isExplainedBy } from './checker/explained-findings.ts'
import { withoutFailovers } from './checker/failovers.ts'
import type { Release } from './checker/releases.ts'
import { Removals } from './checker/removals.ts'
import { historyOf, incarnationsIn } from './checker/topic-incarnations.ts'
import type { TornTransaction } from './checker/torn-transactions.ts'
import { settleTransactions } from './checker/transactions/transaction-outcomes.ts'
import type { Operation } from './history/operation.ts'
import { RequestCopies, type RequestCopy } from './history/request-copies.ts'
import { removedWithoutCause } from './oracles/kept-records.ts'
import type { OracleFinding } from './oracles/oracle-anomalies.ts'
import type { Cleanup, Workload } from './workload.ts'

/** What is known beyond the history. */
export interface Excuses {
  /** Everything that the cluster was allowed to give up. Default: nothing. */
  readonly releases?: readonly Release[]
  /** What the plan allows to remove records, for a real cluster, whose releases are unknown. Default: nothing. */
  readonly cleanup?: Cleanup
  /** Every copy of a change request that was sent. Default: the wire was not observed, so any may have been retried. */
  readonly copies?: readonly RequestCopy[]
  /** The transactions that late requests of the old protocol have torn. Default: none. */
  readonly torn?: readonly TornTransaction[]
}

/** Returns the findings for a history that ends with the workload's final read. */
export function judgeHistory(
  workload: Workload,
  recorded: readonly Operation[],
  excuses: Excuses = {},
): readonly (Finding | OracleFinding)[] {
  const incarnations = incarnationsIn(recorded)
  if (incarnations.length === 0) return findingsOf(workload, recorded, excuses)
  return incarnations.flatMap((incarnation) => {
    const releases = excuses.releases?.filter(({ topicId }) => topicId === incarnation.topicId)
    const findings = findingsOf(workload, historyOf(recorded, incarnation), {
      ...excuses,
      ...(releases && { releases }),
    })
    return findings.filter(({ anomaly }) => !incarnation.isDeleted || isProvable(anomaly, releases !== undefined))
  })
}

/** A deleted topic has no final read. Only releases can say whether a consumer was allowed to skip its records. */
function isProvable(anomaly: string, knowsReleases: boolean): boolean {
  if (['lost-write', 'unseen', 'removed-without-cause'].includes(anomaly)) return false
  return knowsReleases || !anomaly.endsWith('poll-skip')
}

function findingsOf(
  workload: Workload,
  recorded: readonly Operation[],
  excuses: Excuses,
): readonly (Finding | OracleFinding)[] {
  const { releases = [], cleanup, torn = [] } = excuses
  const operations = withoutFailovers(recorded, releases)
  const settled = settleTransactions(operations, torn)
  const removals = new Removals(releases, cleanup && assumedRemovals(settled.operations, cleanup))
  const copies = new RequestCopies(excuses.copies)
  const findings = [
    ...checkHistory(operations, { removals, copies, torn }),
    ...workload.judge(operations, removals, copies),
    ...(workload.judgeTransactions?.(settled, removals) ?? []),
  ].filter((finding) => !isExplainedBy(releases, finding))
  // The other anomalies say more about a missing record.
  return findings.length > 0 ? findings : removedWithoutCause(settled.operations, removals)
}
