/**
 * Builds and describes the Huffman code of a zstd block's literals. `src/compression/huffman.ts` describes the format.
 */

import { DECLINED } from '../output'
import { beginBits, endBackwardBits, putBits } from './bit-writer'
import { buildCoder, describe, firstState, normalize, SHARES, transit } from './fse'

const BITS_MAX: u32 = 11
const WEIGHT_ACCURACY: u32 = 6

/** For each byte: `[code u16][length u16]`. */
export const CODES = memory.data(256 * 4, 4)
const COUNTS = memory.data(256 * 4, 4)
/** The bytes that occur, as `count << 8 | byte` in ascending order. */
const LEAVES = memory.data(256 * 4, 4)
/** The leaves and then the inner nodes: `[count u32][parent, and later the depth, u32]`. */
const NODES = memory.data(512 * 8, 4)
const WEIGHTS = memory.data(257)
const WEIGHT_COUNTS = memory.data(16 * 4, 4)
const WEIGHT_CODER = memory.data(512, 4)

/** Fills `CODES` for the bytes `[start, end)` and writes their description. Returns its end or `DECLINED`. */
export function writeHuffmanTable(start: usize, end: usize, to: usize): usize {
  const leaves = sortLeaves(start, end)
  if (leaves < 2) return DECLINED
  let bits = buildTree(leaves, 1)
  for (let countMin: u32 = max<u32>(<u32>(end - start) >> 12, 2); bits > BITS_MAX; countMin *= 2) {
    bits = buildTree(leaves, countMin)
  }
  memory.fill(WEIGHTS, 0, 257)
  let last: u32 = 0
  for (let leaf: u32 = 0; leaf < leaves; leaf++) {
    const byte: u32 = load<u8>(LEAVES + 4 * leaf)
    store<u8>(WEIGHTS + byte, bits + 1 - load<u32>(NODES + 8 * leaf, 4))
    last = max(last, byte)
  }
  for (let weight: u32 = 1, next: u32 = 0; weight <= bits; weight++) {
    for (let byte: u32 = 0; byte <= last; byte++) {
      if (<u32>load<u8>(WEIGHTS + byte) != weight) continue
      store<u32>(CODES + 4 * byte, (next >> (weight - 1)) | ((bits + 1 - weight) << 16))
      next += 1 << (weight - 1)
    }
  }
  // The last byte's weight is implied.
  store<u8>(WEIGHTS + last, 0)
  return writeWeights(to, last)
}

function sortLeaves(start: usize, end: usize): u32 {
  memory.fill(COUNTS, 0, 256 * 4)
  for (let at = start; at < end; at++) {
    const count = COUNTS + 4 * <usize>load<u8>(at)
    store<u32>(count, load<u32>(count) + 1)
  }
  let leaves: u32 = 0
  for (let byte: u32 = 0; byte < 256; byte++) {
    const leaf = (load<u32>(COUNTS + 4 * byte) << 8) | byte
    if (leaf < 256) continue
    let at = LEAVES + 4 * leaves++
    for (; at > LEAVES && load<u32>(at - 4) > leaf; at -= 4) store<u32>(at, load<u32>(at - 4))
    store<u32>(at, leaf)
  }
  return leaves
}

/** Returns the greatest depth. Raising the counts of rare bytes to `countMin` makes the tree flatter. */
function buildTree(leaves: u32, countMin: u32): u32 {
  for (let leaf: u32 = 0; leaf < leaves; leaf++) {
    store<u32>(NODES + 8 * leaf, max(load<u32>(LEAVES + 4 * leaf) >> 8, countMin))
  }
  const leavesEnd = NODES + 8 * leaves
  const root = NODES + 16 * (leaves - 1)
  for (let parent = leavesEnd, leaf = NODES, inner = leavesEnd; parent <= root; parent += 8) {
    store<u32>(parent, 0)
    for (let side = 0; side < 2; side++) {
      const isLeaf = leaf < leavesEnd && (inner == parent || load<u32>(leaf) <= load<u32>(inner))
      const child = isLeaf ? leaf : inner
      if (isLeaf) leaf += 8
      else inner += 8
      store<u32>(parent, load<u32>(parent) + load<u32>(child))
      store<u32>(child, parent, 4)
    }
  }
  store<u32>(root, 0, 4)
  let deepest: u32 = 0
  for (let node = root - 8; node >= NODES; node -= 8) {
    const depth = load<u32>(load<u32>(node, 4), 4) + 1
    store<u32>(node, depth, 4)
    deepest = max(deepest, depth)
  }
  return deepest
}

/** Writes the shorter of the two forms. */
function writeWeights(to: usize, count: u32): usize {
  const plainBytes: usize = count > 128 ? 128 : (count + 1) >> 1
  const end = compressWeights(to + 1, count)
  if (end != DECLINED && end - to - 1 < plainBytes) {
    store<u8>(to, end - to - 1)
    return end
  }
  if (count > 128) return DECLINED
  store<u8>(to, 127 + count)
  for (let pair: usize = 0; pair < plainBytes; pair++) {
    store<u8>(to + pair, (load<u8>(WEIGHTS + 2 * pair) << 4) | load<u8>(WEIGHTS + 2 * pair, 1), 1)
  }
  return to + 1 + plainBytes
}

function compressWeights(to: usize, count: u32): usize {
  memory.fill(WEIGHT_COUNTS, 0, 16 * 4)
  let used: u32 = 0
  for (let index: u32 = 0; index < count; index++) {
    const weight: u32 = load<u8>(WEIGHTS + index)
    store<u32>(WEIGHT_COUNTS + 4 * weight, load<u32>(WEIGHT_COUNTS + 4 * weight) + 1)
    used = max(used, weight + 1)
  }
  // A decoder finds the end by running out of bits, which a single weight would never use.
  if (load<u32>(WEIGHT_COUNTS + 4 * (used - 1)) == count) return DECLINED
  normalize(WEIGHT_COUNTS, used, count, WEIGHT_ACCURACY)
  buildCoder(WEIGHT_CODER, SHARES, used, WEIGHT_ACCURACY)
  beginBits(describe(to, used, WEIGHT_ACCURACY))
  let later = firstState(WEIGHT_CODER, load<u8>(WEIGHTS + count - 1))
  let earlier = firstState(WEIGHT_CODER, load<u8>(WEIGHTS + count - 2))
  for (let index = <i32>count - 3; index >= 0; index--) {
    const state = transit(WEIGHT_CODER, load<u8>(WEIGHTS + index), later)
    later = earlier
    earlier = state
  }
  putBits(later, WEIGHT_ACCURACY)
  putBits(earlier, WEIGHT_ACCURACY)
  return endBackwardBits()
}
