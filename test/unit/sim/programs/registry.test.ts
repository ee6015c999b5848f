import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { REGISTRATIONS_STAY, RegistryInvariants } from '../../../../src/sim/programs/registry/invariants.ts'
import { schemaNumbered } from '../../../../src/sim/programs/registry/schemas.ts'

const first = { subject: 'NONE', version: 1, id: 1, schema: schemaNumbered(1) }

test.each<[string, (invariants: RegistryInvariants) => void]>([
  ['is missing at the end', (invariants) => invariants.onCompleteListing('registry-1', [])],
  ['gets another id', (invariants) => invariants.onRegistered({ ...first, id: 2 })],
  ['is overwritten', (invariants) => invariants.onListed({ ...first, id: 2, schema: schemaNumbered(2) })],
])('a registration that %s is reported', (_, happen) => {
  const broken: string[] = []
  const invariants = new RegistryInvariants({ broken: (name) => void broken.push(name) })
  invariants.onListed(first)
  happen(invariants)
  expect(broken).toEqual([REGISTRATIONS_STAY])
})

test('a run with a registry can be recorded, although its group has no consumers', async () => {
  const simulator = realSimulator()
  const { violations, timeline } = await simulator.run(simulator.plan(5, null, { services: ['registry'] }), {
    record: true,
  })
  expect(violations).toEqual([])
  expect(JSON.stringify(timeline)).toContain('the writer is this instance')
})
