import { describe, expect, it } from 'vitest'
import { OffsetMap, type OffsetMapSize } from '../../../../../src/broker/log/cleaner/offset-map.ts'

function mapOf(size: Partial<OffsetMapSize> = {}): OffsetMap {
  let word = 0
  return new OffsetMap(
    { u32: () => Math.imul(++word, 0x9e3779b9) >>> 0 },
    { bytesMax: 24_000, loadFactor: 0.9, keysMax: 1e9, ...size },
  )
}

const keyOf = (index: number): Uint8Array => Buffer.from(`key ${index}`)
const put = (map: OffsetMap, index: number, offset: number): void =>
  map.put(keyOf(index), 0, keyOf(index).length, offset)
const get = (map: OffsetMap, index: number): number => map.get(keyOf(index), 0, keyOf(index).length)

describe('the map of offsets by key', () => {
  it('has the last offset of each key, and none for other keys', () => {
    const map = mapOf()
    for (let index = 0; index < 500; index++) put(map, index % 300, index)
    expect(map.size).toBe(300)
    for (let index = 0; index < 300; index++) expect(get(map, index)).toBe(index < 200 ? index + 300 : index)
    expect(get(map, 300)).toBe(-1)
  })

  it('holds as many keys as its memory and load factor allow, and reports a missing key when full', () => {
    const map = mapOf()
    let count = 0
    while (!map.isFull) put(map, count++, count)
    expect([count, get(map, count)]).toEqual([900, -1])
  })

  it.each([
    [{ bytesMax: 48 }, 1],
    [{ bytesMax: 240, loadFactor: 0 }, 1],
    [{ bytesMax: 240, loadFactor: 7 }, 9],
    [{ keysMax: 5 }, 5],
    [{ keysMax: 0 }, 0],
  ])('with %o has room for %i', (size, room) => {
    const map = mapOf(size)
    let count = 0
    while (!map.isFull && count < 20) put(map, count++, 0)
    expect(count).toBeGreaterThanOrEqual(room)
    expect(get(map, count)).toBe(-1)
  })
})

it('a map with unlimited memory and a load factor of 0 allocates only what its one key needs', () => {
  const map = mapOf({ bytesMax: Number.MAX_SAFE_INTEGER, loadFactor: 0 })
  put(map, 0, 7)
  expect([get(map, 0), map.isFull]).toEqual([7, true])
})
