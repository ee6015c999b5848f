/**
 * Writes a snapshot from a frozen view without blocking the node: each event writes a bounded number of records.
 *
 * ```
 * control batch: SNAPSHOT_HEADER [, KRAFT_VERSION, KRAFT_VOTERS] │ batches of metadata records │ control batch: SNAPSHOT_FOOTER
 * ```
 *
 * Offsets start at 0. Every batch has the snapshot's epoch and the timestamp of the last covered record, so equal views
 * produce equal bytes. States: writing (one slice per event) → completing → done. A disk error aborts the write and
 * leaves the part file. KIP-630.
 */

import { encodeMetadataRecord, type MetadataRecordInput } from '../../../protocol/metadata-records/table.ts'
import { encodeQuorumControlBatch, type QuorumControlRecordInput } from '../../../protocol/quorum-control-records.ts'
import { batchLastOffsetDelta } from '../../../protocol/record-batch.ts'
import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import type { DiskError } from '../../../world/disk.ts'
import { asDiskError } from '../../log/files.ts'
import { PartFile, type PartFilePlace } from './part-file.ts'

export interface SnapshotContent {
  /** The epoch in the snapshot's id. */
  readonly epoch: number
  /** The time of the last covered record, in milliseconds since the Unix epoch. */
  readonly lastContainedTimestamp: number
  /** The records that rebuild the state. Their source must not change during the iteration. */
  readonly records: Iterator<MetadataRecordInput>
  /** Control records that follow the header in its batch, such as a dynamic voter set. Default: none. */
  readonly quorum?: readonly QuorumControlRecordInput[]
  /** Records per event and per batch. Default: 500, which take about two milliseconds. */
  readonly batchRecords?: number | undefined
}

const BATCH_RECORDS = 500

/** Writes a snapshot. `done` is called asynchronously, once the snapshot is durable. */
export function writeSnapshot(
  place: PartFilePlace,
  content: SnapshotContent,
  done: (error: DiskError | undefined) => void,
): void {
  new SnapshotWriting(place, content, done).start()
}

class SnapshotWriting {
  readonly #place: PartFilePlace
  readonly #content: SnapshotContent
  readonly #done: (error: DiskError | undefined) => void
  #file: PartFile | undefined
  #nextOffset = 0

  constructor(place: PartFilePlace, content: SnapshotContent, done: (error: DiskError | undefined) => void) {
    this.#place = place
    this.#content = content
    this.#done = done
  }

  start(): void {
    this.#later(() => {
      this.#file = new PartFile(this.#place)
      const { lastContainedTimestamp: lastContainedLogTimestamp, quorum = [] } = this.#content
      this.#appendControl([{ type: 'SNAPSHOT_HEADER', lastContainedLogTimestamp }, ...quorum])
      this.#later(() => this.#writeSlice())
    })
  }

  #writeSlice(): void {
    const { lastContainedTimestamp: timestamp, records: source, epoch: leaderEpoch } = this.#content
    const { batchRecords = BATCH_RECORDS } = this.#content
    const records: { timestamp: number; key: null; value: Uint8Array }[] = []
    let next = source.next()
    while (next.done !== true) {
      records.push({ timestamp, key: null, value: encodeMetadataRecord(next.value) })
      if (records.length === batchRecords) break
      next = source.next()
    }
    const { crc32c } = this.#place.world.codecs
    if (records.length > 0) this.#append(encodeBatch({ baseOffset: this.#nextOffset, leaderEpoch, records }, crc32c))
    if (next.done !== true) return this.#later(() => this.#writeSlice())
    this.#appendControl([{ type: 'SNAPSHOT_FOOTER' }])
    this.#file!.complete(this.#done)
  }

  #appendControl(records: readonly QuorumControlRecordInput[]): void {
    const { epoch, lastContainedTimestamp } = this.#content
    const batch = encodeQuorumControlBatch(records, lastContainedTimestamp, this.#place.world.codecs.crc32c)
    assignOffsets(batch, 0, this.#nextOffset, epoch)
    this.#append(batch)
  }

  #append(batch: Uint8Array): void {
    this.#file!.append([batch])
    this.#nextOffset += batchLastOffsetDelta(batch, 0) + 1
  }

  /** Runs `step` in a later event, after other pending work. */
  #later(step: () => void): void {
    this.#place.world.clock.setTimer(0, () => {
      try {
        step()
      } catch (error) {
        this.#file?.abandon()
        this.#done(asDiskError(error))
      }
    })
  }
}
