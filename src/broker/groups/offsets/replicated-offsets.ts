/**
 * The offsets as of the high watermark, which survive a failover. OffsetFetch reads them without waiting for commits in progress.
 *
 * `CommittedOffsets` already includes records above the high watermark. This class remembers the earlier values of the offsets
 * that those records changed. Source: Kafka's `OffsetMetadataManager.fetchOffsets` with `lastCommittedOffset`.
 */

import { assert } from '../../../world/assert.ts'
import { Fifo } from '../../coordinator/fifo.ts'
import type { ShardLog } from '../../coordinator/shard.ts'
import type { CommittedOffsets } from './committed-offsets.ts'
import type { LoggedOffset, OffsetKey } from './offset-records.ts'
import { OffsetTable } from './offset-table.ts'

interface Change {
  readonly key: OffsetKey
  /** The record that makes the change take effect. For an offset of a transaction, it is the commit marker. */
  readonly recordOffset: number
  /** Undefined for a tombstone. */
  readonly value: LoggedOffset | undefined
}

interface Earlier {
  value: LoggedOffset | undefined
  unreplicatedChanges: number
}

export class ReplicatedOffsets {
  readonly #latest: CommittedOffsets
  readonly #log: Pick<ShardLog, 'isCommitted'>
  readonly #changesMax: number
  #changes = new Fifo<Change>()
  #earlier = new OffsetTable<Earlier>()
  /** Changes below this offset are not tracked. */
  #trackedFrom = 0
  /** The offset after the record of the last tracked change. */
  #trackedEnd = 0

  /** Beyond `changesMax` unreplicated changes, readers wait until the followers have caught up. */
  constructor(latest: CommittedOffsets, log: Pick<ShardLog, 'isCommitted'>, changesMax: number) {
    this.#changesMax = changesMax
    this.#latest = latest
    this.#log = log
  }

  /**
   * Whether `get` and `keysOf` may be used. After a failover they may not until the high watermark covers the loaded offsets,
   * because the previous coordinator may have acknowledged them.
   */
  get isReadable(): boolean {
    return this.#log.isCommitted(this.#trackedFrom)
  }

  get(key: OffsetKey): LoggedOffset | undefined {
    this.#advance()
    const earlier = this.#earlier.get(key)
    return earlier === undefined ? this.#latest.get(key) : earlier.value
  }

  /** The keys for which the group may have an offset, including those with an unreplicated tombstone. */
  *keysOf(group: string): Generator<OffsetKey, void> {
    yield* this.#latest.keysOf(group)
    for (const key of [...this.#earlier.keysOf(group)]) if (this.#latest.get(key) === undefined) yield key
  }

  /** Notes a change whose earlier value is not needed, because it was loaded from the log. */
  loaded(recordOffset: number): void {
    this.#trackedFrom = recordOffset + 1
  }

  /** Notes a change that this coordinator has appended. Call it before the change is applied to the latest offsets. */
  appended(change: Change): void {
    this.#advance()
    if (this.#changes.size === this.#changesMax) {
      this.#changes = new Fifo()
      this.#earlier = new OffsetTable()
      this.#trackedFrom = this.#trackedEnd
    }
    this.#trackedEnd = change.recordOffset + 1
    const { key } = change
    const earlier = this.#earlier.get(key) ?? { value: this.#latest.get(key), unreplicatedChanges: 0 }
    if (earlier.unreplicatedChanges++ === 0) this.#earlier.set(key, earlier)
    this.#changes.push(change)
  }

  check(): void {
    let changes = 0
    for (const [, { unreplicatedChanges }] of this.#earlier.entries()) {
      assert(unreplicatedChanges > 0, 'an earlier value is kept only while a change is not replicated')
      changes += unreplicatedChanges
    }
    assert(changes === this.#changes.size, 'every unreplicated change has an earlier value')
    assert(changes <= this.#changesMax, 'the tracked changes are bounded')
    assert((this.#changes.first?.recordOffset ?? -1) < this.#trackedEnd, 'the tracked range includes every change')
  }

  #advance(): void {
    while (this.#changes.first !== undefined && this.#log.isCommitted(this.#changes.first.recordOffset + 1)) {
      const { key, value } = this.#changes.shift()!
      const earlier = this.#earlier.get(key)!
      earlier.value = value
      if (--earlier.unreplicatedChanges === 0) this.#earlier.delete(key)
    }
  }
}
