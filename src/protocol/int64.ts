/** Signed 64-bit integers as numbers. */

/** Joins two signed 32-bit halves. The result is rounded if it is beyond the safe integers. */
export function joinInt64(upper: number, lower: number): number {
  // Most values fit in the lower half. Engines keep that unboxed, but would allocate the result of the multiplication.
  return upper === lower >> 31 ? lower : upper * 0x1_0000_0000 + (lower >>> 0)
}
