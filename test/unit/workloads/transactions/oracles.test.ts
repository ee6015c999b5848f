import { describe, expect, it } from 'vitest'
import type { Release } from '../../../../src/workloads/checker/releases.ts'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import type { TornTransaction } from '../../../../src/workloads/checker/torn-transactions.ts'
import { settleTransactions } from '../../../../src/workloads/checker/transactions/transaction-outcomes.ts'
import type { Key, Value } from '../../../../src/workloads/history/operation.ts'
import { FIRST_ENTRY_INDEX } from '../../../../src/workloads/transactions/bank-transfers/balances.ts'
import { bankTransfers } from '../../../../src/workloads/transactions/bank-transfers/bank-transfers.ts'
import { consumeTransformProduce } from '../../../../src/workloads/transactions/consume-transform-produce/consume-transform-produce.ts'
import { producerFencing } from '../../../../src/workloads/transactions/producer-fencing/producer-fencing.ts'
import type { Workload } from '../../../../src/workloads/workload.ts'
import { cleaning, deletion, Scenario } from '../checker/scenario.ts'

const reader = 9

/** Ends the story with a final read that finds these values at consecutive offsets, and returns the oracle's anomalies. */
function anomalies(
  workload: Workload,
  story: Scenario,
  logs: Readonly<Record<Key, readonly Value[]>>,
  torn: readonly TornTransaction[] = [],
  releases: readonly Release[] = [],
): readonly string[] {
  const { history } = story
  story.assign(reader, Object.keys(logs), 'beginning')
  for (const [key, values] of Object.entries(logs)) story.poll(reader, key, [...values.entries()])
  history.ok(history.invoke(reader, 'list-topics', { value: [] }))
  return workload.judgeTransactions!(settleTransactions(history.operations, torn), new Removals(releases)).map(
    ({ anomaly }) => anomaly,
  )
}

function tear(value: Value, more: Partial<TornTransaction> = {}): TornTransaction {
  return { transactionalId: 'id', cause: 'EndTxn', atTimeUs: 0, beganUs: 0, values: [value], offsets: [], ...more }
}

describe('a bank transfer', () => {
  const debit = `1.${FIRST_ENTRY_INDEX}`
  const credit = `1.${FIRST_ENTRY_INDEX + 1}`

  function balance(
    debits: readonly Value[],
    credits: readonly Value[],
    torn?: readonly TornTransaction[],
    releases?: readonly Release[],
  ) {
    const story = new Scenario()
    story.begin(0, 't')
    story.send(0, 'checking-0', [[0, debit]], { transaction: 't' })
    story.send(0, 'savings-0', [[0, credit]], { transaction: 't' })
    story.finish(0, 't', 'commit', 'info')
    return anomalies(bankTransfers, story, { 'checking-0': debits, 'savings-0': credits }, torn, releases)
  }

  it('may be booked completely or not at all', () => {
    expect([balance([debit], [credit]), balance([], [])]).toEqual([[], []])
  })

  it.each([
    ['without its credit', [debit], []],
    ['without its debit', [], [credit]],
    ['with its credit twice', [debit], [credit, credit]],
  ])('must not be booked %s', (_, debits, credits) => {
    expect(balance(debits, credits)).toEqual(['money-not-conserved'])
  })

  it('may lack an entry only if that entry may be gone', () => {
    expect(balance([debit], [], [], [deletion('savings-0', 0, 1)])).toEqual([])
    expect(balance([debit], [], [], [cleaning('savings-0', [0])])).toEqual([])
    expect(balance([debit], [], [], [deletion('checking-0', 0, 1), cleaning('savings-0', [1])])).toEqual([
      'money-not-conserved',
    ])
  })

  it('may lose money only if a late request has torn it', () => {
    expect(balance([debit], [], [tear(debit)])).toEqual([])
    expect(balance([debit], [], [tear('2.0')])).toEqual(['money-not-conserved'])
  })
})

describe('the outputs of a group', () => {
  function outputs(values: readonly Value[], torn?: readonly TornTransaction[], releases?: readonly Release[]) {
    const story = new Scenario()
    story.subscribe(0, ['input-0'])
    story.begin(0, 't')
    story.send(0, 'output-0', [[0, '1.0t1']], { transaction: 't' })
    story.finish(0, 't', 'commit')
    return anomalies(consumeTransformProduce, story, { 'input-0': ['1.0', '2.0'], 'output-0': values }, torn, releases)
  }

  it('are one for each input', () => {
    expect(outputs(['1.0t1', '2.0t7'])).toEqual([])
    expect(outputs(['1.0t1'])).toEqual(['input-skipped'])
    expect(outputs(['1.0t1', '2.0t7', '2.0t9'])).toEqual(['input-processed-twice'])
  })

  it('include the committed ones that may be gone', () => {
    const compacted = [cleaning('output-0', [0])]
    expect(outputs(['2.0t7'], [], compacted)).toEqual([])
    expect(outputs(['2.0t7', '1.0t9'], [], compacted)).toEqual(['input-processed-twice'])
    expect(outputs([], [], compacted)).toEqual(['input-skipped'])
  })

  it('may be missing for an input that may be gone', () => {
    expect(outputs(['1.0t1'], [], [cleaning('input-0', [1])])).toEqual([])
    expect(outputs(['1.0t1'], [], [cleaning('input-0', [0])])).toEqual(['input-skipped'])
  })

  it('are not counted for the inputs of a torn transaction', () => {
    expect(outputs(['2.0t7'], [tear('1.0t1')])).toEqual([])
    expect(outputs(['2.0t7', '2.0t9'], [tear('1.0t1')])).toEqual(['input-processed-twice'])
  })

  it('may repeat, but not be missing, after offsets that arrived late', () => {
    const late = tear('1.0t1', { cause: 'TxnOffsetCommit', offsets: [{ group: 'g', key: 'input-0', offset: 1 }] })
    expect(outputs(['1.0t1', '2.0t7', '2.0t9'], [late])).toEqual([])
    expect(outputs(['1.0t1'], [late])).toEqual(['input-skipped'])
  })
})

describe('a producer that has been replaced', () => {
  function init(story: Scenario, process: number, instance: string) {
    return story.history.invoke(process, 'init-producer', { value: { transactionalId: 'id', instance } })
  }

  function write(story: Scenario): void {
    story.begin(0, 't', 'first')
    story.send(0, 'journal-0', [[0, '1.0']], { transaction: 't' })
  }

  it.each([
    ['ok', ['1.0'], ['zombie-committed']],
    ['info', ['1.0'], ['zombie-committed']],
    ['info', [], []],
    ['fail', [], []],
  ] as const)('with a commit that ends in %s and the records %j gives %j', (type, values, expected) => {
    const story = new Scenario()
    story.history.ok(init(story, 0, 'first'))
    write(story)
    story.history.ok(init(story, 1, 'second'))
    story.finish(0, 't', 'commit', type)
    expect(anomalies(producerFencing, story, { 'journal-0': values })).toEqual(expected)
  })

  it('may commit until the takeover has completed', () => {
    const story = new Scenario()
    story.history.ok(init(story, 0, 'first'))
    write(story)
    const second = init(story, 1, 'second')
    story.finish(0, 't', 'commit')
    story.history.ok(second)
    expect(anomalies(producerFencing, story, { 'journal-0': ['1.0'] })).toEqual([])
  })

  it('is not identified if both producers started at the same time', () => {
    const story = new Scenario()
    const first = init(story, 0, 'first')
    const second = init(story, 1, 'second')
    story.history.ok(first)
    story.history.ok(second)
    write(story)
    story.finish(0, 't', 'commit')
    expect(anomalies(producerFencing, story, { 'journal-0': ['1.0'] })).toEqual([])
  })
})
