/**
 * A campaign as JUnit XML, for the test views of CI systems. Each invariant is a test case. It passes if it was checked
 * and held, is skipped if no run checked it, and fails once for each cause. Seeds are not test cases, because one bug
 * would then appear as hundreds of failures, and the names would change whenever the seeds do.
 */

import { warningLines } from '../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { checkedInvariants } from '../../sim/report/invariant-catalog.ts'
import { planOptions } from './causes.ts'
import { DETERMINISM, type Finding, findingsOf } from './findings.ts'

interface TestCase {
  readonly name: string
  readonly outcome: 'passed' | 'skipped' | 'failure' | 'error'
  /** The XML inside the element. */
  readonly content: string
}

const CLASS_NAME = 'samsa.chaos'

/** Returns the XML document. */
export function junitXml(report: ChaosReport): string {
  const cases = testCases(report)
  const count = (wanted: TestCase['outcome']) => cases.filter(({ outcome }) => outcome === wanted).length
  const time = (report.wallMs / 1_000).toFixed(3)
  const totals = { tests: cases.length, failures: count('failure'), errors: count('error'), time }
  const { from, seeds, hash, provenance } = report
  const properties = Object.entries({ from, seeds, hash, command: provenance.command })
  const suite = { name: `samsa chaos${planOptions(report)}`, ...totals, skipped: count('skipped') }
  const warnings = warningLines(report).map(escapeXml).join('\n')
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: 'samsa', ...totals })}>`,
    `  <testsuite${attributes(suite)}>`,
    '    <properties>',
    ...properties.map(([name, value]) => `      ${element('property', { name, value })}`),
    '    </properties>',
    ...cases.map(
      ({ name, content }) => `    ${element('testcase', { name, classname: CLASS_NAME, time: 0 }, content)}`,
    ),
    ...(warnings === '' ? [] : [`    ${element('system-err', {}, warnings)}`]),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

function testCases(report: ChaosReport): readonly TestCase[] {
  const findings = findingsOf(report)
  const failedChecks = new Set(findings.map(({ check }) => check))
  const checks = [...checkedInvariants(report), { name: DETERMINISM, runs: report.twice ? report.seeds : 0 }]
  const others = checks
    .filter(({ name }) => !failedChecks.has(name))
    .map(({ name, runs }): TestCase => {
      if (runs > 0) return { name, outcome: 'passed', content: '' }
      return { name, outcome: 'skipped', content: element('skipped', { message: 'no run checked this' }) }
    })
  return [...findings.map(failedCase), ...others]
}

/** In JUnit's terms, a failure is a defect of the code under test, and an error is a test that could not finish. */
function failedCase({ name, kind, message, details }: Finding): TestCase {
  const outcome = kind === 'simulator' || kind === 'interruption' ? 'error' : 'failure'
  const text = [message, ...details].map(escapeXml).join('\n')
  return { name, outcome, content: element(outcome, { type: kind, message }, text) }
}

function element(name: string, values: Readonly<Record<string, string | number>>, content = ''): string {
  return content === '' ? `<${name}${attributes(values)}/>` : `<${name}${attributes(values)}>${content}</${name}>`
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`)
    .join('')
}

/** XML 1.0 cannot represent most control characters, even as references, so they become U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[&<>"\t\n\r]/g, (character) => `&#${character.charCodeAt(0)};`)
    .replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, '\ufffd')
}
