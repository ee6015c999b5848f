/** The sentences about the consumer groups of a run of `samsa verify`. */

import { counted, duration, grouped } from '../../render/figures.ts'
import { type GroupDamage, UNASSIGNED_MS_MAX } from '../load/groups/group-ledger.ts'
import type { GroupResult } from '../load/groups/group-load.ts'

const MEANINGS: Readonly<Record<GroupDamage['kind'], string>> = {
  'commit-went-back':
    'The coordinator returned an older offset than was acknowledged. Consumers would process records again.',
  'commit-vanished':
    'The coordinator returned no offset, although one was acknowledged. Consumers would start at auto.offset.reset.',
  'two-owners': 'The coordinator accepted the commits of two members that had one partition at the same time.',
  'no-owner': `The coordinator called the group stable for ${duration(UNASSIGNED_MS_MAX)}, while no member had the partition.`,
}

const REASONS: Readonly<Record<string, string>> = {
  GROUP_AUTHORIZATION_FAILED:
    'this client may not use the group; allow it to read and delete groups that start with --prefix',
  UNSUPPORTED_VERSION: 'the cluster does not offer this protocol',
}

function wasJudged({ acknowledged, damage }: GroupResult): boolean {
  return acknowledged > 0 || damage.length > 0
}

/** What was tried in a group, or why nothing was. */
export function groupFact(group: GroupResult): string {
  const { protocol, acknowledged, refused, unknown, reads, staleReads, handovers, longestUnownedMs, error } = group
  if (!wasJudged(group)) {
    return `${protocol} protocol: not judged, because ${REASONS[error ?? ''] ?? `no member could commit${errorOf(group)}`}`
  }
  const clauses = [
    `${counted(acknowledged, 'commit')}, ${grouped(refused)} fenced, ${grouped(unknown)} with unknown outcome`,
    `${counted(reads, 'read')}${staleReads === 0 ? '' : `, ${grouped(staleReads)} excused as stale`}`,
    handovers === 0
      ? 'no partition changed its owner'
      : `${counted(handovers, 'handover')}, up to ${duration(longestUnownedMs)} without an owner`,
  ]
  return `${protocol} protocol: ${clauses.join('; ')}`
}

/** What a pass says about groups. */
export function groupsPassed(groups: readonly GroupResult[]): string {
  const judged = groups.filter(wasJudged)
  if (judged.length === 0) return 'Consumer groups were not judged.'
  const sum = (field: 'acknowledged' | 'handovers') => judged.reduce((all, group) => all + group[field], 0)
  const who = judged.length === 1 ? `A group of the ${judged[0]!.protocol} protocol` : 'Groups of both protocols'
  return `${who} had no anomaly in ${counted(sum('acknowledged'), 'commit')} and ${counted(sum('handovers'), 'partition handover')}.`
}

/** Why the run may have missed an anomaly of a group. */
export function groupDoubts(groups: readonly GroupResult[]): readonly string[] {
  return groups
    .filter((group) => wasJudged(group) && group.unsettled.length > 0)
    .map(
      (group) =>
        `In the end, ${counted(group.unsettled.length, 'partition')} of the ${group.protocol} protocol's group had no owner that could commit${errorOf(group)}. The group may be stuck, or need a longer --timeout.`,
    )
}

/** What the anomalies mean. */
export function groupExplanations(groups: readonly GroupResult[]): readonly string[] {
  const kinds = [...new Set(groups.flatMap(({ damage }) => damage.map(({ kind }) => kind)))]
  const advice =
    'Commits are as durable as __consumer_offsets. Check its replicas, min.insync.replicas and unclean elections.'
  return [
    ...kinds.map((kind) => `${kind}: ${MEANINGS[kind]}`),
    ...(kinds.includes('commit-went-back') || kinds.includes('commit-vanished') ? [advice] : []),
  ]
}

export function groupDamageText({ protocol }: GroupResult, damage: GroupDamage): string {
  const start = `ANOMALY ${damage.kind}: partition ${damage.partition} in the ${protocol} protocol's group`
  if (damage.kind === 'no-owner') return start
  if (damage.kind === 'two-owners') return `${start}, members ${damage.members.join(' and ')}`
  return `${start}; offset ${damage.acknowledged} was acknowledged, and broker ${damage.broker} returned ${damage.read ?? 'none'}`
}

function errorOf({ error }: GroupResult): string {
  return error === null ? '' : ` (${error})`
}
