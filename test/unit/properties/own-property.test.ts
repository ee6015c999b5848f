import { strict as assert } from 'node:assert'
import { expect, test } from 'vitest'
import type { PropertyDefinition } from '../../../src/extension/extension.ts'
import { Guard } from '../../../src/extension/guard.ts'
import { checkedExtension } from '../../../src/extension/load-extension.ts'
import { Trial } from '../../../src/properties/harness/trial.ts'
import { ownProperty } from '../../../src/properties/runner/own-property.ts'
import { uncheckedParts } from '../../../src/sim/report/extension-counts.ts'

/** Runs one case on a single broker. */
async function tried(fields: Partial<PropertyDefinition>) {
  const cluster = { brokers: 1, topics: ['orders'] }
  const property = {
    name: 'own',
    statement: 'It holds.',
    cluster,
    stepsMax: 2,
    commands: { wait: () => undefined },
    ...fields,
  }
  const guard = new Guard(checkedExtension({ properties: [property] }, 'own.ts'))
  const trial = new Trial({ ...ownProperty(property, () => guard), cases: 1 }, { seed: 1, shrinks: false })
  await trial.runRound()
  const unchecked = uncheckedParts({ coverage: guard.counts })
  return { story: trial.failure?.story, mistake: guard.mistake?.message, unchecked }
}

test('a property drives real brokers through their faults, in virtual time', async () => {
  const result = await tried({
    async finish(_, { cluster, check }) {
      const producer = cluster.client('shop').producer()
      cluster.kill(1, 10_000)
      const { kind } = await producer.send({ topic: 'orders', value: 'a' })
      check(kind === 'acknowledged' && cluster.nowMs > 10_000, 'the send did not wait for the broker')
      check(String(cluster.partition('orders').records[0]?.value) === 'a', 'the record is not stored')
    },
  })
  expect(result).toEqual({ story: undefined, mistake: undefined, unchecked: [] })
})

test.for<[string, Partial<PropertyDefinition>]>([
  ['a check', { finish: (_, { check }) => check(false, 'wrong') }],
  ['a check after a wait', { finish: (_, { cluster, check }) => cluster.sleep(10).then(() => check(false, 'wrong')) }],
  ['an assertion', { finish: () => assert.fail('wrong') }],
  ['an invariant', { invariants: [{ name: 'own', on: { RunEnded: () => 'wrong' } }] }],
])('%s fails a case', async ([, fields]) => {
  expect(await tried(fields)).toMatchObject({ story: { happened: 'wrong' }, mistake: undefined })
})

test.for<[string, Partial<PropertyDefinition>]>([
  ['throws SyntaxError', { start: async () => JSON.parse('{') }],
  ['returns false; call check', { finish: () => false }],
  ['check takes true or false', { finish: (_, { check }) => check(Promise.resolve(false) as never, 'wrong') }],
  ['has not returned', { finish: () => new Promise(() => undefined) }],
  ['a broker must be one of 1, not 2', { finish: (_, { cluster }) => cluster.kill(2, 10) }],
  ["is not among the property's states", { finish: (_, { reach }) => reach('nowhere') }],
])('a mistake in a property is named: %s', async ([reason, fields]) => {
  expect((await tried(fields)).mistake).toContain(reason)
})

test('a property without a check, and an invariant that is never reached, are named', async () => {
  expect((await tried({})).unchecked).toEqual([expect.stringContaining('the property own checked nothing')])
  const { unchecked } = await tried({ invariants: [{ name: 'own', on: { MemberRemoved: () => true } }] })
  expect(unchecked).toEqual([expect.stringContaining('"own" was never checked')])
})
