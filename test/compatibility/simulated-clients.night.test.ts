/** Other people's clients run unmodified in the simulator. `npm run test:long applications` has the larger campaigns. */

import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { amount, everyNth } from '../support/amount.ts'
import { hasClients, newerNode, simulations } from '../support/clients/sample-services.ts'
import { INSTALL } from '../support/processes/npm-clients.ts'
import { root } from '../support/processes/packed.ts'

const report = mkdtempSync(join(tmpdir(), 'samsa-simulated-'))
afterAll(() => rmSync(report, { recursive: true }))

const WHY_NOT = `needs Node 22 (or SAMSA_NODE_22), and ${INSTALL}`

function samsa(node: string, args: readonly string[], bug = ''): Promise<{ code: unknown; stdout: string }> {
  const options = { cwd: simulations, env: { ...process.env, BUG: bug, TZ: 'UTC' } }
  return new Promise((resolve) => {
    execFile(node, [join(root, 'bin/samsa.js'), ...args], options, (error, stdout) =>
      resolve({ code: error?.code ?? 0, stdout }),
    )
  })
}

test.for([
  ['platformatic-old-leader', 'the new leader is found within a minute', 10],
  ['platformatic-shared-sequence', 'every acknowledged order is stored', 10],
] as const)('the client bug %s is reproduced by its plan', async ([name, sign, code], { skip }) => {
  skip(!hasClients || newerNode === undefined, WHY_NOT)
  const replayed = await samsa(newerNode!, ['replay', `client-bugs/${name}.json`])
  expect(replayed.stdout).toContain(sign)
  expect(replayed.code).toBe(code)
})

test.for(
  everyNth(2, [
    ['nest', 'outlasts-session', 10],
    ['platformatic', 'state-in-memory', 11],
  ] as const),
)('in the service on %s, the bug %s is found and shrunk', async ([service, bug, code], { skip }) => {
  skip(!hasClients || newerNode === undefined, WHY_NOT)
  const found = await samsa(
    newerNode!,
    ['chaos', '--app', `${service}.sim.mjs`, '--jobs', '1', '--report', report],
    bug,
  )
  expect(found.code, found.stdout).toBe(code)
  expect(JSON.parse(readFileSync(join(report, 'plan.json'), 'utf8')).faults.length).toBeLessThanOrEqual(3)
})

test('services with the usual packages for HTTP run the same way twice, without a warning', async ({ skip }) => {
  skip(!hasClients || newerNode === undefined, WHY_NOT)
  const options = ['--seeds', '2', '--twice', '--verbose', '--jobs', '1', '--report', report]
  const { code, stdout } = await samsa(newerNode!, ['chaos', '--app', 'web.sim.mjs', ...options])
  expect(code, stdout).toBe(0)
  expect(stdout).toMatch(/gateway responds.*orders calls schema-registry.*orders responds.*relay responds/)
  expect(stdout).not.toContain('WARNING')
})

test("a service on Confluent's client runs the same way twice without its native part", async ({ skip }) => {
  skip(!hasClients || newerNode === undefined, WHY_NOT)
  const options = ['--seeds', '1', '--allow-incomplete', '--twice', '--verbose', '--jobs', '1', '--report', report]
  const { code, stdout } = await samsa(newerNode!, ['chaos', '--app', 'librdkafka/billing.sim.mjs', ...options])
  expect(code, stdout).toBe(0)
  expect(stdout).toMatch(/billing calls bank.example.*billing commits.*billing sends/)
  expect(stdout).toContain('librdkafka itself was not tested')
})

test('a campaign has the same hash on every version of Node', async ({ skip }) => {
  const nodes = [process.execPath, process.env['SAMSA_NODE_22'], process.env['SAMSA_NODE_24']].filter(
    Boolean,
  ) as string[]
  skip(!hasClients || nodes.length < 2, `needs SAMSA_NODE_22 or SAMSA_NODE_24, and ${INSTALL}`)
  const hashes = new Set<string>()
  for (const node of nodes) {
    const { stdout } = await samsa(node, [
      'chaos',
      '--app',
      'kafkajs.sim.mjs',
      '--verbose',
      '--seeds',
      amount('3', '1'),
      '--jobs',
      '1',
      '--report',
      report,
    ])
    hashes.add(/^PASSED: No check failed.*hash (\w+)/ms.exec(stdout)![1]!)
  }
  expect(hashes.size).toBe(1)
})
