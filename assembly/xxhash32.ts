/** xxHash, 32 bits, with seed 0: the checksum of LZ4 frames. Source: Cyan4973/xxHash, `doc/xxhash_spec.md`. */

const PRIME1: u32 = 0x9e3779b1
const PRIME2: u32 = 0x85ebca77
const PRIME3: u32 = 0xc2b2ae3d
const PRIME4: u32 = 0x27d4eb2f
const PRIME5: u32 = 0x165667b1

export function xxhash32(start: usize, end: usize): u32 {
  let at = start
  let hash = PRIME5
  if (end - start >= 16) {
    let a = PRIME1 + PRIME2
    let b = PRIME2
    let c: u32 = 0
    let d: u32 = 0 - PRIME1
    for (; at + 16 <= end; at += 16) {
      a = round(a, load<u32>(at))
      b = round(b, load<u32>(at, 4))
      c = round(c, load<u32>(at, 8))
      d = round(d, load<u32>(at, 12))
    }
    hash = rotl(a, 1) + rotl(b, 7) + rotl(c, 12) + rotl(d, 18)
  }
  hash += <u32>(end - start)
  for (; at + 4 <= end; at += 4) hash = rotl(hash + load<u32>(at) * PRIME3, 17) * PRIME4
  for (; at < end; at++) hash = rotl(hash + <u32>load<u8>(at) * PRIME5, 11) * PRIME1
  hash = (hash ^ (hash >> 15)) * PRIME2
  hash = (hash ^ (hash >> 13)) * PRIME3
  return hash ^ (hash >> 16)
}

@inline
function round(lane: u32, word: u32): u32 {
  return rotl(lane + word * PRIME2, 13) * PRIME1
}
