import { describe, expect, it } from 'vitest'
import { assumedRemovals, lastEarliestOffsets } from '../../../../src/workloads/checker/assumed-removals.ts'
import type { Release } from '../../../../src/workloads/checker/releases.ts'
import { Removals } from '../../../../src/workloads/checker/removals.ts'
import { cleaning, deletion, Scenario } from './scenario.ts'

/** Records a … e acknowledged at offsets 0 … 4 of x-0. */
function written(): Scenario {
  const story = new Scenario()
  story.send(0, 'x-0', [
    [0, 'a'],
    [1, 'b'],
    [2, 'c'],
    [3, 'd'],
    [4, 'e'],
  ])
  return story
}

const below = (offset: number, key = 'x-0') => ({
  removals: new Removals([], { deletedBelow: new Map([[key, offset]]) }),
})
const deletes = { deletes: true, compacts: false }

describe('records that retention may have deleted', () => {
  it('need not be read, but the next one must be', () => {
    const story = written()
    story.poll(1, 'x-0', [[4, 'e']])
    expect(story.check(below(4))).toEqual([])
    expect(story.only('lost-write', below(3))).toMatchObject([{ values: ['d'], offsets: [3] }])
    expect(story.only('lost-write').map(({ offsets }) => offsets)).toEqual([[0], [1], [2], [3]])
  })

  it('are not reported as unseen, but those above them are', () => {
    const story = written()
    expect(story.check(below(5))).toEqual([])
    expect(story.only('unseen', below(3))).toMatchObject([{ values: ['d', 'e'] }])
  })

  it('are those of their partition only', () => {
    const story = written()
    expect(story.anomalies(below(5, 'x-1'))).toEqual(['unseen'])
  })

  it('may still be read, once and as they were sent', () => {
    const story = written()
    story.poll(1, 'x-0', [
      [0, 'a'],
      [1, '?'],
    ])
    expect(story.anomalies(below(5))).toEqual(['inconsistent-offsets', 'unwritten-read'])
    const twice = written()
    twice.poll(1, 'x-0', [[0, 'a']])
    twice.poll(2, 'x-0', [[5, 'a']])
    expect(twice.anomalies(below(6))).toEqual(['duplicate'])
  })
})

describe('a consumer whose position was deleted', () => {
  it('may be moved to where the log begins, and no further', () => {
    const story = written()
    story.poll(1, 'x-0', [
      [0, 'a'],
      [3, 'd'],
    ])
    story.poll(2, 'x-0', [
      [0, 'a'],
      [1, 'b'],
      [2, 'c'],
      [3, 'd'],
      [4, 'e'],
    ])
    expect(story.check(below(3))).toEqual([])
    expect(story.check(below(2))).toMatchObject([{ anomaly: 'int-poll-skip', offsets: [2] }])
  })

  it('is never moved back', () => {
    const story = written()
    story.poll(1, 'x-0', [
      [3, 'd'],
      [2, 'c'],
    ])
    story.poll(1, 'x-0', [[2, 'c']])
    expect(story.anomalies(below(5))).toEqual(['int-nonmonotonic-poll', 'nonmonotonic-poll'])
  })
})

describe('the offset below which anything may be deleted', () => {
  it('is the result of the last successful lookup, for each partition', () => {
    const story = written()
    story.lookUp(1, 'x-0', 1)
    story.lookUp(1, 'x-1', 7)
    story.lookUp(2, 'x-0', 3)
    story.history.fail(story.history.invoke(2, 'earliest-offsets', { value: [] }), 'API_TIMED_OUT')
    const { operations } = story.history
    expect([...lastEarliestOffsets(operations)]).toEqual([
      ['x-0', 3],
      ['x-1', 7],
    ])
    expect(assumedRemovals(operations, deletes).deletedBelow).toEqual(lastEarliestOffsets(operations))
  })

  it('is no lower than the end of the records that a crash has brought back', () => {
    const story = written()
    story.lookUp(1, 'x-0', 3)
    const restored = [deletion('x-0', 1, 4), deletion('x-0', 0, 2), deletion('x-1', 0, 2)]
    const removals = new Removals(restored, assumedRemovals(story.history.operations, deletes))
    expect(['x-0', 'x-1'].map((key) => removals.deletedBelow(key))).toEqual([4, 2])
  })
})

describe('a release', () => {
  /** One consumer reads everything. Another goes from a to d. */
  function skipping(): Scenario {
    const story = written()
    story.poll(1, 'x-0', [
      [0, 'a'],
      [1, 'b'],
      [2, 'c'],
      [3, 'd'],
      [4, 'e'],
    ])
    story.poll(2, 'x-0', [[0, 'a']])
    story.poll(2, 'x-0', [[3, 'd']])
    return story
  }

  it.each([
    ['deletion', deletion('x-0', 0, 3)],
    ['cleaning', cleaning('x-0', [1, 2])],
  ])('of a %s excuses a skip only from its time on', (_what, release) => {
    const story = skipping()
    const anomaliesAt = (atTimeUs: number) => story.anomalies({ removals: new Removals([{ ...release, atTimeUs }]) })
    expect([anomaliesAt(story.nowUs), anomaliesAt(story.nowUs + 1)]).toEqual([[], ['poll-skip']])
  })

  it('of a cleaning excuses only the offsets that it may remove', () => {
    const removals = new Removals([cleaning('x-0', [1]), cleaning('x-1', [2])])
    expect(skipping().check({ removals })).toMatchObject([{ anomaly: 'poll-skip', offsets: [2] }])
  })

  it('lets a consumer go back only from a deleted position, and only to the start of a leader that still has it', () => {
    const goesBack = (last: number, next: number, ...releases: readonly Release[]) => {
      const story = written()
      story.nowUs = 50
      story.poll(1, 'x-0', [[last, 'abcde'[last]!]])
      story.poll(1, 'x-0', [[next, 'abcde'[next]!]])
      return story.only('nonmonotonic-poll', { removals: new Removals(releases) }).length === 0
    }
    const deleted = deletion('x-0', 0, 4)
    expect(goesBack(2, 0, deleted)).toBe(true)
    expect(goesBack(3, 0, deleted)).toBe(false)
    expect(goesBack(2, 1, deleted)).toBe(false)
    expect(goesBack(2, 1, deleted, cleaning('x-0', [0]))).toBe(true)
    expect(goesBack(2, 0, { ...deleted, servedDuring: [] })).toBe(false)
    expect(goesBack(2, 0, deletion('x-0', 0, 4, 49)), 'served only before the first poll').toBe(false)
    const servedDuring = [{ fromOffset: 0, fromUs: 91, untilUs: Infinity }]
    expect(goesBack(2, 0, { ...deleted, servedDuring }), 'served only after the second poll').toBe(false)
  })
})
