/**
 * Runs a log's truncations and restarts, one at a time. It suspends the log's other work and lowers the recovery point,
 * before `truncation.ts` changes the files. `PartitionLog.truncate` and `PartitionLog.beginAt` state the contracts.
 */

import { assert } from '../../world/assert.ts'
import type { BrokerEvent } from '../observe/events.ts'
import { asDiskError, whenThereIsRoom } from './files.ts'
import type { LogAccess } from './log-access.ts'
import type { LogCompaction } from './log-compaction.ts'
import type { LogDamage } from './log-damage.ts'
import type { LogFlusher } from './log-flusher.ts'
import { type LogParts, persistCheckpoints } from './log-parts.ts'
import type { RangeFile } from './range-files.ts'
import { describeStray, type SavedKind, saveEnd, saveWhole } from './saved-records.ts'
import type { Segment } from './segments/segment.ts'
import { batchesEndAfter, type Cut, cutSegments, findCut, prepareCut, settleCut, type Truncated } from './truncation.ts'

/** The other owners of the log's state. */
export interface TruncatedLog {
  readonly access: LogAccess
  readonly flusher: LogFlusher
  readonly compaction: LogCompaction
  readonly damage: LogDamage
  readonly startOffset: () => number
  /** Sets the start offset, in the step that replaces the segments. */
  readonly restartedAt: (offset: number) => void
  /** Called when readers see the new offsets, which may be long before those are durable. */
  readonly cut: () => void
  /** Called when the log is open again. */
  readonly changed: () => void
}

export class LogTruncator {
  readonly #parts: LogParts
  readonly #log: TruncatedLog
  #latest: Promise<void> | undefined
  #startBeforeRestart: number | undefined
  #announcedRestart: number | undefined

  constructor(parts: LogParts, log: TruncatedLog) {
    this.#parts = parts
    this.#log = log
  }

  /** The latest truncation or restart, which may still be in progress. */
  get latest(): Promise<void> | undefined {
    return this.#latest
  }

  /** The previous start offset, while the log has restarted but that is not durable yet. */
  get startBeforeRestart(): number | undefined {
    return this.#startBeforeRestart
  }

  /** The offset of a restart in progress that the next load must complete (`recovery/restart-recovery.ts`). */
  get announcedRestart(): number | undefined {
    return this.#announcedRestart
  }

  truncate(endOffset: number, saveAs?: SavedKind): Promise<void> {
    this.#latest = this.#truncate(endOffset, saveAs)
    return this.#latest
  }

  beginAt(offset: number, saveAs?: SavedKind): Promise<void> {
    this.#latest = this.#beginAt(offset, saveAs)
    return this.#latest
  }

  get #endOffset(): number {
    return this.#parts.segments.at(-1)!.endOffset
  }

  async #truncate(endOffset: number, saveAs: SavedKind | undefined): Promise<void> {
    assert(endOffset >= this.#log.startOffset(), 'a truncation ends at or above the start')
    assert(this.#log.access.isOpen, 'only one truncation runs at a time')
    if (endOffset >= this.#endOffset) {
      if (this.#parts.epochs.truncateFromEnd(this.#endOffset)) this.#log.flusher.epochsChanged()
      return
    }
    await this.#log.access.whileTruncating('interrupt', async () => {
      const parts = this.#truncated(this.#log.startOffset())
      const cut = await findCut(parts, endOffset).finally(() => this.#log.damage.report())
      if (saveAs !== undefined) await this.#saveEnd(cut, saveAs)
      await this.#lowerRecoveryPoint(cut.endOffset, batchesEndAfter(cut))
      const isTraced = parts.observer.watching && parts.producers.hasTransactions
      const event = { type: 'LogTruncated', partition: parts.directory, endOffset: cut.endOffset } as const
      await this.#cutAt(parts, cut, event, saveAs)
      if (!isTraced) return
      const { openProducerIds } = parts.producers
      parts.observer.tell({ type: 'TransactionsRebuilt', partition: parts.directory, openProducerIds })
    })
    this.#log.changed()
  }

  async #beginAt(offset: number, saveAs: SavedKind | undefined): Promise<void> {
    const cutAt = Math.max(offset, this.#log.startOffset())
    if (cutAt < this.#endOffset) await this.#truncate(cutAt, saveAs)
    assert(this.#log.access.isOpen, 'a log restarts only when it is idle')
    // The old segments need no flush, but the restart cannot be durable before the log's directory and topic id are.
    const flushes = this.#log.flusher.isDirectoryDurable ? 'interrupt' : 'hold'
    await this.#log.access.whileTruncating(flushes, async () => {
      // A power loss may bring back only some of the segments, and the next start must not accept the gaps between them.
      // Nor must it take the removed records for a loss, as it would if they were below the recovery point.
      const { segments } = this.#parts
      if (offset < this.#endOffset || segments.length > 1 || this.#log.flusher.recoveryPoint > segments[0]!.baseOffset)
        await this.#lowerRecoveryPoint(Math.min(offset, this.#log.startOffset()))
      const cut = { endOffset: offset, kept: undefined, isRestart: true }
      const event = { type: 'LogBegunAnew', partition: this.#parts.directory, offset } as const
      await this.#cutAt(this.#truncated(offset), cut, event)
      assert(this.#parts.producers.size === 0, 'a log that restarts forgets its producers')
      this.#log.flusher.restarted()
      this.#startBeforeRestart = undefined
    })
    this.#log.changed()
    if (cutAt === 0) return
    try {
      await whenThereIsRoom(this.#parts.world, () => persistCheckpoints(this.#parts))
    } catch (error) {
      // The next start would conclude that the log has lost its first segments, and discard whatever is appended from now on.
      throw this.#log.access.failedWith(error, 'permanently')
    }
    this.#announcedRestart = undefined
  }

  /** A replica that restarts at its log end may be in sync, so no crash may leave it with an earlier end. */
  async #announceRestart(offset: number): Promise<void> {
    this.#announcedRestart = offset
    await whenThereIsRoom(this.#parts.world, () => persistCheckpoints(this.#parts))
  }

  #truncated(startOffset: number): Truncated & LogParts {
    return { ...this.#parts, startOffset, undecided: this.#log.damage.undecided }
  }

  /** @throws {DiskError} with the log unchanged. A failed write fails the log directory, unless the disk is only full. */
  async #saveEnd({ kept, endOffset }: Cut, kind: SavedKind): Promise<void> {
    if (kept === undefined || kept.position === kept.segment.bytes) return
    const { segment, position } = kept
    try {
      const end = { position, from: endOffset, until: segment.endOffset }
      this.#saved(await saveEnd(this.#parts.world, segment, end, kind), kind)
    } catch (error) {
      throw asDiskError(error).path === segment.file.path ? error : this.#log.access.failedWith(error)
    }
  }

  async #saveLaterSegments({ kept }: Cut, kind: SavedKind): Promise<void> {
    const { world, segments } = this.#parts
    const later = segments.slice(kept === undefined ? 0 : segments.indexOf(kept.segment) + 1)
    for (const segment of later.toReversed()) {
      if (segment.bytes > 0) this.#saved(await whenThereIsRoom(world, () => saveWhole(world, segment, kind)), kind)
    }
  }

  #saved(file: RangeFile, kind: SavedKind): void {
    const { observer, directory } = this.#parts
    if (kind === 'kept') this.#log.damage.kept.add(file)
    else observer.info(describeStray(directory, file))
  }

  /** Must precede a truncation, because the next start trusts everything below the persisted recovery point. */
  async #lowerRecoveryPoint(offset: number, batchesEnd = offset): Promise<void> {
    const isCleaned = offset < this.#log.compaction.cleanedTo
    this.#log.compaction.truncatedTo(offset)
    // Between the recovery point and the cleaner's offset, a start would take a lost segment for the work of the cleaner.
    if (isCleaned) await persistCheckpoints(this.#parts)
    this.#log.flusher.limitRecoveryPoint(offset, batchesEnd)
    await persistCheckpoints(this.#parts)
  }

  #restartAt(offset: number): void {
    // The old epochs do not apply to the new records, which may skip some epochs.
    this.#parts.epochs.truncateFromEnd(0)
    this.#startBeforeRestart = this.#log.startOffset()
    // Reads continue, so they must not find a start offset outside the new segment.
    this.#log.restartedAt(offset)
  }

  async #cutAt(parts: Truncated, cut: Cut, event: BrokerEvent, saveAs?: SavedKind): Promise<void> {
    const { observer } = this.#parts
    try {
      // Trace first: from here on, a crash may either remove or keep the truncated records.
      if (observer.watching) observer.tell(event)
      if (saveAs !== undefined) await this.#saveLaterSegments(cut, saveAs)
      if (cut.isRestart && cut.endOffset === this.#endOffset && cut.endOffset > this.#log.startOffset())
        await this.#announceRestart(cut.endOffset)
      let last: Segment
      try {
        last = prepareCut(parts, cut)
      } catch (error) {
        if (asDiskError(error).code !== 'FULL') throw error
        last = await whenThereIsRoom(parts.world, async () => prepareCut(parts, cut))
      }
      if (cut.isRestart) this.#restartAt(cut.endOffset)
      cutSegments(parts, cut, last)
      if (observer.watching) observer.tell({ type: 'SegmentsCut', partition: parts.directory })
      this.#log.damage.truncatedTo(cut.endOffset)
      this.#log.cut()
      await settleCut(parts, cut)
      this.#log.damage.report()
    } catch (error) {
      throw this.#log.access.failedWith(error, 'permanently')
    }
  }
}
