/** The exactly-once example passes, and fails if it commits its offsets outside its transactions. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../../support/processes/packed.ts'
import { samsaInTests } from '../../support/processes/samsa.ts'
import { outputOf, writeProject } from '../../support/processes/simulation-files.ts'

const samsa = samsaInTests()
const files = Object.fromEntries(
  ['invoices.sim.ts', 'invoicing.ts'].map((name) => [
    name,
    readFileSync(join(root, 'examples/invoices', name), 'utf8'),
  ]),
)
const chaos = (...args: string[]) => samsa.run('chaos', '--app', 'invoices.sim.ts', '--jobs', '1', '--verbose', ...args)

test('the service passes', async () => {
  writeProject(samsa, files)
  const passed = await chaos('--seeds', '17')
  expect(passed.stdout).toMatch(/^PASSED: No check failed.*^Steps taken: .*invoicing ends a transaction/ms)
  expect(passed.code).toBe(0)
})

test('an offset that is committed after the transaction gives an order two invoices', async () => {
  const outside = 'await transaction.commit()\nawait consumer.commitOffsets([{ topic, partition, offset: next }])'
  const wrong = files['invoicing.ts']!.replace(/await transaction\.sendOffsets.*transaction\.commit\(\)/s, outside)
  writeProject(samsa, { ...files, 'invoicing.ts': wrong })
  const found = await chaos()
  expect(found.code, outputOf(found)).toBe(10)
  expect(found.stdout).toMatch(/^CHECK FAILED.*no order gets two invoices.*commits the transaction of invoicing-/ms)
  expect(found.stdout).not.toContain('KAFKA-17754')
})
