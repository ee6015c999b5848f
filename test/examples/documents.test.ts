/**
 * The programs of `docs/` run as they stand there. Those that begin in the middle get the import that they leave out; those for
 * vitest and fast-check, and the billing service, have tests of their own.
 */

import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { transformSync } from 'esbuild'
import { afterAll, beforeAll, expect, test } from 'vitest'

const root = fileURLToPath(new URL('../..', import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'samsa-documents-'))
beforeAll(() => {
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(root, join(folder, 'node_modules', 'samsa'))
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.md'),
)
const programs = pages.flatMap((page) => {
  const blocks = [...readFileSync(join(root, 'docs', page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```$/gm)]
  return blocks
    .map(([, program]) => program!)
    .filter((program) => !/from '(vitest|fast-check|\.\/billing\.ts)'/.test(program))
})

test('there are programs', () => expect(programs.length).toBeGreaterThanOrEqual(3))

test.for(programs.map((program, index) => ({ program, name: `program-${index}.js` })))('$program', async (block) => {
  const { program, name } = block
  const isWhole = program.includes("from 'samsa'")
  const source = isWhole ? program : `import { startCluster } from 'samsa'\n${program}`
  // Compiled here, because tsx would slow down the loading of every module of the package.
  writeFileSync(join(folder, name), transformSync(source, { loader: 'ts', target: 'node20' }).code)
  const { stderr } = await promisify(execFile)(process.execPath, [name], {
    cwd: folder,
  })
  expect(stderr).toBe('')
})
