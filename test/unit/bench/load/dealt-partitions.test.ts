import { describe, expect, it } from 'vitest'
import { dealtPartitions } from '../../../../src/bench/load/load-connection.ts'

const leaders = (...ports: readonly number[]) => ports.map((port) => ({ host: '127.0.0.1', port }))

describe('partitions are dealt to connections', () => {
  it.each([
    [
      'evenly, if one broker leads all',
      [1, 1, 1, 1],
      2,
      [
        [0, 2],
        [1, 3],
      ],
    ],
    ['one for each', [1, 1], 2, [[0], [1]]],
    ['in turn if there are more connections', [1, 1], 3, [[0], [1], [0]]],
    ['by their leaders', [1, 2, 3, 1], 3, [[0, 3], [1], [2]]],
    ['to one connection for each leader at least', [1, 2, 3], 1, [[0], [1], [2]]],
    ['so that every partition gets one', [1, 2, 3, 1, 2, 3], 6, [[0], [1], [2], [3], [4], [5]]],
  ])('%s', (_how, ports, producers, expected) => {
    expect(dealtPartitions(leaders(...ports), producers)).toEqual(expected)
  })
})
