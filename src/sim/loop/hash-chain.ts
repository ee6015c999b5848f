/**
 * Checkpoints of an event-hash chain, and the comparison of two chains. A checkpoint is stored every `interval` events.
 * When there are too many, every second one is dropped and the interval doubles, which bounds the memory. If two runs
 * diverge, the first differing checkpoint bounds the first differing event.
 */

import { assert } from '../../world/assert.ts'

/** A chain as JSON-compatible data. */
export interface HashChain {
  /** Events in the chain. */
  readonly events: number
  /** State after the last event, 16 hexadecimal digits. */
  readonly digest: string
  /** Events between two checkpoints: a power of two. */
  readonly interval: number
  /** States after `interval`, `2 * interval`, … events, two 32-bit words each. */
  readonly checkpoints: readonly number[]
}

/** The first event at which two runs differ is in `[from, to)`, counted from 0. */
export interface DifferenceInterval {
  readonly from: number
  readonly to: number
}

const INITIAL_INTERVAL = 256
const CHECKPOINTS_MAX = 4096

/** The checkpoints of a growing chain. */
export class Checkpoints {
  #interval = INITIAL_INTERVAL
  #words: number[] = []

  /** True if a checkpoint is due after this many events. */
  due(events: number): boolean {
    return (events & (this.#interval - 1)) === 0
  }

  /** Stores a checkpoint. */
  add(a: number, b: number): void {
    this.#words.push(a >>> 0, b >>> 0)
    if (this.#words.length === 2 * CHECKPOINTS_MAX) {
      this.#words = everySecond(this.#words)
      this.#interval *= 2
    }
  }

  /** A copy of the checkpoints. */
  kept(): Pick<HashChain, 'interval' | 'checkpoints'> {
    return { interval: this.#interval, checkpoints: [...this.#words] }
  }
}

/**
 * Returns the interval in which two runs diverge, or undefined if they are identical. To find the exact event, run both
 * again and record the interval with `EventHash.recordRange`.
 */
export function firstDifference(left: HashChain, right: HashChain): DifferenceInterval | undefined {
  if (left.events === right.events && left.digest === right.digest) return undefined
  const interval = Math.max(left.interval, right.interval)
  const leftWords = atInterval(left, interval)
  const rightWords = atInterval(right, interval)
  const common = Math.min(leftWords.length, rightWords.length)
  let equal = 0
  while (equal < common && leftWords[equal] === rightWords[equal]) equal++
  const from = (equal >>> 1) * interval
  // If all common checkpoints match, the runs differ at the end of the shorter one at the latest.
  return { from, to: equal < common ? from + interval : Math.min(left.events, right.events) + 1 }
}

function atInterval(chain: HashChain, interval: number): readonly number[] {
  let words = chain.checkpoints
  for (let present = chain.interval; present < interval; present *= 2) words = everySecond(words)
  assert(words.length % 2 === 0, 'a checkpoint has two words')
  return words
}

function everySecond(words: readonly number[]): number[] {
  const kept: number[] = []
  for (let index = 2; index + 1 < words.length; index += 4) kept.push(words[index]!, words[index + 1]!)
  return kept
}
