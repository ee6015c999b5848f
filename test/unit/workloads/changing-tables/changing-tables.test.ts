import { beforeEach, describe, expect, it } from 'vitest'
import { changingTables } from '../../../../src/workloads/changing-tables/changing-tables.ts'
import { rowChangeOf } from '../../../../src/workloads/cleanup/row-changes.ts'
import { inTransaction } from '../../../../src/workloads/history/operation.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'
import { Scenario } from '../checker/scenario.ts'

const key = 'accounts-0'
const writer = 0
const reader = 1
const transactor = 2
const cleanup = { deletes: false, compacts: true }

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
  return judgeHistory(changingTables, history.operations, { releases: scenario.excuses, cleanup }).map(
    ({ anomaly }) => anomaly,
  )
}

describe('a table that is read at the end', () => {
  const [first, second] = changes(false, false) as [string, string]

  it('has the last written value of each row, whatever other records remain', () => {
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

  it('is an anomaly without the last record of a row', () => {
    send([first, second])
    expect(anomaliesOf([])).toContain('row-missing')
    scenario = new Scenario()
    send([first, second])
    expect(anomaliesOf([[0, first]])).toContain('row-went-back')
  })

  describe('while a cleaner runs', () => {
    /** Reads only the record at offset 0. Each record has its own segment, and the first `swapsBefore` were cleaned earlier. */
    function passes(old: string, { swapsBefore = 0, swapsDone = 3, ...differences } = {}) {
      anomaliesOf([[0, old]])
      const { operations } = scenario.history
      const { timeUs } = operations.find(({ f }) => f === 'poll')!
      const swaps = [0, 1, 2]
        .map((baseOffset) => ({ baseOffset, endOffset: baseOffset + 1, atUs: baseOffset < swapsBefore ? 0 : timeUs }))
        .slice(0, swapsDone)
      const range = { key, fromOffset: 0, endOffset: 2, atTimeUs: 0 }
      const cleaning = {
        reason: 'compaction' as const,
        ...range,
        includesDeletions: true,
        mayRemove: () => false,
        missed: [],
        swaps,
      }
      return (
        judgeHistory(changingTables, operations, { releases: [{ ...cleaning, ...differences }], cleanup }).length === 0
      )
    }

    it.each<[object, boolean]>([
      [{}, true],
      [{ swapsBefore: 1 }, false],
      [{ swapsBefore: 2 }, false],
      [{ swapsDone: 1 }, false],
      [{ swaps: [{ baseOffset: 0, endOffset: 2, atUs: 1e12 }] }, false],
      [{ includesDeletions: false }, false],
      [{ endOffset: 1 }, false],
      [{ key: 'accounts-9' }, false],
    ])(
      'may have a deleted row only if the value and its tombstone are removed during the read: %j',
      (differences, isAllowed) => {
        const values = changes(false, true)
        send(values)
        expect(passes(values[0]!, differences)).toBe(isAllowed)
      },
    )

    it('may not have a replaced value', () => {
      send([first, second])
      expect(passes(first)).toBe(false)
    })

    it.each<[object, boolean]>([
      [{ endOffset: 2 }, false],
      [{ endOffset: 3 }, true],
    ])(
      'misses an unacknowledged tombstone only if the cleaner passes the last acknowledged value: %j',
      (differences, isAllowed) => {
        const [old, latest, value] = changes(false, false, true) as [string, string, string]
        send([old, latest])
        const { history } = scenario
        history.info(
          history.invoke(writer, 'send', { value: [{ key, value }], acks: 'all', idempotent: true }),
          'timeout',
        )
        expect(passes(old, differences)).toBe(isAllowed)
      },
    )
  })

  it('may lack the tombstone of a deleted row, but must not have its old value', () => {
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
