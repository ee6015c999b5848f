/** `samsa init` in a Python project, and the command that it prints. */

import { chmodSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withoutPosixShell } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { projectWith } from '../support/project-with.ts'

const python = process.env['SAMSA_PYTHON']
const { run } = samsaInTests()
const billing = readFileSync(new URL('../../examples/python/billing.py', import.meta.url), 'utf8').replace(
  "os.environ['KAFKA_BOOTSTRAP_SERVERS']}",
  "os.environ['KAFKA_HOST'] + ':' + os.environ['KAFKA_PORT']}\nassert len(os.environ['API_TOKEN']) == 8",
)

test.for<[string, string, number, RegExp]>([
  ['--flush', 'invoices', 0, /PASSED.*invoices/],
  ['', 'invoices', 10, /LOST records in invoices/],
  ['--flush', 'orders.dlq', 1, /without any fault, the service wrote .* to its dead letters/],
])('the file of init gives a verdict without an edit: %s %s', async ([flag, output, code, said], { skip }) => {
  skip(python === undefined, 'set SAMSA_PYTHON to a Python with test/compatibility/clients/requirements.txt')
  skip(...withoutPosixShell)
  const root = projectWith({
    'billing.py': billing.replace("'invoices'", `'${output}'`),
    'compose.yaml': `services: { billing-worker: { build: ., command: python billing.py ${flag}, environment: [API_TOKEN=Zq8-pear] } }`,
    '.venv/bin/python': `#!/bin/sh\nexec '${python}' "$@"\n`,
    'export.json': '{"key": "order-17", "value": {"id": "order-17"}}',
  })
  chmodSync(join(root, '.venv/bin/python'), 0o755)
  const file = join(root, 'test.yaml')
  const init = () => run('init', root, '--out', file, '--sample', join(root, 'export.json'))
  expect((await init()).stdout).toContain(`chaos --services ${file} --strict`)
  expect((await init()).stderr).toContain('exists already')
  const ended = await run('chaos', '--services', file, '--settle', '1s', '--outage', '1s', '--only', 'hold-output')
  expect(ended.stdout + ended.stderr).toMatch(said)
  expect(ended.stdout).toContain('billing-worker')
  expect(ended.code).toBe(code)
})

test('a secret that is not where the file says is refused, and its reference is not shown', async () => {
  const root = projectWith({ 'test.yaml': 'secrets: { db: Zq8-pear }\nservices: { shop: { command: shop } }' })
  const { stderr } = await run('chaos', '--services', join(root, 'test.yaml'))
  expect(stderr).toContain('the secret db was not found')
  expect(stderr).not.toContain('Zq8')
})

test('init does not succeed with a file that chaos would refuse, and names the line to edit', async () => {
  const root = projectWith({
    'billing.py': "from kafka import KafkaConsumer\nfor record in KafkaConsumer('orders'): pass",
    'orders.json': '{"done": true}',
  })
  const file = join(root, 'test.yaml')
  const { code, stderr } = await run('init', root, '--out', file, '--sample', join(root, 'orders.json'))
  expect(stderr).toMatch(/gives no verdict yet: .*test\.yaml, line \d+\./s)
  expect(code).toBe(64)
})
