import { describe, expect, it } from 'vitest'
import type { TornTransaction } from '../../../../src/workloads/checker/torn-transactions.ts'
import { Scenario } from './scenario.ts'

/** Transaction t has written `a` to x-0 and `b` to y-0, and is still open. */
function written(story = new Scenario()): Scenario {
  story.begin(0, 't')
  story.send(0, 'x-0', [[0, 'a']], { transaction: 't' })
  story.send(0, 'y-0', [[0, 'b']], { transaction: 't' })
  return story
}

describe('a committed transaction', () => {
  it('may be read as soon as its commit is requested', () => {
    const story = written()
    const commit = story.history.invoke(0, 'commit-transaction', { value: 't' })
    story.poll(1, 'x-0', [[0, 'a']])
    story.history.ok(commit)
    story.poll(1, 'y-0', [[0, 'b']])
    expect(story.check()).toEqual([])
  })

  it('must not be read before its commit is requested', () => {
    const story = written()
    story.poll(1, 'x-0', [[0, 'a']])
    story.finish(0, 't', 'commit')
    story.poll(1, 'y-0', [[0, 'b']])
    expect(story.check()).toMatchObject([{ anomaly: 'precommitted-read', key: 'x-0', operations: [7, 8] }])
  })

  it('is lost if none of its records is read', () => {
    const story = written()
    story.finish(0, 't', 'commit')
    story.send(2, 'x-0', [[2, 'c']])
    story.poll(1, 'x-0', [[2, 'c']])
    expect(story.anomalies()).toEqual(['lost-write', 'unseen'])
  })

  it('is torn if only some of its records are read', () => {
    const story = written()
    story.finish(0, 't', 'commit')
    story.poll(1, 'x-0', [[0, 'a']])
    expect(story.anomalies()).toEqual(['torn-transaction', 'unseen'])
    expect(story.check()[0]?.message).toBe(
      'Transaction t is torn: value a of x-0 was read, but value b at offset 0 of y-0 never was.',
    )
    expect(story.check({ readToTheEnd: false })).toEqual([])
  })
})

describe.each([
  ['that was aborted', (story: Scenario) => story.finish(0, 't', 'abort')],
  ['whose abort has an unknown outcome', (story: Scenario) => story.finish(0, 't', 'abort', 'info')],
  ['whose commit was refused', (story: Scenario) => story.finish(0, 't', 'commit', 'fail')],
  ['that was abandoned', () => undefined],
])('a transaction %s', (_, end) => {
  it('is skipped by consumers', () => {
    const story = new Scenario()
    story.send(2, 'x-0', [[0, 'before']])
    story.begin(0, 't')
    story.send(0, 'x-0', [[1, 'a']], { transaction: 't' })
    end(story)
    story.send(2, 'x-0', [[3, 'after']])
    story.poll(1, 'x-0', [
      [0, 'before'],
      [3, 'after'],
    ])
    expect(story.check()).toEqual([])
  })

  it('must not be read', () => {
    const story = written()
    end(story)
    story.poll(1, 'x-0', [[0, 'a']])
    expect(story.check()).toMatchObject([{ anomaly: 'G1a', message: expect.stringContaining('transaction t') }])
  })
})

describe('a transaction whose commit has an unknown outcome', () => {
  const inDoubt = () => {
    const story = written()
    story.finish(0, 't', 'commit', 'info')
    return story
  }

  it('may be read completely or not at all', () => {
    const story = inDoubt()
    expect(story.check()).toEqual([])
    story.poll(1, 'x-0', [[0, 'a']])
    story.poll(1, 'y-0', [[0, 'b']])
    expect(story.check()).toEqual([])
  })

  it('must not be read in part', () => {
    const story = inDoubt()
    story.poll(1, 'y-0', [[0, 'b']])
    expect(story.anomalies()).toEqual(['torn-transaction', 'unseen'])
  })
})

describe('a late EndTxn of the old protocol', () => {
  const late: TornTransaction = {
    transactionalId: 'id',
    cause: 'EndTxn',
    atTimeUs: 0,
    beganUs: 0,
    values: ['a', 'b'],
    offsets: [],
  }

  /** The abort of s arrives while t is open, so only the second half of t commits. */
  function tornByLateAbort(): Scenario {
    const story = new Scenario()
    story.begin(0, 's')
    story.send(0, 'z-0', [[0, 'aborted']], { transaction: 's' })
    story.finish(0, 's', 'abort')
    written(story).finish(0, 't', 'commit')
    story.poll(1, 'y-0', [[0, 'b']])
    return story
  }

  it('excuses the transaction in which it took effect', () => {
    expect(tornByLateAbort().anomalies()).toContain('torn-transaction')
    expect(tornByLateAbort().check({ torn: [late] })).toEqual([])
  })

  it('excuses no other transaction', () => {
    const story = tornByLateAbort()
    expect(story.anomalies({ torn: [{ ...late, transactionalId: 'other' }] })).toContain('torn-transaction')
    story.poll(1, 'z-0', [[0, 'aborted']])
    expect(story.anomalies({ torn: [late] })).toEqual(['G1a'])
  })
})

describe('the history of a transaction', () => {
  it('takes no records before it begins', () => {
    expect(() => written().send(0, 'x-0', [[2, 'c']], { transaction: 'u' })).toThrow(
      'transaction u begins before it is used',
    )
  })

  it('takes no records after its commit', () => {
    const story = written()
    story.finish(0, 't', 'commit')
    expect(() => story.send(0, 'x-0', [[2, 'c']], { transaction: 't' })).toThrow('nothing is added to transaction t')
  })
})
