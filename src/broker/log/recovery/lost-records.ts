/**
 * Finds the records that are missing at the beginning of a log, at the end of a segment, or at the end of the log. A gap is a loss only
 * if the records were flushed, and compaction cannot have removed them. A loss is returned as damage, so that the log keeps its offsets.
 */

import { bytesFrom } from '../directory/log-notes.ts'
import type { Doubt } from '../log-parts.ts'
import { type Damage, unknownBatches } from '../segments/damage.ts'
import type { Segment } from '../segments/segment.ts'
import type { LoadOptions } from './load-options.ts'
import type { LogFiles } from './log-files.ts'

export class LostRecords {
  /** The records below this offset were flushed. */
  readonly flushedEnd: number
  readonly #options: LoadOptions
  readonly #files: LogFiles

  constructor(options: LoadOptions, files: LogFiles) {
    this.flushedEnd = options.committedEnd ?? options.notes?.flushedEnd ?? options.recoveryPoint ?? 0
    this.#options = options
    this.#files = files
  }

  /**
   * The offset from which segments are loaded, or `none` if a power loss removed the first ones before they were durable. Later ones may
   * have survived, but they are not a prefix of the log. If the beginning was deleted on purpose, the start offset was checkpointed first.
   * A log from another broker has at least a recovery point or a leader epoch at its first offset. Without any checkpoint, a single
   * replica keeps what it has.
   */
  keptFrom(firstEpochStart = 0): number | 'none' {
    const { isStartLost, isClean, isReplicated, startOffset } = this.#options
    if (isClean || (isStartLost && !isReplicated)) return startOffset
    return (this.#files.bases[0] ?? 0) > Math.max(startOffset, this.flushedEnd, firstEpochStart) ? 'none' : startOffset
  }

  /** A leader that began at a later offset would make its followers delete the records before that. A single replica only logs the loss. */
  atBeginning(firstEpochStart = Infinity): Damage | undefined {
    const { startOffset, notes, isClean, isReplicated, observer, directory } = this.#options
    const [firstBase = 0] = this.#files.bases
    if (firstBase <= startOffset || firstBase > this.flushedEnd || notes === undefined) return undefined
    // A log that restarts at a later offset drops its epochs before its start offset is checkpointed.
    if (!isClean && (firstEpochStart >= firstBase || this.#files.isEmpty(firstBase))) return undefined
    if (isReplicated === true) return unknownBatches(0, 0, startOffset, firstBase)
    const message = `${directory} begins at offset ${firstBase}, because the segments from offset ${startOffset} on are missing`
    observer.error(message, { cause: 'corruption', partition: directory })
    return undefined
  }

  /** The loss after a segment's last batch, which ends at `position`. `next` is the base offset of the next segment. */
  after(segment: Segment, position: number, next: number | undefined): Damage | undefined {
    return this.#lossUpTo(this.trueEndOf(segment, position, next), segment, position)
  }

  /** The offset at which a segment has ended before any loss. The bytes from `position` on are what is left of the lost batches. */
  trueEndOf({ endOffset, bytes }: Segment, position: number, next: number | undefined): number {
    const { isClean, startOffset } = this.#options
    // An interrupted restart of the log may have removed the segments after one whose records were all deleted.
    const from = position < bytes ? endOffset : Math.max(endOffset, startOffset)
    const wasFlushed = from < this.flushedEnd || (isClean && next !== undefined)
    const end = Math.max(endOffset, next ?? this.flushedEnd)
    return wasFlushed && (position < bytes || this.#isLoss(endOffset, end)) ? end : endOffset
  }

  /** The loss of the last segments, and the doubt of a log with gaps that has shrunk. */
  atEnd(segments: readonly Segment[]): { readonly damage: Damage | undefined; readonly doubt: Doubt | undefined } {
    const last = segments.at(-1)!
    const doubt = this.#doubtOfSize(segments)
    const isLost = doubt !== undefined || last.damage.length > 0 || this.#isLoss(last.endOffset, this.flushedEnd)
    return { damage: isLost ? this.#lossUpTo(this.flushedEnd, last, last.bytes) : undefined, doubt }
  }

  #lossUpTo(end: number, { endOffset, bytes }: Segment, position: number): Damage | undefined {
    const isKept = endOffset < end && this.#options.rules.keepsRecordsAfterDamage
    return isKept ? unknownBatches(position, bytes, endOffset, end) : undefined
  }

  /** Whether the gap `[from, until)` after a segment is new. Only notes can show that, because Kafka's cleaner leaves such gaps. */
  #isLoss(from: number, until: number): boolean {
    const { committedEnd, notes, startOffset, rules } = this.#options
    if (committedEnd !== undefined) return true
    if (notes === undefined || (notes.mayHaveGaps && !rules.noticesLostSegments)) return false
    return from < notes.adjacent.until && until > Math.max(notes.adjacent.from, startOffset)
  }

  /** The size of a log with gaps shows that it has lost something, but not where. It also covers the segments that are not adjacent. */
  #doubtOfSize(segments: readonly Segment[]): Doubt | undefined {
    const { isClean, notes, startOffset } = this.#options
    const bytes = bytesFrom(segments, startOffset)
    if (!isClean || notes === undefined || bytes >= notes.bytes) return undefined
    return { from: startOffset, reason: `its segments have ${bytes} bytes, but had ${notes.bytes} at the shutdown` }
  }
}
