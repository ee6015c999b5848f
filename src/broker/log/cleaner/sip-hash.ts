/**
 * SipHash-2-4 with a 128-bit output. Collisions cannot be found without knowing the hash key.
 *
 * That matters because clients choose record keys, and a collision would lose a record. The arithmetic uses 32-bit
 * halves, because JavaScript has no fast 64-bit integer. Source: Aumasson, Bernstein, "SipHash: a fast short-input
 * PRF", and its reference code.
 */

/** Four words of 32 bits, little-endian. */
export type Hash128 = Int32Array

/** Rounds for each word of the input, and for each half of the output. */
const INPUT_ROUNDS = 2
const OUTPUT_ROUNDS = 4

/** Writes the hash of `bytes[start, end)` to `into`. The key has four words. */
export function sipHash(key: Hash128, bytes: Uint8Array, start: number, end: number, into: Hash128): void {
  let v0l = key[0]! ^ 0x70736575
  let v0h = key[1]! ^ 0x736f6d65
  let v1l = key[2]! ^ 0x6e646f6d ^ 0xee
  let v1h = key[3]! ^ 0x646f7261
  let v2l = key[0]! ^ 0x6e657261
  let v2h = key[1]! ^ 0x6c796765
  let v3l = key[2]! ^ 0x79746573
  let v3h = key[3]! ^ 0x74656462
  const words = (end - start) >>> 3
  // The whole words are followed by one with the remaining bytes and the length, and by two iterations that produce the
  // output.
  for (let turn = 0; turn < words + 3; turn++) {
    let low = 0
    let high = 0
    const at = start + 8 * turn
    if (turn < words) {
      low = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
      high = bytes[at + 4]! | (bytes[at + 5]! << 8) | (bytes[at + 6]! << 16) | (bytes[at + 7]! << 24)
    } else if (turn === words) {
      for (let index = at; index < end; index++) {
        const byte = bytes[index]! << (8 * ((index - at) & 3))
        if (index - at < 4) low |= byte
        else high |= byte
      }
      high |= (end - start) << 24
    } else if (turn === words + 1) v2l ^= 0xee
    else v1l ^= 0xdd
    v3l ^= low
    v3h ^= high
    // The carry of the lower halves is computed within 32 bits, because a 33-bit sum would leave the engine's fast
    // integers.
    for (let rounds = turn > words ? OUTPUT_ROUNDS : INPUT_ROUNDS; rounds > 0; rounds--) {
      let sum = (v0l + v1l) | 0
      v0h = (v0h + v1h + (((v0l & v1l) | ((v0l | v1l) & ~sum)) >>> 31)) | 0
      v0l = sum
      let turned = ((v1l << 13) | (v1h >>> 19)) ^ v0l
      v1h = ((v1h << 13) | (v1l >>> 19)) ^ v0h
      v1l = turned
      sum = (v2l + v3l) | 0
      v2h = (v2h + v3h + (((v2l & v3l) | ((v2l | v3l) & ~sum)) >>> 31)) | 0
      v2l = sum
      turned = ((v3l << 16) | (v3h >>> 16)) ^ v2l
      v3h = ((v3h << 16) | (v3l >>> 16)) ^ v2h
      v3l = turned
      // Rotating v0 by 32 bits swaps its halves.
      sum = (v0h + v3l) | 0
      v0h = (v0l + v3h + (((v0h & v3l) | ((v0h | v3l) & ~sum)) >>> 31)) | 0
      v0l = sum
      turned = ((v3l << 21) | (v3h >>> 11)) ^ v0l
      v3h = ((v3h << 21) | (v3l >>> 11)) ^ v0h
      v3l = turned
      sum = (v2l + v1l) | 0
      v2h = (v2h + v1h + (((v2l & v1l) | ((v2l | v1l) & ~sum)) >>> 31)) | 0
      v2l = sum
      turned = ((v1l << 17) | (v1h >>> 15)) ^ v2l
      v1h = ((v1h << 17) | (v1l >>> 15)) ^ v2h
      v1l = turned
      turned = v2l
      v2l = v2h
      v2h = turned
    }
    v0l ^= low
    v0h ^= high
    if (turn <= words) continue
    const half = 2 * (turn - words - 1)
    into[half] = v0l ^ v1l ^ v2l ^ v3l
    into[half + 1] = v0h ^ v1h ^ v2h ^ v3h
  }
}
