/**
 * Zigzag varints of up to three bytes, for hot loops. The value and the size are packed into one small integer, so
 * nothing is allocated. There are no bounds checks: a byte past the end of the array reads as 0.
 */

/** The result for a varint of more than three bytes. Its value is below that of any short varint. */
export const TOO_LONG = -0x80_0000

/** The varint at `at`, for `numberOf` and `sizeOf`. */
export function shortVarint(bytes: Uint8Array, at: number): number {
  let zigzag = bytes[at]!
  let size = 1
  if (zigzag >= 0x80) {
    zigzag = (zigzag & 0x7f) | (bytes[at + size++]! << 7)
    if (zigzag >= 0x4000) zigzag = (zigzag & 0x3fff) | (bytes[at + size++]! << 14)
    if (zigzag >= 0x20_0000) return TOO_LONG
  }
  return (((zigzag >> 1) ^ -(zigzag & 1)) << 2) | size
}

/** From -2^20 to 2^20 - 1. */
export const numberOf = (varint: number): number => varint >> 2

/** In bytes. */
export const sizeOf = (varint: number): number => varint & 3
