/** Which findings in a history damage excuses, and how many findings each of the other excuses has prevented. */

import { type Anomaly, anomalies, type Finding } from '../../workloads/checker/anomalies.ts'
import type { Release } from '../../workloads/checker/releases.ts'
import type { Operation } from '../../workloads/history/operation.ts'
import type { Excuses } from '../../workloads/judge-history.ts'
import type { OracleFinding } from '../../workloads/oracles/oracle-anomalies.ts'
import type { Excuse, IsExcused } from '../model/excuses.ts'
import type { ProgramContext } from './program.ts'

/** The history of a run that had damage. */
export interface DamagedHistory extends Pick<ProgramContext, 'damageTo'> {
  readonly operations: readonly Operation[]
  /** Whether the final read has ended. */
  readonly isComplete: boolean
}

/** Only the final read shows these. */
const ofFinalRead: readonly Anomaly[] = ['lost-write', 'unseen', 'lost-topic']
/** These concern only their values. The others also depend on a consumer's position, which may be from before a recovery. */
const ofValues: readonly Anomaly[] = ['lost-write', 'unseen', 'duplicate']
/** These concern what a log stores, which no coordinator influences without transactions. */
const ofLogs: readonly Anomaly[] = ['inconsistent-offsets', 'duplicate', 'nonmonotonic-send', 'int-nonmonotonic-send']

/** Whether damage may have caused a finding. */
export function mayBeOfDamage(finding: Finding | OracleFinding, history: DamagedHistory): boolean {
  const { operations, isComplete, damageTo } = history
  const hasTransactions = operations.some(({ f }) => f === 'begin-transaction')
  // Damage may destroy records and abort markers, but it must never make a client read a record that was not written.
  if (finding.anomaly === 'unwritten-read' || (finding.anomaly === 'G1a' && !hasTransactions)) return false
  // Coordinators, transactions and the oracles of workloads connect all partitions.
  if (!isOfOnePartition(finding)) return true
  const { anomaly, key, offsets, values } = finding
  const needsCoordinators = hasTransactions || !ofLogs.includes(anomaly)
  if (needsCoordinators && damageTo((name) => name.startsWith('__')) !== undefined) return true
  if (!isComplete && ofFinalRead.includes(anomaly)) return true
  const damage = damageTo((name) => name === key)
  if (damage === undefined) return false
  // A lost marker changes the outcome of earlier records, and hides later ones.
  if (hasTransactions) return true
  if (offsets.length > 0 && offsets.every((offset) => offset < damage.fromOffset)) return false
  const isSentBefore = (operation: Operation) =>
    operation.f === 'send' &&
    operation.timeUs <= damage.overUs &&
    operation.value.some((send) => send.key === key && values.includes(send.value))
  return !ofValues.includes(anomaly) || operations.some(isSentBefore)
}

function isOfOnePartition(finding: Finding | OracleFinding): finding is Finding {
  return finding.anomaly in anomalies && finding.anomaly !== 'torn-transaction'
}

const reasonsOf: readonly (readonly [Excuse, ...Release['reason'][]])[] = [
  ['records lost by the only replica', 'power-loss'],
  ['records lost after acks=1', 'failover'],
  ['deleted records', 'retention', 'delete-records'],
  ['records of a deleted topic', 'topic-deleted'],
  ['compacted records and tombstones', 'compaction'],
  ['a retry that is stored twice', 'producer-expired'],
]

/** Judges a history that has no finding again without each excuse, and counts that excuse once for each finding. */
export function countExcuses(all: Excuses, judge: (some: Excuses) => readonly unknown[], isExcused: IsExcused): void {
  const { releases = [], copies = [] } = all
  const countWithout = (excuse: Excuse, rest: Excuses): void => {
    for (const _ of judge({ ...all, ...rest })) isExcused(excuse, true)
  }
  for (const [excuse, ...reasons] of reasonsOf) {
    const others = releases.filter(({ reason }) => !reasons.includes(reason))
    if (others.length < releases.length) countWithout(excuse, { releases: others })
  }
  if (copies.length > 0) countWithout('a request that takes effect twice', { copies: [] })
}
