/**
 * Records how to undo the changes that each record of the metadata log has caused.
 *
 * The active controller applies a record as soon as it has appended it, before it is committed. Each change registers
 * its undo action here, under the offset of the record. `commitTo` discards the actions of committed records, and
 * `revertTo` runs those of uncommitted ones. One log serves any number of maps, so the cost of a commit depends only on
 * the changes that it commits. Memory is proportional to the uncommitted changes.
 */

import { assert } from '../../world/assert.ts'

interface Change {
  readonly offset: number
  readonly undo: () => void
}

export class UndoLog {
  #changes: Change[] = []
  /** Changes before this index are committed; they are dropped in bulk so that commits stay cheap. */
  #committed = 0
  #offset = -1
  #isReverting = false

  /** Whether there is no change that could still be reverted. */
  get isEmpty(): boolean {
    return this.#committed === this.#changes.length
  }

  /** Assigns the following changes to the record at `offset`. Offsets must not decrease. */
  begin(offset: number): void {
    const newest = this.#changes.at(-1)
    assert(newest === undefined || newest.offset <= offset, 'records are applied in the order of their offsets')
    this.#offset = offset
  }

  /** Registers a change. `undo` must reverse it through the same methods, which register the reversal too. */
  note(undo: () => void): void {
    if (!this.#isReverting) this.#changes.push({ offset: this.#offset, undo })
  }

  /** Makes the changes up to and including `offset` permanent. */
  commitTo(offset: number): void {
    const changes = this.#changes
    while (this.#committed < changes.length && changes[this.#committed]!.offset <= offset) this.#committed++
    if (this.#committed > 64 && this.#committed * 2 > changes.length) {
      this.#changes = changes.slice(this.#committed)
      this.#committed = 0
    }
  }

  /** Reverts every change above `offset`, newest first. */
  revertTo(offset: number): void {
    this.#isReverting = true
    while (this.#changes.length > this.#committed && this.#changes.at(-1)!.offset > offset) this.#changes.pop()!.undo()
    this.#isReverting = false
    const newest = this.#changes.at(-1)
    assert(newest === undefined || newest.offset <= offset, 'a committed change is never reverted')
  }

  /**
   * Undoes every change at or above offset `from`, as part of the current record. Unlike `revertTo`, this is itself a
   * change that can be reverted. Nothing at or above `from` may be committed.
   */
  undoFrom(from: number): void {
    for (let index = this.#changes.length - 1; index >= this.#committed; index--) {
      const { offset, undo } = this.#changes[index]!
      if (offset < from) return
      undo()
    }
  }
}
