/**
 * The verdict of a run of `samsa properties`. It is a pass only if every selected property was tried and held, with no planted bug.
 * A design passes in the same way, once each of its rules has decided otherwise than Kafka.
 */

import { abridged, counted, grouped } from '../../render/figures.ts'
import { mutantNames } from '../../sim/mutants/combined.ts'
import { differenceSentence, idleRules } from '../../sim/report/extension-counts.ts'
import type { Guarantee } from '../harness/property.ts'
import { extensionGapsOf, isOfMutant, type PropertyResult, usedIn } from '../runner/result.ts'
import { failedOf, type PropertiesReport } from './properties-report.ts'

export interface Verdict {
  readonly outcome: 'passed' | 'failed' | 'caught' | 'incomplete' | 'interrupted'
  /** One or two sentences. */
  readonly text: string
}

/** The figures of one property or of several. */
export interface Summary {
  readonly result: 'passed' | 'failed' | 'untried'
  readonly cases: number
  /** Such as `5 of 7`. */
  readonly states: string
}

const NAMES_SHOWN_MAX = 5

export const guaranteeStatements: Readonly<Record<Guarantee, string>> = {
  ordering: "An idempotent producer's records are stored once, and read in their order.",
  durability: 'Acknowledged records survive crashes, and power losses if flushed.',
  rebalance: 'A partition never has two owners, and the group settles.',
  atomicity: 'A transaction or a change of metadata takes effect as a whole, or not at all.',
  leadership: 'An epoch has at most one leader, and a former leader is fenced.',
  security: 'A client can do only what its permissions and limits allow.',
}

export function verdictOf(report: PropertiesReport): Verdict {
  const { results, choice } = report
  const failed = failedOf(report)
  const tried = `${counted(summaryOf(results).cases, 'case')} of ${propertyCount(results.filter(wasTried).length)}`
  const design = choice.extension?.isOfDesign ? choice.mutant : undefined
  if (report.wasInterrupted)
    return { outcome: 'interrupted', text: `There is no verdict; ${distinctNames(failed).length} failed in ${tried}.` }
  const real = failed.filter(({ failure }) => !isOfMutant(failure))
  if (real.length > 0) {
    const isUnfinished = real.some(({ failure }) => failure.kind === 'simulator')
    const without =
      choice.mutant === null ? '' : `, even without the ${design === undefined ? 'planted bug' : 'design'}`
    const cause = isUnfinished ? '. That is a bug in samsa itself, so please report it' : without
    return {
      outcome: 'failed',
      text: `${distinctNames(real).length} of ${propertyCount(results.length)} (${namesOf(real)})${cause}.`,
    }
  }
  if (failed.length > 0 && design !== undefined)
    return { outcome: 'failed', text: `The design ${design} does not hold: ${namesOf(failed)} failed, in ${tried}.` }
  const planted = mutantNames(choice.mutant)
  const missed = planted.filter((name) => !failed.some(({ failure }) => failure.mutant === name))
  if (failed.length > 0) {
    const bugs =
      planted.length === 1
        ? 'the planted bug'
        : `${planted.length - missed.length} of the ${planted.length} planted bugs`
    const text = `${namesOf(failed)} found ${bugs}, in ${tried}.`
    if (missed.length === 0) return { outcome: 'caught', text }
    return { outcome: 'incomplete', text: `${text} No failure was traced to ${missed.join(' or ')} alone. Run longer.` }
  }
  const shortfalls = shortfallsOf(report)
  if (shortfalls.length > 0) return { outcome: 'incomplete', text: shortfalls.join(' ') }
  const where = report.shard === undefined ? '' : ' in this shard'
  const extent = `${where} in ${tried}${statesClause(results)}.`
  if (design === undefined) return { outcome: 'passed', text: `Nothing was violated${extent}` }
  return {
    outcome: 'passed',
    text: `The design ${design} held${extent} ${differenceSentence({ coverage: usedIn(results) }, 'case')}`,
  }
}

/** `PASSED: …`. */
export function verdictLine(report: PropertiesReport): string {
  const { outcome, text } = verdictOf(report)
  return `${outcome.toUpperCase()}: ${text}`
}

/** Why a run without a failure is no pass. */
function shortfallsOf({ results, choice }: PropertiesReport): readonly string[] {
  const untried = results.filter((result) => !wasTried(result))
  const shortfalls: string[] = []
  const cases = counted(summaryOf(results).cases, 'case')
  const idle = idleRules({ coverage: usedIn(results) })
  if (choice.extension?.isOfDesign) {
    if (idle.length > 0) shortfalls.push(`The design has not been tested: in ${cases}, ${idle.join('; ')}.`)
  } else if (choice.mutant !== null) {
    const advice = choice.selection.length === 0 ? 'Run longer' : 'Run longer, or select more properties'
    shortfalls.push(`The planted bug was not caught in ${cases}. ${advice}.`)
    for (const clause of idle) shortfalls.push(`In these cases, ${clause}.`)
  }
  for (const result of results)
    for (const clause of extensionGapsOf(result))
      shortfalls.push(`In ${counted(result.cases, 'case')} of ${result.name}, ${clause}.`)
  if (untried.length > 0)
    shortfalls.push(`${untried.length} of ${propertyCount(results.length)} had no case (${namesOf(untried)}).`)
  return shortfalls
}

export function summaryOf(results: readonly PropertyResult[]): Summary {
  // All properties of the whole cluster name the same states, which count once.
  const states = results.flatMap(({ name, isOfCluster, states }) =>
    states.map((state) => ({ key: `${isOfCluster ? '' : name}/${state.name}`, isReached: state.cases > 0 })),
  )
  const countOf = (some: typeof states) => grouped(new Set(some.map(({ key }) => key)).size)
  const hasFailed = results.some(({ failure }) => failure !== undefined)
  return {
    result: hasFailed ? 'failed' : results.every(hasChecked) ? 'passed' : 'untried',
    cases: results.reduce((sum, { cases }) => sum + cases, 0),
    states: `${countOf(states.filter(({ isReached }) => isReached))} of ${countOf(states)}`,
  }
}

export function resultsOf(guarantee: Guarantee, { results }: PropertiesReport): readonly PropertyResult[] {
  return results.filter(({ guarantees }) => guarantees.includes(guarantee))
}

export function propertyCount(count: number): string {
  return `${grouped(count)} ${count === 1 ? 'property' : 'properties'}`
}

function statesClause(results: readonly PropertyResult[]): string {
  return results.some(({ states }) => states.length > 0)
    ? `, which reached ${summaryOf(results).states} rare states`
    : ''
}

function wasTried({ cases, failure }: PropertyResult): boolean {
  return cases > 0 || failure !== undefined
}

function hasChecked(result: PropertyResult): boolean {
  return wasTried(result) && extensionGapsOf(result).length === 0
}

function namesOf(results: readonly PropertyResult[]): string {
  return abridged(distinctNames(results), NAMES_SHOWN_MAX)
}

function distinctNames(results: readonly PropertyResult[]): readonly string[] {
  return [...new Set(results.map(({ name }) => name))]
}
