import { spawnSync } from 'node:child_process'
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { pathOf } from './support/source-tree.ts'

const RULE = 'test/architecture/packed-lines.grit'

test('the linter rejects packed declarations and spread literals, and accepts a swap', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-lint-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const lines = [
    'let [a, b] = [1, 2]',
    'export const [c, d] = [1, 2] as const',
    'export const packed = { ...{ a, b } }',
    ';[a, b] = [b, a]',
    'export const [first] = [...new Set([1])]',
    'export const chosen = { ...(a > 0 ? { a } : {}) }',
  ]
  writeFileSync(join(folder, 'planted.ts'), lines.join('\n'))
  copyFileSync(pathOf(RULE), join(folder, 'rule.grit'))
  writeFileSync(join(folder, 'biome.json'), JSON.stringify({ plugins: ['rule.grit'] }))

  const biome = pathOf('node_modules/@biomejs/biome/bin/biome')
  const { stderr } = spawnSync(process.execPath, [biome, 'lint', '--colors=off'], { cwd: folder, encoding: 'utf8' })
  expect([...stderr.matchAll(/planted\.ts:(\d+):\d+ plugin/g)].map(([, line]) => line).sort()).toEqual(['1', '2', '3'])
  expect(readFileSync(pathOf('biome.json'), 'utf8')).toContain(RULE)
})
