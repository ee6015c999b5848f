/** Results, and copies of 16 bytes at a time. A copy may read and write up to 32 bytes beyond its range. */

/** The input is invalid, or uses a feature that only the portable decoder has. */
export const DECLINED: usize = 0
/** The output does not fit. */
export const FULL: usize = 1
/** See `pause.ts`. */
export const PAUSED: usize = 2

/** For each distance below 16, the indexes that repeat that many bytes across a vector. */
const PATTERNS = memory.data(256, 16)
for (let index: usize = 16; index < 256; index++) store<u8>(PATTERNS + index, (index & 15) % (index >> 4))

/** Whether a decoder's result is `DECLINED`, `FULL` or `PAUSED`. */
@inline
export function hasStopped(result: usize): bool {
  return result <= PAUSED
}

/** Copies `count` bytes from a range that is at least 16 bytes away. */
@inline
export function copy(to: usize, from: usize, count: usize): void {
  v128.store(to, v128.load(from))
  v128.store(to, v128.load(from, 16), 16)
  for (let done: usize = 32; done < count; done += 16) v128.store(to + done, v128.load(from + done))
}

/** Copies `count` bytes from `distance` before `to`, at least 1. If the ranges overlap, the pattern repeats. */
@inline
export function repeat(to: usize, distance: usize, count: usize): void {
  if (distance >= 16) copy(to, to - distance, count)
  else {
    const pattern = i8x16.swizzle(v128.load(to - distance), v128.load(PATTERNS + (distance << 4)))
    const step: usize = 16 - (16 % distance)
    for (let done: usize = 0; done < count; done += step) v128.store(to + done, pattern)
  }
}
