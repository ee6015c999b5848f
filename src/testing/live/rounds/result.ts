/** Puts the rounds of a test together into its verdict and its table. */

import { abridged, counted, duration } from '../../../render/figures.ts'
import { nounOf } from '../../../verdicts/outcome/outcome.ts'
import { INCOMPLETE, shortfallOf } from '../../../verdicts/report/completeness.ts'
import { applicable, inState } from '../../../verdicts/report/table-report.ts'
import type { CellResult } from '../../../verdicts/sites/site-table.ts'
import { scopeOf, unjudgedOf, warningsOf } from './effects/coverage.ts'
import { onlyOptions } from './round-names.ts'
import type { Service } from './service.ts'
import {
  cutOffNotes,
  type Finding,
  notTested,
  type RoundResult,
  type ServiceResult,
  type Verdict,
} from './service-test.ts'
import { isRound, type PlannedCell, type PlannedRound } from './sites/cells.ts'

export interface PlayedRound {
  /** Undefined for the warm-up. */
  readonly planned: PlannedRound | undefined
  readonly result: RoundResult
  readonly finding: Finding | undefined
  /** Why its cell is excluded. */
  readonly exclusion: string | undefined
}

const WORST_FIRST: readonly Verdict[] = [
  'lost',
  'wrong-value',
  'duplicated',
  'reordered',
  'check-failed',
  'stuck',
  'crashed',
  'interrupted',
  'not-tested',
]

/** `planned` is in the order of the table. */
export function resultOf(
  service: Service,
  planned: readonly PlannedCell[],
  played: readonly PlayedRound[],
  warnings: readonly string[],
): ServiceResult {
  const { test, ledger, timeline, programs } = service
  const rounds = played.map(({ result }) => result)
  const sites = planned.map((round) =>
    isRound(round) ? cellOf(round, played.find((each) => each.planned === round)!) : round,
  )
  const rank = ({ verdict }: Finding) => WORST_FIRST.indexOf(verdict)
  const findings = played.flatMap(({ finding }) => finding ?? []).sort((a, b) => rank(a) - rank(b))
  const finding = findings[0] ?? gapOf(service, played, sites)
  const unjudged = unjudgedOf(service)
  const shortfall = shortfallOf(sites, unjudged)
  const isWeak = finding === undefined && programs.some(({ activity: { acks } }) => acks.has(0) || acks.has(1))
  const weakness = 'The service does not write with acks=all, so a failover at another moment can lose its output.'
  const closings = programs.flatMap(({ activity }) => activity.refusals.closings)
  return {
    verdict: finding?.verdict ?? (test.isStrict && shortfall !== undefined ? 'not-tested' : 'passed'),
    headline: finding?.message ?? headlineOf(service, sites, shortfall),
    details: finding?.details ?? scopeOf(service),
    keys: finding?.keys ?? [],
    isComplete: finding === undefined && shortfall === undefined,
    unjudged,
    warnings: [
      ...new Set(warnings),
      ...warningsOf(service),
      ...closings.filter((line) => finding?.details.includes(line) !== true),
      ...(isWeak ? [weakness] : []),
    ],
    expect: test.expect,
    inputs: ledger.inputs.length,
    outputsPerLine: service.effects.judge.recordsPerLine,
    rounds,
    sites,
    tookMs: Math.round(timeline.nowMs),
  }
}

function cellOf({ cell }: PlannedRound, { result, finding, exclusion }: PlayedRound): CellResult {
  const { outcome, note } = result
  const command = onlyOptions(result)
  if (finding?.verdict === 'interrupted' || finding?.verdict === 'not-tested')
    return { ...cell, state: 'untried', reason: cutOffNotes.failure }
  if (finding !== undefined) return { ...cell, state: 'failed', reason: finding.title, command }
  if (exclusion !== undefined) return { ...cell, state: 'excluded', reason: exclusion }
  // A pause without a second process has not tried what the cell is for.
  return outcome === 'passed' && note === undefined
    ? { ...cell, state: 'passed' }
    : { ...cell, state: 'untried', reason: note ?? '', command }
}

/** Why a test without a failure is no pass. */
function gapOf({ test }: Service, played: readonly PlayedRound[], sites: readonly CellResult[]): Finding | undefined {
  if (sites.length === 0) return notTested(`the service has no site for the round ${test.only?.join(' or ')}`)
  if (played.every(({ result }) => result.faults.length === 0)) return notTested('no fault took effect')
  // Only `--strict` demands races, odd inputs and late sites.
  const isDemanded = ({ name, entry, late }: PlannedRound) => name !== 'race' && (entry ?? late) === undefined
  const demanded = played.flatMap((each) =>
    each.planned && isDemanded(each.planned) ? cellOf(each.planned, each) : [],
  )
  const untried = inState(demanded, 'untried').length
  if (!test.isComplete || test.isStrict || untried === 0) return undefined
  return notTested(`no round failed, but ${untried} of ${applicable(sites).length} stayed untried (--complete)`)
}

/** The headline of a test without a finding. */
function headlineOf(service: Service, sites: readonly CellResult[], shortfall: string | undefined): string {
  const rounds = `${inState(sites, 'passed').length} of ${counted(applicable(sites).length, 'round')}`
  const verdict = shortfall === undefined ? `PASSED ${rounds}` : `${INCOMPLETE}: ${shortfall}. ${rounds} passed`
  return `${verdict} in ${duration(service.timeline.nowMs)}: ${factsOf(service).join(', ')}.`
}

/** Each names what was judged, and claims nothing about the rest. */
function factsOf({ test, ledger, effects: { judge } }: Service): readonly string[] {
  const outputs = judge.compared.flatMap(({ kind, name }) => (kind === 'topic' ? name : []))
  const repeated = ledger.inputs.filter(judge.isRepeated).length
  const others = [...new Set(judge.compared.flatMap((place) => (place.kind === 'topic' ? [] : `${nounOf(place)}s`)))]
  return [
    counted(ledger.inputs.length, 'input') + (ledger.parked.length === 0 ? '' : ` (${ledger.parked.length} parked)`),
    ...(outputs.length === 0
      ? []
      : [`none lost and ${repeated || 'none'} repeated in ${abridged(outputs, 3)} (${test.expect})`]),
    ...(others.length === 0 ? [] : [`the compared ${others.join(' and ')} are as without faults`]),
    ...(test.check === undefined ? [] : ['and the check holds']),
  ]
}
