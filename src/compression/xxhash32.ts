/**
 * xxHash, 32 bits: the checksum of LZ4 frames.
 *
 * Source: Cyan4973/xxHash, `doc/xxhash_spec.md`. Seed 0, the only one LZ4 uses.
 */

import { finished, type Steps } from '../world/steps.ts'
import { STEP_BYTES } from './output.ts'

const PRIME1 = 0x9e37_79b1 | 0
const PRIME2 = 0x85eb_ca77 | 0
const PRIME3 = 0xc2b2_ae3d | 0
const PRIME4 = 0x27d4_eb2f | 0
const PRIME5 = 0x1656_67b1 | 0
const STRIPE_BYTES = 16

/** The hash of bytes `[start, end)`, as an unsigned 32-bit integer. */
export function xxhash32(bytes: Uint8Array, start: number, end: number): number {
  return finished(xxhash32InSteps(bytes, start, end))
}

/** `xxhash32` for long input. */
export function* xxhash32InSteps(bytes: Uint8Array, start: number, end: number): Steps<number> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  let at = end - ((end - start) % STRIPE_BYTES)
  let hash = PRIME5
  if (at > start) {
    const lanes = Int32Array.of(PRIME1 + PRIME2, PRIME2, 0, -PRIME1)
    for (let from = start; from < at; from += STEP_BYTES) {
      addStripes(lanes, view, from, Math.min(at, from + STEP_BYTES))
      yield
    }
    hash = (rotate(lanes[0]!, 1) + rotate(lanes[1]!, 7) + rotate(lanes[2]!, 12) + rotate(lanes[3]!, 18)) | 0
  }
  hash = (hash + (end - start)) | 0
  for (; at + 4 <= end; at += 4) {
    hash = Math.imul(rotate((hash + Math.imul(view.getInt32(at, true), PRIME3)) | 0, 17), PRIME4)
  }
  for (; at < end; at++) hash = Math.imul(rotate((hash + Math.imul(bytes[at]!, PRIME5)) | 0, 11), PRIME1)
  hash = Math.imul(hash ^ (hash >>> 15), PRIME2)
  hash = Math.imul(hash ^ (hash >>> 13), PRIME3)
  return (hash ^ (hash >>> 16)) >>> 0
}

function addStripes(lanes: Int32Array, words: DataView, start: number, end: number): void {
  for (let index = 0; index < lanes.length; index++) {
    let lane = lanes[index]!
    for (let at = start + 4 * index; at < end; at += STRIPE_BYTES) lane = round(lane, words.getInt32(at, true))
    lanes[index] = lane
  }
}

function round(lane: number, word: number): number {
  return Math.imul(rotate((lane + Math.imul(word, PRIME2)) | 0, 13), PRIME1)
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits))
}
