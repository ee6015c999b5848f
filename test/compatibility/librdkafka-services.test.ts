/** Services on node-rdkafka and Confluent's client get the verdicts that services on kafkajs get, without a native binding. */

import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runMain, written } from '../application/one-process.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { root } from '../support/processes/packed.ts'
import { simulations } from './sample-services.ts'

const folder = join(simulations, 'librdkafka')
const installed = join(simulations, '../node_modules')
const confluent = join(installed, '@confluentinc/kafka-javascript')
const hasPackages = existsSync(confluent) && existsSync(join(installed, 'node-rdkafka'))
const report = mkdtempSync(join(tmpdir(), 'samsa-librdkafka-'))
afterAll(() => rmSync(report, { recursive: true }))

const timeout = 600_000

function samsa(args: readonly string[], cwd: string, env = {}): Promise<{ code: unknown; stdout: string }> {
  const options = { cwd, env: { ...process.env, ...env } }
  return new Promise((resolve) => {
    execFile(process.execPath, [join(root, 'bin/samsa.js'), ...args], options, (error, stdout) =>
      resolve({ code: error?.code ?? 0, stdout }),
    )
  })
}

function search(client: string, bug: string, ...options: string[]) {
  const args = ['chaos', '--app', 'billing.sim.mjs', '--jobs', '1', '--report', report, ...options]
  return samsa(args, folder, { CLIENT: client, BUG: bug })
}

test.for(['confluent', 'node-rdkafka'])(
  'a right service on %s passes every cell twice',
  { timeout },
  async (client, { skip }) => {
    skip(!hasPackages, `needs ${INSTALL}`)
    const { code, stdout } = await search(client, '', '--complete', '--seeds', '1', '--twice')
    expect(code, stdout).toBe(0)
    expect(stdout).toMatch(/Tried (\d\d+) of \1 faults/)
    expect(stdout).toContain('librdkafka itself was not tested')
  },
)

test.for([
  ['node-rdkafka', 'stores-early', 'LOST: the requests to bank.example/charges'],
  ['node-rdkafka', 'no-report', 'LOST: the topic invoices'],
  ['confluent', 'not-awaited', 'LOST: the topic invoices'],
] as const)('in the service on %s, the bug %s is found', { timeout }, async ([client, bug, finding], { skip }) => {
  skip(!hasPackages, `needs ${INSTALL}`)
  const { code, stdout } = await search(client, bug, '--seeds', '14')
  expect(stdout).toContain(finding)
  expect(code).toBe(10)
})

test('transactions of two instances write each invoice once in every cell', { timeout }, async ({ skip }) => {
  skip(!hasPackages, `needs ${INSTALL}`)
  const args = [
    'chaos',
    '--app',
    'transactions.sim.mjs',
    '--jobs',
    '1',
    '--report',
    report,
    '--complete',
    '--seeds',
    '1',
  ]
  const { code, stdout } = await samsa(args, folder)
  expect(code, stdout).toBe(0)
})

test('init finds the topic of a consumer that does not create it', { timeout }, async ({ skip }) => {
  skip(!hasPackages, `needs ${INSTALL}`)
  const project = dirname(
    written({
      'package.json': '{ "main": "main.cjs" }',
      'main.cjs': `require(${JSON.stringify(join(folder, 'node-rdkafka.cjs'))})`,
      'sample.jsonl': '{"value": {"id": "order-{n}"}}',
    }),
  )
  mkdirSync(join(project, 'node_modules'))
  symlinkSync(root, join(project, 'node_modules/samsa'), 'junction')
  const { code, stdout } = await samsa(['init', '--sample', 'sample.jsonl'], project)
  expect(stdout).toContain('sample.jsonl goes to orders')
  expect(code).toBe(0)
})

test('a consumer in flowing mode is stuck after an error of a fetch', { timeout }, async ({ skip }) => {
  skip(!hasPackages, `needs ${INSTALL}`)
  const { code, stdout } = await search('node-rdkafka', 'flowing', '--complete', '--seeds', '1')
  expect(stdout).toContain('node-rdkafka stops consuming without an event')
  expect(code).toBe(11)
})

test.for([
  ["new Kafka.Producer({ 'topic.blacklist': 'a' })", "the setting 'topic.blacklist' of librdkafka"],
  ["new Kafka.Producer({ 'enable.gapless.guarantee': true })", "the setting 'enable.gapless.guarantee' of librdkafka"],
  ['new Kafka.Producer({}).connect()', 'a client without brokers'],
  [
    "Kafka.AdminClient.create({ 'bootstrap.servers': 'kafka' }).listGroups(() => {})",
    'AdminClient.listGroups of @confluentinc',
  ],
])('%s is refused by name', async ([call, name], { skip }) => {
  skip(!hasPackages, `needs ${INSTALL}`)
  const { violations } = await runMain(
    `const Kafka = (await import(${JSON.stringify(join(confluent, 'lib/index.js'))})).default; try { ${call} } catch {}`,
  )
  expect(violations[0]!.message).toContain(`app-1 uses ${name}`)
})
