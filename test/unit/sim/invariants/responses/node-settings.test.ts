import { expect, it } from 'vitest'
import { realSimulator } from '../../../../../src/campaign/real-simulator.ts'
import { CONFIGURE_NODE, REQUEST_KIND } from '../../../../../src/workloads/inspector/inspector.ts'

const simulator = realSimulator()
const operations = Array.from({ length: 40 }, (_, variant) => ({
  id: variant,
  atMs: 0,
  actor: 'inspector',
  kind: REQUEST_KIND,
  topic: '',
  partition: 0,
  count: 1,
  request: { api: CONFIGURE_NODE, variant },
}))

it.each([
  [null, undefined],
  ['kip-412-validation-sets-log-levels', 'S32 log levels'],
  ['kip-226-forwarded-without-validation', 'S32 a broker validates its own settings'],
])("changes of a node's settings with the mutant %s violate %s", async (mutant, invariant) => {
  const plan = simulator.plan(1, 'kip-412-validation-sets-log-levels', { controllers: 1, brokers: 1 })
  const verdict = await simulator.run({ ...plan, mutant, operations, faults: [] })
  expect(verdict.violations[0]?.invariant).toBe(invariant)
})
