/** The parts of figures that no scene reaches: huge offsets, damaged bytes and similar keys. `test/lab` has the figures in a browser. */

import { expect, test } from 'vitest'
import { crc32c } from '../../../src/compression/crc32c.ts'
import { decodingOf } from '../../../src/lab/bytes/field-texts.ts'
import { batchMap } from '../../../src/lab/figures/batch.ts'
import { figureFrame } from '../../../src/lab/figures/drawing/figure-frame.ts'
import { byEpoch, logsGrid } from '../../../src/lab/figures/logs.ts'
import { lettersOf } from '../../../src/lab/motion/keys.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'

const value = new TextEncoder().encode('a value that is longer than its box')
const batch = encodeBatch({ baseOffset: 7, records: [{ timestamp: 0, key: null, value }] }, crc32c)

test('a log of any length has few columns, and keeps its changes of epoch and its marked offset', () => {
  const stretches = byEpoch([
    { baseOffset: 0, endOffset: 1000, epoch: 0 },
    { baseOffset: 1000, endOffset: 2 ** 40, epoch: 3 },
  ])
  const { columns, rows } = logsGrid([{ name: 'log', stretches, marked: [500] }], { columnsMax: 5 })
  expect(columns).toEqual(['0–499', '500', '501–999', `1000–${2 ** 40 - 2}`, `${2 ** 40 - 1}`])
  expect(rows[0]!.tiles.map((tile) => `${tile!.lines} ${tile!.tone ?? ''}`.trim())).toEqual([
    'e0',
    'e0 bad',
    'e0',
    'e3',
    'e3',
  ])
})

test('whichever byte of a batch is damaged, its map marks that one', () => {
  for (const position of batch.keys()) {
    const map = batchMap(batch.with(position, 0xee), { intact: batch, position })
    const { shapes } = figureFrame([map], { language: 'en', width: 900, height: 600 })
    const marked = shapes.filter(({ attributes }) => String(attributes['class']).includes('on-damage'))
    expect(
      marked.map(({ text }) => text),
      `byte ${position}`,
    ).toEqual(['ee'])
  }
})

test('a batch that is cut short anywhere has a map with only its own bytes', () => {
  for (let length = 1; length < batch.length; length++) {
    const { header, sizes } = batchMap(batch.subarray(0, length))
    expect(header.flatMap(({ hex }) => hex).filter((digits) => digits !== '··')).toHaveLength(Math.min(length, 61))
    expect(sizes.reduce((sum, size) => sum + size)).toBe(length)
  }
})

test('a record’s varint is decoded, unless it is damaged', () => {
  const lengthIn = (bytes: Uint8Array) => batchMap(bytes, { intact: batch }).records[0]!.boxes[0]!.value
  expect([lengthIn(batch), lengthIn(batch.with(61, 0xee))]).toEqual([String(batch.length - 62), ''])
})

test.for([
  ['varint', [2], 1, '02 → 2 ÷ 2 = 1'],
  ['varint', [1], -1, '01 → −(1 + 1) ÷ 2 = −1'],
  ['varint', [0xc0, 1], 96, 'c0 01 → (64 + 1 × 128) ÷ 2 = 96'],
  ['compact', [0x81, 0x80, 1], 16_384, '81 80 01 → 1 + 0 × 128 + 1 × 16384 − 1 = 16384'],
  ['uvarint', [0], 0, '00 → 0'],
  ['int8', [2], 2, undefined],
] as const)('the arithmetic of the %s %j', ([type, bytes, value, text]) => {
  expect(decodingOf({ path: [], type, start: 0, end: bytes.length, value }, Uint8Array.from(bytes))).toBe(text)
})

test.for([
  ['A B C', 'A B C'],
  ['user-1 user-2 user-12', '1 2 12'],
  ['user-1 order-1', 'u1 o1'],
  ['user-a user-b bob', 'ua ub b'],
])('the dots of the keys %s say %s', ([keys, letters]) => {
  expect([...lettersOf(keys!.split(' ')).values()].join(' ')).toBe(letters)
})
