import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { onlyThorough } from '../support/amount.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()

// The built package, because it is the built command that is compared with it.
const built = new URL('../../dist/index.js', import.meta.url)
const { generatePlan, mutants } = (await import(built.href)) as typeof import('../../src/index.ts')
const shortPlan = readFileSync(new URL('../released/plans/kafka-3919.json', import.meta.url), 'utf8')

test('a seed replays the same way every time: a timeline that ends with its hash', async ({ skip }) => {
  skip(...onlyThorough)
  const [once, again] = await Promise.all([run('replay', '1'), run('replay', '1')])
  expect(once.stdout).toBe(again.stdout)
  expect(once.stdout).toMatch(/ s {2}#\d+ +broker +is ready/)
  expect(once.stdout).toMatch(/\nhash [0-9a-f]{16}\n$/)
})

test('the JSON of a replay is one object with the same hash', async ({ skip }) => {
  skip(...onlyThorough)
  const [text, json] = await Promise.all([run('replay', '1'), run('replay', '1', '--json')])
  const result = JSON.parse(json.stdout)
  expect(text.stdout.endsWith(`hash ${result.hash}\n`)).toBe(true)
  expect(result).toMatchObject({ seed: 1, mutant: null, violations: expect.any(Array) })
  expect(result.events).toBeGreaterThan(0)
  expect(result.virtualMs).toBeGreaterThan(0)
  expect(json.code).toBe(text.code)
})

test('a plan in a file is the run of its seed, and names its mutant itself', async () => {
  const mutant = mutants[0]!.name
  writeFileSync(path('plan.json'), JSON.stringify(generatePlan(4, { mutant })))
  const [file, seed] = await Promise.all([
    run('replay', 'plan.json', '--json'),
    run('replay', '4', '--mutant', mutant, '--json'),
  ])
  expect(JSON.parse(file.stdout)).toEqual(JSON.parse(seed.stdout))
  expect(JSON.parse(file.stdout).mutant).toBe(mutant)
})

test('a file that is not a plan is refused with the line and the reason', async () => {
  const { topics, ...plan } = generatePlan(4)
  const nameless = { ...plan, topics: topics.map((topic) => ({ ...topic, name: '' })) }
  const text = JSON.stringify(nameless, null, 2)
  writeFileSync(path('plan.json'), text)
  const line = text.split('\n').findIndex((each) => each.includes('"name": ""')) + 1
  expect(await run('replay', 'plan.json')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining(`plan.json is not a plan: line ${line}: topics[0].name must be`),
  })
  writeFileSync(path('plan.json'), '{\n  "version": 2,\n}')
  expect(await run('replay', 'plan.json')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('plan.json is not JSON: line 2 has a comma before the closing }'),
  })
})

test('a plan that PowerShell saved, as UTF-16 with Windows line ends, is the same run', async () => {
  writeFileSync(path('plan.json'), shortPlan)
  writeFileSync(path('saved.json'), `\ufeff${shortPlan.replaceAll('\n', '\r\n')}`, 'utf16le')
  const [plain, saved] = await Promise.all([
    run('replay', 'plan.json', '--json'),
    run('replay', 'saved.json', '--json'),
  ])
  expect(JSON.parse(saved.stdout)).toEqual(JSON.parse(plain.stdout))
})

test('a field that is given twice is refused, because one of its values would be ignored', async () => {
  writeFileSync(path('plan.json'), JSON.stringify(generatePlan(4)).replace('"seed":', '"seed":5,\n"seed":'))
  expect(await run('replay', 'plan.json')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('line 2: seed is given twice'),
  })
})

test('replay says when a saved failure no longer shows, and --search finds it at a nearby timing', async ({ skip }) => {
  skip(...onlyThorough)
  const released = JSON.parse(shortPlan)
  const invariant = 'S1 acknowledged records survive'
  const failure = { kind: 'safety', invariant, message: 'gone', atUs: 1, hash: '0'.repeat(16), samsaVersion: '0.0.9' }
  // The power fails just before the records are sent.
  const faults = [{ id: 1, trigger: { on: 'time', atMs: 9425 }, strike: { kind: 'power-loss', downMs: 1 } }]
  const operations = released.operations.slice(1, 2)
  writeFileSync(path('plan.json'), JSON.stringify({ ...released, operations, faults, failure }))
  const missed = await run('replay', 'plan.json')
  expect(missed.stdout).toContain('THE SAVED FAILURE NO LONGER SHOWS (saved by samsa 0.0.9')
  expect(missed.stdout).toContain('samsa.js replay plan.json --search')
  const searched = await run('replay', 'plan.json', '--search', '--json')
  const { savedFailure, search } = JSON.parse(searched.stdout)
  expect([missed.code, searched.code, savedFailure.reproduced]).toEqual([0, 10, false])
  expect(search.found.violation.invariant).toBe(invariant)
  expect((await run('replay', search.found.path)).stdout).toContain('The saved failure is reproduced exactly.')
})

test('a reader that closes the output early causes no error', async ({ skip }) => {
  skip(...onlyThorough)
  const samsa = start(['replay', '1'])
  samsa.child.stdout?.destroy()
  expect((await samsa.ended).stderr).toBe('')
})

test('a caught mutant leaves a plan that replays to the same violation and hash', async ({ skip }) => {
  skip(...onlyThorough)
  const only = 'kafka-3968-directory-not-synced'
  const hunt = await run('mutants', '--only', only, '--json', 'mutants.json')
  expect(hunt.code).toBe(0)
  const [caught] = JSON.parse(readFileSync(path('mutants.json'), 'utf8')).mutants
  expect(caught).toMatchObject({ name: only, caught: true, isMinimal: true, reproduced: 2 })
  expect(caught.faults).toBeLessThanOrEqual(3)
  expect(caught.operations).toBeLessThanOrEqual(10)
  const [, plan] = /node \S+ replay (\S+)/.exec(hunt.stdout) ?? []
  const replay = await run('replay', plan!, '--json')
  expect(JSON.parse(replay.stdout)).toMatchObject({ hash: caught.hash, mutant: only })
  expect(JSON.parse(replay.stdout).violations[0].invariant).toBe(caught.invariant)
  expect(replay.code).toBe(10)
})
