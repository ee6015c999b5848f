/**
 * Finds the matches of a block, for all three encoders. It takes the first match that a hash table suggests.
 *
 * ```
 * sequence: [literals u32][match length u32][distance u32]
 * ```
 */

export const SEQUENCE_BYTES: usize = 12
/** Room for a block of 128 KiB with matches of four bytes. */
export const SEQUENCES = memory.data(32768 * 12, 4)
export let sequencesEnd: usize = 0

/** The latest address for each hash of five bytes, and of eight. */
const SHORT_TABLE = memory.data(4 << 16, 4)
const LONG_TABLE = memory.data(4 << 16, 4)
let hashShift: u64 = 0

/** LZ4 requires that the last five bytes are literals, and that no match starts in the last twelve. */
const LAST_LITERALS: usize = 5
const MATCH_MARGIN: usize = 12

@inline
export function literalsOf(sequence: usize): u32 {
  return load<u32>(sequence)
}

@inline
export function lengthOf(sequence: usize): u32 {
  return load<u32>(sequence, 4)
}

@inline
export function distanceOf(sequence: usize): u32 {
  return load<u32>(sequence, 8)
}

/** Empties the tables, and sizes them for an input. */
export function resetMatches(inputBytes: usize, hashBitsMax: u32): void {
  const bits = min<u32>(32 - clz(<u32>inputBytes | 255), hashBitsMax)
  hashShift = 64 - bits
  memory.fill(SHORT_TABLE, 0, 4 << bits)
  memory.fill(LONG_TABLE, 0, 4 << bits)
}

/**
 * Fills `SEQUENCES` for the block `[start, end)`, and returns the start of the literals after the last match. No match
 * begins before `oldest`. With `prefersLong`, it looks for a match of eight bytes first, which is slower and saves more.
 */
@inline
export function findMatches(start: usize, end: usize, oldest: usize, prefersLong: bool): usize {
  const shift = hashShift
  let sequence = SEQUENCES
  let literal = start
  let at = start
  while (at + MATCH_MARGIN < end) {
    let match = exchange(shortSlot(at, shift), at)
    if (prefersLong) {
      const long = exchange(longSlot(at, shift), at)
      if (long >= oldest && load<u64>(long) == load<u64>(at)) match = long
    }
    if (match < oldest || load<u32>(match) != load<u32>(at)) {
      // Data without matches is skipped ever faster. With `prefersLong` the step is bounded and depends on the data, so that
      // a repetition of such data soon visits the same positions, and is found.
      const step = (at - literal) >> 6
      at += 1 + (prefersLong && step > 15 ? <usize>(load<u8>(at) & 31) : step)
      continue
    }
    const distance = at - match
    const matchEnd = endOfMatch(at + 4, distance, end - LAST_LITERALS)
    while (at > literal && at - distance > oldest && load<u8>(at - 1) == load<u8>(at - 1 - distance)) at--
    store<u32>(sequence, at - literal)
    store<u32>(sequence, matchEnd - at, 4)
    store<u32>(sequence, distance, 8)
    sequence += SEQUENCE_BYTES
    at = literal = matchEnd
    // Hashes must not depend on bytes after the input.
    if (at + MATCH_MARGIN >= end) break
    store<u32>(shortSlot(at - 2, shift), at - 2)
    if (prefersLong) store<u32>(longSlot(at - 2, shift), at - 2)
  }
  sequencesEnd = sequence
  return literal
}

@inline
function shortSlot(at: usize, shift: u64): usize {
  return SHORT_TABLE + (<usize>(((load<u64>(at) << 24) * 0x9e3779b185ebca87) >> shift) << 2)
}

@inline
function longSlot(at: usize, shift: u64): usize {
  return LONG_TABLE + (<usize>((load<u64>(at) * 0x9e3779b185ebca87) >> shift) << 2)
}

@inline
function exchange(slot: usize, at: usize): usize {
  const before: usize = load<u32>(slot)
  store<u32>(slot, at)
  return before
}

/** The first position from `start` on that differs from the one `distance` before it, or `end`. */
@inline
function endOfMatch(start: usize, distance: usize, end: usize): usize {
  let at = start
  let equal: usize = 16
  while (equal == 16 && at < end) {
    equal = ctz(~i8x16.bitmask(i8x16.eq(v128.load(at), v128.load(at - distance))))
    at += equal
  }
  return min(at, end)
}
