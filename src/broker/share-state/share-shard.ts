/**
 * The share partitions that one partition of `__share_group_state` stores. It performs their operations, deletes those of deleted
 * topics, and prunes the log. A record that cannot be decoded fails the load, because later updates depend on it.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { decodeShareRecord, type ShareRecord } from '../../protocol/share-records/table.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LoggedRecord, Shard, ShardLog, Written } from '../coordinator/shard.ts'
import { type ShareStateFields, type ShareStateOperation, shareStateId } from '../coordinator/share-state-client.ts'
import { writeInBatches } from '../coordinator/write-in-batches.ts'
import type { Counters } from '../counters/counters.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from '../replication/partition.ts'
import type { Partitions } from '../replication/partitions.ts'
import { decide, type Situation } from './operations.ts'
import type { ShareStateRules } from './rules.ts'
import { areAscending } from './state-batches.ts'
import { encodeInParts, nextSnapshot, stateTombstone } from './state-records.ts'
import { isDeleted, type StoredState, stateAfter } from './stored-state.ts'

export interface ShareShardOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: ShareStateRules
  readonly image: MetadataImage
  readonly partitions: Partitions
  readonly counters?: Counters | undefined
}

export interface Outcome {
  readonly error: ErrorCode
  readonly message?: string | undefined
  /** The state after the operation, if there is one. */
  readonly state?: StoredState['value'] | undefined
}

/** How long the epoch of a deleted state is kept to fence late requests. */
const DELETED_RETENTION_MS = 24 * 60 * 60 * 1000

export class ShareShard implements Shard {
  readonly #options: ShareShardOptions
  readonly #log: ShardLog
  readonly #partition: Partition
  readonly #states = new Map<string, StoredState>()
  /** Set from `started` until `stopped`. */
  #upkeep: Timer | undefined

  constructor(options: ShareShardOptions, log: ShardLog, partition: Partition) {
    this.#options = options
    this.#log = log
    this.#partition = partition
  }

  /** Calls `done` when everything that the outcome depends on is committed. */
  perform<O extends ShareStateOperation>(
    operation: O,
    { caller, key }: Pick<Situation, 'caller' | 'key'>,
    fields: ShareStateFields<O>,
    done: (outcome: Outcome) => void,
  ): void {
    const { world, observer, settings, rules, image, counters } = this.#options
    const id = shareStateId(key)
    const partition = image.topicById(key.topicId)?.partitions[key.partition]
    const situation = {
      rules,
      caller,
      key,
      stored: this.#states.get(id),
      exists: partition !== undefined,
      leaderEpoch: partition?.leaderEpoch ?? -1,
      updatesPerSnapshot: settings.value('share.coordinator.snapshot.update.records.per.snapshot'),
      nowMs: world.clock.wallMs(),
    }
    const { error, message, record } = decide(operation, situation, fields)
    const isApplied = this.#write(record === undefined ? [] : [record], (failure) =>
      done(failure === errorCode.NONE ? { error, message, state } : { error: failure }),
    )
    const state = this.#states.get(id)?.value
    if (!isApplied) return
    assert(record === undefined || (record.value === null) === (state === undefined), 'an appended record is applied')
    if (counters !== undefined && record !== undefined) counters.shareStateWrites++
    if (!observer.watching) return
    const { stateEpoch = -1, leaderEpoch = -1, startOffset = -1 } = state ?? {}
    observer.tell({
      type: 'ShareStateDecided',
      partition: this.#log.name,
      id,
      operation,
      error,
      stateEpoch,
      leaderEpoch,
      startOffset,
    })
  }

  apply({ key, value, offset }: LoggedRecord): void {
    const record = decodeShareRecord(key, value)
    if (record === undefined) return
    const id = shareStateId(record.key)
    const state = stateAfter(this.#states.get(id), record, offset, this.#options.rules)
    if (state === undefined) this.#states.delete(id)
    else this.#states.set(id, state)
  }

  transactionEnded(): void {
    // No record of this topic belongs to a transaction.
  }

  started(): void {
    assert(this.#upkeep === undefined, 'a shard starts once')
    this.#scheduleUpkeep()
  }

  stopped(): void {
    this.#upkeep?.cancel()
    this.#upkeep = undefined
  }

  check(): void {
    for (const [id, { key, value, snapshotOffset, partial }] of this.#states) {
      assert(id === shareStateId(key), 'a state is listed under its key')
      assert(snapshotOffset < this.#partition.log.endOffset, 'a snapshot has been appended')
      assert(!isDeleted(value) || value.stateBatches.length === 0, 'a deleted state has no deliveries')
      assert(partial === undefined || partial.offset > snapshotOffset, 'a partial snapshot follows a complete one')
      assert(areAscending(value.stateBatches), 'state batches are sorted and disjoint')
      assert(
        value.startOffset <= (value.stateBatches[0]?.firstOffset ?? Infinity),
        'no batch is below the start offset',
      )
    }
  }

  checkBetweenEvents(): void {
    assert(isPending(this.#upkeep), 'the next round of upkeep is scheduled')
  }

  checkStopped(): void {
    assert(this.#upkeep === undefined, 'a stopped shard has no timer')
  }

  /** Deletes the states whose topic no longer exists. */
  dropDeletedTopics(): void {
    const gone = [...this.#states.values()].filter(
      ({ key }) => this.#options.image.topicById(key.topicId) === undefined,
    )
    this.#writeAll(gone.filter(({ value }) => !isDeleted(value)).map(({ key }) => stateTombstone(key)))
  }

  /** Their tombstones are in the log already. */
  #forgetDeletedStates(): void {
    const { world, image } = this.#options
    const expiredMs = world.clock.wallMs() - DELETED_RETENTION_MS
    for (const [id, { key, value }] of this.#states) {
      if (isDeleted(value) && (value.createTimestamp <= expiredMs || image.topicById(key.topicId) === undefined))
        this.#states.delete(id)
    }
  }

  /** Each round repeats what has failed in the one before. */
  #scheduleUpkeep(): void {
    const { world, settings } = this.#options
    this.#upkeep = world.clock.setTimer(
      settings.value('share.coordinator.state.topic.prune.interval.ms') * 1000,
      () => {
        this.#scheduleUpkeep()
        this.dropDeletedTopics()
        this.#forgetDeletedStates()
        this.#prune()
        this.#renewColdSnapshots()
      },
    )
  }

  #renewColdSnapshots(): void {
    const { world, settings } = this.#options
    const snapshotRecords = [...this.#states.values()].reduce((sum, state) => sum + state.snapshotRecords, 0)
    const hasOnlySnapshots = this.#partition.log.endOffset - this.#neededFrom() <= snapshotRecords
    if (hasOnlySnapshots) return
    const nowMs = world.clock.wallMs()
    const coldMs = nowMs - settings.value('share.coordinator.cold.partition.snapshot.interval.ms')
    const cold = [...this.#states.values()].filter(({ value }) => value.writeTimestamp <= coldMs)
    this.#writeAll(cold.map(({ key, value }) => nextSnapshot(key, value, nowMs)))
  }

  /** The snapshots that replace the deleted records must first be safe from a failover and from a power loss. */
  #prune(): void {
    const { log } = this.#partition
    const offset = this.#neededFrom()
    assert(offset <= log.endOffset, 'only appended records are pruned')
    if (offset <= log.startOffset) return
    this.#log.whenCommitted((error) => {
      if (error === errorCode.NONE) log.flush(() => this.#deleteBelow(offset))
    })
  }

  #deleteBelow(offset: number): void {
    const { observer, partitions } = this.#options
    if (this.#upkeep === undefined || offset > this.#partition.highWatermark) return
    observer.tell({ type: 'ShareStatePruned', partition: this.#log.name, offset })
    partitions.deleteRecords(this.#partition, offset, () => undefined)
  }

  #neededFrom(): number {
    const offsets = Array.from(this.#states.values(), ({ snapshotOffset }) => snapshotOffset)
    return this.#options.rules.neededFrom(offsets, this.#partition.log.endOffset)
  }

  #writeAll(records: readonly ShareRecord[]): void {
    if (records.length > 0) this.#write(records, () => undefined)
  }

  #write(records: readonly ShareRecord[], done: Written): boolean {
    const parts = records.flatMap((record) => encodeInParts(record, this.#log.batchBytesMax, this.#options.rules))
    return writeInBatches(this.#log, parts, done)
  }
}
