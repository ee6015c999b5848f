/**
 * Finds where leader epochs begin, from the batches of a log in their order.
 *
 * No checksum covers a batch's epoch. So a batch does not count if its epoch is below the one before it, or if it is alone with
 * an epoch that the next batch or the metadata contradicts and that the checkpoint does not confirm.
 */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import { epochIn } from '../leader-epochs.ts'
import type { LogRules } from '../rules.ts'

/** An epoch and the offset of its first batch. */
export interface FoundEpoch extends EpochEntry {
  /** The end of the previous batch. This epoch, and epochs without batches, may have begun anywhere from here on. */
  readonly gapFrom: number
}

export class EpochFinder {
  /** The base offset of the first batch that did not count. */
  firstWrong: number | undefined
  /** The end of the last batch whose epoch is known. */
  endOffset: number | undefined
  readonly #rules: LogRules
  readonly #checkpointed: readonly EpochEntry[]
  readonly #found: FoundEpoch[] = []
  /** Whether the last epoch rests on one batch. */
  #isUnconfirmed = false

  constructor(rules: LogRules, checkpointed: readonly EpochEntry[] = []) {
    this.#rules = rules
    this.#checkpointed = checkpointed
  }

  /** `from` is where the first batch's gap begins. */
  add({ leaderEpoch: epoch, baseOffset: startOffset, lastOffset }: BatchHeader, from = startOffset): void {
    if (!this.#rules.isEpoch(epoch)) return
    const found = this.#found
    const gapFrom = this.endOffset ?? from
    this.endOffset = lastOffset + 1
    if (epoch < (found.at(-1)?.epoch ?? -1) && epoch >= (found.at(-2)?.epoch ?? -1)) this.#dropUnconfirmed()
    const latest = found.at(-1)?.epoch ?? -1
    if (epoch < latest) this.firstWrong ??= startOffset
    if (epoch > latest) found.push({ epoch, startOffset, gapFrom })
    this.#isUnconfirmed = epoch > latest && epochIn(this.#checkpointed, startOffset) !== epoch
  }

  /** The epochs, after the last batch. No leader has had a higher epoch than `epochMax`. */
  finish(epochMax = Infinity): readonly FoundEpoch[] {
    if ((this.#found.at(-1)?.epoch ?? -1) > epochMax) this.#dropUnconfirmed()
    return this.#found
  }

  #dropUnconfirmed(): void {
    if (!this.#isUnconfirmed) return
    const { startOffset } = this.#found.pop()!
    this.firstWrong ??= startOffset
    this.#isUnconfirmed = false
  }
}
