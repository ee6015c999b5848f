import { expect, test } from 'vitest'
import { defaultFolder } from '../../../src/cli/properties/publication.ts'
import { exitCodeOf } from '../../../src/cli/search/publish.ts'
import { propertiesJson } from '../../../src/properties/report/json.ts'
import { propertiesPage } from '../../../src/properties/report/page.ts'
import type { PropertiesReport } from '../../../src/properties/report/properties-report.ts'
import { propertiesResult } from '../../../src/properties/report/search-result.ts'
import { resultLines } from '../../../src/properties/report/text.ts'
import { verdictLine } from '../../../src/properties/report/verdict.ts'
import type { Tally } from '../../../src/properties/runner/result.ts'
import type { RoundTask } from '../../../src/properties/runner/round.ts'
import { junitXml } from '../../../src/search/junit.ts'
import { extensionCounter } from '../../../src/sim/run/counters.ts'
import { failing, poolOf, reportOf, searched } from './made-up-rounds.ts'

test('a pass says what was tried, and what was not reached', async () => {
  const report = reportOf(await searched({}))
  expect(verdictLine(report)).toBe(
    'PASSED: Nothing was violated in 60 cases of 3 properties, which reached 3 of 6 rare states.',
  )
  expect(resultLines(report).join('\n')).toMatch(/^a +passed +20 +1 of 2$.*so not tested:\n {2}a: rare$/ms)
  expect(propertiesPage(report)).toContain('rare: <span class="warning">not reached</span>')
  expect(propertiesJson(report)).toMatchObject({
    verdict: 'passed',
    guarantees: [{ name: 'ordering', result: 'passed', cases: 60 }],
    properties: [{ name: 'a', reached: { common: 20 }, unreached: ['rare'], failure: null }, {}, {}],
  })
  expect(junitXml(propertiesResult(report))).toContain('tests="3" failures="0" errors="0"')
  expect(exitCodeOf(propertiesResult(report))).toBe(0)
})

test('the states of the whole cluster count once, however many of its properties have run', async () => {
  const results = (await searched({})).map((result) => ({ ...result, isOfCluster: result.name !== 'a' }))
  expect(verdictLine(reportOf(results))).toContain('reached 2 of 4 rare states')
})

/** Each round has five cases of a design with two rules, of which only the first is sure to decide otherwise than Kafka. */
async function reportOfDesign(answer: (task: RoundTask) => Partial<Tally> | false, electsOtherwise: boolean) {
  const counts = [
    ['design', 'majority', 5],
    ['differed', 'majority', 2],
    ['rule', 'nextHighWatermark', 5],
    ['called', 'nextHighWatermark', 100],
    ['changed', 'nextHighWatermark', 7],
    ['rule', 'chooseLeader', 5],
    ['called', 'chooseLeader', 3],
    ...(electsOtherwise ? ([['changed', 'chooseLeader', 1]] as const) : []),
  ] as const
  const used = Object.fromEntries(counts.map(([what, name, count]) => [extensionCounter(what, name), count]))
  const pool = poolOf(1, (task) => ({ used, ...answer(task) }))
  return reportOf(await searched({ pool, mutant: 'majority' }), {
    mutant: 'majority',
    extension: { file: 'majority.ts', isOfDesign: true },
  })
}

test('a design that holds passes, with how often it decided otherwise than Kafka', async () => {
  const report = await reportOfDesign(() => false, true)
  expect(verdictLine(report)).toMatch(
    /^PASSED: The design majority held in 60 cases .* otherwise than Kafka in 24 cases: chooseLeader in 12 of 36 decisions, nextHighWatermark in 84 of 1.200 decisions\./,
  )
  expect(propertiesJson(report)).toMatchObject({ design: { name: 'majority', cases: 60, differingCases: 24 } })
  expect(exitCodeOf(propertiesResult(report))).toBe(0)
})

const mutant = 'bug'
const failsInB = (message?: string) => poolOf(1, (task) => task.property === 'b' && failing(task, message))
const withoutPass: Readonly<Record<string, readonly [() => Promise<PropertiesReport>, RegExp, number]>> = {
  'a violation': [async () => reportOf(await searched({ pool: failsInB() })), /^FAILED: 1 of 3 properties \(b\)/, 10],
  'a caught mutant': [
    async () => reportOf(await searched({ pool: failsInB(), mutant }), { mutant }),
    /^CAUGHT: b found the planted bug/,
    10,
  ],
  'a design that fails': [
    () => reportOfDesign((task) => task.property === 'b' && failing(task), true),
    /^FAILED: The design majority does not hold: b failed/,
    10,
  ],
  'a design with a rule that always decides as Kafka does': [
    () => reportOfDesign(() => false, false),
    /^INCOMPLETE: The design has not been tested: .* chooseLeader never decided otherwise than Kafka in 36 calls/,
    1,
  ],
  'a failure that needs no mutant': [
    async () => reportOf(await searched({ pool: failsInB() }), { mutant }),
    /^FAILED: .* even without the planted bug/,
    10,
  ],
  'a mutant that is not caught': [
    async () => reportOf(await searched({ mutant }), { mutant }),
    /^INCOMPLETE: The planted bug was not caught in 60 cases/,
    1,
  ],
  'a property without a case': [
    async () => {
      const pool = poolOf(1)
      return reportOf(await searched({ pool, shouldStop: () => pool.tasks.length === 2 }))
    },
    /^INCOMPLETE: 1 of 3 properties had no case \(c\)/,
    1,
  ],
  'Ctrl-C': [async () => ({ ...reportOf(await searched({})), wasInterrupted: true }), /^INTERRUPTED: /, 130],
}

test.for(Object.entries(withoutPass))('%s is no pass in any output', async ([, [reported, line, code]]) => {
  const report = await reported()
  expect(verdictLine(report)).toMatch(line)
  expect(exitCodeOf(propertiesResult(report))).toBe(code)
  expect(propertiesJson(report)).not.toMatchObject({ verdict: 'passed' })
  expect(junitXml(propertiesResult(report))).not.toContain('failures="0" errors="0"')
  expect(propertiesPage(report)).not.toMatch(/<h1.*held/)
})

test('a failure ends with the command that repeats its round', async () => {
  const report = reportOf(await searched({ pool: failsInB(), mutant, seed: 7 }), { mutant, timeMs: 30_000 })
  expect(resultLines(report)).toContain('Repeat it: samsa properties b --seed 7 --rounds 1 --mutant bug')
})

test('a failure that needs no planted bug comes first, and one of a part before one of the cluster', async () => {
  const pool = poolOf(1, (task) => failing(task.property === 'c' ? { ...task, mutant: null } : task))
  const results = (await searched({ pool, mutant })).map((result) => ({ ...result, isOfCluster: result.name === 'a' }))
  expect(resultLines(reportOf(results, { mutant })).join('\n')).toMatch(/^c failed.*^b failed.*^a failed/ms)
})

test('the text of a failure stays text on the page and in the terminal', async () => {
  const report = reportOf(await searched({ pool: failsInB('<script>\u001b[2J') }))
  expect(propertiesPage(report)).not.toContain('<script')
  expect(resultLines(report)).toContain('Happened: <script>\\u{1b}[2J')
})

test('the folder of a report stays inside reports/properties', () => {
  const { choice } = reportOf([], { selection: ['./src/broker/log/', 'src\\client'] })
  expect(defaultFolder({ choice })).toMatch(/^reports\/properties\/\w[\w-]+-seed-1$/)
})
