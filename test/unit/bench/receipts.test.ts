import { expect, test } from 'vitest'
import { Receipts } from '../../../src/bench/workload/receipts.ts'
import { nativeCodecs } from '../../../src/real/codecs.ts'

test('missing, reordered, repeated and changed records fail a run', () => {
  const sent = new Receipts(nativeCodecs.crc32c)
  const received = new Receipts(nativeCodecs.crc32c)
  sent.add('a', null)
  expect(() => received.mustEqual(sent)).toThrow('0 of 1')
  expect(() => received.receive('a', null, 2, true)).toThrow('instead of record 1')
  expect(received.receive('a', null, 1, false)).toBe(true)
  expect(() => received.receive('a', null, 1, false)).toThrow('instead of record 2')
  expect(received.receive('a', null, 1, true)).toBe(false)
  received.mustEqual(sent)
  received.receive('a', Uint8Array.of(2), sent.add('a', Uint8Array.of(1)), false)
  expect(() => received.mustEqual(sent)).toThrow('values that differ')
})
