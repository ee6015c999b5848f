import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { hashOfModules } from '../../../src/campaign/build-id.ts'

const modules = {
  'main.js': "import {\n  b,\n} from './b.js'\nimport 'node:fs'\nexport const path = './not-a-module.js'\n",
  'b.js': "export * from './c.js'\nimport './main.js'\n",
  'c.js': 'export const b = 1\n',
}

function hashWith(changes: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-modules-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, code] of Object.entries({ ...modules, ...changes })) writeFileSync(join(folder, name), code)
  return hashOfModules(pathToFileURL(join(folder, 'main.js')))
}

test('the id of a build changes with a module that is imported indirectly', () => {
  expect(hashWith({ 'c.js': 'export const b = 2\n' })).not.toBe(hashWith({}))
})

test('the id of a build does not depend on the folder, on stale files or on line ends', () => {
  expect(hashWith({ 'stale.js': '', 'c.js': 'export const b = 1\r\n' })).toBe(hashWith({}))
})
