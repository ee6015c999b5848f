/** The shortest useful run: one producer sends three records to a single broker, without faults. */

import { parsePlan } from '../../src/sim/parse/parse.ts'
import type { Plan } from '../../src/sim/plan/plan.ts'

const send = (id: number) => ({
  id,
  atMs: 100 * id,
  actor: 'shop',
  kind: 'send',
  topic: 'orders',
  partition: 0,
  count: 1,
})

export const threeRecords = (
  parsePlan({
    version: 2,
    profile: 'default',
    seed: 1,
    mutant: null,
    nodes: [{ id: 1, roles: ['controller', 'broker'] }],
    settings: {},
    network: {},
    disk: {},
    clock: {},
    workload: 'messaging',
    topics: [{ name: 'orders', partitions: 1, settings: {} }],
    operations: [1, 2, 3].map(send),
    faults: [],
  }) as { readonly plan: Plan }
).plan
