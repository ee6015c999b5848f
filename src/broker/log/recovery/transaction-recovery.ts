/**
 * Decides which transaction indexes a load can keep, and derives the others from the batches. A transaction may have begun in an
 * earlier segment, so that starts from the producer state at the segment.
 *
 * Unreadable batches may hold markers. So the index of a segment that has them is kept as far as the notes confirm it, and the
 * batches are read only from the producer snapshot after that. What remains unknown is `undecided-offsets.ts`.
 */

import type { ProducerState } from '../producers/producer-state.ts'
import type { OffsetRange } from '../range-files.ts'
import { isUnknown } from '../segments/damage.ts'
import { walkBatches } from '../segments/log-walk.ts'
import type { Segment } from '../segments/segment.ts'
import type { IndexRebuild } from './index-rebuild.ts'
import type { LoadOptions } from './load-options.ts'
import type { LogFiles } from './log-files.ts'
import { type KnownProducers, newestSnapshot, producersAt } from './producer-recovery.ts'

export class TransactionRecovery {
  readonly #options: LoadOptions
  readonly #files: LogFiles
  readonly #rebuild: IndexRebuild
  /** The segments whose index is incomplete, each with the offset below which it is complete. */
  readonly #unindexed = new Map<Segment, number>()

  constructor(options: LoadOptions, files: LogFiles, rebuild: IndexRebuild) {
    this.#options = options
    this.#files = files
    this.#rebuild = rebuild
  }

  /**
   * Loads the index of a trusted segment, which ended at `trueEnd` before any loss. The markers of lost records stay in it, because
   * their transactions may have records that are intact. Returns whether the file is known to be wrong. @throws {DiskError}
   */
  async trust(segment: Segment, trueEnd: number): Promise<boolean> {
    const { world, notes, isClean } = this.#options
    const { transactions, baseOffset } = segment
    const isSensible = await transactions.load(world, baseOffset, trueEnd)
    const isAsNoted = notes === undefined || transactions.digest === (notes.abortedDigests.get(baseOffset) ?? 0)
    const mayHideMarkers = this.#mayHideMarkers(segment, trueEnd)
    // A missing transaction index is normal. But if another index was deleted to force a rebuild, assume that this one was too.
    const isWanted = this.#files.isIndexed(baseOffset) || (mayHideMarkers && notes !== undefined)
    if (!isSensible || !isAsNoted || !isWanted || (mayHideMarkers && this.#hasLostIndex(segment, trueEnd))) {
      await this.#rebuild.begin()
      this.#unindexed.set(segment, baseOffset)
    }
    // Before a crash, the cleaner may have changed the index since its note.
    return !isSensible || (isClean && !isAsNoted)
  }

  /** Prepares the index of a segment whose batches have been recovered. @throws {DiskError} */
  async recover(segment: Segment, trueEnd: number, hasAborts: boolean): Promise<void> {
    const { transactions, baseOffset } = segment
    const mayHideMarkers = this.#mayHideMarkers(segment, trueEnd)
    const keptUntil = mayHideMarkers ? await this.#keepConfirmed(segment, trueEnd) : undefined
    if (keptUntil === undefined) transactions.clear()
    if (hasAborts || mayHideMarkers) this.#unindexed.set(segment, keptUntil ?? baseOffset)
  }

  /** Completes the indexes. Returns the segments that it has changed, and the offsets that it could not decide. @throws {DiskError} */
  async finish(segments: readonly Segment[]): Promise<{ changed: Segment[]; undecided: OffsetRange[] }> {
    const source = { ...this.#options, segments, snapshots: this.#files.snapshots }
    // Some segments may have been removed in the meantime.
    const changed = segments.filter((segment) => this.#unindexed.has(segment))
    const undecided: OffsetRange[] = []
    let known: KnownProducers | undefined
    for (const segment of changed) {
      const from = this.#unindexed.get(segment)!
      const producers = await producersAt(source, from, known)
      if (from === segment.baseOffset) segment.transactions.clear()
      await this.#index(segment, from, producers)
      undecided.push(...producers.undecided.splice(0))
      known = { producers, offset: segment.endOffset }
    }
    return { changed, undecided }
  }

  #index(segment: Segment, from: number, producers: ProducerState): Promise<void> {
    return walkBatches(this.#options.world, [segment], from, (header, marker) => {
      const ended = marker?.isAborted === true ? producers.transactionEndedBy(header) : undefined
      if (ended !== undefined) segment.transactions.append(ended)
      producers.remember(header, marker)
    })
  }

  /** Keeps the entries below the last snapshot that was flushed, if the notes confirm them. Returns the offset of that snapshot. */
  async #keepConfirmed(segment: Segment, trueEnd: number): Promise<number | undefined> {
    const { world, notes, recoveryPoint = 0 } = this.#options
    const { transactions, baseOffset } = segment
    if (notes === undefined || this.#hasLostIndex(segment, trueEnd)) return undefined
    const source = { ...this.#options, snapshots: this.#files.snapshots }
    const snapshot = await newestSnapshot(source, baseOffset + 1, Math.min(recoveryPoint, trueEnd))
    if (snapshot === undefined) return undefined
    const digest = notes.abortedDigests.get(baseOffset) ?? 0
    return (await transactions.loadConfirmed(world, baseOffset, snapshot.offset, digest)) ? snapshot.offset : undefined
  }

  #mayHideMarkers({ damage, endOffset }: Segment, trueEnd: number): boolean {
    const isUnreadable = endOffset < trueEnd || damage.some(({ header }) => isUnknown(header))
    return isUnreadable && this.#options.rules.guessesNoOutcome
  }

  /** Whether a segment with aborted transactions is missing after this one. */
  #hasLostIndex({ baseOffset }: Segment, trueEnd: number): boolean {
    const bases = [...(this.#options.notes?.abortedDigests.keys() ?? [])]
    return bases.some((base) => baseOffset < base && base < trueEnd)
  }
}
