import { expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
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
  expect(powerLossLines(before, after, () => 0)).toEqual([
    { what: expect.stringMatching(`${words}$`), kind: 'cause', partition: 'orders-0' },
  ])
})

test('a file that survives has no line', () => {
  expect(powerLossLines(disk(1, 7), disk(1, 7), () => 0)).toEqual([])
})

const record = { timestamp: 0, key: null, value: null }
const batch = (baseOffset: number, count: number, isMarker = false) => [
  ...encodeBatch(
    { baseOffset, isControl: isMarker, isTransactional: isMarker, records: Array(count).fill(record) },
    crc32c,
  ),
]

test('the missing segments of a log have one line, which tells records from markers', () => {
  const before = new Map([...disk(1, ...batch(0, 3))])
  before.set('orders-0/3.log', { inode: 2, bytes: Uint8Array.from([...batch(3, 2), ...batch(5, 1, true)]) })
  expect(powerLossLines(before, new Map(), () => 6)).toEqual([
    {
      what: 'loses orders-0/0.log and 1 later segment, because their directory entries were not synced; that costs offsets 0 to 5 (5 records and 1 transaction marker)',
      kind: 'cause',
      partition: 'orders-0',
      offsets: [0, 6],
    },
  ])
})

test('a torn segment costs the batches that are no longer whole, but not one whose append had not finished', () => {
  const before = disk(1, ...batch(0, 2), ...batch(2, 2), ...batch(4, 1))
  const after = disk(1, ...batch(0, 2), ...batch(2, 2).slice(0, -1))
  expect(powerLossLines(before, after, () => 4)).toMatchObject([{ offsets: [2, 4] }])
})
