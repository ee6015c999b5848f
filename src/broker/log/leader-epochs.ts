/**
 * The start offset of each leader epoch in a log, which truncation and fencing rely on (KIP-101, KIP-279).
 *
 * Both epochs and start offsets strictly increase. The last epoch may have no records yet, because a leader adds its
 * epoch before it serves requests. This in-memory cache is authoritative. Flushes write it to
 * `leader-epoch-checkpoint`, and recovery completes it from the batches. Source: Kafka's `LeaderEpochFileCache`.
 */

import { assert } from '../../world/assert.ts'
import { countWhile } from '../../world/binary-search.ts'
import type { EpochEntry } from './checkpoint-text.ts'

/** The epoch of the record at `offset`, or −1 if the entries do not say. */
export function epochIn(entries: readonly EpochEntry[], offset: number): number {
  return entries[countWhile(entries, ({ startOffset }) => startOffset <= offset) - 1]?.epoch ?? -1
}

export class LeaderEpochs {
  #entries: EpochEntry[] = []

  constructor(entries: readonly EpochEntry[] = []) {
    for (const { epoch, startOffset } of entries) this.assign(epoch, startOffset)
  }

  /** After a truncation it is another array, so a reader can keep it for the bytes that it has asked for. */
  get entries(): readonly EpochEntry[] {
    return this.#entries
  }

  get latest(): number | undefined {
    return this.#entries.at(-1)?.epoch
  }

  /**
   * Records that `epoch` begins at `offset` or has a batch there, and returns whether anything changed. Conflicting
   * entries are removed: those at or above `offset` had no records, and those of this or a higher epoch belong to a log
   * that this replica no longer follows.
   */
  assign(epoch: number, offset: number): boolean {
    const latest = this.#entries.at(-1)
    if (epoch < 0 || (latest?.epoch === epoch && latest.startOffset <= offset)) return false
    const agreeing = this.#entries.findLastIndex((entry) => entry.epoch < epoch && entry.startOffset < offset)
    this.#entries.length = agreeing + 1
    this.#entries.push({ epoch, startOffset: offset })
    return true
  }

  /** The epoch of the record at `offset`, or −1 if it is unknown. */
  epochAt(offset: number): number {
    return epochIn(this.#entries, offset)
  }

  /**
   * Returns the largest known epoch that is not above `epoch`, and its end offset. Returns undefined if `epoch` is
   * above all known epochs.
   */
  endOf(epoch: number, logEndOffset: number): { readonly epoch: number; readonly endOffset: number } | undefined {
    const latest = this.latest
    if (latest === undefined || epoch > latest) return undefined
    if (epoch === latest) return { epoch, endOffset: logEndOffset }
    const higher = this.#entries.findIndex((entry) => entry.epoch > epoch)
    const floor = this.#entries[higher - 1]
    return { epoch: floor?.epoch ?? epoch, endOffset: this.#entries[higher]!.startOffset }
  }

  /** Removes the epochs that start at or above `endOffset`, and returns whether there were any. */
  truncateFromEnd(endOffset: number): boolean {
    const before = this.#entries.length
    this.#entries = this.#entries.filter((entry) => entry.startOffset < endOffset)
    return this.#entries.length !== before
  }

  /**
   * Removes the epochs that ended before `startOffset`, and moves the first one's start there. Returns whether anything
   * changed.
   */
  truncateFromStart(startOffset: number): boolean {
    const covering = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset)
    if (covering < 0 || (covering === 0 && this.#entries[0]!.startOffset === startOffset)) return false
    const first = { epoch: this.#entries[covering]!.epoch, startOffset }
    this.#entries = [first, ...this.#entries.slice(covering + 1)]
    return true
  }

  /** Asserts that the entries ascend and fit a log with these offsets. */
  check(startOffset: number, endOffset: number): void {
    let previous = { epoch: -1, startOffset: startOffset - 1 }
    for (const entry of this.#entries) {
      assert(entry.epoch > previous.epoch, 'leader epochs ascend')
      assert(entry.startOffset > previous.startOffset, 'the start offsets of leader epochs ascend from the log start')
      previous = entry
    }
    assert(previous.startOffset <= endOffset, 'no leader epoch starts after the log end')
  }
}
