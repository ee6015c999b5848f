/** The end of a case of the replication properties, on clusters whose steps are scripted. */

import { expect, test } from 'vitest'
import { runCase } from '../../../src/properties/harness/case.ts'
import type { Property } from '../../../src/properties/harness/property.ts'
import type { Step } from '../../../src/properties/harness/stateful.ts'
import { produce } from '../../../src/properties/replication/clients.ts'
import { Cluster } from '../../../src/properties/replication/cluster.ts'
import { property as damagedReplicas } from '../../../src/properties/replication/damaged-replicas.property.ts'
import { elect } from '../../../src/properties/replication/decisions.ts'
import { damageBatch, holdTraffic, wait } from '../../../src/properties/replication/faults.ts'
import { recover } from '../../../src/properties/replication/recovery.ts'
import type { Setup } from '../../../src/properties/replication/setup.ts'
import { allRules } from '../../../src/sim/mutants/rules.ts'

const setup: Setup = {
  seed: 0,
  brokers: 3,
  topics: { a: 1 },
  minInSync: 2,
  hasApacheController: false,
  segmentBytes: 10_000,
  fetchBytes: 1000,
  sessionSlots: 9,
  slice: 9,
  upkeepMs: 50,
  // The followers' reads of the log find the damage.
  tailBytes: 0,
  topicSettings: { 'flush.messages': '1' },
}

const firstChoices: Step = {
  integer: (min) => min,
  pick: <Item>(items: readonly Item[]) => items[0] as Item,
  pickIfAny: (items) => items[0],
  some: (items, count) => items.slice(0, count),
  oneIn: () => false,
  say: () => undefined,
  part: (run) => run(),
}

async function failureOf(check: Property['check']) {
  const { failure } = await runCase({ ...damagedReplicas, check }, undefined, { rules: allRules, isTold: false })
  return failure?.error
}

test('a follower has time for one fetch per batch, if each waits for more bytes than it may get', async () => {
  const error = await failureOf(async (_, context) => {
    const cluster = await new Cluster({ ...setup, fetchBytes: 1, fetchBytesMin: 200 }, context, []).boot()
    for (const action of [holdTraffic(2, 'responses from leaders'), ...Array.from({ length: 60 }, () => produce)])
      await cluster.perform(action, firstChoices)
    await recover(cluster)
  })
  expect(error).toBeUndefined()
})

test('the last requests are repeated if they lead to damage that no read had found', async () => {
  const seen: string[] = []
  const error = await failureOf(async (_, context) => {
    const cluster = await new Cluster(setup, context, []).boot()
    cluster.stage.model.listen({ LogDamaged: ({ node }) => void seen.push(`broker ${node} finds damage`) })
    for (const action of [produce, wait, wait, wait, damageBatch(2), elect]) await cluster.perform(action, firstChoices)
    seen.push('all faults end')
    await recover(cluster)
  })
  expect(error).toBeUndefined()
  expect(seen).toEqual(['all faults end', 'broker 2 finds damage'])
})
