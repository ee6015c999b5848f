import { expect, test } from 'vitest'
import { powerLossLines } from '../../../../src/sim/story/power-loss-lines.ts'

const disk = (inode: number, ...bytes: number[]) =>
  new Map([['orders-0/0.log', { inode, bytes: Uint8Array.from(bytes) }]])

test.each([
  ['its directory entry was not synced', disk(1, 7, 8), new Map()],
  ['its removal was not synced', new Map(), disk(1, 7)],
  ['its replacement was not synced', disk(2, 7), disk(1, 7)],
  ['it has 1 of 2 bytes', disk(1, 7, 8), disk(1, 7)],
  ['it has 2 of 2 bytes, some of them damaged', disk(1, 7, 8), disk(1, 0, 8)],
])('a power loss changes a segment: %s', (words, before, after) => {
  expect(powerLossLines(before, after)).toEqual([
    { what: expect.stringMatching(`${words}$`), kind: 'cause', partition: 'orders-0' },
  ])
})

test('a file that survives has no line', () => {
  expect(powerLossLines(disk(1, 7), disk(1, 7))).toEqual([])
})
