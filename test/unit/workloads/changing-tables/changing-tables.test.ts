import { beforeEach, describe, expect, it } from 'vitest'
import { changingTables } from '../../../../src/workloads/changing-tables/changing-tables.ts'
import { rowChangeOf } from '../../../../src/workloads/changing-tables/table-rows.ts'
import { inTransaction } from '../../../../src/workloads/history/operation.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'
import { Scenario } from '../checker/scenario.ts'

const key = 'accounts-0'
const [writer, reader, transactor] = [0, 1, 2]

/** The first values that do such things to one row, in the order in which they can be sent. */
function changes(...areDeletions: readonly boolean[]): readonly string[] {
  const found: string[] = []
  for (let id = 4; found.length < areDeletions.length; id++) {
    const change = rowChangeOf(`${id}.0`)!
    if (change.row === 'row-0' && change.isDeletion === areDeletions[found.length]) found.push(`${id}.0`)
  }
  return found
}

let scenario: Scenario

beforeEach(() => {
  scenario = new Scenario()
})

function send(values: readonly string[]): void {
  for (const [offset, value] of values.entries()) scenario.send(writer, key, [[offset, value]])
}

/** The reading at the end, and what is found then. */
function anomaliesOf(records: readonly (readonly [number, string])[]): readonly string[] {
  scenario.assign(reader, [key], 'beginning')
  scenario.poll(reader, key, records)
  const { history } = scenario
  history.ok(history.invoke(reader, 'list-topics', { value: [] }), [{ topic: 'accounts', partitions: 1 }])
  return judgeHistory(changingTables, history.operations, { releases: scenario.excuses }).map(({ anomaly }) => anomaly)
}

describe('a table that is read at the end', () => {
  const [first, second] = changes(false, false) as [string, string]

  it('has each row as it was written last, whatever else is left', () => {
    send([first, second])
    expect(anomaliesOf([[1, second]])).toEqual([])
  })

  it.each([
    ['ends after it', true, false],
    ['had ended before it', false, true],
  ])('has a record replaced by a transaction that began earlier and %s: %s', (_when, isOpen, isLost) => {
    const { history } = scenario
    const token = history.invoke(transactor, 'send', { value: [{ key, value: first }], acks: 'all', idempotent: true })
    if (!isOpen) history.info(token, inTransaction)
    send([second])
    if (isOpen) history.info(token, inTransaction)
    expect(anomaliesOf([[1, first]]).includes('lost-write')).toBe(isLost)
  })

  it('is not whole without the last record of a row', () => {
    send([first, second])
    expect(anomaliesOf([])).toContain('row-missing')
    scenario = new Scenario()
    send([first, second])
    expect(anomaliesOf([[0, first]])).toContain('row-went-back')
  })

  it('may have a deleted row only if a cleaner could remove its tombstone during the read', () => {
    const passes = (isDeleted: boolean, differences: object = {}) => {
      scenario = new Scenario()
      const [old, latest] = changes(false, isDeleted) as [string, string]
      send([old, latest])
      anomaliesOf([[0, old]])
      const { operations } = scenario.history
      const swapsUs = [operations.find(({ f }) => f === 'poll')!.timeUs]
      const range = { key, fromOffset: 0, endOffset: 2, atTimeUs: 0 }
      const cleaning = { reason: 'compaction' as const, ...range, includesDeletions: true, missed: [], swapsUs }
      return judgeHistory(changingTables, operations, { releases: [{ ...cleaning, ...differences }] }).length === 0
    }
    expect([passes(true), passes(false)]).toEqual([true, false])
    const others = [{ swapsUs: [0, 1e12] }, { includesDeletions: false }, { endOffset: 1 }, { key: 'accounts-9' }]
    expect(others.filter((differences) => passes(true, differences))).toEqual([])
  })

  it('need not say of a row that it was deleted, and has nothing of it else', () => {
    const [written, deleted] = changes(false, true) as [string, string]
    send([written, deleted])
    expect(anomaliesOf([])).toEqual([])
    scenario = new Scenario()
    send([written, deleted])
    expect(anomaliesOf([[0, written]])).toEqual(['row-went-back'])
  })

  it.each([
    ['aborted', 0],
    ['committed', 1],
  ])('may show what a transaction wrote, which was %s', (_how, offset) => {
    send([first])
    const { history } = scenario
    const about = { value: [{ key, value: second }], acks: 'all', idempotent: true } as const
    history.info(history.invoke(transactor, 'send', about), inTransaction)
    expect(anomaliesOf([[offset, [first, second][offset]!]])).toEqual([])
  })
})
