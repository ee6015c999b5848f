/**
 * Schedules metadata snapshots, one at a time: after a number of bytes or an interval (KIP-630), and after a start that
 * replayed many records. Retention runs after each snapshot and once a minute.
 *
 * Kafka takes no snapshot after a start, but KIP-630 lets each node choose. Each restart after a kill writes two records per
 * partition, so without it each start would take longer than the last. A snapshot at a clean shutdown would not help a node that is
 * killed, and one with more partitions than the records that it replaces would not pay off.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import { isPendingIfSet, type Timer } from '../../world/clock.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import type { Observer } from '../observe/observer.ts'
import type { QuorumNode } from '../quorum/quorum-node.ts'
import type { SnapshotRules } from '../quorum/snapshots/rules.ts'
import type { MetadataImage } from './image.ts'
import { takeSnapshot } from './take-snapshot.ts'

export interface SnapshotKeeperOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: SnapshotRules
  readonly directory: LogDirectory
  readonly quorum: QuorumNode
  readonly image: MetadataImage
}

/** The retention interval, as in Kafka. */
const RETAIN_MS = 60_000
/** The delay after a failed snapshot. */
const RETRY_US = 1_000_000

export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions
  /** Bytes that are in the image but not in the last snapshot. */
  #bytesSince = 0
  #recordsSince = 0
  /** Bytes of an open transaction, which is not in the image yet. */
  #bytesOpen = 0
  /** The newest timestamp in the image, and the newest including an open transaction. */
  #timestamp = -1
  #timestampOpen = -1
  #lastUs: number
  #isWriting = false
  /** Set between a failed snapshot and the next attempt. */
  #retry: Timer | undefined
  #timer: Timer | undefined
  /** Set by `stop`. */
  #whenStopped: (() => void) | undefined

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options
    this.#lastUs = options.world.clock.monotonicUs()
    options.quorum.listen({
      committed: ({ bytes, records, timestamp, endOffset }) => {
        this.#bytesOpen += bytes
        this.#timestampOpen = Math.max(this.#timestampOpen, timestamp)
        if (options.image.endOffset >= endOffset) {
          this.#bytesSince += this.#bytesOpen
          this.#bytesOpen = 0
          this.#timestamp = Math.max(this.#timestamp, this.#timestampOpen)
        }
        this.#recordsSince += records.length
        this.#takeIfDue()
      },
      snapshotBegun: () => ({
        records: () => undefined,
        complete: (timestamp) => {
          this.#bytesSince = 0
          this.#bytesOpen = 0
          this.#recordsSince = 0
          this.#timestamp = Math.max(this.#timestamp, timestamp)
        },
      }),
    })
  }

  /**
   * Called after startup. Takes a snapshot if the next start would replay many records, and more than the image has
   * partitions. A node that is killed repeatedly adds records each time, but never reaches the configured thresholds.
   */
  started(): void {
    const { image, settings } = this.#options
    let partitions = 0
    for (const topic of image.topics()) partitions += topic.partitions.length
    const isDue = this.#recordsSince > Math.max(settings.value('internal.snapshot.replayed.records'), partitions)
    if (isDue && !this.#isWriting && image.endOffset > 0) this.#take()
    this.#retainLater()
  }

  /** Stops retention and takes no more snapshots. Calls `done` when the one in progress has closed its file. */
  stop(done: () => void): void {
    this.#whenStopped = done
    this.#timer?.cancel()
    this.#retry?.cancel()
    if (!this.#isWriting) done()
  }

  checkBetweenEvents(): void {
    if (this.#whenStopped !== undefined) return
    assert(isPendingIfSet(this.#timer), 'the next retention of metadata is scheduled')
    assert(isPendingIfSet(this.#retry), 'a failed snapshot is tried again')
  }

  #retainLater(): void {
    const { clock, sizes } = this.#options.world
    this.#timer = clock.setTimer((sizes?.snapshotRetentionMs ?? RETAIN_MS) * 1000, () => {
      this.#retain()
      this.#retainLater()
    })
  }

  #retain(): void {
    const { quorum, settings } = this.#options
    const bytesMax = settings.value('metadata.max.retention.bytes')
    quorum.retain({ bytesMax, ageMaxMs: settings.value('metadata.max.retention.ms') })
  }

  /** Retries on a timer, because the next record may not come for a long time. Waits while the disk is full. */
  #tryAgainLater(): void {
    this.#retry = this.#options.world.clock.setTimer(retryPauseUs(this.#options.world, RETRY_US), () => {
      if (this.#options.directory.isFull) return this.#tryAgainLater()
      this.#retry = undefined
      this.#takeIfDue()
    })
  }

  /** Called after each batch that the image has applied, and after a failure. */
  #takeIfDue(): void {
    const { settings, world, image } = this.#options
    if (this.#retry !== undefined || this.#whenStopped !== undefined) return
    const sinceMs = Math.floor((world.clock.monotonicUs() - this.#lastUs) / 1000)
    const intervalMs = settings.value('metadata.log.max.snapshot.interval.ms')
    const isDue =
      this.#bytesSince >= settings.value('metadata.log.max.record.bytes.between.snapshots') ||
      (intervalMs > 0 && sinceMs >= intervalMs)
    if (isDue && !this.#isWriting && image.endOffset > 0) this.#take()
  }

  #take(): void {
    const { world, observer, rules, directory, quorum, image } = this.#options
    const bytes = this.#bytesSince
    const records = this.#recordsSince
    const lastUs = this.#lastUs
    assert(!this.#isWriting, 'one snapshot is written at a time')
    observer.enter('writing-snapshot')
    this.#isWriting = true
    this.#bytesSince = 0
    this.#recordsSince = 0
    this.#lastUs = world.clock.monotonicUs()
    const options = { world, observer, rules, directory: METADATA_PARTITION, lastContainedTimestamp: this.#timestamp }
    const batchRecords = this.#options.settings.value('internal.snapshot.batch.records')
    const voters = quorum.voterSetBefore(image.endOffset).members
    const id = takeSnapshot({ ...options, batchRecords, voters }, image, (error) => {
      this.#isWriting = false
      if (this.#whenStopped !== undefined) {
        if (error !== undefined) directory.haltUnlessFull(error)
        return this.#whenStopped()
      }
      if (error !== undefined) {
        // Restore the counters, so that the snapshot is still due.
        this.#bytesSince += bytes
        this.#recordsSince += records
        this.#lastUs = lastUs
        this.#tryAgainLater()
        return directory.haltUnlessFull(error)
      }
      quorum.snapshotTaken(id)
      this.#retain()
    })
  }
}
