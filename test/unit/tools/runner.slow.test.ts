import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { longTestsIn } from '../../../tools/runner/catalog.ts'
import { program } from '../../../tools/runner/program.ts'
import { runLongTests } from '../../../tools/runner/runner.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-long-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
for (const name of ['soak', 'measure']) mkdirSync(join(folder, name))
for (const [name, text] of Object.entries({
  'soak/broker-kills.long': '/**\n * Kills a broker.\n *\n * Takes minutes.\n */\nprocess.exitCode = 3',
  'soak/echo.long': '/** Prints its arguments. */\nconsole.log(process.argv.slice(2).join())',
  'soak/shared': '/** Shared code. */\nexport const a = 1',
  'measure/rates.long': '/** Measures. */\nconsole.log(7)',
  'soak/twin.long': '/** Compares. */\nconsole.log("Java is needed.")\nprocess.exitCode = 69',
}))
  writeFileSync(join(folder, `${name}.ts`), text)

async function run(...args: readonly string[]) {
  const lines: string[] = []
  const code = await runLongTests(longTestsIn(folder), args, { print: (line) => lines.push(line) })
  return { code, output: lines.join('\n') }
}

test('without a name all tests run, even after a failure, and the summary says why one was skipped', async () => {
  const { code, output } = await run()
  expect(output).toMatch(/^failed +broker-kills: exit code 3 /m)
  expect(output).toMatch(/^skipped +twin: Java is needed\.$/m)
  expect(output).toMatch(/\n1 passed, 1 failed, 1 skipped$/)
  expect(code).toBe(1)
})

test('a named test gets the remaining arguments', async () => {
  expect(await run('echo', '--seed', '7')).toEqual({ code: 0, output: '--seed,7' })
})

test('a measurement runs only if it is named', async () => {
  expect((await run()).output).not.toContain('rates')
  expect(await run('rates')).toEqual({ code: 0, output: '7' })
})

test('a named test that is skipped does not count as a success', async () => {
  expect(await run('twin')).toEqual({ code: 69, output: 'Java is needed.' })
})

test('the list has one line for each program and leaves out shared code', async () => {
  const { output } = await run('list')
  expect(output.split('\n').slice(-6)).toEqual([
    '  broker-kills  Kills a broker.',
    '  echo          Prints its arguments.',
    '  twin          Compares.',
    '',
    'Measurements, which have no verdict and run only if you name them:',
    '  rates         Measures.',
  ])
})

test.for([
  ['tiwn', 'Did you mean twin?'],
  ['kills', 'Did you mean broker-kills?'],
  ['nothing', 'These exist:\n  broker-kills'],
] as const)('the unknown name %s is refused with advice', async ([name, advice]) => {
  expect(await run(name)).toEqual({ code: 64, output: expect.stringContaining(advice) })
})

test('every long test of the project has a summary', () => {
  const tests = longTestsIn(fileURLToPath(new URL('../../../tools', import.meta.url)))
  expect(tests.map(({ name }) => name)).toEqual(expect.arrayContaining(['mutants', 'thorough', 'twin']))
  expect(tests.filter(({ summary }) => summary === '')).toEqual([])
})

test('an option that npm took for itself is refused, so that the test does not run with its defaults', () => {
  vi.stubEnv('npm_config_sample', 'true')
  onTestFinished(() => void vi.unstubAllEnvs())
  const command = program('mutants', '')
    .option('--sample')
    .exitOverride()
    .configureOutput({ writeErr: () => undefined })
  expect(() => command.parse([], { from: 'user' })).toThrow('Write: npm run test:long mutants -- --sample')
})
