import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import type { Extension } from '../../../src/extension/extension.ts'
import type { AnyInvariant, RecordAcknowledged, ReplicaLog, StoredRecord } from '../../../src/extension/facts.ts'
import { type MutantRules, publicRules } from '../../../src/extension/public-rules.ts'
import { simulate } from '../../../src/extension/simulate.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import { samsaMatchers } from '../../../src/testing/matchers/matchers.ts'
import { threeRecords } from '../../support/three-records.ts'

const run = (extension: Extension, changes: Partial<Plan> = {}) =>
  simulate({ ...threeRecords, ...changes }, nodeHost(), { extension })
const watched = (on: AnyInvariant['on'], changes: Partial<Plan> = {}) =>
  run({ invariants: [{ name: 'own', on }] }, changes)
const mutated = (rules: MutantRules, changes: Partial<Plan> = {}) =>
  run({ mutants: [{ name: 'own', rules }] }, { mutant: 'own', ...changes })

test('an invariant sees each acknowledgement, and then the logs at the end of the run', async () => {
  const acknowledged: RecordAcknowledged[] = []
  const ends: (readonly StoredRecord[])[] = []
  const result = await watched({
    RecordAcknowledged: (_, record) => void acknowledged.push(record),
    RunEnded: (_, { partitions }) => ends.push(partitions.flatMap(({ records }) => records)) > 0,
  })
  expect(result).toMatchObject({ violations: [], unused: [] })
  expect(acknowledged).toMatchObject([0, 1, 2].map((offset) => ({ topic: 'orders', offset, acks: 'all' })))
  expect(ends).toMatchObject([acknowledged.map(({ offset, value }) => ({ offset, value }))])
})

test("a listener reads each replica's log as it is at that moment", async () => {
  const seen: ReplicaLog[] = []
  await watched({ RecordCommitted: (_state, _fact, cluster) => seen.push(...cluster.partitions()[0]!.logs) > 0 })
  expect(seen.map(({ records }) => records.length)).toEqual([1, 2, 3])
  const log = { node: 1, role: 'leader', leaderEpoch: 0, lastEpoch: 0, highWatermark: 1, endOffset: 1 }
  expect(seen[0]).toMatchObject({ records: [{ offset: 0, leaderEpoch: 0 }], ...log })
})

test("a design is judged by Kafka's guarantees, even in a plan that leaves out the built-in checks", async () => {
  const design = { name: 'own', rules: { findDuplicate: ({ stored }) => stored.length - 1 } satisfies MutantRules }
  const { violations } = await run({ designs: [design] }, { mutant: 'own', extension: { file: 'own', isAlone: true } })
  expect(violations).toMatchObject([{ kind: 'safety', category: 'guarantee' }])
})

test('a design whose other results have the same effect has not decided otherwise than Kafka', async () => {
  const rules: MutantRules = { nextHighWatermark: ({ highWatermark }, kafkas) => (kafkas > highWatermark ? kafkas : 0) }
  const { unused } = await run({ designs: [{ name: 'own', rules }] }, { mutant: 'own' })
  expect(unused).toEqual([expect.stringContaining("the design's rule nextHighWatermark never decided otherwise")])
})

test('an extension that changes no decision leaves the hash of a plan as it is', async () => {
  const rules = Object.fromEntries(
    Object.keys(publicRules).map((name) => [name, (_: unknown, correct: unknown) => correct]),
  )
  const extension = { mutants: [{ name: 'own', rules }], invariants: [{ name: 'own', on: { RunEnded: () => true } }] }
  const { hash, unused } = await run(extension, { mutant: 'own' })
  expect(hash).toBe((await simulate(threeRecords, nodeHost())).hash)
  expect(unused).toContain("the mutant's rule acceptsCommit was never called")
  expect(unused).toContainEqual(expect.stringContaining('rule nextHighWatermark changed nothing'))
})

test.for([
  ['it is wrong', 'it is wrong'],
  [false, '"own" does not hold at the end of the run'],
  ['', '"own" does not hold at the end of the run'],
] as const)('a listener that returns %j fails the run', async ([outcome, message]) => {
  const { violations } = await watched({ RunEnded: () => outcome })
  expect(violations).toMatchObject([{ kind: 'safety', invariant: 'own', message, isOfOwnCheck: true }])
})

test('the built-in invariants catch a mutant of a rule', async () => {
  const { violations } = await mutated({ findDuplicate: ({ stored }) => stored.length - 1 })
  expect(violations).toMatchObject([{ kind: 'safety', category: expect.any(String) }])
})

test('an invariant that was never checked is named, and toHold gives no verdict', async () => {
  const result = await watched({ MemberRemoved: () => true, RecordAcknowledged: () => undefined })
  expect(result.unused).toEqual([expect.stringContaining('"own" was never checked')])
  for (const isNot of [false, true])
    expect(() => samsaMatchers.toHold.call({ isNot, equals: Object.is }, result)).toThrow('gives no verdict')
})

test('an invariant that waits for the end of a run that is cut short is named', async () => {
  const { unused } = await watched({ BrokerStarting: () => true, RunEnded: () => false }, { eventsMax: 20 })
  expect(unused).toEqual(['the invariant "own" listens to RunEnded, but no run went on to its end'])
})

test.for<[string, () => unknown]>([
  ['throws SyntaxError', () => JSON.parse('{')],
  ['returns a promise', () => Promise.reject(new Error('late'))],
  ['must return true, false, a message or nothing, not a list of 1', () => ['lost']],
])('a listener that %s is a mistake, and no verdict', async ([reason, RecordAcknowledged]) => {
  await expect(watched({ RecordAcknowledged })).rejects.toThrow(
    `at offset 0 of orders-0, the invariant "own" ${reason}`,
  )
})

test.for<[string, MutantRules]>([
  ['throws SyntaxError', { hasEnoughInSync: () => JSON.parse('{') }],
  ['must return true or false, not undefined', { hasEnoughInSync: () => undefined as never }],
  ['must return a whole number from 0 to', { nextHighWatermark: () => 1e6 }],
])('a rule that %s is a mistake, and no bug of the broker', async ([reason, rules]) => {
  await expect(mutated(rules)).rejects.toThrow(`in the mutant own ${reason}`)
})

test('a plan does not run without its extension, or with one that lacks its mutant', async () => {
  const plan = { ...threeRecords, extension: { file: 'own.ts' } }
  await expect(simulate(plan, nodeHost())).rejects.toThrow('needs the extension own.ts')
  await expect(mutated({ mayJoinIsr: () => true }, { mutant: 'owl' })).rejects.toThrow('needs the mutant "owl"')
})
