/** The sentences of a report of `samsa verify`. The terminal and the page show the same ones. */

import { counted, duration, grouped } from '../../render/figures.ts'
import { anomalies } from '../../workloads/checker/anomalies.ts'
import type { AvailabilityResult } from '../load/availability.ts'
import { brokerCaveats, brokerFact, brokersNotLeading, brokersPassed, recoveryAdvice } from './brokers.ts'
import { groupExplanations, groupFact, groupsPassed } from './groups.ts'
import { damaged, longestGapOf, type VerifyReport } from './report.ts'
import { transactionCounts, transactionExplanations } from './transactions.ts'

/** The verdict in one sentence. */
export function headline(report: VerifyReport): string {
  const { verdict, totals, hasDamage, longestGapMs, settings, clusterChanged, transactions, groups = [] } = report
  const records = counted(totals.acknowledged, 'acknowledged record')
  if (verdict === 'inconclusive') return `INCONCLUSIVE: ${report.doubts[0]}`
  if (verdict === 'passed') {
    const caveats = [
      ...(clusterChanged ? [] : ['no leader or broker changed during the run']),
      ...brokerCaveats(report.recovery),
    ]
    const scope = caveats.length === 0 ? '' : `, but ${caveats.join('; ')}`
    const atomic = transactions === undefined ? '' : `, and ${transactionsOf(transactions)} were atomic`
    return `PASSED: none of ${records} was lost, duplicated or reordered${atomic}${scope}.`
  }
  if (!hasDamage) return `FAILED: a gap lasted ${duration(longestGapMs)}; the limit is ${duration(settings.gapMsMax!)}.`
  const counts = [
    [totals.lost, 'lost'],
    [totals.duplicated, 'duplicated'],
    [totals.reordered, 'reordered'],
    [totals.otherAnomalies, 'with another anomaly'],
  ] as const
  const parts = counts.filter(([count]) => count > 0).map(([count, what]) => `${grouped(count)} ${what}`)
  const clauses = parts.length === 0 ? [] : [`${parts.join(', ')}, of ${records}`]
  if (transactions !== undefined && transactions.damageCount > 0) {
    clauses.push(`${anomalyCount(transactions.damageCount)} in ${transactionsOf(transactions)}`)
  }
  const ofGroups = groups.flatMap(({ damage }) => damage)
  if (ofGroups.length > 0) clauses.push(`${anomalyCount(ofGroups.length)} in consumer groups`)
  return `FAILED: ${clauses.join('; ')}.`
}

function anomalyCount(count: number): string {
  return `${grouped(count)} ${count === 1 ? 'anomaly' : 'anomalies'}`
}

function transactionsOf({ committed, aborted, failed, unknown }: NonNullable<VerifyReport['transactions']>): string {
  return counted(committed + aborted + failed + unknown, 'transaction')
}

/** What the damage means under the settings of the run, and what else the headline leaves out. */
export function explanations(report: VerifyReport): readonly string[] {
  const { totals, settings, partitions, doubts, verdict, recovery, groups = [] } = report
  if (verdict === 'passed') return [groupsPassed(groups), brokersPassed(recovery), ...brokersNotLeading(recovery)]
  const sentences = totals.lost > 0 ? aboutLoss(report) : []
  if (totals.duplicated > 0) {
    sentences.push(
      settings.idempotent
        ? 'The producer was idempotent, so the cluster should have recognised its retries.'
        : 'A producer without idempotence allows duplicates: if a response is lost, the retry stores the records again.',
    )
  }
  if (totals.reordered > 0) sentences.push('Records are stored in another order than they were sent and acknowledged.')
  for (const [kind, { definition }] of Object.entries(anomalies)) {
    const count = damaged(partitions, kind as keyof typeof anomalies)
    if (count > 0) sentences.push(`${kind}, ${counted(count, 'time')}: ${definition}`)
  }
  if (report.transactions !== undefined) sentences.push(...transactionExplanations(report.transactions))
  return [
    ...sentences,
    ...groupExplanations(groups),
    ...doubts.slice(verdict === 'inconclusive' ? 1 : 0),
    ...recoveryAdvice(recovery),
  ]
}

function aboutLoss({ settings, partitions, totals }: VerifyReport): string[] {
  const { acks, uncleanLeaderElection, replicationFactor, minInsyncReplicas } = settings
  const afterRead = damaged(partitions, 'lost-after-read')
  const sentences: string[] = []
  if (acks === 1 && afterRead < totals.lost) {
    sentences.push(
      'acks=1 allows this loss: the leader acknowledges a record before any follower has it, and the next leader may not have it. Producers that must not lose records need acks=all.',
    )
  }
  if (afterRead > 0) sentences.push(`A consumer had already received ${grouped(afterRead)} of the lost records.`)
  if (acks === 1 && afterRead === 0) return sentences
  if (uncleanLeaderElection === true) {
    sentences.push(
      'unclean.leader.election.enable=true allows the loss of committed records: a replica that lacks them may become the leader.',
    )
  } else if (replicationFactor === 1 || minInsyncReplicas === 1) {
    sentences.push(
      `With ${replicationFactor === 1 ? 'one replica' : 'min.insync.replicas=1'}, a committed record may be on one broker only. It is lost if that broker loses its disk, or its power before it has flushed.`,
    )
  } else {
    sentences.push(
      'These settings do not allow the loss of committed records. Look for a forced unclean election, or for in-sync replicas that lost their disks or their power together.',
    )
  }
  return sentences
}

/** What was tried and observed, as names and texts. */
export function facts(report: VerifyReport): readonly (readonly [name: string, text: string])[] {
  const { settings, totals, partitions, commits, transactions, script, brokers, clusterId } = report
  const gaps = (services: readonly AvailabilityResult[]) => aboutGaps(services, settings.gapMsMin)
  const started = `${report.startedAt.slice(0, 19).replace('T', ' ')} UTC`
  const topic = [
    counted(settings.partitions, 'partition'),
    counted(settings.replicationFactor, 'replica'),
    `min.insync.replicas=${settings.minInsyncReplicas ?? 'unknown'}`,
    ...(settings.uncleanLeaderElection === true ? ['unclean leader election'] : []),
  ]
  const producer = `acks=${settings.acks}, ${settings.idempotent ? 'idempotent' : 'not idempotent'}`
  const sends = `${grouped(totals.acknowledged)} acknowledged, ${grouped(totals.failed)} failed, ${grouped(totals.unknown)} with unknown outcome`
  const ending = script && `${script.failure ?? 'succeeded'} after ${duration(script.toMs - script.fromMs)}`
  return [
    ['Run', `${duration(report.durationMs)} from ${started}${report.wasInterrupted ? ', interrupted' : ''}`],
    ['Cluster', `${clusterId ?? 'without id'}, ${counted(brokers.length, 'broker')}`],
    ['Topic', `${settings.topic}: ${topic.join(', ')}`],
    ['Load', `${aboutRate(report)}, ${producer}, request timeout ${duration(settings.requestTimeoutMs)}`],
    ...(script === null ? [] : [['Script', `${script.command} (${ending})`] as const]),
    ['Changes', aboutChanges(report)],
    ...report.recovery.brokers.map((broker) => [`Broker ${broker.id}`, brokerFact(broker)] as const),
    ['Records', `${sends}; ${grouped(totals.stored)} in the final read`],
    ['Writes', gaps(partitions.map(({ writes }) => writes))],
    ['Reads', gaps(partitions.map(({ reads }) => reads))],
    ...(commits === null ? [] : [['Commits', gaps([commits])] as const]),
    ...(report.groups ?? []).map((group) => ['Group', groupFact(group)] as const),
    ...(transactions === undefined
      ? []
      : [['Transactions', `${transactionCounts(transactions)}; ${gaps([transactions.availability])}`] as const]),
  ]
}

/** The load falls short if the cluster or this process cannot keep up. */
function aboutRate({ totals, measured, settings }: VerifyReport): string {
  const reached = ((totals.acknowledged + totals.failed + totals.unknown) * 1000) / Math.max(1, measured.toMs)
  const requested = `${grouped(settings.rate)} records/s`
  return reached < 0.9 * settings.rate ? `${grouped(reached)} of the requested ${requested}` : requested
}

function aboutChanges({ eventCounts: counts }: VerifyReport): string {
  const parts = [
    [counts['broker-down'], 'broker outage'],
    [counts['broker-added'], 'new broker'],
    [counts['leader-changed'], 'leader change'],
    [counts['isr-shrank'] + counts['isr-grew'], 'ISR change'],
  ] as const
  const seen = parts.filter(([count]) => count > 0).map(([count, noun]) => counted(count, noun))
  return seen.length === 0 ? 'none' : seen.join(', ')
}

function aboutGaps(services: readonly AvailabilityResult[], gapMsMin: number): string {
  const affected = services.filter(({ gapCount }) => gapCount > 0)
  if (affected.length === 0) return `no gap of ${duration(gapMsMin)} or more`
  const count = affected.reduce((sum, { gapCount }) => sum + gapCount, 0)
  const where = services.length === 1 ? '' : ` on ${affected.length} of ${services.length} partitions`
  const open = affected.some(({ gaps }) => gaps.at(-1)?.isOpen) ? '; still unavailable when the load ended' : ''
  return `${counted(count, 'gap')}${where}, the longest ${duration(longestGapOf(affected))}${open}`
}

/** What limits the meaning of the run, and what is left to do. */
export function warnings({ clusterChanged, longestStallMs, settings, leftovers }: VerifyReport): readonly string[] {
  return [
    ...(clusterChanged ? [] : ['No leader or broker changed, so this run says nothing about restarts or failover.']),
    ...(longestStallMs < settings.gapMsMin
      ? []
      : [
          `samsa itself was paused for up to ${duration(longestStallMs)}. Gaps of that length may not be the cluster's.`,
        ]),
    ...leftovers.map(
      ({ kind, name, reason, command }) =>
        `The ${kind} ${name} could not be removed: ${reason}. To remove it: ${command}`,
    ),
  ]
}
