/** The data of a run of `samsa verify`, and its verdict. `result.json` is a `VerifyReport`. */

import { abridged, counted, duration } from '../../render/figures.ts'
import type { AvailabilityResult } from '../load/availability.ts'
import type { Damage } from '../load/judge-ledger.ts'
import type { StuckPart } from '../load/resumption.ts'
import type { VerificationSettings } from '../load/session.ts'
import type { PartitionResult, VerificationResult } from '../load/verification.ts'
import { brokerDoubts } from './brokers.ts'
import { groupDoubts } from './groups.ts'
import { transactionDoubts } from './transactions.ts'

export interface VerifySettings extends VerificationSettings {
  readonly replicationFactor: number
  /** These two are null if the cluster did not report them. */
  readonly minInsyncReplicas: number | null
  readonly uncleanLeaderElection: boolean | null
  readonly requestTimeoutMs: number
  /** The longest gap that passes, or null if any does. */
  readonly gapMsMax: number | null
}

/** The operator's script. Times are in ms since the start of the run. */
export interface ScriptResult {
  readonly command: string
  readonly fromMs: number
  readonly toMs: number
  /** How it failed, such as `exited with code 3`. Null if it succeeded. */
  readonly failure: string | null
}

/** A topic or a group of the run that could not be removed. */
export interface Leftover {
  readonly kind: 'topic' | 'group'
  readonly name: string
  readonly reason: string
  /** The command that removes it. */
  readonly command: string
}

/** What happened in a run. */
export interface VerifyRun extends VerificationResult {
  readonly command: string
  readonly samsaVersion: string
  /** ISO 8601. */
  readonly startedAt: string
  readonly clusterId: string | null
  readonly brokers: readonly { readonly id: number; readonly address: string }[]
  readonly settings: VerifySettings
  /** Whether every partition was written and read at the start. If not, the script was not started. */
  readonly wasEstablished: boolean
  readonly wasInterrupted: boolean
  readonly script: ScriptResult | null
  readonly leftovers: readonly Leftover[]
}

/** Numbers of records over all partitions. */
interface Totals extends Pick<PartitionResult, 'acknowledged' | 'failed' | 'unknown' | 'delivered' | 'stored'> {
  readonly lost: number
  readonly duplicated: number
  readonly reordered: number
  readonly otherAnomalies: number
}

export interface VerifyReport extends VerifyRun {
  readonly format: 1
  /** `failed`: there was an anomaly, or a gap was too long. `inconclusive`: neither was found, but there are `doubts`. */
  readonly verdict: 'passed' | 'failed' | 'inconclusive'
  readonly totals: Totals
  readonly hasDamage: boolean
  /** The longest gap in writes, reads, commits or transactions, or 0. */
  readonly longestGapMs: number
  /** Whether a leader changed, or a broker went down or was added. */
  readonly clusterChanged: boolean
  /** Why the run may have missed something. */
  readonly doubts: readonly string[]
}

export function verifyReport(run: VerifyRun): VerifyReport {
  const { partitions, commits, transactions, groups = [], eventCounts, settings } = run
  const totals = totalsOf(partitions)
  const hasDamage =
    [...partitions, ...groups].some(({ damage }) => damage.length > 0) || (transactions?.damageCount ?? 0) > 0
  const services = [
    ...partitions.flatMap(({ writes, reads }) => [writes, reads]),
    ...(commits === null ? [] : [commits]),
    ...(transactions === undefined ? [] : [transactions.availability]),
  ]
  const longestGapMs = longestGapOf(services)
  const doubts = doubtsAbout(run)
  const hasFailed = hasDamage || (run.wasEstablished && longestGapMs > (settings.gapMsMax ?? Infinity))
  const verdict = hasFailed ? 'failed' : doubts.length > 0 ? 'inconclusive' : 'passed'
  const clusterChanged = eventCounts['leader-changed'] + eventCounts['broker-down'] + eventCounts['broker-added'] > 0
  return { format: 1, verdict, totals, hasDamage, longestGapMs, clusterChanged, doubts, ...run }
}

/** Returns 0 if there is no gap. */
export function longestGapOf(services: readonly AvailabilityResult[]): number {
  return Math.max(0, ...services.map(({ gapCount, longestWaitMs }) => (gapCount > 0 ? longestWaitMs : 0)))
}

/** The number of records with these kinds of damage. */
export function damaged(partitions: readonly PartitionResult[], ...kinds: readonly Damage['kind'][]): number {
  const all = partitions.flatMap(({ damage }) => damage)
  return all.reduce((sum, { kind, count }) => sum + (kinds.length === 0 || kinds.includes(kind) ? count : 0), 0)
}

/** `partition 3`, or `partitions 0, 1, 4`. */
export function partitionList(partitions: readonly number[]): string {
  const ascending = [...new Set(partitions)].sort((left, right) => left - right)
  return `partition${ascending.length === 1 ? '' : 's'} ${abridged(ascending, 12)}`
}

function totalsOf(partitions: readonly PartitionResult[]): Totals {
  const sum = (field: keyof Totals & keyof PartitionResult) => partitions.reduce((all, each) => all + each[field], 0)
  const lost = damaged(partitions, 'lost', 'lost-after-read')
  const duplicated = damaged(partitions, 'duplicated')
  const reordered = damaged(partitions, 'reordered')
  return {
    acknowledged: sum('acknowledged'),
    failed: sum('failed'),
    unknown: sum('unknown'),
    delivered: sum('delivered'),
    stored: sum('stored'),
    lost,
    duplicated,
    reordered,
    otherAnomalies: damaged(partitions) - lost - duplicated - reordered,
  }
}

function doubtsAbout({
  partitions,
  transactions,
  groups = [],
  recovery,
  stuck,
  script,
  wasEstablished,
  durationMs,
}: VerifyRun): readonly string[] {
  const doubts: string[] = []
  const add = (
    applies: (partition: PartitionResult) => boolean,
    sentence: (where: string) => string,
    errorsOf: (partition: PartitionResult) => readonly string[] = () => [],
  ): void => {
    const affected = partitions.filter(applies)
    if (affected.length === 0) return
    const errors = [...new Set(affected.flatMap(errorsOf))]
    const where = partitionList(affected.map(({ partition }) => partition))
    doubts.push(`${sentence(where)}${errors.length === 0 ? '' : ` (${errors.join(', ')})`}.`)
  }
  add(
    ({ acknowledged }) => acknowledged === 0,
    (where) => `No record was acknowledged on ${where}`,
    ({ writes }) => writes.gaps.flatMap(({ errors }) => errors),
  )
  add(
    ({ acknowledged, delivered }) => !wasEstablished && acknowledged > 0 && delivered === 0,
    (where) => `No record could be read from ${where}`,
    ({ reads }) => reads.gaps.flatMap(({ errors }) => errors),
  )
  add(
    ({ finalRead }) => !finalRead.isComplete,
    (where) => `The final read did not finish on ${where}, so records may be lost unnoticed`,
    finalErrors,
  )
  add(
    ({ finalRead }) => finalRead.logStartOffset > 0,
    (where) => `The first records of ${where} were deleted before the final read, by retention or by request`,
  )
  add(
    ({ isCutShort }) => isCutShort,
    (where) => `There were too many irregularities on ${where} to record them all`,
  )
  if (transactions !== undefined) doubts.push(...transactionDoubts(transactions))
  doubts.push(...groupDoubts(groups))
  if (!wasEstablished) {
    const which = `The load did not work on all ${counted(partitions.length, 'partition')}`
    doubts.push(`${which}, so the run ended after ${duration(durationMs)} and started no script.`)
  }
  if (script !== null && script.failure !== null) {
    doubts.push(`The script ${script.failure}, so it may not have done all that it should.`)
  }
  doubts.push(...brokerDoubts(recovery))
  add(
    ({ partition }) => recovery.shrunkPartitions.includes(partition),
    (where) => `Fewer replicas of ${where} were in sync at the end than at the start`,
  )
  add(
    ({ acknowledged, finalRead }) => acknowledged > 0 && !finalRead.hasMarker,
    (where) => `At the end, no write with acks=all was acknowledged on ${where}`,
    finalErrors,
  )
  return [...doubts, ...stuckDoubts(stuck)]
}

const STUCK_TEXTS: Readonly<Record<StuckPart['part'], string>> = {
  writes: 'no new record was acknowledged',
  reads: 'the consumer could no longer read',
  commits: 'offsets could no longer be committed',
  transactions: 'no new transaction of the load was committed',
  aborts: 'transactions could no longer be aborted',
  'transaction-reads': 'the read_committed consumer received no new transaction',
}

function stuckDoubts(stuck: readonly StuckPart[]): readonly string[] {
  return [...new Set(stuck.map(({ part }) => part))].map((part) => {
    const alike = stuck.filter((each) => each.part === part)
    const partitions = alike.flatMap(({ partition }) => partition ?? [])
    const errors = [...new Set(alike.flatMap((each) => each.errors))]
    const where = partitions.length === 0 ? '' : ` on ${partitionList(partitions)}`
    const why = errors.length === 0 ? '' : ` (${errors.join(', ')})`
    return `At the end, ${STUCK_TEXTS[part]}${where}${why}. Check the brokers' logs, or raise --timeout.`
  })
}

function finalErrors({ finalRead }: PartitionResult): readonly string[] {
  return finalRead.error === null ? [] : [finalRead.error]
}
