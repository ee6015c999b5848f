/**
 * Decodes the records of one partition of `__consumer_offsets`, and skips those that cannot be decoded, so that one bad record
 * does not stop the other groups of the partition. The skipped records are reported, and stay in the log.
 *
 * The checksum of their batch was valid, so another program wrote them this way, for example a newer version of Kafka.
 */

import { decodeGroupRecord, type GroupRecord } from '../../../protocol/group-records/table.ts'
import { ProtocolError } from '../../../protocol/protocol-error.ts'
import { caught } from '../../../world/caught.ts'
import type { LoggedRecord } from '../../coordinator/shard.ts'
import type { Observer } from '../../observe/observer.ts'
import { shortened } from '../members/shortened.ts'

/** Skipped records of a partition that get a log line each. */
const LINES_MAX = 10

export class UnreadableRecords {
  readonly #observer: Observer
  readonly #partition: string
  #skipped = 0

  constructor(observer: Observer, partition: string) {
    this.#observer = observer
    this.#partition = partition
  }

  /** Returns undefined if the record has an unknown type or cannot be decoded. */
  decode({ key, value, offset }: LoggedRecord): GroupRecord | undefined {
    const record = attempt(key, value)
    if (!(record instanceof ProtocolError)) return record
    if (++this.#skipped > LINES_MAX) return undefined
    const tombstone = attempt(key, null)
    const subject =
      tombstone instanceof ProtocolError || tombstone === undefined
        ? 'the record'
        : `the ${tombstone.type} record ${shortened(JSON.stringify(tombstone.key))}`
    this.#observer.warn(
      `skipped ${subject} at offset ${offset} of ${this.#partition}, because it cannot be decoded: ${record.message}. ` +
        'Its group continues without it; check the committed offsets of that group',
    )
    return undefined
  }

  /** Reports how many skipped records had no line of their own. */
  loaded(): void {
    const more = this.#skipped - LINES_MAX
    if (more > 0) this.#observer.warn(`skipped ${more} more records of ${this.#partition} that cannot be decoded`)
  }
}

function attempt(key: Uint8Array, value: Uint8Array | null): GroupRecord | ProtocolError | undefined {
  return caught(ProtocolError, () => decodeGroupRecord(key, value))
}
