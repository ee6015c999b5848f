/** Checks the history of a workload, first with the checker and then with the workload's own oracle. */

import type { Finding } from './checker/anomalies.ts'
import { checkHistory } from './checker/check-history.ts'
import { deletedBelow } from './checker/deleted-prefix.ts'
import { isExplainedBy } from './checker/explained-findings.ts'
import { withoutFailovers } from './checker/failovers.ts'
import { type Release, releasedBy } from './checker/releases.ts'
import { historyOf, incarnationsIn } from './checker/topic-incarnations.ts'
import type { TornTransaction } from './checker/torn-transactions.ts'
import { settleTransactions } from './checker/transactions/transaction-outcomes.ts'
import type { Operation } from './history/operation.ts'
import { RequestCopies, type RequestCopy } from './history/request-copies.ts'
import type { OracleFinding } from './oracles/oracle-anomalies.ts'
import type { Workload } from './workload.ts'

/** What the simulator knows beyond the history. */
export interface Excuses {
  /** Everything that the cluster was allowed to give up. Default: nothing. */
  readonly releases?: readonly Release[]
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
  if (anomaly === 'lost-write' || anomaly === 'unseen') return false
  return knowsReleases || !anomaly.endsWith('poll-skip')
}

function findingsOf(
  workload: Workload,
  recorded: readonly Operation[],
  excuses: Excuses,
): readonly (Finding | OracleFinding)[] {
  const { releases = [], torn = [] } = excuses
  const operations = withoutFailovers(recorded, releases)
  const lost = releasedBy(releases, 'power-loss')
  const copies = new RequestCopies(excuses.copies)
  const deleted = workload.keepsEverything ? undefined : deletedBelow(operations, releases)
  const { rowChangeOf } = workload
  const options = {
    excuses: lost,
    copies,
    torn,
    ...(deleted === undefined ? {} : { deletedBelow: deleted }),
    ...(rowChangeOf === undefined ? {} : { rowChangeOf }),
  }
  const findings = [
    ...checkHistory(operations, options),
    ...workload.judge(operations, lost, excuses.releases, copies),
    ...(workload.judgeTransactions?.(settleTransactions(operations, torn)) ?? []),
  ]
  if (findings.length === 0) return findings
  const timesUs = new Map(operations.map(({ index, timeUs }) => [index, timeUs]))
  return findings.filter(
    (finding) =>
      !isExplainedBy(releases, {
        ...finding,
        timesUs: finding.operations.flatMap((index) => timesUs.get(index) ?? []),
      }),
  )
}
