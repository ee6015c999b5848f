import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Ledger } from '../../../../src/search/ledger/ledger.ts'
import { mergeLedgers } from '../../../../src/search/ledger/merge-ledgers.ts'
import { RUN_CAUSES_MAX } from '../../../../src/search/ledger/records.ts'
import { replay } from '../../../../src/search/ledger/replay.ts'
import { seedCount } from '../../../../src/search/ledger/seed-ranges.ts'
import { ledgerLines, ledgerSection } from '../../../../src/search/ledger/summary-report.ts'

const MINUTE_MS = 60_000
let root = ''
/** Each run works all the time. */
let nowMs = 0
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'samsa-ledger-'))
  nowMs = Date.UTC(2030, 0, 1)
})
afterEach(() => rmSync(root, { recursive: true, force: true, maxRetries: 5 }))

const meters = { nowMs: () => nowMs++, cpuMs: () => nowMs - (nowMs % MINUTE_MS) }
const open = ({ name = 'state', search = 'chaos', build = 'one' } = {}) =>
  Ledger.open({ folder: join(root, name), search, build, meters })
const claim = (ledger: Ledger, count = 100) => ledger.claim({ count, from: 1, endExclusive: 1000 })
const failureOf = (check: string) => ({ cause: { check, clause: null }, message: `${check} is violated` })
const caseOf = (check: string) => ({ ...failureOf(check), lane: 'a', seed: 1, mutant: null, story: [], plan: {} })

/** Each seed takes ten minutes, and fails the check that is given for it. */
async function search(ledger: Ledger, ...checks: readonly (string | undefined)[]): Promise<void> {
  const [from] = await claim(ledger)
  for (const [at, check] of checks.entries()) {
    nowMs += 10 * MINUTE_MS
    await ledger.count([{ lane: 'a', seed: from + at, failure: check === undefined ? undefined : failureOf(check) }])
  }
}

function filesIn(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.json'))
  return Object.fromEntries(names.map((name) => [join(folder, name), readFileSync(join(folder, name), 'utf8')]))
}

test('a run takes the seeds after those of a finished run, and none that a killed run had claimed', async () => {
  const finished = await open()
  await search(finished, undefined, undefined)
  await finished.release()
  expect(await claim(await open())).toEqual([3, 103])
  expect(await claim(await open())).toEqual([103, 203])
})

test('runs that start at the same moment claim different seeds', async () => {
  const ledgers = await Promise.all([1, 2, 3, 4].map(() => open()))
  expect(seedCount(await Promise.all(ledgers.map((ledger) => claim(ledger))))).toBe(400)
})

test('a ledger without enough unused seeds says so', async () => {
  await claim(await open(), 950)
  await expect(claim(await open())).rejects.toThrow('has no 100 unused seeds in a row from 1 below 1000')
})

test('a failure that was counted but never shrunk is replayed from its seed', async () => {
  await search(await open(), undefined, 'S1')
  expect((await open()).earlier).toEqual([{ cause: failureOf('S1').cause, lane: 'a', seed: 2, saved: undefined }])
})

test('the time since a failure counts only runs of its lane, and begins again at a failed replay', async () => {
  const sinceMs = async () => (await (await open()).summary()).causes[0]!.last.cpuMsSince
  await search(await open(), 'S1', undefined)
  const other = await open()
  const [seed] = await claim(other)
  nowMs += 30 * MINUTE_MS
  await other.count([{ lane: 'b', seed }])
  expect(await sinceMs()).toBe(10 * MINUTE_MS)
  const again = await open()
  await again.replayed(again.earlier[0]!, 'fails', [failureOf('S1')])
  expect(await sinceMs()).toBe(0)
})

test('each build has its own rate, and a known cause does not restart the time since a new one', async () => {
  await search(await open(), 'S1', 'S2', 'S1')
  const later = await open({ build: 'two' })
  await search(later, undefined, undefined, undefined, undefined, 'S2', undefined)
  const summary = await later.summary()
  expect(summary).toMatchObject({
    total: { runs: 2, seeds: 9, cpuMs: 90 * MINUTE_MS, failures: 4 },
    builds: [
      { build: 'one', seeds: 3, failuresPerCpuHour: 6 },
      { build: 'two', seeds: 6, failuresPerCpuHour: 1 },
    ],
    causes: [
      { check: 'S1', failures: 2, first: { seed: 1 }, last: { seed: 3, build: 'one' }, status: 'unknown' },
      { check: 'S2', failures: 2, last: { build: 'two', cpuMsSince: 10 * MINUTE_MS }, status: 'fails' },
    ],
    cpuMsSinceNewCause: 70 * MINUTE_MS,
  })
  for (const text of [ledgerLines(summary).join('\n'), ledgerSection(summary)])
    expect(text).toMatch(/or 1 per CPU hour.*or 2\.7 per CPU hour.*1 h 10 min of CPU time since the last new one/s)
})

test('a replay changes the status of a cause, and never the rate', async () => {
  await search(await open(), 'S1', 'S2')
  const later = await open({ build: 'two' })
  await later.replayed(later.earlier[0]!, 'passes', [])
  await later.replayed(later.earlier[1]!, 'unknown', [failureOf('S3')])
  const { causes, total } = await later.summary()
  expect(causes.map(({ check, status }) => `${check} ${status}`)).toEqual(['S1 passes', 'S2 unknown', 'S3 fails'])
  expect(total.failures).toBe(2)
})

test.for([
  ['its case fails', { isSameCase: true, failure: failureOf('S1') }, undefined, 'fails'],
  ['its case passes, but its seed fails', { isSameCase: true }, failureOf('S1'), 'fails'],
  ['its case and its seed pass', { isSameCase: true }, undefined, 'passes'],
  ['its case has become another one', { isSameCase: false }, undefined, 'unknown'],
  ['another cause ends its case', { isSameCase: true, failure: failureOf('S2') }, undefined, 'unknown'],
  ['only its seed passes', undefined, undefined, 'unknown'],
] as const)('the outcome of a replay if %s', async ([, ofCase, ofSeed, expected]) => {
  const saved = ofCase && ({ format: 1, build: 'one', ...caseOf('S1') } as const)
  const earlier = { cause: failureOf('S1').cause, lane: 'a', seed: 1, saved }
  const { outcome } = await replay(earlier, { runCase: async () => ofCase!, runSeed: async () => ofSeed })
  expect(outcome).toBe(expected)
})

test('searches with other options share nothing', async () => {
  await search(await open({ search: 'chaos --mutant x' }), 'S1')
  const plain = await open()
  expect(plain.earlier).toEqual([])
  await search(plain, undefined)
  expect(await plain.summary()).toMatchObject({ total: { seeds: 1, failures: 0 }, causes: [] })
})

test('a new case of a cause keeps its note, and has no path of this machine', async () => {
  const ledger = await open()
  await ledger.save(caseOf('S1'))
  const file = ledger.caseFile(failureOf('S1').cause)
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), note: 'a false alarm' }))
  await ledger.save({ ...caseOf('S1'), story: [`at ${import.meta.url}`] })
  expect((await open()).earlier[0]!.saved).toMatchObject({
    note: 'a false alarm',
    story: ['at test/unit/search/ledger/ledger.test.ts'],
  })
})

test('a run with very many causes counts all their failures in a file of bounded size', async () => {
  const ledger = await open()
  await claim(ledger, 500)
  await ledger.count(
    Array.from({ length: 300 }, (_, at) => ({ lane: 'a', seed: at + 1, failure: failureOf(`S${at}`) })),
  )
  const { causes, total } = await ledger.summary()
  expect([causes.length, total.failures]).toEqual([RUN_CAUSES_MAX + 1, 300])
})

test('merged ledgers count each run once, and an older copy of a run does not replace a newer one', async () => {
  const here = await open({ name: 'here' })
  await search(here, 'S1')
  cpSync(join(root, 'here'), join(root, 'there'), { recursive: true })
  await here.count([{ lane: 'a', seed: 2 }])
  const there = await open({ name: 'there' })
  await search(there, 'S2')
  await there.save(caseOf('S2'))
  const sources = ['here', 'there', 'there'].map((name) => join(root, name))
  expect(await mergeLedgers(join(root, 'all'), sources)).toMatchObject([
    { total: { runs: 2, seeds: 3, failures: 2 }, causes: [{ file: null }, { file: expect.any(String) }] },
  ])
})

test('a folder with other files is refused, and stays as it is', async () => {
  mkdirSync(join(root, 'state/chaos'), { recursive: true })
  await expect(open()).rejects.toThrow('is not a ledger of samsa: it has other files, such as chaos')
  await expect(mergeLedgers(join(root, 'new'), [join(root, 'missing')])).rejects.toThrow('it is no folder')
  expect(readdirSync(root, { recursive: true })).toHaveLength(2)
})

test.for([
  ['is cut short', (text: string) => text.slice(0, 100), 'it is not JSON'],
  ['has a conflict', (text: string) => `<<<<<<< HEAD\n${text}`, 'it has a merge conflict'],
  ['has a wrong value', (text: string) => text.replace('"failures":1', '"failures":-1'), 'causes[0].failures must be'],
  ['is of another search', (text: string) => text.replace('"chaos"', '"chaos --twice"'), 'belongs to another search'],
  ['is of a later version', (text: string) => text.replace('"format": 1', '"format": 2'), 'a later version of samsa'],
] as const)('a file that %s is named, and nothing is changed', async ([, damage, reason]) => {
  await search(await open(), 'S1')
  const [file, text] = Object.entries(filesIn(root))[0]!
  writeFileSync(file, damage(text))
  const before = filesIn(root)
  await expect(open()).rejects.toThrow(file)
  await expect(open()).rejects.toThrow(reason)
  expect(filesIn(root)).toEqual(before)
})

test('what Windows, macOS and a kill leave in a ledger does no harm, but a second copy of a run is refused', async () => {
  await search(await open(), 'S1')
  const [file, text] = Object.entries(filesIn(root))[0]!
  writeFileSync(file, `\ufeff${text.replaceAll('\n', '\r\n')}`)
  for (const name of ['.DS_Store', 'Thumbs.db', '.run.json.0123abcd.draft']) writeFileSync(join(file, '..', name), '{')
  expect((await open()).earlier).toHaveLength(1)
  cpSync(file, file.replace('.json', ' copy.json'))
  await expect(open()).rejects.toThrow('samsa gives no run this name')
  renameSync(file.replace('.json', ' copy.json'), file.replace(/.{8}\.json$/, '00000000.json'))
  await expect(open()).rejects.toThrow('it has the same run as')
})

test('a summary mentions the other searches of its ledger that have failed', async () => {
  await search(await open({ search: 'chaos --brokers 3' }), 'S1', 'S2', 'S1')
  await search(await open({ search: 'properties' }), undefined)
  const summary = await (await open()).summary()
  expect(summary.otherSearches).toEqual([{ search: 'chaos --brokers 3', causes: 2 }])
  expect(ledgerLines(summary)).toContain(
    'Not replayed: 2 causes of another search in this ledger, "chaos --brokers 3".',
  )
  expect(ledgerSection(summary)).toContain('Not replayed')
})
