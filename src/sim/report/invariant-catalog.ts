/**
 * Everything that a run checks, with the statement that reports show for it. Most entries come from the simulator's table
 * of invariants. Only the checks that the director and the services make themselves are described here. Anomalies that
 * clients observe (`lost-write`, …) are described in `src/workloads`.
 */

import { anomalies } from '../../workloads/checker/anomalies.ts'
import { oracleAnomalies } from '../../workloads/oracles/oracle-anomalies.ts'
import { invariantsByArea } from '../invariants/table.ts'
import { checkpointsFollowRecords } from '../programs/mirror/checkpoints-follow-records.ts'
import { copiesKeepOrder, translationsSkipNothing } from '../programs/mirror/committed-copies.ts'
import { mirrorFencesPredecessors } from '../programs/mirror/fences-predecessors.ts'
import { checkpointsFollowOutput } from '../programs/processors/checkpoints-follow-output.ts'
import { processorFencesPredecessors } from '../programs/processors/fences-predecessors.ts'
import { outputCommitsWithCheckpoint } from '../programs/processors/output-commits-with-checkpoint.ts'
import { consecutiveVersions, oneSchemaPerId, onlyCompatible } from '../programs/registry/committed-schemas.ts'
import { writersAreFenced } from '../programs/registry/writers-are-fenced.ts'
import { checkedCounter, runsCounter, SHORT_RUNS, serviceCounter } from '../run/counters.ts'
import { NOTHING_LEAKS } from '../run/phases/leaks.ts'
import { leftOutBy } from '../swarm/given/left-out.ts'
import type { ChaosReport } from './chaos-report.ts'
import { extensionCounts } from './extension-counts.ts'

interface Entry {
  readonly area: string
  readonly name: string
  readonly statement: string
  /** The counter of the runs that checked it, or `ALL_RUNS` or `WHOLE_RUNS`. */
  readonly counter: string
}

export interface CheckedInvariant extends Omit<Entry, 'counter'> {
  /** The number of runs that checked it. */
  readonly runs: number
}

/** The area of the invariants of an extension. */
export const OWN_AREA = 'Your own'
const ALL_RUNS = 'all runs'
const WHOLE_RUNS = 'whole runs'
/** The checks of progress that have no counter of their own. */
const OF_PROGRESS = ['L2 everything is answered', 'L8 nothing leaks', 'the mirror catches up', 'the registry answers']

const invariantsOfServices = {
  'Schema registry': [writersAreFenced, oneSchemaPerId, onlyCompatible, consecutiveVersions],
  Mirror: [checkpointsFollowRecords, mirrorFencesPredecessors, copiesKeepOrder, translationsSkipNothing],
  'Stream processors': [checkpointsFollowOutput, outputCommitsWithCheckpoint, processorFencesPredecessors],
}

const catalog: readonly Entry[] = [
  ...Object.entries({ ...invariantsByArea, ...invariantsOfServices }).flatMap(([area, invariants]) =>
    invariants.map(({ name, statement }) => ({
      area,
      name,
      statement,
      counter: runsCounter(checkedCounter({ name })),
    })),
  ),
  ...entries('Every run', ALL_RUNS, {
    'assertions of the broker hold': 'No assertion in the broker fails.',
    'the broker does not throw': 'The broker has no unhandled errors.',
    'time goes on': 'A broker never loops forever.',
  }),
  ...entries('Every run', WHOLE_RUNS, {
    'L2 everything is answered': 'Once faults are healed, every request completes.',
    'L8 nothing leaks': 'A broker releases the resources of clients that have disconnected.',
  }),
  ...entries('Mirror', serviceCounter('mirror'), {
    'the last copies are in order':
      'A mirror repeats a record only with all later ones, so a compacted copy has the newest values.',
    'mirrored records do not come back': 'No mirror copies a record back to the cluster that it came from.',
    'the mirror catches up': 'Once faults are healed, the target gets all records, settings and group offsets.',
  }),
  ...entries('Schema registry', serviceCounter('registry'), {
    'acknowledged registrations stay': 'A registered schema keeps its id and version until it is deleted.',
    'the registry answers': 'Once faults are healed, every registry instance accepts valid changes.',
  }),
  ...entries('Stream processors', serviceCounter('processors'), {
    'a table equals the fold of its log': "Each input record changes a processor's table exactly once, in order.",
    'output is produced at least once': 'Every result of checkpointed input is in the output.',
    'output is committed exactly once':
      'With exactlyOnce, the committed output has each result once, in the order of the input.',
    'the last output of a key is its newest': 'A repeated result is followed by all later ones for its key.',
    'output follows from the input': 'The output holds only correct results, and duplicates can be recognized.',
  }),
  ...entries('Services', serviceCounter('services'), {
    'services do not throw': 'A program beside the cluster has no unhandled errors.',
  }),
]

/** Every invariant, with the number of a campaign's runs that checked it. */
export function checkedInvariants({
  coverage,
  seeds,
  extension,
  given,
}: Pick<ChaosReport, 'coverage' | 'seeds' | 'extension' | 'given'>): readonly CheckedInvariant[] {
  const runs = new Map(coverage).set(ALL_RUNS, seeds).set(WHOLE_RUNS, seeds - (coverage.get(SHORT_RUNS) ?? 0))
  const own = [...extensionCounts({ coverage }, 'invariant').keys()].map((name) => {
    return { area: OWN_AREA, name, statement: name, counter: runsCounter(checkedCounter({ name })) }
  })
  const judgesProgress = leftOutBy(given?.settings ?? {}).every(({ allowance }) => allowance !== 'progress')
  // The other checks of the implementation have counters of their own, which a design leaves at zero.
  const isLeftOut = (name: string) =>
    (!judgesProgress && OF_PROGRESS.includes(name)) || (extension?.isOfDesign && name === NOTHING_LEAKS)
  return [...own, ...(extension?.isAlone ? [] : catalog)].map(({ counter, ...entry }) => ({
    ...entry,
    runs: isLeftOut(entry.name) ? 0 : (runs.get(counter) ?? 0),
  }))
}

/** Returns the statement of an invariant, or undefined for the simulator's internal checks. */
export function statementOf(name: string): string | undefined {
  return catalog.find((entry) => entry.name === name)?.statement
}

/** Returns the definition of an anomaly that clients observe, or undefined if the name is not one. */
export function noticedByClients(name: string): string | undefined {
  const known: Readonly<Record<string, { readonly definition: string }>> = { ...anomalies, ...oracleAnomalies }
  return Object.hasOwn(known, name) ? known[name]!.definition : undefined
}

function entries(area: string, counter: string, statements: Readonly<Record<string, string>>): readonly Entry[] {
  return Object.entries(statements).map(([name, statement]) => ({ area, name, statement, counter }))
}
