/**
 * The three checkpoints from which logs are loaded: start offsets, recovery points and the cleaner's offsets. The entries of a log
 * that is not loaded yet are written back unchanged, because they must survive another crash.
 *
 * The logs cannot tell a deleted segment from one that a power loss has taken. So a start offset counts as checkpointed only when the
 * recovery points have a copy of it, which stands in if the first file is damaged.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { DiskError } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import type { Observer } from '../../observe/observer.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LoadOptions } from '../recovery/load-options.ts'
import { CLEANED_OFFSETS, RECOVERY_POINTS, START_OFFSETS } from './file-names.ts'
import { allowAnyGap, noteEntries, ownerOf, parseNotes, startNoteOf } from './log-notes.ts'
import { OffsetCheckpoint } from './offset-checkpoint.ts'

/** A note with an offset below which the metadata log is committed and flushed. That log has no other entries. */
const COMMITTED_METADATA = `#committed#${METADATA_PARTITION}`

type Entries = Map<string, number>
type Done = (error: DiskError | undefined) => void

export class LogCheckpoints {
  /** See `COMMITTED_METADATA`. The next write includes it. */
  committedMetadataEnd = 0
  readonly #startOffsets: OffsetCheckpoint
  readonly #recoveryPoints: OffsetCheckpoint
  readonly #cleanedOffsets: OffsetCheckpoint
  readonly #world: World
  readonly #logs: ReadonlyMap<string, PartitionLog>
  /** The entries of the logs that are not loaded yet, by log and checkpoint. */
  readonly #unloaded = new Map<string, Map<OffsetCheckpoint, Entries>>()
  /** False if the directory has logs but no recovery points, as when only the partitions were copied. */
  #hasRecoveryPoints = true
  /** Whether neither file says where the logs start. */
  #areStartsLost = false
  /** Whether one of the two files lacks a start offset that the other one has. */
  #doStartsDiffer = false
  #isStopping = false

  /** `logs` is the live map of the loaded logs. */
  constructor(world: World, observer: Observer, logs: ReadonlyMap<string, PartitionLog>) {
    this.#world = world
    this.#logs = logs
    const checkpoint = (name: string, of: (log: PartitionLog) => Iterable<[string, number]>): OffsetCheckpoint => {
      const file: OffsetCheckpoint = new OffsetCheckpoint(world, observer, name, () => this.#entries(file, of))
      return file
    }
    this.#startOffsets = checkpoint(START_OFFSETS, (log) => [[log.directory, log.startToCheckpoint]])
    this.#recoveryPoints = checkpoint(RECOVERY_POINTS, (log) => [
      [log.directory, log.recoveryPoint],
      ...noteEntries(log, this.#isStopping),
    ])
    this.#cleanedOffsets = checkpoint(CLEANED_OFFSETS, (log) =>
      log.cleanedToCheckpoint > 0 ? [[log.directory, log.cleanedToCheckpoint]] : [],
    )
  }

  /** Changes nothing. @throws {DiskError} */
  async read(): Promise<void> {
    this.#hasRecoveryPoints = await this.#read(this.#recoveryPoints)
    const { areOwn } = this
    const hasStartOffsets = await this.#read(this.#startOffsets)
    this.#areStartsLost = !hasStartOffsets && !areOwn
    await this.#read(this.#cleanedOffsets)
    this.#compareStarts(hasStartOffsets)
    this.#allowForeignGaps()
  }

  #compareStarts(hasStartOffsets: boolean): void {
    for (const [directory, ofLog] of this.#unloaded) {
      const { startOffset, notes } = this.of(directory)
      const copy = notes?.startOffset ?? 0
      if (startOffset === copy) continue
      this.#doStartsDiffer = true
      if (!hasStartOffsets) ofLog.set(this.#startOffsets, new Map([[directory, copy]]))
    }
  }

  /** Writes what the files lack. Call it once the logs are loaded. @throws {DiskError} */
  async complete(): Promise<void> {
    if (this.#doStartsDiffer || this.#startOffsets.wasCorrupt || !this.#hasRecoveryPoints) await this.persist()
  }

  /** Call it if the directory has no logs. @throws {DiskError} */
  async beginEmpty(): Promise<void> {
    if (!this.#hasRecoveryPoints) await this.#recoveryPoints.begin()
    this.#hasRecoveryPoints = true
  }

  /** Whether samsa has written the recovery points that were read, so that no other broker has used the logs since. */
  get areOwn(): boolean {
    // Those that `beginEmpty` writes have no checksum.
    return this.#recoveryPoints.wasVerified || (this.#hasRecoveryPoints && this.#unloaded.size === 0)
  }

  /**
   * Kafka leaves gaps between segments. Its recovery points must allow them when they are written back with a checksum. So must samsa's,
   * if Kafka has cleaned the log and was killed before it replaced them.
   */
  #allowForeignGaps(): void {
    for (const [directory, ofLog] of this.#unloaded) {
      const points = ofLog.get(this.#recoveryPoints)
      const isForeign = (checkpoint: OffsetCheckpoint): boolean => ofLog.has(checkpoint) && !checkpoint.wasVerified
      if (points !== undefined && [this.#recoveryPoints, this.#cleanedOffsets].some(isForeign))
        allowAnyGap(directory, points)
    }
  }

  async #read(checkpoint: OffsetCheckpoint): Promise<boolean> {
    const entries = await checkpoint.read()
    for (const [entry, offset] of entries ?? []) {
      if (entry === COMMITTED_METADATA) this.committedMetadataEnd = offset
      else {
        const ofLog = this.#unloaded.get(ownerOf(entry)) ?? new Map<OffsetCheckpoint, Entries>()
        this.#unloaded.set(
          ownerOf(entry),
          ofLog.set(checkpoint, (ofLog.get(checkpoint) ?? new Map()).set(entry, offset)),
        )
      }
    }
    return entries !== undefined
  }

  /** What the checkpoints say about a log that is not loaded yet. */
  of(directory: string): Pick<LoadOptions, 'recoveryPoint' | 'startOffset' | 'isStartLost' | 'cleanedTo' | 'notes'> {
    const entriesIn = (checkpoint: OffsetCheckpoint): Entries | undefined =>
      this.#unloaded.get(directory)?.get(checkpoint)
    const points = entriesIn(this.#recoveryPoints)
    const notes = points !== undefined && this.#recoveryPoints.wasVerified ? parseNotes(points) : undefined
    return {
      recoveryPoint: points?.get(directory) ?? (this.#hasRecoveryPoints ? 0 : undefined),
      startOffset: entriesIn(this.#startOffsets)?.get(directory) ?? 0,
      // The metadata log's start comes from its snapshots.
      isStartLost: this.#areStartsLost && directory !== METADATA_PARTITION,
      cleanedTo: entriesIn(this.#cleanedOffsets)?.get(directory) ?? 0,
      notes,
    }
  }

  /** Whether it has entries of such a log that is not loaded. */
  hasUnloaded(directory: string): boolean {
    return this.#unloaded.has(directory)
  }

  /** From now on, the log's entries come from the log. */
  loaded(directory: string): void {
    this.#unloaded.delete(directory)
  }

  /** Drops the entries of the logs that are neither loaded nor in `present`, and returns whether there were any. */
  forgetMissing(present: ReadonlySet<string>): boolean {
    const missing = [...this.#unloaded.keys()].filter((directory) => !present.has(directory))
    for (const directory of missing) this.#unloaded.delete(directory)
    return missing.length > 0
  }

  /** Whether the files have the log's start offset, a recovery point of at least this offset, and a note of its gaps. */
  covers(log: PartitionLog, recoveryPoint: number): boolean {
    const { directory, startOffset, mayHaveGaps } = log
    return (
      (this.#recoveryPoints.persisted(directory) ?? 0) >= recoveryPoint &&
      this.startOf(log) >= startOffset &&
      (!mayHaveGaps || this.#recoveryPoints.persisted(`#gaps#${directory}`) !== undefined)
    )
  }

  /** The log's start offset that both files have. `initial` stands for a file that this process has not written with that log. */
  startOf({ directory }: PartitionLog, initial = 0): number {
    const isCopied = this.#recoveryPoints.persisted(directory) !== undefined
    const copy = isCopied ? (this.#recoveryPoints.persisted(startNoteOf(directory)) ?? 0) : initial
    return Math.min(this.#startOffsets.persisted(directory) ?? initial, copy)
  }

  /** Writes all three durably. Start offsets come first, so that a recovery point is never below one. */
  write(done: Done): void {
    writeInOrder([this.#startOffsets, this.#recoveryPoints, this.#cleanedOffsets], done)
  }

  /** Writes one log's start offset durably. It skips a file that has it, because a write visits all logs. */
  writeStart(log: PartitionLog, done: Done): void {
    const { directory } = log
    const isNeeded = (file: OffsetCheckpoint): boolean =>
      !file.isSettledAt(file === this.#startOffsets ? directory : startNoteOf(directory), log.startToCheckpoint)
    writeInOrder([this.#startOffsets, this.#recoveryPoints], done, isNeeded)
  }

  /** Like `write`. `isStopping` means that no log will change any more. @throws {DiskError} */
  persist(isStopping = false): Promise<void> {
    this.#isStopping = isStopping
    return promised<void>(this.#world.promises, (done) => this.write((error) => done(error, undefined)))
  }

  #entries(checkpoint: OffsetCheckpoint, of: (log: PartitionLog) => Iterable<[string, number]>): Entries {
    const entries: Entries = new Map(
      [...this.#unloaded.values()].flatMap((ofLog) => [...(ofLog.get(checkpoint) ?? [])]),
    )
    for (const [directory, log] of this.#logs) {
      if (directory !== METADATA_PARTITION) for (const [entry, offset] of of(log)) entries.set(entry, offset)
    }
    if (checkpoint === this.#recoveryPoints && this.committedMetadataEnd > 0)
      entries.set(COMMITTED_METADATA, this.committedMetadataEnd)
    return entries
  }
}

function writeInOrder(files: OffsetCheckpoint[], done: Done, isNeeded = (_: OffsetCheckpoint) => true): void {
  const next: Done = (error) => {
    const file = error === undefined ? files.shift() : undefined
    if (file === undefined) done(error)
    else if (isNeeded(file)) file.write(next)
    else next(undefined)
  }
  next(undefined)
}
