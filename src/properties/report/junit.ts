/** A run of `samsa properties` as JUnit XML. Each property is a test case, and a run without a verdict has a further one with an error. */

import { type JunitCase, junitDocument } from '../../render/junit.ts'
import { extensionGapsOf, type PropertyResult, unreachedOf } from '../runner/result.ts'
import { type PropertiesReport, titleOf } from './properties-report.ts'
import { failureLines } from './text.ts'
import { verdictOf } from './verdict.ts'

export function propertiesJunit(report: PropertiesReport): string {
  const { results, choice, provenance } = report
  const { outcome, text } = verdictOf(report)
  const unfinished: JunitCase = { name: 'the run is complete', outcome: 'error', type: outcome, message: text }
  return junitDocument({
    name: `samsa properties: ${titleOf(report)}`,
    className: 'samsa.properties',
    timeMs: report.wallMs,
    properties: { seed: choice.seed, command: provenance.command },
    cases: [
      ...results.map((result) => caseOf(result, report)),
      ...(outcome === 'incomplete' || outcome === 'interrupted' ? [unfinished] : []),
    ],
    warnings: results
      .filter((result) => result.cases > 0 && unreachedOf(result).length > 0)
      .map((result) => `${result.name} did not reach: ${unreachedOf(result).join(', ')}`),
  })
}

function caseOf(result: PropertyResult, report: PropertiesReport): JunitCase {
  const { name, cases, failure } = result
  const timeMs = Math.round(result.busyMs)
  const [gap] = extensionGapsOf(result)
  if (failure === undefined && gap !== undefined) return { name, outcome: 'skipped', message: gap }
  if (failure === undefined)
    return cases > 0 ? { name, timeMs, outcome: 'passed' } : { name, outcome: 'skipped', message: 'no case was run' }
  const { kind, message } = failure
  const lines = failureLines({ ...result, failure }, report)
  return { name, timeMs, outcome: kind === 'simulator' ? 'error' : 'failure', type: kind, message, lines }
}
