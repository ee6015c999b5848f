/**
 * One cleaning of one log: first the last offset of each key in the dirty part is put into a map, until that is full or the part
 * at its end; then all segments up to there are written anew, in groups, without the records of which the map knows a later one.
 *
 * Between any two reads, and after so many bytes, everybody else has his turn; whoever cuts the log, takes it away or has it kept
 * in another way meanwhile is noticed, and the round is given up with the groups that are done. Source: Kafka's `Cleaner`.
 */

import { ProtocolError } from '../../../protocol/protocol-error.ts'
import { type BatchHeader, readBatchHeader } from '../../../protocol/record-batch.ts'
import { assert } from '../../../world/assert.ts'
import { CompressionError } from '../../../world/codecs.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { isCompacted } from '../../config/topic-settings.ts'
import { nextEvent } from '../../delayed/slices.ts'
import { asDiskError } from '../files.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LogRules } from '../rules.ts'
import { Segment } from '../segment.ts'
import { discardCleaned } from '../segment-swap.ts'
import type { TransactionEntry } from '../transaction-index.ts'
import { BatchFilter } from './batch-filter.ts'
import { BatchReader, UncleanableError } from './batch-reader.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import type { Dirtiness } from './dirtiness.ts'
import { KeyMapping } from './key-mapping.ts'
import { OffsetMap } from './offset-map.ts'
import { groupSegments } from './segment-groups.ts'

/** Bytes of batches that are looked at in one event; a batch more may be compressed into few. */
const EVENT_BYTES = 65_536

/** The cleaner looks so often whether it is to give up. */
const PAUSE_MAX_US = 100_000

export interface RoundOptions {
  readonly world: World
  readonly rules: LogRules
  readonly log: PartitionLog
  readonly dirtiness: Dirtiness
  /** Memory for keys, and how full it may become; see `OffsetMapSize`. */
  readonly mapBytesMax: number
  readonly mapLoadFactor: number
  /** Read at a time. */
  readonly bufferBytes: number
  /** Told of bytes that were read or written: how long the cleaner has to wait, in microseconds. */
  readonly pauseAfter: (bytes: number) => number
  /** Whether the cleaner is to stop. */
  readonly isStopped: () => boolean
}

/** Visits a batch of a segment; false ends the walk. */
type Visit = (bytes: Uint8Array, at: number, header: BatchHeader) => boolean

export class CleaningRound {
  readonly #options: RoundOptions
  readonly #reader: BatchReader
  readonly #cuts: number
  readonly #nowMs: number

  constructor(options: RoundOptions) {
    this.#options = options
    this.#reader = new BatchReader(options.world, options.bufferBytes)
    this.#cuts = options.log.cuts
    this.#nowMs = options.world.clock.wallMs()
  }

  /**
   * Cleans the log; false where that was given up. @throws {UncleanableError} where it cannot be cleaned; {DiskError} where
   * the disk is full, or fails.
   */
  async clean(): Promise<boolean> {
    try {
      return await this.#clean()
    } catch (error) {
      // A log that is gone has closed its files.
      if (error instanceof UncleanableError && this.#isOver) return false
      throw error
    }
  }

  async #clean(): Promise<boolean> {
    const { log, dirtiness } = this.#options
    await log.whileCleaned(() => this.#flush())
    const map = this.#newMap()
    const mappedEnd = await this.#mapKeys(map)
    if (mappedEnd === undefined) return false
    const segments = dirtiness.segments.filter(({ baseOffset }) => baseOffset < mappedEnd)
    const transactions = new CleanedTransactions()
    for (const group of groupSegments(segments, log.config)) {
      if (this.#isOver) return false
      const known = { map, mappedEnd, transactions }
      if (!(await log.whileCleaned(() => this.#cleanGroup(group, known)))) return false
    }
    if (this.#isOver) return false
    log.cleaned(mappedEnd)
    return true
  }

  /**
   * The marker of a transaction may lie far behind its records, and not be durable yet: a crash must not take it once its records,
   * or those it replaced, are gone.
   */
  #flush(): Promise<void> {
    const { world, log } = this.#options
    return promised<void>(world.promises, (done) => log.flush(() => done(undefined, undefined)))
  }

  get #isOver(): boolean {
    const { log, isStopped } = this.#options
    return isStopped() || log.cuts !== this.#cuts || !isCompacted(log.config)
  }

  #newMap(): OffsetMap {
    const { world, dirtiness, mapBytesMax: bytesMax, mapLoadFactor: loadFactor } = this.#options
    const keysMax = dirtiness.segments.at(-1)!.endOffset - dirtiness.fromOffset
    return new OffsetMap(world.random, { bytesMax, loadFactor, keysMax })
  }

  /** Up to which offset the map knows of every key; undefined where the round is over. */
  async #mapKeys(map: OffsetMap): Promise<number | undefined> {
    const { rules, world, dirtiness } = this.#options
    const { fromOffset, segments } = dirtiness
    const transactions = new CleanedTransactions()
    const mapping = new KeyMapping({ rules, codecs: world.codecs, map, transactions, fromOffset })
    for (const segment of segments.filter(({ endOffset }) => endOffset > fromOffset)) {
      const start = Math.max(segment.baseOffset, fromOffset)
      transactions.comeBy(await this.#abortedIn(start, segment.endOffset))
      let isFull = false
      await this.#walk(segment, segment.positionOf(start).from, (bytes, at, header) => {
        isFull = !mapping.visit(bytes, at, header)
        return !isFull
      })
      if (this.#isOver) return undefined
      if (isFull) break
      // What a gap at its end has is nothing.
      mapping.reached(segment.endOffset)
    }
    return mapping.endOffset
  }

  /** Makes one segment of several; false where the round is over. */
  async #cleanGroup(group: readonly Segment[], known: Known): Promise<boolean> {
    const { world, log } = this.#options
    const { baseOffset } = group[0]!
    const cleaned = new Segment(world, log.directory, baseOffset, log.config.indexIntervalBytes, '.cleaned')
    assert(cleaned.bytes === 0, 'what an earlier cleaning left is gone')
    try {
      const isChanged = await this.#copy(group, cleaned, known)
      const isOver = this.#isOver
      if (isOver || (!isChanged && group.length === 1)) {
        cleaned.remove(world.disk)
        return !isOver
      }
      cleaned.endAt(group.at(-1)!.endOffset)
      cleaned.finish()
      // After a crash, an old index that nothing replaces would pass for the new one.
      if ((group[0]!.transactions.file?.size ?? 0) > 0) cleaned.transactions.create()
      if (await log.replaceSegments(group, cleaned)) return true
      cleaned.remove(world.disk)
      return false
    } catch (error) {
      // After any other failure nothing is certain, and this life is over.
      if (error instanceof UncleanableError || asDiskError(error).code === 'FULL') await discardCleaned(world, cleaned)
      throw error
    }
  }

  /** Writes what is to stay of the segments; whether that is less than there was, or something else. */
  async #copy(group: readonly Segment[], cleaned: Segment, known: Known): Promise<boolean> {
    const { world, rules, log, dirtiness } = this.#options
    const filter = new BatchFilter({
      rules,
      codecs: world.codecs,
      producers: log.producers.entries(),
      ...known,
      nowMs: this.#nowMs,
      deleteRetentionMs: log.config.deleteRetentionMs,
      removesTombstones: dirtiness.removesTombstones,
      segmentEnd: Math.max(...group.map(({ batchesEnd }) => batchesEnd)),
      indexAborted: (entry) => cleaned.transactions.append(entry),
    })
    let isChanged = false
    for (const segment of group) {
      known.transactions.comeBy(await this.#abortedIn(segment.baseOffset, segment.endOffset))
      let kept: Uint8Array[] = []
      const visit = (bytes: Uint8Array, at: number, header: BatchHeader): boolean => {
        const stays = filter.filter(bytes, at, header)
        if (stays !== undefined) kept.push(stays)
        isChanged ||= stays?.buffer !== bytes.buffer
        return true
      }
      const write = async (): Promise<void> => {
        cleaned.copy(kept, segment.writtenMs)
        const bytes = kept.reduce((sum, { length }) => sum + length, 0)
        kept = []
        await this.#keepPace(bytes)
      }
      await this.#walk(segment, 0, visit, write)
      if (this.#isOver) break
    }
    return isChanged
  }

  /**
   * Visits the batches of a segment from `position` on, until the round is over or the visitor says so; `passed` is called
   * before the bytes of those visited are gone.
   */
  async #walk(segment: Segment, position: number, visit: Visit, passed?: () => Promise<void>): Promise<void> {
    const { world } = this.#options
    for (let from = position; from < segment.bytes && !this.#isOver; ) {
      const bytes = await this.#reader.read(segment, from)
      await this.#keepPace(bytes.length)
      let eventEnd = EVENT_BYTES
      for (let at = 0; at < bytes.length; ) {
        const header = readBatchHeader(bytes, at)
        if (!readably(segment, from + at, () => visit(bytes, at, header))) return
        at += header.sizeBytes
        if (at < eventEnd || at === bytes.length) continue
        await nextEvent(world)
        eventEnd = at + EVENT_BYTES
      }
      await passed?.()
      from += bytes.length
    }
  }

  /** Waits as long as is due for so many bytes; whoever waits for the cleaner to give up does so for a moment only. */
  async #keepPace(bytes: number): Promise<void> {
    const { world, pauseAfter } = this.#options
    for (let left = pauseAfter(bytes); left > 0 && !this.#isOver; left -= PAUSE_MAX_US) {
      const pauseUs = Math.min(left, PAUSE_MAX_US)
      await promised<void>(
        world.promises,
        (done) => void world.clock.setTimer(pauseUs, () => done(undefined, undefined)),
      )
    }
  }

  #abortedIn(fromOffset: number, endOffset: number): Promise<readonly TransactionEntry[]> {
    const { world, log } = this.#options
    return promised(world.promises, (done) => log.abortedTransactions(fromOffset, endOffset, done))
  }
}

/** What the filter of every group needs: the keys, and the transactions that go on from one group to the next. */
interface Known {
  readonly map: OffsetMap
  readonly mappedEnd: number
  readonly transactions: CleanedTransactions
}

/** What `read` says of the batch at `position`. @throws {UncleanableError} where its records cannot be read. */
function readably<T>(segment: Segment, position: number, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof CompressionError)) throw error
    throw new UncleanableError(`${segment.file.path} at ${position}: ${error.message}`)
  }
}
