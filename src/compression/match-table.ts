/**
 * The hash table of the LZ4, snappy, DEFLATE and zstd match finders: the last input position for each slot.
 *
 * It behaves like an array of `2^14` positions. A short input uses few slots, and allocating 64 KiB would take longer
 * than compressing it, so short inputs use a small table with linear probing.
 */

const SLOT_BITS = 14
/** The largest input that counts as short. A table of twice its size has room for all its positions. */
const SHORT_BYTES_MAX = 4096
const SHORT_POSITION_BITS = 13
const SHORT_POSITION_MASK = (1 << SHORT_POSITION_BITS) - 1
const SHORT_CELLS_MIN = 64

/** The table for one input, with positions `[0, inputBytes)`. */
export class MatchTable {
  /**
   * Position + 1, indexed by slot. For a short input, `slot << 13 | position + 1`, indexed by part of the slot. Zero
   * means empty.
   */
  readonly #cells: Int32Array
  readonly #isShort: boolean

  constructor(inputBytes: number) {
    this.#isShort = inputBytes <= SHORT_BYTES_MAX
    const doubled = Math.max(SHORT_CELLS_MIN, 2 * inputBytes)
    this.#cells = new Int32Array(this.#isShort ? 1 << (32 - Math.clz32(doubled - 1)) : 1 << SLOT_BITS)
  }

  /** The slot for a hash whose upper bits are the best mixed. */
  static slotOf(hash: number): number {
    return hash >>> (32 - SLOT_BITS)
  }

  /** Stores the position in the slot, and returns the previous one or -1. */
  exchange(slot: number, position: number): number {
    const cells = this.#cells
    if (!this.#isShort) {
      const last = cells[slot]! - 1
      cells[slot] = position + 1
      return last
    }
    const mask = cells.length - 1
    let at = slot & mask
    for (let cell = cells[at]!; cell !== 0; cell = cells[at]!) {
      if (cell >>> SHORT_POSITION_BITS === slot) {
        cells[at] = (slot << SHORT_POSITION_BITS) | (position + 1)
        return (cell & SHORT_POSITION_MASK) - 1
      }
      at = (at + 1) & mask
    }
    cells[at] = (slot << SHORT_POSITION_BITS) | (position + 1)
    return -1
  }
}
