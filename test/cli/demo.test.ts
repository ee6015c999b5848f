/** `npm start`: the build only if it is needed, then the demo. */

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

test('the demo explains the bug of a service and one of Kafka, and then runs the correct broker', async () => {
  const { code, stdout } = await run('demo', '--seeds', '1', '--jobs', '1')
  expect(stdout).toMatch(
    /^1\. .*\nCHECK FAILED: .*\n\n2\. .*\nReplay it: npx samsa replay reports\/chaos\/demo\/plan\.json\n\n3\. .*\nReport: /s,
  )
  expect(existsSync(path('reports/chaos/demo/plan.json'))).toBe(true)
  expect(code).toBe(0)
})

test('npm start builds only if dist is stale or incomplete', () => {
  const write = (name: string, text = '') => {
    mkdirSync(dirname(path(name)), { recursive: true })
    writeFileSync(path(name), text)
  }
  const outputs = ['dist/a.js', 'dist/index.d.cts', 'dist/lab/lab.html', 'dist/real/codecs.wasm', 'dist/.tsbuildinfo']
  const builtIn = (seconds: number) => {
    for (const name of outputs) utimesSync(path(name), 0, Date.now() / 1000 + seconds)
  }
  const script = fileURLToPath(new URL('../../build/if-stale.mjs', import.meta.url))
  const start = () => execFileSync(process.execPath, [script], { cwd: path('.'), encoding: 'utf8' })
  write('package.json', JSON.stringify({ scripts: { build: 'echo building' } }))
  for (const name of ['src/a.ts', 'src/a.d.ts', 'src/lab/b.ts', 'build/c.mjs', 'assembly/d.ts', ...outputs]) write(name)
  builtIn(10)
  expect(start()).toBe('')
  builtIn(-10)
  expect(start()).toContain('building')
  builtIn(10)
  rmSync(path('dist/a.js'))
  expect(start()).toContain('building')
  expect(existsSync(path('dist/.tsbuildinfo'))).toBe(false)
})
