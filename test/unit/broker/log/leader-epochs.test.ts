import { describe, expect, it } from 'vitest'
import { LeaderEpochs } from '../../../../src/broker/log/leader-epochs.ts'

const history = [
  { epoch: 2, startOffset: 10 },
  { epoch: 3, startOffset: 20 },
  { epoch: 7, startOffset: 50 },
]

describe('leader epochs', () => {
  it('are recorded when they begin', () => {
    const epochs = new LeaderEpochs()
    expect(epochs.latest).toBeUndefined()
    expect(epochs.assign(0, 0)).toBe(true)
    expect(epochs.assign(0, 5)).toBe(false)
    expect(epochs.assign(4, 9)).toBe(true)
    expect(epochs.assign(-1, 12)).toBe(false)
    expect(epochs.entries).toEqual([
      { epoch: 0, startOffset: 0 },
      { epoch: 4, startOffset: 9 },
    ])
    expect(epochs.latest).toBe(4)
  })

  it('replace an epoch that began at the same offset and has no records', () => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.assign(8, 50)).toBe(true)
    expect(epochs.entries).toEqual([...history.slice(0, 2), { epoch: 8, startOffset: 50 }])
  })

  it.each([
    [6, 60, [2, 3, 6]],
    [8, 15, [2, 8]],
    [3, 15, [2, 3]],
    [7, 49, [2, 3, 7]],
    [1, 5, [1]],
  ])('replace all epochs that contradict them: epoch %i at %i', (epoch, offset, left) => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.assign(epoch, offset)).toBe(true)
    expect(epochs.entries.map((entry) => entry.epoch)).toEqual(left)
    expect(epochs.entries.at(-1)).toEqual({ epoch, startOffset: offset })
  })

  it('that are read from a checkpoint follow the same rules', () => {
    const epochs = new LeaderEpochs([...history, { epoch: 9, startOffset: 50 }])
    expect(epochs.entries).toEqual([...history.slice(0, 2), { epoch: 9, startOffset: 50 }])
  })

  it('are known for every offset', () => {
    const epochs = new LeaderEpochs(history)
    expect([9, 10, 19, 20, 49, 50, 1000].map((offset) => epochs.epochAt(offset))).toEqual([-1, 2, 2, 3, 3, 7, 7])
  })

  it('tell a follower where its epoch ended', () => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.endOf(7, 80)).toEqual({ epoch: 7, endOffset: 80 })
    expect(epochs.endOf(3, 80)).toEqual({ epoch: 3, endOffset: 50 })
    expect(epochs.endOf(2, 80)).toEqual({ epoch: 2, endOffset: 20 })
  })

  it('give a follower with an unknown epoch the end of the previous one', () => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.endOf(5, 80)).toEqual({ epoch: 3, endOffset: 50 })
  })

  it('have no end offset for an epoch above all others, or if no epoch is known', () => {
    expect(new LeaderEpochs(history).endOf(8, 80)).toBeUndefined()
    expect(new LeaderEpochs().endOf(0, 80)).toBeUndefined()
  })

  it('are removed with the offsets that are truncated at the end', () => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.truncateFromEnd(51)).toBe(false)
    expect(epochs.truncateFromEnd(50)).toBe(true)
    expect(epochs.entries).toEqual(history.slice(0, 2))
  })

  it('are removed with the offsets that are deleted at the start, and the first one moves to the new start', () => {
    const epochs = new LeaderEpochs(history)
    expect(epochs.truncateFromStart(10)).toBe(false)
    expect(epochs.truncateFromStart(9)).toBe(false)
    expect(epochs.truncateFromStart(25)).toBe(true)
    expect(epochs.entries).toEqual([
      { epoch: 3, startOffset: 25 },
      { epoch: 7, startOffset: 50 },
    ])
    expect(epochs.truncateFromStart(50)).toBe(true)
    expect(epochs.entries).toEqual([{ epoch: 7, startOffset: 50 }])
  })
})
