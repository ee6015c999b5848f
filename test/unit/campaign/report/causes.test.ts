/** Failures with one cause count once in every output. */

import { XmlDocument } from 'libxml2-wasm'
import { expect, onTestFinished, test } from 'vitest'
import { causesOf } from '../../../../src/campaign/report/causes.ts'
import { chaosJson } from '../../../../src/campaign/report/chaos-json.ts'
import { chaosPage } from '../../../../src/campaign/report/chaos-page.ts'
import { brokenLines } from '../../../../src/campaign/report/tally.ts'
import type { ChaosReport } from '../../../../src/sim/report/chaos-report.ts'
import type { Violation } from '../../../../src/sim/run/verdict.ts'
import { annotationsOf, junitOf } from '../../../support/campaign/ci-outputs.ts'
import { lostRecord } from '../../../support/campaign/fake-simulator.ts'
import { blankCharts, brokenReport, chaosReport } from '../../../support/sim/made-up-report.ts'

/** Seeds 1, 2, … fail with these violations. */
function failing(...changes: readonly Partial<Violation>[]): ChaosReport {
  const broken = changes.map((change, at) => {
    return { seed: at + 1, mutant: null, violation: { ...lostRecord, ...change }, plan: null }
  })
  return chaosReport({ broken })
}

function queryOf(report: ChaosReport): (xpath: string) => readonly string[] {
  const document = XmlDocument.fromString(junitOf(report))
  onTestFinished(() => document.dispose())
  return (xpath) => document.find(xpath).map(({ content }) => content)
}

const seedsByCause = (report: ChaosReport) => causesOf(report).map(({ seeds }) => seeds)

test('seeds have one cause if they violate the same part of the same invariant', () => {
  const report = failing({}, { invariant: 'lost-write' }, { message: 'another offset' }, { about: 'index' })
  expect(seedsByCause(report)).toEqual([[1, 3], [2], [4]])
})

test('failed assertions have one cause if their messages differ only in nodes and numbers', () => {
  const messages = ['node 2: offset 7 is committed', 'the ISR is not empty', 'offset 431 is committed']
  const report = failing(...messages.map((message) => ({ invariant: 'assertions of the broker hold', message })))
  expect(seedsByCause(report)).toEqual([[1, 3], [2]])
})

test('every output has one entry for each cause', () => {
  const report = failing({}, {}, { invariant: 'lost-write' }, {})
  const commands = (text: string) => text.match(/npx --no-install samsa replay \d+/g)
  const expected = ['npx --no-install samsa replay 1', 'npx --no-install samsa replay 3']
  expect(commands(brokenLines(report).join())).toEqual(expected)
  expect(commands(JSON.stringify(chaosJson(report)))).toEqual(expected)
  expect(commands(queryOf(report)('//failure').join())).toEqual(expected)
  expect(commands(annotationsOf(report).join())).toEqual(expected)
  expect(commands(chaosPage([{ title: 'a campaign', report }], blankCharts))).toEqual(expected)
})

test('JUnit has each invariant once, and its counts match its test cases', () => {
  const find = queryOf(brokenReport())
  const names = find('//testcase/@name')
  expect(new Set(names).size).toBe(names.length)
  expect(find('//testcase[failure]/@name')).toEqual([lostRecord.invariant])
  expect(find('//failure')[0]).toContain('Replay it: npx --no-install samsa replay reports/chaos/x/plan.json')
  expect(find('//testcase[skipped]/@name')).toContain('the mirror catches up')
  const counts = ['testcase', 'failure', 'error', 'skipped'].map((name) => `${find(`//${name}`).length}`)
  expect(['tests', 'failures', 'errors', 'skipped'].flatMap((name) => find(`//testsuite/@${name}`))).toEqual(counts)
})

test('a bug in the simulator and an interruption are errors in JUnit, and a difference is a failure', () => {
  const differences = [{ seed: 5, from: 0, to: 256, left: undefined, right: undefined }]
  const find = queryOf({ ...failing({ kind: 'simulator' }), wasInterrupted: true, twice: true, differences })
  expect(find('//error/@type')).toEqual(['simulator', 'interruption'])
  expect(find('//failure/@type')).toEqual(['determinism'])
})

test('text stays text in JUnit and in annotations', () => {
  const message = '<a> & "b" ]]> 100%\n::error::c'
  const report = failing({ invariant: 'a, b::c', message: `${message}\u0000\ud800` })
  expect(queryOf(report)('//failure/@message')).toEqual([`Guarantee violated: ${message}\ufffd\ufffd`])
  expect(annotationsOf(report)).toEqual([expect.not.stringContaining('\n')])
  expect(annotationsOf(report)[0]).toMatch(
    /^::error title=samsa%3A a%2C b%3A%3Ac::Guarantee violated: <a> & "b" ]]> 100%25%0A::error/,
  )
})

test('a campaign has no annotations if it passes, and never more than GitHub shows', () => {
  expect(annotationsOf(chaosReport())).toEqual([])
  const lines = annotationsOf(failing(...Array.from({ length: 12 }, (_, at) => ({ invariant: `invariant ${at}` }))))
  expect(lines).toHaveLength(10)
  expect(lines.at(-1)).toBe('::error title=samsa%3A 3 more failures::invariant 9%0Ainvariant 10%0Ainvariant 11')
})
