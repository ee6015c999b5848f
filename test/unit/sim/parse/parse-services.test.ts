import { expect, test } from 'vitest'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import { serviceKinds } from '../../../../src/sim/programs/table.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'

const plan = generateClusterPlan(1, { services: ['mirror'] })
const mirror = plan.services![0]!

test('only plans with services have version 3', () => {
  expect([generateClusterPlan(1, {}).version, plan.version]).toEqual([2, 3])
})

test('drawn plans with all services are read back from JSON', () => {
  for (let seed = 0; seed < 30; seed++) {
    const drawn = generateClusterPlan(seed, { services: serviceKinds.map(({ name }) => name) })
    expect(parsePlan(JSON.parse(JSON.stringify(drawn)))).toEqual({ plan: drawn })
  }
})

test.each([
  [{ version: 2 }, 'version must be 3 in a plan with services'],
  [{ secondCluster: undefined }, 'secondCluster is missing'],
  [
    { secondCluster: { nodes: plan.nodes, settings: {} } },
    'secondCluster.nodes[0].id must be a whole number, from 101',
  ],
  [{ services: 'mirror' }, 'services must be a list'],
  [{ services: [{ kind: 'miror' }] }, 'services[0].kind must be one of'],
  [{ services: [mirror, mirror] }, 'the plan has the service mirror twice'],
  [{ services: [{ ...mirror, nodes: [] }] }, 'services[0].nodes must be'],
  [{ services: [{ ...mirror, settings: {} }] }, 'services[0].settings.policy is missing'],
  [{ services: [{ ...mirror, topics: [] }] }, 'services[0].topics[0].name is missing'],
])('a wrong plan with services is refused with the place (%#)', (change, words) => {
  expect(parsePlan({ ...plan, ...change })).toMatchObject({ problem: expect.stringContaining(words) })
})
