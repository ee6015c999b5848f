/**
 * One fetch in progress. It waits until enough bytes are available or its time is up, and then reads one partition
 * after another.
 *
 * It stops waiting early on an error or a diverging log. Otherwise it stays in the purgatory, and checks again whenever
 * one of its partitions changes. The available bytes are estimated from the indexes, so nothing is read while it waits.
 * Source: Kafka's `ReplicaManager.fetchMessages` and `DelayedFetch`.
 *
 * Large ranges for consumers are only located here; the connection reads them while it sends (`log/segments/stored-batches.ts`).
 * Followers' records are always read here, because they may be uncommitted and be truncated if the leader is deposed. The
 * newest come from the leader's memory (`replication/tail.ts`).
 * What is read here counts against a broker-wide budget until it is passed on (`fetch-memory.ts`). If the budget is
 * exhausted, the fetch responds with what it has, or waits for its turn if it has nothing.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { batchBytes, batchLastOffset } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import { areStored } from '../../world/stored-bytes.ts'
import { FetchMemory } from '../delayed/fetch-memory.ts'
import type { DelayedOperation } from '../delayed/purgatory.ts'
import { availableBytes } from '../log/segments/available-bytes.ts'
import type { LogRead } from '../log/segments/log-read.ts'
import type { Partition, Reader } from '../replication/partition.ts'
import type { FetchServices } from './fetch-services.ts'
import type { FetchTarget } from './fetch-sessions.ts'
import { type Fetched, failed, isUrgent, noRecords } from './fetched.ts'

export interface FetchLimits {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  /** Whether topics are identified by id. */
  readonly usesTopicIds: boolean
  /** Determines the offset up to which the fetcher may read. */
  readonly reader: Reader
  /** Whether a follower may serve the fetch. */
  readonly asksAnyReplica: boolean
  /** The follower's id, or −1 for a consumer. */
  readonly replicaId: number
  /** The consumer's rack if it should be redirected to a replica there; otherwise empty. */
  readonly rack: string
}

interface FinishedRead {
  /** The readable end when the read began. */
  readonly upTo: number
  readonly isTooLarge: boolean
}

/**
 * Why a fetch reads. After `due`, it responds with whatever it finds. A `trial` counts only if it yields `minBytes`, and so does a
 * `refusal` of a partition, if that has ended before the partition's turn.
 */
type Occasion = 'due' | 'trial' | 'refusal'

/** Streaming from disk pays off only for at least a piece divided by this. */
const STREAMING_DIVISOR = 4

/** How often one fetch reads again because a log was rewritten. After that, such a partition returns no records. */
const REREADS_MAX = 10

/** The index of no target. */
const NONE = -1

export class FetchOperation implements DelayedOperation {
  readonly #services: FetchServices
  readonly #targets: readonly FetchTarget[]
  readonly #limits: FetchLimits
  /** Targets of which the fetching follower is not a replica, as far as this leader knows. */
  readonly #followerErrors: ReadonlyMap<FetchTarget, ErrorCode>
  readonly #done: (fetched: readonly Fetched[]) => void
  readonly #deadlineUs: number
  /** Ranges of at least this many bytes are read while they are sent. */
  readonly #streamingBytesMin: number
  #gathered: Fetched[] = []
  #bytes = 0
  #gathering = false
  #occasion: Occasion = 'due'
  #timeIsUp: boolean
  readonly #memory: FetchMemory
  #isAbandoned = false
  /** The index of the target for which no range to stream was found. */
  #notStreamable = NONE
  /** For `read_committed`: whether the current target's log was rewritten since its read began. */
  #wasRewritten: (() => boolean) | undefined
  #rereads = 0
  /** Cancels the current wait. */
  #cancelWait: (() => void) | undefined

  constructor(
    services: FetchServices,
    targets: readonly FetchTarget[],
    limits: FetchLimits,
    followerErrors: ReadonlyMap<FetchTarget, ErrorCode>,
    done: (fetched: readonly Fetched[]) => void,
  ) {
    this.#services = services
    this.#targets = targets
    this.#limits = limits
    this.#followerErrors = followerErrors
    this.#done = done
    this.#deadlineUs = services.world.clock.monotonicUs() + Math.max(limits.maxWaitMs, 0) * 1000
    this.#timeIsUp = limits.maxWaitMs <= 0
    this.#streamingBytesMin = Math.ceil(services.settings.value('internal.fetch.piece.bytes') / STREAMING_DIVISOR)
    this.#memory = new FetchMemory(services.fetchBytes)
  }

  start(): void {
    const occasion = this.#occasionNow()
    if (occasion !== undefined) return this.#gather(occasion)
    // The first batch may exceed its partition's limit (KIP-74), and only a read can tell whether it reaches `minBytes`.
    if (this.#targets.some(({ maxBytes }) => maxBytes < this.#limits.minBytes)) this.#gather('trial')
    else this.#wait()
  }

  /** Cancels the fetch because the client is gone. Does nothing after the response. */
  abandon(): void {
    this.#isAbandoned = true
    this.#cancelWait?.()
    this.#cancelWait = undefined
  }

  /** Called by the purgatory when a partition has changed. Starts reading if the fetch is due. */
  tryComplete(): boolean {
    const occasion = this.#occasionNow()
    if (occasion !== undefined) this.#gather(occasion)
    return occasion !== undefined
  }

  expire(): void {
    this.#timeIsUp = true
    this.#gather('due')
  }

  /** Reads if the fetch is due, and otherwise waits. */
  #readOrWait(): void {
    if (!this.tryComplete()) this.#wait()
  }

  #wait(): void {
    const leftUs = this.#deadlineUs - this.#services.world.clock.monotonicUs()
    if (leftUs <= 0) return this.expire()
    const partitions = this.#targets.map((target) => this.#partitionOf(target)).filter((one) => typeof one !== 'number')
    this.#cancelWait = this.#services.partitions.fetches.watch(this, [...new Set(partitions)], Math.ceil(leftUs / 1000))
  }

  /**
   * Undefined unless enough bytes are available, there is something to report at once, or there is nothing to wait
   * for.
   */
  #occasionNow(): Occasion | undefined {
    if (this.#timeIsUp || this.#targets.length === 0 || this.#limits.minBytes <= 0) return 'due'
    let bytes = 0
    for (const target of this.#targets) {
      const partition = this.#partitionOf(target)
      if (typeof partition === 'number' || this.#refusal(target, partition) !== undefined) return 'refusal'
      if (this.#isHeldBack(partition)) continue
      const end = partition.readableEnd(this.#limits.reader)
      const available = availableBytes(partition.log.segments, target.fetchOffset, end)
      if (available === 'many') return 'due'
      bytes += Math.min(available, target.maxBytes)
    }
    return bytes >= this.#limits.minBytes ? 'due' : undefined
  }

  #gather(occasion: Occasion): void {
    assert(!this.#gathering, 'a fetch gathers once at a time')
    assert(this.#memory.isEmpty, 'a fetch begins with nothing')
    this.#cancelWait = undefined
    this.#gathering = true
    this.#occasion = occasion
    this.#bytes = 0
    this.#notStreamable = NONE
    this.#readOn()
  }

  /** Continues with the remaining targets, synchronously until one needs a disk read. */
  #readOn(): void {
    while (this.#gathered.length < this.#targets.length) {
      const target = this.#targets[this.#gathered.length]!
      const partition = this.#partitionOf(target)
      if (typeof partition === 'number') {
        this.#gathered.push(failed(target, partition))
        continue
      }
      const refused = this.#refusal(target, partition)
      if (refused !== undefined) {
        this.#gathered.push(refused)
      } else if (this.#hasNothingFor(target, partition)) {
        this.#gathered.push(this.#fetchedFrom(target, partition, noRecords))
      } else if (this.#notStreamable !== this.#gathered.length && this.#isWorthStreaming(target, partition)) {
        return this.#find(target, partition)
      } else {
        const maxBytes = this.#memory.take(this.#bytesWanted(target))
        if (maxBytes !== undefined) {
          const read = this.#readOf(target, partition, maxBytes)
          if (!this.#takeFromTail(target, partition, read)) return this.#read(target, partition, read)
        } else if (this.#bytes === 0) return this.#waitToRead(target)
        else this.#gathered.push(this.#fetchedFrom(target, partition, noRecords))
      }
    }
    this.#gatheredAll()
  }

  /** At least one batch is read, however low the limit is. */
  get #isFull(): boolean {
    return this.#bytes > 0 && this.#bytes >= this.#limits.maxBytes
  }

  #bytesWanted(target: FetchTarget): number {
    return Math.max(Math.min(target.maxBytes, this.#limits.maxBytes - this.#bytes), 0)
  }

  /** Waits for memory, and then checks the target again, because the partition may have changed meanwhile. */
  #waitToRead(target: FetchTarget): void {
    this.#cancelWait = this.#memory.wait(this.#bytesWanted(target), () => {
      this.#cancelWait = undefined
      // Deferred, because this runs within the call of the fetch that released the memory.
      this.#services.world.clock.setTimer(0, () => (this.#isAbandoned ? this.#drop() : this.#readOn()))
    })
    // A part of an earlier share is left if a smaller read has found nothing.
    this.#memory.giveBack()
  }

  /** Discards what has been read. */
  #drop(): void {
    for (const { records } of this.#gathered) this.#forget(records)
    this.#gathered = []
    this.#memory.giveBack()
  }

  /** Discards the records of one target. A fetch without records may wait for memory, and must hold none then. */
  #leaveOut(records: Fetched['records']): void {
    this.#forget(records)
    if (this.#bytes === 0) this.#memory.giveBack()
  }

  #forget(records: Fetched['records']): void {
    if (!areStored(records)) this.#services.buffers.give(records)
  }

  /**
   * Whether the range is large enough to be streamed. A follower's range never is, because it could be truncated
   * meanwhile.
   */
  #isWorthStreaming(target: FetchTarget, partition: Partition): boolean {
    const { reader } = this.#limits
    const bytes = this.#bytesWanted(target)
    if (reader === 'replica' || bytes < this.#streamingBytesMin) return false
    const available = availableBytes(partition.log.segments, target.fetchOffset, partition.readableEnd(reader))
    return available === 'many' || available >= this.#streamingBytesMin
  }

  #find(target: FetchTarget, partition: Partition): void {
    const search = {
      offset: target.fetchOffset,
      upTo: partition.endOfRead(this.#limits.reader, target.fetchOffset),
      bytesMin: this.#streamingBytesMin,
      bytesMax: this.#bytesWanted(target),
      buffers: this.#services.buffers,
    }
    this.#watchRewrites(target, partition)
    partition.log.findBatches(search, (records) => {
      if (this.#isAbandoned) return this.#drop()
      if (records === undefined || partition.isRemoved || target.fetchOffset < partition.log.startOffset) {
        this.#notStreamable = this.#gathered.length
        return this.#readOn()
      }
      this.#hasRead(target, partition, records, { upTo: search.upTo, isTooLarge: false })
    })
  }

  #readOf(target: FetchTarget, partition: Partition, maxBytes: number): LogRead {
    return {
      offset: target.fetchOffset,
      upTo: partition.endOfRead(this.#limits.reader, target.fetchOffset),
      maxBytes,
      atLeastOne: this.#bytes === 0,
      skipsEmptyBatches: this.#limits.reader !== 'replica',
      buffers: this.#services.buffers,
    }
  }

  /** Returns whether the leader had the records in memory. */
  #takeFromTail(target: FetchTarget, partition: Partition, read: LogRead): boolean {
    const records = this.#limits.replicaId >= 0 ? partition.asLeader.tail.read(read) : undefined
    if (records === undefined) return false
    this.#memory.hasRead(read.maxBytes, records.length)
    this.#services.partitions.leaderThrottle.copied(partition, records.length)
    this.#bytes += records.length
    this.#gathered.push(this.#fetchedFrom(target, partition, records))
    return true
  }

  #read(target: FetchTarget, partition: Partition, read: LogRead): void {
    const { maxBytes } = read
    this.#watchRewrites(target, partition)
    partition.log.read(read, (error, records) => {
      if (this.#isAbandoned) {
        this.#forget(records)
        return this.#drop()
      }
      this.#memory.hasRead(maxBytes, records.buffer.byteLength)
      if (error !== undefined || target.fetchOffset < partition.log.startOffset) {
        this.#leaveOut(records)
        this.#gathered.push(failed(target, readProblem(target, partition, error)))
        return this.#readOn()
      }
      if (this.#limits.replicaId >= 0) this.#services.partitions.leaderThrottle.copied(partition, records.length)
      this.#hasRead(target, partition, records, { upTo: read.upTo, isTooLarge: records.length === 0 && maxBytes > 0 })
    })
  }

  #watchRewrites({ fetchOffset }: FetchTarget, { log }: Partition): void {
    if (this.#limits.reader === 'committed') this.#wasRewritten = log.watchRewrites(fetchOffset)
  }

  #hasRead(target: FetchTarget, partition: Partition, records: Fetched['records'], read: FinishedRead): void {
    this.#bytes += records.length
    const fetched = this.#fetchedFrom(target, partition, records, read)
    if (this.#limits.reader === 'committed' && records.length > 0) return this.#addAborted(fetched, partition)
    this.#gathered.push(fetched)
    this.#readOn()
  }

  /** Adds the aborted transactions whose records the consumer must skip (KIP-98), or leaves the target to be read again. */
  #addAborted(fetched: Fetched, partition: Partition): void {
    const { target, records } = fetched
    const endOffset = areStored(records) ? records.endOffset : endOfBatches(records)
    partition.log.abortedTransactions(target.fetchOffset, endOffset, (error, aborted) => {
      if (this.#isAbandoned) {
        this.#forget(records)
        return this.#drop()
      }
      if (error === undefined && !this.#wasRewritten!()) this.#gathered.push({ ...fetched, aborted })
      else {
        // The records are not sent, so they must not keep the next partition from returning its first batch.
        this.#bytes -= records.length
        this.#leaveOut(records)
        if (error !== undefined) this.#gathered.push(failed(target, readProblem(target, partition, error)))
        else if (++this.#rereads > REREADS_MAX) this.#gathered.push({ ...fetched, records: noRecords })
      }
      this.#readOn()
    })
  }

  #gatheredAll(): void {
    this.#gathering = false
    const hasUrgent = this.#gathered.some(isUrgent)
    const { minBytes } = this.#limits
    // Any read may have found no batch below the end, because the log is compacted or has changed.
    const isTooLittle = this.#bytes < (this.#occasion === 'due' ? Math.min(minBytes, 1) : minBytes)
    if (isTooLittle && !hasUrgent && !this.#timeIsUp && this.#targets.length > 0) {
      const hasChanged = this.#occasion === 'refusal' || this.#gathered.some((one) => this.#hasChangedSince(one))
      this.#drop()
      return hasChanged ? this.#readOrWait() : this.#wait()
    }
    const gathered = this.#gathered
    this.#gathered = []
    this.#done(gathered)
    // The connection returns the buffers to the pool.
    this.#memory.giveBack()
  }

  /** Whether the target is now refused, or more has become readable. The purgatory does not wake a fetch while it reads. */
  #hasChangedSince({ target, readableEnd }: Fetched): boolean {
    const partition = this.#partitionOf(target)
    if (typeof partition === 'number' || this.#refusal(target, partition) !== undefined) return true
    return partition.readableEnd(this.#limits.reader) > readableEnd
  }

  #partitionOf({ topic, topicId, partition }: FetchTarget): Partition | ErrorCode {
    const { partitions, image } = this.#services
    const name = this.#limits.usesTopicIds ? image.topicById(topicId)?.name : topic
    if (name === undefined) return errorCode.UNKNOWN_TOPIC_ID
    const replica = this.#limits.asksAnyReplica ? partitions.get(name, partition) : undefined
    return replica ?? partitions.led(name, partition)
  }

  #fetchedFrom(target: FetchTarget, partition: Partition, records: Fetched['records'], read?: FinishedRead): Fetched {
    const { log } = partition
    return {
      target,
      errorCode: errorCode.NONE,
      highWatermark: partition.readableEnd('uncommitted'),
      logStartOffset: log.startOffset,
      records,
      isTooLarge: read?.isTooLarge ?? false,
      lastStableOffset: partition.readableEnd('committed'),
      readableEnd: read?.upTo ?? partition.readableEnd(this.#limits.reader),
    }
  }

  #hasNothingFor({ fetchOffset }: FetchTarget, partition: Partition): boolean {
    const { reader } = this.#limits
    return this.#isFull || fetchOffset >= partition.readableEnd(reader) || this.#isHeldBack(partition)
  }

  /** Whether the fetching follower must wait because it is out of sync and its replication is throttled. */
  #isHeldBack(partition: Partition): boolean {
    const { replicaId } = this.#limits
    if (replicaId < 0 || partition.asLeader.isInSync(replicaId)) return false
    return this.#services.partitions.leaderThrottle.holdsBack(partition)
  }

  /** The result for a target that must not be read, or undefined if it may be. */
  #refusal(target: FetchTarget, partition: Partition): Fetched | undefined {
    const followerError = this.#followerErrors.get(target)
    if (followerError !== undefined) return failed(target, followerError)
    const problem = partition.fetchProblem(target, this.#limits.replicaId >= 0)
    if (problem === undefined) {
      const preferredReadReplica = partition.asLeader.replicaInRack(this.#limits.rack, target.fetchOffset)
      if (preferredReadReplica === undefined) return undefined
      return { ...this.#fetchedFrom(target, partition, noRecords), preferredReadReplica }
    }
    if ('errorCode' in problem) return failed(target, problem.errorCode)
    return { ...this.#fetchedFrom(target, partition, noRecords), ...problem }
  }
}

/** The offset after the last of some consecutive batches. */
function endOfBatches(batches: Uint8Array): number {
  let end = 0
  for (let at = 0; at < batches.length; at += batchBytes(batches, at)) end = batchLastOffset(batches, at) + 1
  return end
}

/** The error for a failed read. Retention or the deletion of the topic may have closed the segment meanwhile. */
function readProblem(target: FetchTarget, partition: Partition, error: DiskError | undefined): ErrorCode {
  if (partition.isRemoved) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (error === undefined || target.fetchOffset < partition.log.startOffset) return errorCode.OFFSET_OUT_OF_RANGE
  return partition.codeOfFailedRead(error)
}
