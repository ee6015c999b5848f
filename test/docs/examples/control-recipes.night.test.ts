/**
 * Runs the files that users copy, with their own test runners: the helper for Go, and the released recipes for pytest and JUnit. Each is
 * skipped if its tools are missing.
 */

import { cpSync, mkdirSync, symlinkSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, test } from 'vitest'
import { isWindows } from '../../support/platform.ts'
import { isInstalled, output } from '../../support/processes/commands.ts'
import { root } from '../../support/processes/packed.ts'
import { samsaInTests } from '../../support/processes/samsa.ts'

const { path } = samsaInTests()
const python = process.env['SAMSA_CONTROL_PYTHON']

function runRecipe(name: string, command: string, ...args: readonly string[]): Promise<string> {
  const recipes = name === 'go' ? 'examples/control' : 'test/released/8416bc6f/recipes'
  cpSync(join(root, recipes, name), path(name), { recursive: true })
  mkdirSync(path('bin'))
  symlinkSync(join(root, 'bin/samsa.js'), path('bin/samsa'))
  return output(command, args, { env: { PATH: `${path('bin')}${delimiter}${process.env['PATH']}` } })
}

// Windows skips all three, because it cannot execute the link that `runRecipe` puts on the PATH.
test.skipIf(isWindows || python === undefined)('the released pytest fixture (needs SAMSA_CONTROL_PYTHON)', async () => {
  expect(await runRecipe('python', python!, '-m', 'pytest', path('python'))).toContain('2 passed')
})

test.skipIf(isWindows || !isInstalled('mvn'))('the released JUnit extension (needs Maven)', async () => {
  expect(await runRecipe('java', 'mvn', '-B', '-f', path('java'), 'test')).toContain(
    'Tests run: 2, Failures: 0, Errors: 0',
  )
})

test.skipIf(isWindows || !isInstalled('go'))('the Go helper (needs Go)', async () => {
  expect(await runRecipe('go', 'go', '-C', path('go'), 'test', '-v', '-vet=off', '-count=1')).toContain('--- PASS')
})
