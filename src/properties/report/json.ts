/** A run of `samsa properties` as JSON, for programs. Fields may be added, but never renamed. Times are in milliseconds. */

import { designFigures } from '../../sim/report/extension-counts.ts'
import { extensionGapsOf, isOfMutant, type PropertyResult, unreachedOf, usedIn } from '../runner/result.ts'
import { type FailedResult, type PropertiesReport, repeatCommand } from './properties-report.ts'
import { resultsOf, summaryOf, verdictOf } from './verdict.ts'

/** Returns the report as a value for `JSON.stringify`. */
export function propertiesJson(report: PropertiesReport): object {
  const { selection, seed, rounds = null, timeMs = null, mutant, extension } = report.choice
  const { outcome, text } = verdictOf(report)
  return {
    verdict: outcome,
    headline: text,
    selection,
    seed,
    rounds,
    timeMs,
    mutant,
    extension,
    design: designFigures({ coverage: usedIn(report.results) }),
    cases: summaryOf(report.results).cases,
    wallMs: Math.round(report.wallMs),
    guarantees: report.guarantees.map((name) => {
      const results = resultsOf(name, report)
      const { result, cases } = summaryOf(results)
      return { name, result, cases, properties: results.map((each) => each.name) }
    }),
    properties: report.results.map((result) => propertyJson(result, report)),
    ledger: report.ledger,
    ...report.provenance,
  }
}

function propertyJson(result: PropertyResult, report: PropertiesReport): object {
  const { name, statement, guarantees, parts, rounds, cases, states, failure } = result
  return {
    name,
    result: summaryOf([result]).result,
    statement,
    guarantees,
    parts,
    rounds,
    cases,
    busyMs: Math.round(result.busyMs),
    reached: Object.fromEntries(states.filter((state) => state.cases > 0).map((state) => [state.name, state.cases])),
    unreached: unreachedOf(result),
    unused: extensionGapsOf(result),
    failure: failure === undefined ? null : failureJson({ ...result, failure }, report),
    causes: result.causes?.map((each) => ({
      rounds: each.rounds,
      ...failureJson({ ...result, failure: each.failure }, report),
    })),
  }
}

function failureJson(result: FailedResult, report: PropertiesReport): object {
  const { seed, kind, cause, message, story, mutant } = result.failure
  const command = repeatCommand(result, report)
  return { seed, kind, cause, isOfMutant: isOfMutant(result.failure), mutant, message, story, command }
}
