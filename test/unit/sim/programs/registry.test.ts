import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { REGISTRATIONS_STAY, RegistryModel } from '../../../../src/sim/programs/registry/invariants.ts'
import { schemaNumbered } from '../../../../src/sim/programs/registry/schemas.ts'

const first = { subject: 'NONE', version: 1, id: 1, schema: schemaNumbered(1) }

test.each<[string, (model: RegistryModel) => void]>([
  ['is missing at the end', (model) => model.onCompleteListing('registry-1', [])],
  ['gets another id', (model) => model.onRegistered({ ...first, id: 2 })],
  ['is overwritten', (model) => model.onListed({ ...first, id: 2, schema: schemaNumbered(2) })],
])('a registration that %s is reported', (_, happen) => {
  const model = new RegistryModel()
  model.onListed(first)
  expect(() => happen(model)).toThrow(expect.objectContaining({ invariant: REGISTRATIONS_STAY }))
})

test('a run with a registry can be recorded, although its group has no consumers', async () => {
  const simulator = realSimulator()
  const { violations, timeline } = await simulator.run(simulator.plan(5, null, { services: ['registry'] }), {
    record: true,
  })
  expect(violations).toEqual([])
  expect(JSON.stringify(timeline)).toContain('the writer is this instance')
})
