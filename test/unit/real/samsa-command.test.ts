import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { samsaCommand, samsaScript } from '../../../src/real/samsa-command.ts'
import { root } from '../../support/processes/packed.ts'

const NPX = 'npx --no-install samsa'
const BY_PATH = /^node \S.*\/bin\/samsa\.js['"]?$/

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'samsa-command-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

function write(path: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), '')
}

function installWith(command: string): void {
  write(command)
  mkdirSync(join(folder, 'node_modules'), { recursive: true })
  symlinkSync(root, join(folder, 'node_modules/samsa'), 'junction')
}

test('in a clone, and below it, npx starts samsa', () => {
  expect(samsaCommand(root, '')).toBe(NPX)
  expect(samsaCommand(join(root, 'my-kafka'), '')).toBe(NPX)
  expect(samsaScript(root)).toBe('bin/samsa.js')
})

test('in a project that has installed samsa, and in its workspaces, npx starts it', () => {
  installWith('node_modules/.bin/samsa')
  write('apps/mailer/package.json')
  expect(samsaCommand(folder, '')).toBe(NPX)
  expect(samsaCommand(join(folder, 'apps/mailer'), '')).toBe(NPX)
  expect(samsaScript(folder)).toBe('node_modules/samsa/bin/samsa.js')
})

test('a global samsa is started by its name, unless another one comes first', () => {
  installWith('samsa')
  write('other/samsa')
  expect(samsaCommand(tmpdir(), folder)).toBe('samsa')
  expect(samsaCommand(tmpdir(), [join(folder, 'other'), folder].join(delimiter))).toMatch(BY_PATH)
})

test('if samsa is not installed, or another copy is, Node starts this copy', () => {
  expect(samsaCommand(folder, '')).toMatch(BY_PATH)
  write('node_modules/.bin/samsa')
  write('node_modules/samsa/bin/samsa.js')
  expect(samsaCommand(folder, '')).toMatch(BY_PATH)
})
