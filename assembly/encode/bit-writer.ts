/** Writes one bit stream at a time, lowest bit first. It may overwrite eight bytes after its end. */

let to: usize = 0
/** The bits of the byte at `to`. */
let pending: u64 = 0
let pendingCount: u32 = 0

export function beginBits(start: usize): void {
  to = start
  pending = 0
  pendingCount = 0
}

/** Writes `value`, which has at most `count` bits, up to 56. */
@inline
export function putBits(value: u64, count: u32): void {
  const bits = pending | (value << pendingCount)
  const total = pendingCount + count
  store<u64>(to, bits)
  to += total >> 3
  pending = bits >> (total & ~7)
  pendingCount = total & 7
}

/** Returns the end of the stream. */
export function endBits(): usize {
  return to + <usize>(pendingCount > 0)
}

/** Writes the marker of a stream that is read backwards, and returns its end. */
export function endBackwardBits(): usize {
  putBits(1, 1)
  return endBits()
}
