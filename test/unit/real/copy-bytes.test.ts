import { expect, it } from 'vitest'
import { copyBytes } from '../../../src/real/copy-bytes.ts'

const memories = { private: ArrayBuffer, shared: SharedArrayBuffer } as const

it.each([
  ['private', 'shared'],
  ['shared', 'private'],
  ['private', 'private'],
] as const)('a copy from %s to %s memory changes exactly its range', (from, to) => {
  for (const length of [0, 10, 3000]) {
    const bytes = new Uint8Array<ArrayBufferLike>(new memories[from](4000), 3, length)
    for (let index = 0; index < length; index++) bytes[index] = 1 + (index % 251)
    const into = new Uint8Array<ArrayBufferLike>(new memories[to](4000), 5, 3500)
    copyBytes(bytes, into, 7)
    const expected = new Uint8Array(4000)
    expected.set(bytes, 12)
    expect(Buffer.compare(new Uint8Array(into.buffer), expected)).toBe(0)
  }
})
