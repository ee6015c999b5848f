import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { ExtensionError } from '../../../src/extension/extension-error.ts'
import { loadExtension } from '../../../src/extension/load-extension.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-extension-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

let files = 0
function fileWith(text: string, name = `own-${files++}.ts`): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const MUTANT = "{ name: 'own', rules: { mayJoinIsr: () => true } }"
const mutant = (fields: string) => `export default { mutants: [{ name: 'own', ${fields} }] }`
const invariant = (fields: string) => `export default { invariants: [{ name: 'own', ${fields} }] }`
const property = (fields: string) =>
  `export default { properties: [{ name: 'own', statement: 'It holds.', commands: { wait() {} }, ${fields} }] }`

test('a file may be TypeScript or CommonJS, import other files, and lie outside any project', () => {
  fileWith(`export const own: object = ${MUTANT}`, 'imported.ts')
  const texts = {
    'module.ts': `import { defineExtension } from 'samsa/sim'
      import { own } from './imported.ts'
      import { env } from 'node:process'
      new URL(import.meta.url, 'file:///' + Object.keys(env).length + process.cwd().length)
      export default defineExtension({ mutants: [own] })`,
    'script.cjs': `module.exports = require('samsa/sim').defineExtension({ mutants: [${MUTANT}] })`,
  }
  for (const [name, text] of Object.entries(texts))
    expect(loadExtension(fileWith(text, name)).mutants).toMatchObject([{ name: 'own' }])
})

test('no run sees the variables of an earlier one', () => {
  const file = fileWith(`let calls = 0\n${mutant('rules: { mayJoinIsr: () => calls++ === 0 }')}`)
  const given = { followerEndOffset: 0, highWatermark: 0, epochStartOffset: 0 }
  const decide = () => loadExtension(file).mutants[0]!.rules.mayJoinIsr!(given, false)
  expect([decide(), decide()]).toEqual([true, true])
})

test('a missing file and a folder are refused', () => {
  for (const path of [join(folder, 'none.ts'), folder]) expect(() => loadExtension(path)).toThrow('is not a file')
})

test.for<[string, string | RegExp]>([
  ['export default {', /does not compile:\n.*\.ts:1: /],
  ["\nthrow new Error('no')", /cannot be loaded: it throws Error: no \(.*\.ts:2\)/],
  ['Math.random(); export default { a: setTimeout(() => {}) }', 'is not available, because a run must be repeatable'],
  ['process.exit(0)', 'process.exit is not available'],
  ["import { exit } from 'node:process'; exit(0)", 'process.exit is not available'],
  ['export const own = {}', 'has no default export'],
  ['export default {}', 'the extension is empty'],
  ['export default null', 'write defineExtension'],
  ['export default async () => ({})', 'write defineExtension'],
  ['export default { invariant: [] }', 'invariants'],
  ['export default { mutants: [undefined] }', 'a mutant'],
  [`export default { mutants: [${MUTANT}, ${MUTANT}] }`, 'two mutants are called own'],
  [mutant('rules: {}'), 'changes nothing'],
  [mutant('rules: { mayJoinISR: () => true }'), 'did you mean mayJoinIsr'],
  [mutant('rules: { mayJoinIsr: true }'), 'must be a function'],
  [mutant('rules: { mayJoinIsr: async () => true }'), 'is async'],
  [mutant("name: '../own', rules: { mayJoinIsr: () => true }"), 'lower-case letters'],
  [mutant("name: 'kafka-3968-directory-not-synced', rules: { mayJoinIsr: () => true }"), 'a built-in mutant'],
  [invariant('on: {}'), 'a listener'],
  [invariant('on: { RunEnd: () => true }'), 'try RunEnded'],
  [invariant('on: { async RunEnded() {} }'), 'is async'],
  [invariant("name: 'S1 acknowledged records survive', on: { RunEnded: () => true }"), 'a built-in invariant'],
  [property('commands: {}'), 'needs commands'],
  [property('commands: { wait: { weight: 0, run() {} } }'), 'a weight above 0'],
  [property('afterstep() {}'), 'afterStep'],
  [property("guarantees: ['speed']"), 'may be ordering'],
  [property('cluster: { brokers: 9 }'), 'from 1 to 5'],
  [property("cluster: { settings: { 'min.insync.replica': '2' } }"), 'min.insync.replica'],
])('%s is refused with a reason', ([text, reason]) => {
  const load = () => loadExtension(fileWith(text))
  expect(load).toThrow(ExtensionError)
  expect(load).toThrow(reason)
})
