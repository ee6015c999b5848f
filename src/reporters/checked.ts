/** In how many runs of a campaign each invariant applied. */

import { invariants } from '../sim/invariants/table.ts'
import { checkedCounter, type Feature, featureCounter, runsCounter } from '../sim/run/features.ts'
import type { ChaosReport } from './chaos-report.ts'
import { promises } from './promises.ts'

export interface CheckedInvariant {
  readonly group: string
  readonly name: string
  readonly description: string
  /** The number of runs to which it applied. */
  readonly runs: number
}

/** The feature that the invariants of a group need. Groups that are not listed apply to every run. */
const neededByGroup: Readonly<Record<string, Feature>> = {
  Records: 'records',
  Replicas: 'replicated records',
  'Consumer groups': 'consumer groups',
  'Schema registry': 'a registry',
  Mirror: 'a mirror',
  Services: 'services',
  'Stream processors': 'stream processors',
}

/** Invariants that need another feature than their group does. */
const exceptions: Readonly<Partial<Record<Feature, readonly string[]>>> = {
  brokers: ['S24 protocol', 'S7 shown as committed', 'S21 registrations', 'S21 registration answers', 'S21 topics'],
  'several nodes': [
    'S2 log matching',
    'S24 peers are understood',
    'S2 followers copy their leader',
    'S7 metadata matching',
    'L3 the quorum has a leader and keeps it',
    'L4 brokers are unfenced and metadata converges',
  ],
  records: [
    'S1 leaders have what is committed',
    'S2 committed records stay',
    'S6 partition leaders are as committed',
    'S8 monotone epochs',
    'S8 other leader epochs are refused',
    'S9 watermarks',
    'S9 shown is committed',
    'L7 records are flushed',
  ],
  'replicated records': [
    'S21 eligible leaders',
    'S21 ISRs grow as asked',
    'S23 unclean stops exclude',
    'L1 replicas catch up',
  ],
  'idempotent producers': ['S10 idempotence', 'S11 per-producer order'],
  'offset lookups': ['S5 offsets for times'],
  'deleted records': ['S1 retention deletes what it may', 'S1 deletions last', 'L7 expired records go'],
  'deleted topics': ['L7 leftovers go'],
  compaction: ['S19 compaction', 'S19 deletions reach every replica', 'L7 logs are compacted'],
  'metadata snapshots': ['S22 snapshots', 'L7 snapshots are taken'],
  'consumer groups': ['L6 groups get stable', 'L6 partitions find a reader'],
  'the consumer group protocol': ['S16 assigned partitions have one owner', 'S8 member epochs never fall'],
  'offset commits': ['S17 committed positions stay', 'S17 dead generations commit nothing'],
  'a full disk': ['a full disk ends no broker', 'L7 room is noticed'],
  'a damaged disk': ['S1 loss is noticed'],
}

/** Every invariant, with the number of runs to which it applied. */
export function checkedInvariants({
  coverage,
  seeds,
}: Pick<ChaosReport, 'coverage' | 'seeds'>): readonly CheckedInvariant[] {
  const features = Object.keys(exceptions) as Feature[]
  const groupOf = (name: string) => Object.keys(promises).find((group) => Object.hasOwn(promises[group]!, name))
  const watched = invariants.map(({ name, statement }) => {
    const runs = coverage.get(runsCounter(checkedCounter({ name }))) ?? 0
    return { group: groupOf(name) ?? 'Other', name, description: statement, runs }
  })
  const others = Object.entries(promises).flatMap(([group, descriptions]) =>
    Object.entries(descriptions).map(([name, description]) => {
      const needs = features.find((feature) => exceptions[feature]?.includes(name)) ?? neededByGroup[group]
      const runs = needs === undefined ? seeds : (coverage.get(featureCounter(needs)) ?? 0)
      return { group, name, description, runs }
    }),
  )
  return [...watched, ...others.filter(({ name }) => !watched.some((invariant) => invariant.name === name))]
}
