import { expect, test } from 'vitest'
import { type TransactionEnd, TransactionLedger } from '../../../../src/verify/load/transactions/transaction-ledger.ts'

interface Fate {
  readonly end: TransactionEnd
  /** The partitions whose record was read before the commit was requested, later in the run, and in the final read. */
  readonly early?: readonly number[]
  readonly delivered?: readonly number[]
  readonly stored?: readonly number[]
}

const both = [0, 1]
const good: Fate = { end: 'committed', delivered: both, stored: both }

/** The anomalies of a run with two partitions. */
function anomaliesOf(fates: readonly Fate[], { isComplete = true, offset = fates.length } = {}) {
  const ledger = new TransactionLedger(2)
  for (const { end, early = [], delivered = [] } of fates) {
    const number = ledger.begin(0)
    for (const partition of early) ledger.noteRecord('delivered', number, partition)
    ledger.note(number, end)
    for (const partition of delivered) ledger.noteRecord('delivered', number, partition)
  }
  for (const [number, { stored = [] }] of fates.entries()) {
    for (const partition of stored) ledger.noteRecord('stored', number, partition)
  }
  ledger.noteOffset('stored', offset)
  ledger.finish(isComplete, true)
  return ledger.damage.map(({ kind, transaction, partitions }) => `${kind} ${transaction} [${partitions}]`)
}

test.each<[string, Fate, string[]]>([
  ['is read whole', good, []],
  ['is aborted and not read', { end: 'aborted' }, []],
  ['has an unknown outcome and is not read', { end: 'unknown' }, []],
  ['has an unknown outcome and is read whole', { ...good, end: 'unknown' }, []],
  ['is aborted and read', { end: 'aborted', early: [1] }, ['G1a 0 [1]']],
  ['has failed and is stored', { end: 'failed', stored: both }, ['G1a 0 [0,1]']],
  ['is read before its commit', { ...good, early: [0], delivered: [1] }, ['precommitted-read 0 [0]']],
  ['is stored in part', { end: 'unknown', stored: [0] }, ['torn-transaction 0 [1]']],
  ['is committed and not stored', { end: 'committed' }, ['lost-write 0 [0,1]']],
  ['is read and then gone', { end: 'unknown', delivered: both }, ['lost-write 0 [0,1]']],
  ['is stored twice', { ...good, stored: [0, 1, 1] }, ['duplicate 0 [1]']],
  ['is skipped by the consumer', { ...good, delivered: [0] }, ['poll-skip 0 [1]']],
])('a transaction that %s', (_, fate, expected) => {
  expect(anomaliesOf([fate, good])).toEqual(expected)
})

test('the last offset must be that of the last transaction with records', () => {
  expect(anomaliesOf([good, good], { offset: 1 })).toEqual(['torn-transaction 1 []'])
  expect(anomaliesOf([good, { end: 'aborted' }])).toEqual(['torn-transaction 0 []', 'G1a 1 []'])
  expect(anomaliesOf([good], { offset: 9 })).toContain('unwritten-read null []')
})

test('an incomplete final read proves no loss, and a consumer that is behind has skipped nothing', () => {
  expect(anomaliesOf([{ end: 'committed', stored: [0] }], { isComplete: false })).toEqual([])
  expect(anomaliesOf([good, { ...good, delivered: [] }])).toEqual([])
})

test('records out of order and foreign records are found, and a long list of anomalies is cut', () => {
  const ledger = new TransactionLedger(1)
  for (let count = 0; count < 5000; count++) ledger.note(ledger.begin(count), 'committed')
  for (const number of [4999, 4998, 2 ** 52]) ledger.noteRecord('stored', number, 0)
  ledger.finish(true, false)
  expect(ledger.damage.slice(0, 2)).toMatchObject([
    { kind: 'nonmonotonic-send', sentAtMs: 4998 },
    { kind: 'unwritten-read' },
  ])
  expect([ledger.damage.length, ledger.damageCount]).toEqual([200, 5000])
})
