import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../src/campaign/real-simulator.ts'
import { knownMutant } from '../../../src/cli/known-mutant.ts'
import { failureCause } from '../../../src/properties/harness/failure-cause.ts'
import { ensure, ensureFields, type Property } from '../../../src/properties/harness/property.ts'
import { Trial } from '../../../src/properties/harness/trial.ts'
import { repeatCommand, shownOf } from '../../../src/properties/report/properties-report.ts'
import { propertiesResult } from '../../../src/properties/report/search-result.ts'
import { verdictLine } from '../../../src/properties/report/verdict.ts'
import { explained } from '../../../src/properties/runner/explain.ts'
import { type RoundTask, runRound } from '../../../src/properties/runner/round.ts'
import { properties } from '../../../src/properties/table.ts'
import { verdictOf } from '../../../src/search/result.ts'
import { failing, poolOf, reportOf, searched } from './made-up-rounds.ts'

const RETRY = 'redpanda-3039-retry-not-recognised'
const DENY = 'kip-11-allow-overrides-deny'

function ensureSmall(value: number, what: string): void {
  ensure(value < 1000, `${what} has ${value} records`)
}

const numbers: Property<number> = {
  name: 'numbers',
  statement: 'Numbers are small.',
  parts: ['broker/log'],
  guarantees: [],
  states: [],
  cases: 1,
  inputs: fc.noBias(fc.nat()),
  check(value) {
    ensureSmall(value, `the log of ${['ann', 'bob'][value % 2]}`)
    ensureFields('the response', { topic: { offset: value } }, { topic: { offset: 0 } })
  },
}

function clauseOf(check: () => unknown): string | null {
  try {
    check()
  } catch (error) {
    return failureCause(error, numbers).clause
  }
  throw new Error('the case has passed')
}

test('a cause is the check that has failed, whatever values its message has', () => {
  const long = 'the log of … has … records'
  const clauses = [1000, 2001, 1, 2].map((value) => clauseOf(() => numbers.check(value, undefined as never)))
  expect(clauses).toEqual([long, long, 'the response', 'the response'])
})

test('a check in a function without a name is its own cause', () => {
  expect(clauseOf(() => ensure(false, 'the timer has fired'))).toBe('the timer has fired')
})

test('shrinking that keeps the cause does not end at another check', async () => {
  const trial = new Trial(numbers, { seed: 1, keepsCause: true })
  await trial.runRound()
  expect(trial.failure?.input).toBe(1000)
})

test('JSON can hold the cases of every property, so that a ledger can save them', async () => {
  for (const { name, inputs } of properties)
    for (const input of await fc.sample(inputs, { seed: 1, numRuns: 10 }))
      expect(JSON.parse(JSON.stringify(input)), name).toEqual(input)
})

test('a saved case fails again, passes without its bug, and shows nothing if it tells other steps', async () => {
  const task = { property: 'acl-decisions', seed: 1, mutant: DENY, shrinks: true, keepsCause: true }
  const { cause, message, story, steps } = (await runRound(task, realSimulator())).failure!
  const saved = { format: 1, build: '', lane: task.property, seed: 1, cause, message, story, ...steps } as const
  const again = (mutant: string | null, changed = {}) =>
    runRound({ ...task, mutant, saved: { ...saved, mutant, ...changed } }, realSimulator())
  expect(await again(DENY)).toMatchObject({ failure: { cause, story, isSaved: true } })
  const nothing = { rounds: 1, cases: 0, states: [], busyMs: expect.any(Number) }
  expect(await again(null)).toEqual({ ...nothing, isSameCase: true })
  const [drawn, setup] = steps!.input as [object[], object]
  for (const change of [{ choices: 0 }, { command: 'of an earlier build' }]) {
    const input = [drawn.map((step) => ({ ...step, ...change })), setup]
    expect(await again(null, { input })).toEqual({ ...nothing, isSameCase: false })
  }
})

/** The bug `x` fails `a` and `b` in even rounds, and `y` fails `a` in round 3. */
async function keptGoing(mutant: string, jobs = 2) {
  const answer = (task: RoundTask) =>
    task.seed % 2 === 0
      ? task.property !== 'c' && task.mutant?.includes('x') === true && failing(task, 'lost')
      : task.property === 'a' && task.seed === 3 && task.mutant?.includes('y') === true && failing(task, 'doubled')
  const pool = poolOf(jobs, answer)
  const saved: string[] = []
  const results = await explained(await searched({ pool, mutant, keepsGoing: true }), {
    pool,
    shrinks: true,
    byCause: true,
    onShrinking: () => undefined,
    onShrunk: async ({ failure }) => void saved.push(`${failure.cause.check} by ${failure.mutant} in ${failure.seed}`),
    stop: { wasAsked: false, asked: new Promise(() => undefined) },
  })
  return { saved: saved.sort(), report: reportOf(results, { mutant, keepsGoing: true }) }
}

test.for([1, 5])(
  'with %i jobs, a search that keeps going runs all rounds, and shrinks each cause once',
  async (jobs) => {
    const { saved, report } = await keptGoing('x+y', jobs)
    expect(report.results.map(({ rounds, causes }) => [rounds, causes?.map((each) => each.rounds)])).toEqual([
      [4, [2, 1]],
      [4, [2]],
      [4, undefined],
    ])
    expect(saved).toEqual(['doubled by y in 3', 'lost by x in 2'])
    expect(shownOf(report).map(({ failure }) => failure.story.at(-1))).toEqual(['Happened: lost', 'Happened: doubled'])
    expect(verdictLine(report)).toContain('a, b found 2 of the 2 planted bugs')
  },
)

test('a run is incomplete if one of several planted bugs is not caught', async () => {
  const { report } = await keptGoing('x+z')
  expect(verdictLine(report)).toMatch(/^INCOMPLETE: .* 1 of the 2 planted bugs.* No failure was traced to z alone/)
  expect(verdictOf(propertiesResult(report))).toBe('incomplete')
})

test('the command that repeats a failure of a part names an extension only if the failure needs it', async () => {
  const commandWith = async (mutant: string | null) => {
    const report = reportOf(await searched({ pool: poolOf(1, failing), mutant }), { extension: { file: 'own.ts' } })
    return repeatCommand(shownOf(report)[0]!, report).replace('samsa properties a --seed 1 --rounds 1', '')
  }
  const commands = await Promise.all([null, DENY, 'own'].map(commandWith))
  expect(commands).toEqual(['', ` --mutant ${DENY}`, ' --mutant own --extension own.ts'])
})

test('mutants are combined in any order, unless one would undo the other', () => {
  expect(knownMutant(`${RETRY}+${DENY}+${RETRY}`).name).toBe(`${DENY}+${RETRY}`)
  expect(() => knownMutant(`${RETRY}+redpanda-3077-only-the-last-batch-is-remembered`)).toThrow('both replace the rule')
})
