/**
 * Reads a snapshot without blocking the node: each event does one read or handles a bounded number of records.
 *
 * It verifies the checksums, that offsets are contiguous from 0, and that the header is first and the footer last. The
 * visitor must not use the records until `done` reports success. States: read a chunk → check the current batch → pass
 * on its records in slices → next batch or chunk → done. KIP-630; `snapshot-writer.ts` shows the layout.
 */

import { decodeMetadataRecord, type MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { ProtocolError } from '../../../protocol/protocol-error.ts'
import { decodeQuorumControlRecord, type QuorumControlRecord } from '../../../protocol/quorum-control-records.ts'
import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  isControlBatch,
  LOG_OVERHEAD,
} from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { assert } from '../../../world/assert.ts'
import type { DiskError, DiskFile } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import { asDiskError } from '../../log/files.ts'
import { SnapshotError, type SnapshotErrorCode } from './snapshot-error.ts'

/** Receives the contents of a snapshot in order. */
export interface SnapshotVisitor {
  /** One slice of metadata records; their byte fields are borrowed until this returns. */
  records(records: readonly MetadataRecord[]): void
  /** A control record: the header first, the footer last. */
  control?(record: QuorumControlRecord): void
}

export type SnapshotReadDone = (error: SnapshotError | DiskError | undefined) => void

const CHUNK_BYTES = 256 * 1024
/** Records per event, which take about two milliseconds. */
const RECORDS_PER_SLICE = 500

/** Reads a snapshot file. Exceptions from the visitor are not caught. */
export function readSnapshot(world: World, path: string, visitor: SnapshotVisitor, done: SnapshotReadDone): void {
  let file: DiskFile
  try {
    file = world.disk.open(path, { create: false })
  } catch (error) {
    const failed = asDiskError(error)
    world.clock.setTimer(0, () => done(failed))
    return
  }
  new SnapshotReading(world, file, visitor, done).readChunk()
}

class SnapshotReading {
  readonly #world: World
  readonly #file: DiskFile
  readonly #visitor: SnapshotVisitor
  readonly #done: SnapshotReadDone
  #chunk = new Uint8Array(0)
  /** The position of the current batch in the chunk. */
  #at = 0
  /** The position of the chunk in the file. */
  #chunkPosition = 0
  #cursor: RecordCursor | undefined
  #nextOffset = 0
  #hasFooter = false

  constructor(world: World, file: DiskFile, visitor: SnapshotVisitor, done: SnapshotReadDone) {
    this.#world = world
    this.#file = file
    this.#visitor = visitor
    this.#done = done
  }

  /** Reads a chunk that starts with the current batch and contains all of it. */
  readChunk(): void {
    const position = this.#chunkPosition + this.#at
    const wanted = Math.max(this.#world.sizes?.snapshotChunkBytes ?? CHUNK_BYTES, this.#batchBytes ?? 0)
    const chunk = new Uint8Array(Math.min(wanted, this.#file.size - position))
    this.#file.read(position, chunk, (error, count) => {
      if (error !== undefined) return this.#end(error)
      if (count < chunk.length) return this.#end(new SnapshotError('TORN', this.#file.path, 'bytes are missing'))
      this.#chunk = chunk.subarray(0, count)
      this.#chunkPosition = position
      this.#at = 0
      this.#resume()
    })
  }

  /** Processes one slice of the current chunk. */
  #resume(): void {
    try {
      if (this.#cursor === undefined) {
        if (!this.#hasWholeBatch()) return
        this.#cursor = this.#openBatch()
      }
      this.#takeSlice(this.#cursor)
    } catch (error) {
      return this.#end(this.#readable(error))
    }
    this.#world.clock.setTimer(0, () => this.#resume())
  }

  /** The size of the current batch. Undefined if its length field has not been read yet. */
  get #batchBytes(): number | undefined {
    return this.#chunk.length - this.#at >= LOG_OVERHEAD ? batchBytes(this.#chunk, this.#at) : undefined
  }

  /** Whether the current batch is completely in the chunk. If not, starts the next read or finishes. */
  #hasWholeBatch(): boolean {
    const left = this.#file.size - this.#chunkPosition - this.#at
    const bytes = this.#batchBytes
    if (left === 0) {
      if (!this.#hasFooter) this.#fail('TORN', 'it ends without a footer')
      this.#end(undefined)
      return false
    }
    if (this.#hasFooter) this.#fail('MALFORMED', `${left} bytes follow the footer`)
    if (left < LOG_OVERHEAD || (bytes !== undefined && bytes > left)) this.#fail('TORN', 'it ends within a batch')
    if (bytes !== undefined && bytes <= this.#chunk.length - this.#at) return true
    this.readChunk()
    return false
  }

  /** Validates the current batch and returns a cursor over its records. */
  #openBatch(): RecordCursor {
    const { crc32c } = this.#world.codecs
    const problem = checkBatchFrame(this.#chunk, this.#at, this.#chunk.length, crc32c)
    if (problem !== undefined) this.#fail('CORRUPT', `${problem.message}, at byte ${this.#chunkPosition + this.#at}`)
    const baseOffset = batchBaseOffset(this.#chunk, this.#at)
    if (baseOffset !== this.#nextOffset) {
      this.#fail('MALFORMED', `a batch begins at offset ${baseOffset} where ${this.#nextOffset} is next`)
    }
    if (baseOffset === 0 && !isControlBatch(this.#chunk, this.#at))
      this.#fail('MALFORMED', 'it begins without a header')
    return new RecordCursor(this.#chunk, this.#at)
  }

  #takeSlice(cursor: RecordCursor): void {
    const isControl = isControlBatch(this.#chunk, this.#at)
    const records: MetadataRecord[] = []
    let more = true
    const countMax = this.#world.sizes?.snapshotSliceRecords ?? RECORDS_PER_SLICE
    for (let count = 0; count < countMax && more; count++) {
      more = cursor.next()
      if (!more) continue
      const { offset, key, value } = cursor.record()
      if (isControl) this.#control(offset, decodeQuorumControlRecord(key, value))
      else records.push(decodeMetadataRecord(value ?? new Uint8Array(0)))
    }
    cursor.throwProblem()
    if (records.length > 0) this.#visitor.records(records)
    if (more) return
    this.#nextOffset = batchLastOffset(this.#chunk, this.#at) + 1
    this.#at += this.#batchBytes!
    this.#cursor = undefined
  }

  #control(offset: number, record: QuorumControlRecord | undefined): void {
    if ((offset === 0) !== (record?.type === 'SNAPSHOT_HEADER')) {
      this.#fail('MALFORMED', offset === 0 ? 'it begins without a header' : 'it has a second header')
    }
    if (record === undefined) return
    this.#hasFooter = record.type === 'SNAPSHOT_FOOTER'
    this.#visitor.control?.(record)
  }

  #fail(code: SnapshotErrorCode, problem: string): never {
    throw new SnapshotError(code, this.#file.path, problem)
  }

  /** Converts an error caused by the file's contents. Any other error is the visitor's or a bug, and is rethrown. */
  #readable(error: unknown): SnapshotError {
    if (error instanceof SnapshotError) return error
    if (!(error instanceof ProtocolError)) {
      this.#file.close()
      throw error
    }
    const code = error.code === 'UNSUPPORTED_VERSION' ? 'UNKNOWN_RECORD' : 'MALFORMED'
    return new SnapshotError(code, this.#file.path, error.message)
  }

  #end(error: SnapshotError | DiskError | undefined): void {
    assert(error !== undefined || this.#hasFooter, 'a snapshot that was read has a footer')
    this.#file.close()
    this.#done(error)
  }
}
