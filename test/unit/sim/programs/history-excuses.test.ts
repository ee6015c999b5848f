import { expect, test } from 'vitest'
import type { Excuse } from '../../../../src/sim/model/excuses.ts'
import { countExcuses, mayBeOfDamage } from '../../../../src/sim/programs/history-excuses.ts'
import type { Finding } from '../../../../src/workloads/checker/anomalies.ts'
import type { Operation } from '../../../../src/workloads/history/operation.ts'

const key = 'orders-0'
const lost: Finding = { anomaly: 'lost-write', key, message: '', operations: [], values: ['early'], offsets: [5] }
const send = (value: string, timeUs: number) => ({ f: 'send', type: 'invoke', timeUs, value: [{ key, value }] })
const sends = [send('early', 10), send('late', 30)] as unknown as readonly Operation[]

/** The partition was damaged from offset 5 on, until the time 20. */
function isExcused(finding: Partial<Finding>, { damaged = key, isComplete = true, operations = sends } = {}): boolean {
  const damageTo = (isOf: (name: string) => boolean) => (isOf(damaged) ? { fromOffset: 5, overUs: 20 } : undefined)
  return mayBeOfDamage({ ...lost, ...finding }, { operations, isComplete, damageTo })
}

test.each<[string, Partial<Finding>, boolean]>([
  ['a lost record of its partition', {}, true],
  ['no record of another partition', { key: 'orders-1' }, false],
  ['no record below the damage', { offsets: [4] }, false],
  ['no record that was sent after the recovery', { values: ['late'] }, false],
  ['a consumer that skips such a record', { anomaly: 'poll-skip', values: ['late'] }, true],
  ['a torn transaction in any partition', { anomaly: 'torn-transaction', key: 'orders-1' }, true],
  ['no record that nobody wrote', { anomaly: 'unwritten-read' }, false],
])('damage excuses %s', (_, finding, expected) => {
  expect(isExcused(finding)).toBe(expected)
})

test('without the final read, another partition may lack records, but must have no duplicate', () => {
  const other = { damaged: 'orders-1', isComplete: false }
  expect([isExcused({}, other), isExcused({ anomaly: 'duplicate' }, other)]).toEqual([true, false])
})

test('damage to a coordinator excuses every partition, and a lost marker every offset', () => {
  const operations = [...sends, { f: 'begin-transaction' } as Operation]
  expect([isExcused({}, { damaged: '__consumer_offsets-0' }), isExcused({ offsets: [4] }, { operations })]).toEqual([
    true,
    true,
  ])
})

test('a release counts once for each finding that it prevents, and not if it prevents none', () => {
  const range = { key, fromOffset: 0, endOffset: 9, atTimeUs: 0 }
  const releases = [
    { ...range, reason: 'power-loss' },
    { ...range, reason: 'topic-deleted' },
  ] as const
  const counted: Excuse[] = []
  countExcuses(
    { releases },
    (some) => (some.releases?.includes(releases[0]) ? [] : [lost, lost]),
    (excuse) => counted.push(excuse) > 0,
  )
  expect(counted).toEqual(['records lost by the only replica', 'records lost by the only replica'])
})

test('damage to a coordinator excuses a record that is stored twice only if there are transactions', () => {
  const histories = [[...sends, { f: 'begin-transaction' } as Operation], sends]
  const damaged = '__consumer_offsets-0'
  expect(histories.map((operations) => isExcused({ anomaly: 'duplicate' }, { damaged, operations }))).toEqual([
    true,
    false,
  ])
})
