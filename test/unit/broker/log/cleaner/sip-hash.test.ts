import { describe, expect, it } from 'vitest'
import { sipHash } from '../../../../../src/broker/log/cleaner/sip-hash.ts'

const key = new Int32Array(Uint8Array.from({ length: 16 }, (_, index) => index).buffer)

function hashOf(bytes: Uint8Array, start = 0, end = bytes.length): string {
  const into = new Int32Array(4)
  sipHash(key, bytes, start, end, into)
  return Buffer.from(into.buffer).toString('hex')
}

describe('the hash of keys', () => {
  it.each([
    [0, 'a3817f04ba25a8e66df67214c7550293'],
    [1, 'da87c1d86b99af44347659119b22fc45'],
    [7, 'a1f1ebbed8dbc153c0b84aa61ff08239'],
    [8, '3b62a9ba6258f5610f83e264f31497b4'],
    [15, '5493e99933b0a8117e08ec0f97cfc3d9'],
    [16, '6ee2a4ca67b054bbfd3315bf85230577'],
    [63, '5150d1772f50834a503e069a973fbd7c'],
  ])('matches the reference implementation for %i bytes', (length, hash) => {
    const bytes = Uint8Array.from({ length }, (_, index) => index)
    expect(hashOf(bytes)).toBe(hash)
    expect(hashOf(Uint8Array.of(9, ...bytes, 9), 1, length + 1)).toBe(hash)
  })
})
