/** The files with which released commits tested a service find its bug again. Findings keep their ids, and verdicts their fields. */

import { readFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { Samsa, samsaInTests } from '../support/processes/samsa.ts'

const { path } = samsaInTests()
const stored = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
const folder = stored('3f57c664/mailer')
const read = (file: string) => JSON.parse(readFileSync(file, 'utf8'))
/** Their keys are data, such as the names of counters. */
const DICTIONARIES = /\.(coverage|struck|settings)$/

const run = (...args: readonly string[]) => runIn(folder, args)

function runIn(cwd: string, args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const samsa = new Samsa(args, cwd, env)
  onTestFinished(async () => void (await samsa.kill()))
  return samsa.ended
}

/** Each path with its type, such as `.rounds[].name: string`. */
function fieldsOf(value: unknown, at = ''): string[] {
  if (Array.isArray(value)) return [`${at}: list`, ...value.flatMap((item) => fieldsOf(item, `${at}[]`))]
  if (typeof value !== 'object' || value === null) return [`${at}: ${typeof value}`]
  const ofFields = Object.entries(value).flatMap(([name, field]) =>
    fieldsOf(field, `${at}.${DICTIONARIES.test(at) ? '*' : name}`),
  )
  return [`${at}: object`, ...ofFields]
}

/** Runs `samsa chaos`, whose JSON must have every field of the released one, and returns both. */
async function verdicts(name: string, args: string) {
  const file = `${name}-verdict.json`
  const { code, stdout, stderr } = await run('chaos', '--json', path(file), '--report', path(name), ...args.split(' '))
  expect(code, stdout + stderr).toBe(10)
  const [was, now] = [read(join(folder, file)), read(path(file))]
  const present = new Set(fieldsOf(now))
  expect(fieldsOf(was).filter((field) => !present.has(field))).toEqual([])
  return { was, now }
}

test('the saved plan of a cell fails in the same way', async () => {
  const { code, stdout } = await run('replay', 'plan.json')
  expect(stdout).toMatch(/no effect is lost .* is missing from the topic mails/)
  expect(stdout).toContain('fails to send to mails')
  expect(code).toBe(10)
})

test('the file that init wrote gives the same finding with its sample', async () => {
  const { was, now } = await verdicts('app', '--app service.sim.mjs --seeds 6 --jobs 1')
  const { name, invariant, kind } = was.causes[0]
  expect(now.causes).toMatchObject([{ name, invariant, kind }])
  expect(now.application.compared).toEqual(was.application.compared)
})

test('a command and a --services file give the same findings', async () => {
  const options = '--input orders --output mails --sample orders.jsonl --only refuse-output --settle 1s'
  // Both mostly wait.
  const both = [verdicts('command', `${options} -- node mailer.mjs`), verdicts('services', '--services services.yaml')]
  for (const { was, now } of await Promise.all(both)) {
    expect(now).toMatchObject({ verdict: was.verdict, expect: was.expect, outputsPerLine: was.outputsPerLine })
    // The options that repeat a failed cell name it by an id, because the name of its round also stands for other sites.
    const command = `--only ${now.findings[0].id}`
    const withId = (cell: { state: string }) => (cell.state === 'failed' ? { ...cell, command } : cell)
    expect(now.sites[0].cells).toMatchObject(was.sites[0].cells.map(withId))
  }
})

/** Runs `samsa chaos` in a folder of a87152d1. It must find what has this id, and accept it with the file. */
async function expectAccepted(name: string, id: string, args: string, env: Readonly<Record<string, string>> = {}) {
  const chaos = (more: readonly string[]) =>
    runIn(stored(`a87152d1/${name}`), ['chaos', '--report', path(name), '--only', id, ...more], env)
  const withFile = args.split(' ')
  const found = await chaos(withFile.toSpliced(withFile.indexOf('--accepted'), 2))
  expect(found, found.stderr).toMatchObject({ code: 10, stdout: expect.stringContaining(`[${id}]`) })
  const accepted = await chaos(withFile)
  expect(accepted, accepted.stderr).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`Accepted 1 finding: ${id}`),
  })
}

test('the simulation that init wrote gives a finding with the same id, which its file accepts', async () => {
  await expectAccepted('receipts', 'lost-a381ad47', '--app service.sim.mjs --jobs 1 --accepted accepted-app.yaml')
})

test('a command gives a finding with the same id, which its file accepts', async () => {
  const options = '--input orders --output receipts --sample orders.jsonl --settle 1s --accepted accepted-command.yaml'
  await expectAccepted('receipts', 'lost-0e629547', `${options} -- node receipts.mjs`)
})

test('the services that init wrote get their secret, and give a finding with the same id, which their file accepts', async ({
  skip,
}) => {
  const python = process.env['SAMSA_PYTHON']
  skip(python === undefined, 'set SAMSA_PYTHON to a Python with test/compatibility/clients/requirements.txt')
  const PATH = dirname(python!) + delimiter + process.env['PATH']
  const args = '--services samsa-services.yaml --settle 1s --accepted accepted.yaml'
  await expectAccepted('billing', 'lost-d676ec13', args, { PATH })
})
