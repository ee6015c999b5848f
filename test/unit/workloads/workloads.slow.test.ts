import { describe, expect, it } from 'vitest'
import { partsOf } from '../../../src/workloads/actor/record-content.ts'
import { cleanupOf } from '../../../src/workloads/cleanup/topic-cleanup.ts'
import type { Operation } from '../../../src/workloads/history/operation.ts'
import { judgeHistory } from '../../../src/workloads/judge-history.ts'
import { workloadNamed, workloads } from '../../../src/workloads/table.ts'
import { WorkloadStuck } from '../../../src/workloads/workload-errors.ts'
import { amount, everyNth } from '../../support/amount.ts'
import { chooseBy } from '../../support/workloads/choose.ts'
import { simulate } from '../../support/workloads/simulated-run.ts'

/** A transaction may have timed out, or its producer may have been replaced. The client then gives up its unsent records. */
const fenced = [
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'TRANSACTION_ABORTED',
]

/** Why a healthy broker may refuse a send, by workload. */
const expectedRefusals: Readonly<Record<string, readonly unknown[]>> = {
  // max.message.bytes may have been lowered, or the partition may have gone with a recreated topic.
  'changing-topics': ['MESSAGE_TOO_LARGE', 'INVALID_PARTITION'],
  'consume-transform-produce': fenced,
  'bank-transfers': fenced,
  'producer-fencing': fenced,
  'job-queue': fenced,
}

const seeds = amount([1, 2, 3], [1])

/** How many operations of each kind ended how. */
function endings(operations: readonly Operation[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { f, type } of operations) counts.set(`${f} ${type}`, (counts.get(`${f} ${type}`) ?? 0) + 1)
  return counts
}

/** What each operation first sent where, without the times of day. */
function sentBy(history: readonly Operation[]): ReadonlyMap<number | undefined, readonly string[]> {
  return new Map(
    history.toReversed().flatMap((operation) => {
      if (operation.f !== 'send' || operation.type !== 'invoke') return []
      // What a transformer sends depends on what it has read.
      if (operation.value[0]?.key.startsWith('output-')) return []
      const sent = operation.value.map(({ key, value }) => `${key} ${String(value).split('@')[0]}`)
      return [[partsOf(operation.value[0]?.value ?? '')?.operationId, sent] as const]
    }),
  )
}

/** The actors of `transaction-protocol` record no history. The simulator's invariants check it. */
const withHistory = workloads.filter(({ name, writesRecords }) => writesRecords && name !== 'transaction-protocol')

describe.each(withHistory)('the workload $name', (workload) => {
  it('is found by its name', () => {
    expect(workloadNamed(workload.name)).toBe(workload)
    expect(workloadNamed('no such workload')).toBeUndefined()
  })

  it('draws the same plan from the same seed, and a different one from another seed', () => {
    const plan = workload.generate(chooseBy(1), 40)
    expect(workload.generate(chooseBy(1), 40)).toEqual(plan)
    expect(workload.generate(chooseBy(2), 40)).not.toEqual(plan)
  })

  it.each([1, 2, 3, 4, 5, 6, 7, 8])('draws a plan that can be carried out (seed %i)', (seed) => {
    const { topics, operations } = workload.generate(chooseBy(seed), 40)
    expect(operations.length).toBeGreaterThan(30)
    // The last round of order-processing depends on the partitions and members, not on the size.
    expect(operations.filter(({ kind }) => kind !== 'finish').length).toBeLessThan(60)
    expect(operations.map(({ id }) => id)).toEqual(operations.map((_, index) => index))
    const times = operations.map(({ atMs }) => atMs)
    expect(times).toEqual([...times].sort((left, right) => left - right))
    expect(times.at(-1)).toBeLessThanOrEqual(20_000)
    const partitions = new Map(topics.map((topic) => [topic.name, topic.partitions]))
    for (const operation of operations) {
      if (['create-topic', 'add-partitions'].includes(operation.kind)) partitions.set(operation.topic, operation.count)
      if (operation.kind.startsWith('send'))
        expect(operation.partition).toBeLessThan(partitions.get(operation.topic) ?? 0)
      expect(operation.count).toBeGreaterThanOrEqual(1)
    }
  })

  it.each(seeds)('finds nothing wrong with a broker without faults (seed %i)', async (seed) => {
    const plan = workload.generate(chooseBy(seed), 40)
    const history = await simulate(workload, plan, seed)
    expect(judgeHistory(workload, history, { cleanup: cleanupOf(plan) })).toEqual([])
    const ended = endings(history)
    expect(ended.get('send ok') ?? 0).toBeGreaterThan(5)
    const refusals = history.flatMap(({ f, type, error }) => (f === 'send' && type === 'fail' ? [error] : []))
    expect(refusals.filter((error) => !expectedRefusals[workload.name]?.includes(error))).toEqual([])
    // Of two members with one name, one must leave or wait.
    const errors = history.flatMap(({ f, type, error }) => (f === 'poll' && type === 'fail' ? [error] : []))
    const isOvertakenByRetention = (error?: string) => error === 'OFFSET_OUT_OF_RANGE' && cleanupOf(plan).deletes
    expect(errors.filter((error) => !error?.endsWith('_INSTANCE_ID') && !isOvertakenByRetention(error))).toEqual([])
  })

  it.each(seeds)('finds nothing wrong with a broker that is killed and started again (seed %i)', async (seed) => {
    const plan = workload.generate(chooseBy(seed), 40)
    const crashes = [900, 2500, 4000, 6100].map((atMs) => ({ atMs, how: 'kill' as const }))
    const history = await simulate(workload, plan, seed, { crashes })
    expect(judgeHistory(workload, history, { cleanup: cleanupOf(plan) })).toEqual([])
    expect(endings(history).get('send ok') ?? 0).toBeGreaterThan(5)
  })
})

describe.each(everyNth(4, withHistory))('a run of the workload $name', (workload) => {
  it.each(seeds)('finds nothing missing if all is flushed and the power fails (seed %i)', async (seed) => {
    const { topics, operations } = workload.generate(chooseBy(seed), 40)
    const flushed = topics.map((topic) => ({ ...topic, settings: { ...topic.settings, 'flush.messages': '1' } }))
    // Topics made during the run have settings of their own.
    const planned = operations.filter(({ topic }) => topic === '' || topics.some(({ name }) => name === topic))
    const crashes = [900, 2500, 4000, 6100].map((atMs) => ({ atMs, how: 'powerLoss' as const }))
    // Where groups keep what they commit everything is flushed too.
    const settings = { 'log.flush.interval.messages': '1' }
    const history = await simulate(workload, { topics: flushed, operations: planned, settings }, seed, { crashes })
    expect(judgeHistory(workload, history, { cleanup: cleanupOf({ topics, operations }) })).toEqual([])
    expect(endings(history).get('send ok') ?? 0).toBeGreaterThan(5)
  })

  it('writes the same history whenever it is run from the same plan and seed', async () => {
    const plan = workload.generate(chooseBy(9), 20)
    const first = await simulate(workload, plan, 9)
    const second = await simulate(workload, plan, 9)
    expect(second).toEqual(first)
  })

  it('sends the same records for an operation, whether or not others are left out', async () => {
    const plan = workload.generate(chooseBy(4), 24)
    const kept = plan.operations.filter(({ id }) => id % 2 === 0)
    const all = sentBy(await simulate(workload, plan, 4))
    const some = sentBy(await simulate(workload, { ...plan, operations: kept }, 4))
    expect(some.size).toBeGreaterThan(3)
    for (const [id, sent] of some) expect(sent).toEqual(all.get(id))
  })

  it('says that it is stuck when the broker has gone permanently', async () => {
    const plan = workload.generate(chooseBy(5), 10)
    const run = simulate(workload, plan, 5, { isGoneAtTheEnd: true })
    await expect(run).rejects.toThrow(WorkloadStuck)
  })
})
