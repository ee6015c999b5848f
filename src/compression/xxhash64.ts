/**
 * xxHash, 64 bits, with seed 0: the checksum of zstd frames.
 *
 * The main loop computes with halves of 32 bits, because `bigint` is too slow for it. Source: Cyan4973/xxHash,
 * `doc/xxhash_spec.md`.
 */

import type { Steps } from '../world/steps.ts'
import { STEP_BYTES } from './output.ts'

const PRIME1 = 0x9e37_79b1_85eb_ca87n
const PRIME2 = 0xc2b2_ae3d_27d4_eb4fn
const PRIME3 = 0x1656_67b1_9e37_79f9n
const PRIME4 = 0x85eb_ca77_c2b2_ae63n
const PRIME5 = 0x27d4_eb2f_1656_67c5n
const PRIME1_LOW = 0x85eb_ca87 | 0
const PRIME1_HIGH = 0x9e37_79b1 | 0
const PRIME2_LOW = 0x27d4_eb4f | 0
const PRIME2_HIGH = 0xc2b2_ae3d | 0
const STRIPE_BYTES = 32

/** The lower 32 bits of the hash of bytes `[start, end)`, unsigned. zstd stores only those. */
export function* xxhash64(bytes: Uint8Array, start: number, end: number): Steps<number> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const stripesEnd = end - ((end - start) % STRIPE_BYTES)
  const lanes = new DataView(new ArrayBuffer(STRIPE_BYTES))
  for (const [index, seed] of [PRIME1 + PRIME2, PRIME2, 0n, -PRIME1].entries())
    lanes.setBigUint64(8 * index, seed, true)
  for (let at = start; at < stripesEnd; at += STEP_BYTES) {
    addStripes(lanes, view, at, Math.min(stripesEnd, at + STEP_BYTES))
    yield
  }
  let hash = (stripesEnd > start ? merged(lanes) : PRIME5) + BigInt(end - start)
  let at = stripesEnd
  for (; at + 8 <= end; at += 8) hash = rotate(hash ^ round(view.getBigUint64(at, true)), 27n) * PRIME1 + PRIME4
  for (; at + 4 <= end; at += 4)
    hash = rotate(hash ^ (BigInt(view.getUint32(at, true)) * PRIME1), 23n) * PRIME2 + PRIME3
  for (; at < end; at++) hash = rotate(hash ^ (BigInt(bytes[at]!) * PRIME5), 11n) * PRIME1
  hash = folded(folded(folded(hash, 33n) * PRIME2, 29n) * PRIME3, 32n)
  return Number(BigInt.asUintN(32, hash))
}

/** For each word: `lane = rotate(lane + word * PRIME2, 31) * PRIME1`. */
function addStripes(lanes: DataView, words: DataView, start: number, end: number): void {
  for (let lane = 0; lane < STRIPE_BYTES; lane += 8) {
    let low = lanes.getInt32(lane, true)
    let high = lanes.getInt32(lane + 4, true)
    for (let at = start + lane; at < end; at += STRIPE_BYTES) {
      const word = words.getInt32(at, true)
      const product = Math.imul(word, PRIME2_LOW)
      const sumLow = (low + product) | 0
      const carry = ((low & product) | ((low | product) & ~sumLow)) >>> 31
      const sumHigh = (high + carry + upperProduct(word, words.getInt32(at + 4, true), PRIME2_LOW, PRIME2_HIGH)) | 0
      const turnedLow = (sumLow << 31) | (sumHigh >>> 1)
      low = Math.imul(turnedLow, PRIME1_LOW)
      high = upperProduct(turnedLow, (sumHigh << 31) | (sumLow >>> 1), PRIME1_LOW, PRIME1_HIGH)
    }
    lanes.setInt32(lane, low, true)
    lanes.setInt32(lane + 4, high, true)
  }
}

/** Bits 32 to 63 of the product of two numbers of 64 bits. */
function upperProduct(aLow: number, aHigh: number, bLow: number, bHigh: number): number {
  const first = (Math.imul(aLow >>> 16, bLow & 0xffff) + (Math.imul(aLow & 0xffff, bLow & 0xffff) >>> 16)) | 0
  const second = (Math.imul(aLow & 0xffff, bLow >>> 16) + (first & 0xffff)) | 0
  const ofLows = Math.imul(aLow >>> 16, bLow >>> 16) + (first >>> 16) + (second >>> 16)
  return (ofLows + Math.imul(aLow, bHigh) + Math.imul(aHigh, bLow)) | 0
}

function merged(lanes: DataView): bigint {
  const values = [0, 8, 16, 24].map((at) => lanes.getBigUint64(at, true))
  const sum = [1n, 7n, 12n, 18n].reduce((total, bits, index) => total + rotate(values[index]!, bits), 0n)
  return values.reduce((hash, value) => (hash ^ round(value)) * PRIME1 + PRIME4, sum)
}

function round(word: bigint): bigint {
  return rotate(word * PRIME2, 31n) * PRIME1
}

function rotate(value: bigint, bits: bigint): bigint {
  const exact = BigInt.asUintN(64, value)
  return BigInt.asUintN(64, exact << bits) | (exact >> (64n - bits))
}

function folded(value: bigint, bits: bigint): bigint {
  const exact = BigInt.asUintN(64, value)
  return exact ^ (exact >> bits)
}
