import { describe, expect, it } from 'vitest'
import { compressPortably } from '../../../src/compression/portable-codecs.ts'
import { nativeCodecs } from '../../../src/real/codecs.ts'

const lines = new TextEncoder().encode(
  Array.from({ length: 6000 }, (_, line) => `{"user":${(line * 7919) % 1009},"at":${line * 137}}`).join('\n'),
)

const decompress = (plain: Uint8Array, limit: number, isBorrowed: boolean) =>
  nativeCodecs.decompress('lz4', compressPortably('lz4', plain), limit, isBorrowed) as Uint8Array

describe('the decompressor of LZ4', () => {
  it('lends results of any size within the limit, and does not overwrite those that it gave away', () => {
    const kept = decompress(lines, lines.length, false)
    const many = Buffer.concat(Array(20).fill(lines))
    for (const plain of [many.subarray(1, 200), many.subarray(2, 9000), many.subarray(3, 200_000), many]) {
      expect(Buffer.compare(decompress(plain, plain.length, true), plain)).toBe(0)
      expect(decompress(plain, plain.length - 1, true)).toMatchObject({ code: 'TOO_LARGE' })
    }
    expect(Buffer.compare(kept, lines)).toBe(0)
  })

  it('decodes literals and matches of every length and distance, anywhere in a block', () => {
    let state = 1
    const noise = (count: number) =>
      Uint8Array.from({ length: count }, () => {
        state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0
        return state >>> 24
      })
    for (const distance of [1, 2, 3, 4, 5, 7, 8, 9, 17]) {
      const runs = Array.from({ length: 300 }, (_, length) => [
        noise(length),
        Buffer.alloc(length + 20, noise(distance)),
      ])
      const plain = Buffer.concat(runs.flat())
      for (const isBorrowed of [true, false]) {
        expect(Buffer.compare(decompress(plain, plain.length, isBorrowed), plain)).toBe(0)
      }
    }
  })
})
