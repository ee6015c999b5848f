/** The finalizer of MurmurHash3 (Austin Appleby, public domain). */

/** A bijection on 32 bits in which each input bit affects all output bits. The result is unsigned. */
export function scramble(word: number): number {
  let x = word ^ (word >>> 16)
  x = Math.imul(x, 0x85ebca6b)
  x ^= x >>> 13
  x = Math.imul(x, 0xc2b2ae35)
  return (x ^ (x >>> 16)) >>> 0
}
