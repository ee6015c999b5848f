/** Bit streams. A position is a byte's address times eight, plus the index of a bit. */

/** At least 57 bits from `position` on, the first one lowest. */
@inline
export function bitsFrom(position: u32): u64 {
  return load<u64>(position >> 3) >> (position & 7)
}

/** At least 57 bits before `position`, the last one highest. zstd reads its streams backwards. */
@inline
export function bitsBefore(position: u32): u64 {
  return load<u64>((position - 57) >> 3) << (0 - position & 7)
}

/** The lowest `count` bits, 0 to 31. */
@inline
export function lowest(bits: u64, count: u32): u32 {
  return <u32>bits & ((1 << count) - 1)
}

/** The highest `count` bits, 0 to 32. */
@inline
export function highest(bits: u64, count: u32): u32 {
  return <u32>((bits >> 1) >> ~count)
}

/** The position of the marker with which a backward stream in `[start, end)` begins, or 0 if it has none. */
@inline
export function markerOf(start: usize, end: usize): u32 {
  const last: u32 = end > start ? load<u8>(end - 1) : 0
  return last == 0 ? 0 : <u32>(end << 3) + 23 - clz(last)
}
