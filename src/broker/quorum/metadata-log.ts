/**
 * The log of `__cluster_metadata-0` and its snapshots: the view for Raft steps, leader and follower appends, and reads.
 *
 * Appended batches are cached until they are delivered. If the cache exceeds its bound, they are read from disk
 * instead. This class does not decide who may append or what is committed.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import { encodeQuorumControlBatch, type QuorumControlRecordInput } from '../../protocol/quorum-control-records.ts'
import { batchBytes } from '../../protocol/record-batch.ts'
import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import type { World } from '../../world/world.ts'
import { BrokerSettings } from '../config/broker-settings.ts'
import { type LogConfig, logConfigOf } from '../config/topic-settings.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { syncDirectory } from '../log/files.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { Observer } from '../observe/observer.ts'
import { committedIn } from './committed-records.ts'
import { fetchedBatches } from './fetched-batches.ts'
import { EpochOrder, removeDamage } from './metadata-damage.ts'
import { metadataLogStart } from './metadata-log-start.ts'
import type { AppendedRecords, CommittedBatch } from './quorum.ts'
import type { LogEnd } from './raft/raft-events.ts'
import type { LogView } from './raft/raft-surroundings.ts'
import type { QuorumRules } from './rules.ts'
import { type SnapshotFacts, snapshotFacts } from './snapshots/snapshot-facts.ts'
import { listSnapshots, removeSnapshot, removeSnapshotLeftovers, snapshotPath } from './snapshots/snapshot-files.ts'
import { compareSnapshots, type SnapshotId } from './snapshots/snapshot-id.ts'
import { SnapshotLeases } from './snapshots/snapshot-leases.ts'
import { hasInitialSnapshot, readInitialVoters } from './voters/initial-voters.ts'
import { VoterHistory } from './voters/voter-history.ts'
import { firstVoterRecords, type Voter } from './voters/voter-set.ts'

/** The maximum size of one read or one append; Kafka's `MAX_BATCH_SIZE_BYTES` and `MAX_FETCH_SIZE_BYTES`. */
export const METADATA_READ_BYTES = 8 * 1024 * 1024

type AppendOutcome = AppendedRecords | { readonly kind: 'failed'; readonly error: DiskError }

/** Retention limits; −1 means no limit. */
export interface MetadataLimits {
  /** The total size of the log and all snapshots. */
  readonly bytesMax: number
  /** The age of the last record in the oldest snapshot. */
  readonly ageMaxMs: number
}

export interface MetadataLogOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: QuorumRules
  readonly directory: LogDirectory
  /** Default: true. */
  readonly isController?: boolean
}

export class MetadataLog implements LogView {
  /** Follows every change of the log. The caller that loads a snapshot adds that snapshot's voters. */
  readonly voters: VoterHistory
  readonly #world: World
  readonly #rules: QuorumRules
  readonly #log: PartitionLog
  readonly #cacheBytesMax: number
  /** Undelivered batches, in order and without gaps. It is cleared when it grows too large. */
  #cache: { readonly endOffset: number; readonly batch: Uint8Array }[] = []
  #cacheBytes = 0
  /** True while the log is being reset to the end of a downloaded snapshot. */
  #isResetting = false

  /** Oldest first. The log starts at or before the first one; earlier records are not needed. */
  readonly #snapshots: SnapshotId[]
  readonly #facts = new Map<SnapshotId, SnapshotFacts>()
  readonly #leases: SnapshotLeases

  private constructor(
    { world, rules, settings }: MetadataLogOptions,
    log: PartitionLog,
    snapshots: SnapshotId[],
    voters: VoterHistory,
  ) {
    this.voters = voters
    this.#world = world
    this.#rules = rules
    this.#log = log
    this.#cacheBytesMax = settings.value('internal.metadata.cache.bytes')
    this.#snapshots = snapshots
    const leaseMs = settings.value('controller.quorum.fetch.timeout.ms')
    this.#leases = new SnapshotLeases(world.clock, leaseMs, world.sizes?.snapshotRetentionMs)
  }

  /**
   * Loads or creates the log. If it does not continue the newest snapshot, a crash interrupted the installation of that
   * snapshot, and the log is reset to the snapshot's end. @throws {DiskError | DirectoryError}
   */
  static async open(
    options: MetadataLogOptions,
    voters = new VoterHistory([]),
    onBatch?: (bytes: Uint8Array, at: number) => void,
  ): Promise<MetadataLog> {
    const { world, directory } = options
    const exists = world.disk.list('').some(({ name }) => name === METADATA_PARTITION)
    if (!exists) {
      await directory.forgetCommittedMetadata()
      const log = directory.create(METADATA_PARTITION, METADATA_TOPIC_ID, metadataLogConfig(options.settings))
      // The directory's entry must be durable, or a power loss could remove it along with a persisted vote.
      await syncDirectory(world, '')
      return new MetadataLog(options, log, [], voters)
    }
    await syncDirectory(world, '')
    removeSnapshotLeftovers(world.disk, METADATA_PARTITION)
    // The bootstrap snapshot covers no records of the log.
    const snapshots = listSnapshots(world.disk, METADATA_PARTITION).filter(({ endOffset }) => endOffset > 0)
    const log = await loadMetadataLog(options, snapshots, (bytes, at) => {
      voters.appended(bytes, at)
      onBatch?.(bytes, at)
    })
    const latest = snapshots.at(-1)
    if (latest !== undefined && !continuesSnapshot(log, latest)) await log.beginAt(latest.endOffset)
    voters.truncate(log.endOffset)
    // A log that began without a voter set belongs to a static quorum, however its directory was formatted.
    const mayBeDynamic = log.endOffset === 0 || voters.latest.offset >= 0
    if (latest === undefined && mayBeDynamic && hasInitialSnapshot(world.disk))
      voters.startAt(0, await readInitialVoters(world))
    return new MetadataLog(options, log, snapshots, voters)
  }

  get latestSnapshot(): SnapshotId | undefined {
    return this.#snapshots.at(-1)
  }

  get firstSnapshot(): SnapshotId | undefined {
    const { startOffset } = this
    return startOffset === 0 ? undefined : this.#snapshots.find(({ endOffset }) => endOffset === startOffset)
  }

  /** Keeps a snapshot for a replica that downloads it. Returns false if there is no such snapshot. */
  leaseSnapshot(id: SnapshotId): boolean {
    const known = this.#findSnapshot(id)
    if (known !== undefined) this.#leases.renew(known)
    return known !== undefined
  }

  /** Registers a complete, durable snapshot of committed records. */
  addSnapshot(id: SnapshotId): void {
    if (this.#findSnapshot(id) !== undefined) return
    this.#snapshots.push(id)
    this.#snapshots.sort(compareSnapshots)
  }

  /**
   * While a limit is exceeded, deletes the oldest snapshot and the records that the next one covers. The newest
   * snapshot is always kept, and one that is being downloaded waits for a later pass. Does nothing during a reset, when the
   * newest snapshot is past the log end. KIP-630.
   * @throws {DiskError}
   */
  async retain(limits: MetadataLimits, committedEnd: number): Promise<void> {
    while (!this.#isResetting) {
      const unknown = this.#snapshots.length < 2 ? undefined : this.#snapshots.find((id) => !this.#facts.has(id))
      if (unknown === undefined) break
      this.#facts.set(unknown, await snapshotFacts(this.#world, snapshotPath(METADATA_PARTITION, unknown)))
    }
    this.#trim(limits, committedEnd)
  }

  #trim(limits: MetadataLimits, committedEnd: number): void {
    // The node may have shut down while the snapshots were being read.
    if (this.#isResetting || this.#log.isClosed) return
    while (this.#snapshots.length > 1 && this.#exceeds(limits) && !this.#leases.delaysDeletion(this.#snapshots[0]!)) {
      const gone = this.#snapshots[0]!
      const next = this.#rules.trimmedStart(this.#snapshots[1]!.endOffset, committedEnd)
      // This may roll the log, which fails on a full disk. The snapshot then stays known, so that a later pass deletes it.
      if (this.#log.startOffset < next) this.#log.moveStart(next)
      this.#log.removeBelow(next)
      removeSnapshot(this.#world.disk, METADATA_PARTITION, gone)
      this.#snapshots.shift()
      this.#facts.delete(gone)
    }
  }

  /** Resets the log to the end of a snapshot downloaded from the leader. @throws {DiskError} */
  async beginAt(id: SnapshotId): Promise<void> {
    this.addSnapshot(id)
    this.voters.truncate(id.endOffset)
    this.#cache = []
    this.#cacheBytes = 0
    this.#isResetting = true
    try {
      // This also removes records after the snapshot's end, which came from an earlier leader and were never committed.
      await this.#log.beginAt(id.endOffset)
    } finally {
      this.#isResetting = false
    }
  }

  get startOffset(): number {
    return this.#log.startOffset
  }

  get endOffset(): number {
    return this.#log.endOffset
  }

  get heldEnd(): number {
    return this.#rules.heldEnd(this.#log)
  }

  get lastEpoch(): number {
    return this.#log.epochs.latest ?? this.latestSnapshot?.epoch ?? 0
  }

  endOf(epoch: number): LogEnd | undefined {
    return this.#log.epochs.endOf(Math.min(epoch, this.lastEpoch), this.#log.endOffset)
  }

  /** The epoch of the record at `offset`, or −1 if it is unknown. */
  epochAt(offset: number): number {
    const snapshot = this.#snapshots.find(({ endOffset }) => endOffset - 1 === offset)
    return snapshot?.epoch ?? this.#log.epochs.epochAt(offset)
  }

  get flushedEnd(): number {
    return this.#log.flushedEnd
  }

  onFlushed(listener: () => void): void {
    this.#log.onFlushed(listener)
  }

  /** Appends records as one batch, as the leader of `epoch`. */
  append(records: readonly MetadataRecordInput[], epoch: number): AppendOutcome {
    assert(records.length > 0, 'a batch has records')
    const { codecs, clock } = this.#world
    const timestamp = clock.wallMs()
    const values = records.map((record) => ({ timestamp, key: null, value: encodeMetadataRecord(record) }))
    return this.#append(encodeBatch({ baseOffset: 0, records: values }, codecs.crc32c), epoch)
  }

  /** Appends the control record that starts a leader's epoch. The first leader adds the voters that it was formatted with. */
  appendLeaderChange(leaderId: number, epoch: number, granted: readonly number[]): AppendOutcome {
    const { voters, members, offset } = this.voters.latest
    const named = (ids: readonly number[]) => ids.map((voterId) => ({ voterId, voterDirectoryId: ZERO_UUID }))
    const change = { type: 'LEADER_CHANGE', leaderId, voters: named(voters), grantingVoters: named(granted) } as const
    return this.#appendControl([change, ...firstVoterRecords(offset < 0 ? members : [])], epoch)
  }

  /** Appends a voter set, as the leader of `epoch`. The first one makes the quorum dynamic. */
  appendVoters(voters: readonly Voter[], epoch: number): AppendOutcome {
    assert(voters.length > 0, 'a quorum has a voter')
    const isFirst = this.voters.latest.offset < 0
    return this.#appendControl(isFirst ? firstVoterRecords(voters) : [{ type: 'KRAFT_VOTERS', voters }], epoch)
  }

  /** Appends batches fetched from the leader of `epoch`. Stops at the first problem and returns it. */
  appendFetched(records: Uint8Array, epoch: number): DiskError | string | undefined {
    const end = { epoch: this.lastEpoch, endOffset: this.endOffset }
    const batches = fetchedBatches(records, end, epoch, this.#world.codecs)
    if (typeof batches === 'string') return batches
    for (const batch of batches) {
      const result = this.#log.appendReplicated(batch)
      if (result.kind === 'failed') return result.error
      this.voters.appended(batch, 0)
      this.#addToCache(batch, result.endOffset)
    }
    return undefined
  }

  /** Truncates the log. @throws {DiskError} as `PartitionLog.truncate` does. */
  async truncate(endOffset: number): Promise<void> {
    while ((this.#cache.at(-1)?.endOffset ?? 0) > endOffset) {
      this.#cacheBytes -= this.#cache.pop()!.batch.length
    }
    await this.#log.truncate(endOffset)
    this.voters.truncate(this.endOffset)
  }

  /** Reads at least one whole batch from `[offset, upTo)`, and verifies the checksums. */
  read(offset: number, upTo: number, done: (error: DiskError | undefined, batches: Uint8Array) => void): void {
    const maxBytes = this.#world.sizes?.metadataReadBytes ?? METADATA_READ_BYTES
    this.#log.read({ offset, upTo, maxBytes, atLeastOne: true }, (error, batches) =>
      done(error ?? this.#damageIn(batches, offset), batches),
    )
  }

  #damageIn(batches: Uint8Array, offset: number): DiskError | undefined {
    for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
      const problem = checkBatchFrame(batches, at, batches.length, this.#world.codecs.crc32c)
      if (problem === undefined) continue
      return new DiskError(
        'CORRUPT',
        this.#log.directory,
        `a batch at or after offset ${offset} is corrupt: ${problem.message}`,
      )
    }
    return undefined
  }

  /** Removes and returns the cached batch that starts at `offset`, if it ends at or below `upTo`. */
  takeCached(offset: number, upTo: number): CommittedBatch | undefined {
    while ((this.#cache[0]?.endOffset ?? Number.MAX_SAFE_INTEGER) <= offset) this.#dropFirstCached()
    const first = this.#cache[0]
    if (first === undefined || first.endOffset > upTo) return undefined
    const committed = committedIn(first.batch, 0)
    if (committed.baseOffset !== offset) return undefined
    this.#dropFirstCached()
    return committed
  }

  /** Asserts what must hold between the cache, the snapshots and the log. */
  check(): void {
    const cachedEnd = this.#cache.at(-1)?.endOffset ?? this.endOffset
    assert(cachedEnd === this.endOffset, 'the cache ends with the last batch of the log')
    const cachedBytes = this.#cache.reduce((sum, { batch }) => sum + batch.length, 0)
    assert(this.#cacheBytes === cachedBytes, 'the size of the cache is the sum of its batches')
    const isAscending = this.#snapshots.every(
      (id, at) => at === 0 || compareSnapshots(this.#snapshots[at - 1]!, id) < 0,
    )
    assert(isAscending, 'the snapshots are distinct and in order')
    this.voters.check(this.endOffset)
  }

  #findSnapshot(id: SnapshotId): SnapshotId | undefined {
    return this.#snapshots.find((known) => compareSnapshots(known, id) === 0)
  }

  #exceeds({ bytesMax, ageMaxMs }: MetadataLimits): boolean {
    let bytes = this.#log.segments.reduce((sum, segment) => sum + segment.bytes, 0)
    for (const id of this.#snapshots) bytes += this.#facts.get(id)?.bytes ?? 0
    const { timestamp = Number.MAX_SAFE_INTEGER } = this.#facts.get(this.#snapshots[0]!) ?? {}
    return (bytesMax >= 0 && bytes > bytesMax) || (ageMaxMs >= 0 && this.#world.clock.wallMs() - timestamp > ageMaxMs)
  }

  #appendControl(records: readonly QuorumControlRecordInput[], epoch: number): AppendOutcome {
    const { codecs, clock } = this.#world
    return this.#append(encodeQuorumControlBatch(records, clock.wallMs(), codecs.crc32c), epoch)
  }

  #append(batch: Uint8Array, epoch: number): AppendOutcome {
    const result = this.#log.append(batch, epoch)
    if (result.kind === 'failed') return { kind: 'failed', error: result.error }
    assert(result.kind === 'appended', 'metadata batches have no producer id, so they cannot be duplicates')
    this.voters.appended(batch, 0)
    this.#addToCache(batch, result.endOffset)
    return { kind: 'appended', baseOffset: result.baseOffset, endOffset: result.endOffset }
  }

  #addToCache(batch: Uint8Array, endOffset: number): void {
    this.#cache.push({ endOffset, batch })
    this.#cacheBytes += batch.length
    if (this.#cacheBytes > this.#cacheBytesMax) {
      this.#cache = []
      this.#cacheBytes = 0
    }
  }

  #dropFirstCached(): void {
    this.#cacheBytes -= this.#cache.shift()!.batch.length
  }
}

/** Removes from `snapshots` those that damage has cut off from the log. */
async function loadMetadataLog(
  { world, observer, settings, rules, directory, isController = true }: MetadataLogOptions,
  snapshots: SnapshotId[],
  onBatch: (bytes: Uint8Array, at: number) => void,
): Promise<PartitionLog> {
  const snapshotEnd = snapshots.at(-1)?.endOffset ?? 0
  // Without any log or snapshot, the node counts as a new one (`node-identity.ts`).
  const hasSegments = world.disk.list(METADATA_PARTITION).some(({ name }) => name.endsWith('.log'))
  if (!hasSegments && snapshotEnd === 0) await directory.forgetCommittedMetadata()
  const order = new EpochOrder()
  const log = await directory.load(METADATA_PARTITION, metadataLogConfig(settings), {
    recoveryPoint: 0,
    startOffset: await metadataLogStart(world, observer, snapshots),
    // A crash during the reset to a later snapshot may have left only some of the segments.
    committedEnd: directory.committedMetadataEnd > snapshotEnd ? directory.committedMetadataEnd : 0,
    onBatch(bytes, at) {
      onBatch(bytes, at)
      order.add(bytes, at)
    },
  })
  if (order.doubt !== undefined && log.damage.from === undefined) log.damage.doubt(order.doubt)
  if (await removeDamage({ log, directory, snapshotEnd, mayVote: isController && rules.refusesDamagedLog })) {
    for (const older of snapshots.splice(0, snapshots.length - 1)) removeSnapshot(world.disk, METADATA_PARTITION, older)
  }
  return log
}

/**
 * Whether the log reaches the end of the snapshot with the same history. If a crash interrupted its reset, it may still have
 * the uncommitted records of an earlier leader there, or no records but their epochs.
 */
function continuesSnapshot(log: PartitionLog, { endOffset, epoch }: SnapshotId): boolean {
  if (log.endOffset < endOffset) return false
  if (log.startOffset < endOffset) return log.epochs.epochAt(endOffset - 1) === epoch
  const latest = log.epochs.latest ?? epoch
  return log.endOffset === endOffset ? latest === epoch : latest >= epoch
}

/** Decodes every batch in `bytes`. @throws {DirectoryError} */
export function* batchesIn(bytes: Uint8Array): IterableIterator<CommittedBatch> {
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) yield committedIn(bytes, at)
}

/** The metadata log has no topic-style retention and requests a flush after each append. */
function metadataLogConfig(settings: BrokerSettings): LogConfig {
  const overrides = new Map([
    ['retention.ms', '-1'],
    ['retention.bytes', '-1'],
    ['flush.messages', '1'],
    ['internal.segment.bytes', String(settings.value('internal.metadata.log.segment.bytes'))],
    ['max.message.bytes', String(METADATA_READ_BYTES)],
  ])
  return logConfigOf(new BrokerSettings(), overrides)
}
