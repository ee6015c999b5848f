/** One partition of a consumer's assignment: where it must fetch next, and which records it owes its application. */

import type { StartingPoint } from '../../../client/assigned-partition.ts'
import type { ConsumerSettings } from '../../../client/options.ts'
import { crc32c } from '../../../compression/crc32c.ts'
import { isFailure, reactionsTo } from '../../../protocol/client-reactions.ts'
import { SPECIAL_TIMESTAMP } from '../../../protocol/constants.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { FetchResponse } from '../../../protocol/messages/01-fetch.ts'
import { batchBytes } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { Batch } from '../../facts/batch.ts'

type PartitionData = FetchResponse['responses'][number]['partitions'][number]

export interface FetchFailure {
  readonly atUs: number
  /** Undefined if the whole request failed. */
  readonly code: number | undefined
}

export interface NextFetch {
  readonly offsets: readonly number[]
  /** Undefined if the fetch may omit it, because it follows a lookup or goes to a follower. */
  readonly lastEpoch: number | undefined
  /** The epoch that was assigned with the position. It replaces a `lastEpoch` of −1, unless it is above the leader's. */
  readonly positionEpoch: number
  readonly failure: FetchFailure | undefined
  readonly isSeeking: boolean
}

export class ReadPartition {
  readonly topic: string
  readonly partition: number
  readonly name: string
  /** The offsets at which the next fetch may start. There are several if lookups have had different results. */
  offsets: number[] = []
  /** The leader epoch of the last batch that it has fetched, or −1. */
  lastEpoch = -1
  /** The offsets of the records that were fetched and not returned yet. */
  readonly buffered: number[] = []
  /** The error that a poll must report. */
  problem: string | undefined
  /** The follower that the leader has named, until a fetch fails (KIP-392). */
  readReplica: number | undefined
  /** How its last fetch failed, if none has been sent since. */
  failure: FetchFailure | undefined
  /** The timestamps that it may look up. */
  #lookups: number[] = []
  /** The leader epoch that was assigned with the position. It is −1 once a broker has served the partition. */
  #assignedEpoch: number
  /** The same, until the position is truncated or looked up. */
  #positionEpoch: number

  constructor(topic: string, partition: number, from: StartingPoint, leaderEpoch = -1) {
    this.topic = topic
    this.partition = partition
    this.name = `${topic}-${partition}`
    this.#assignedEpoch = leaderEpoch
    this.#positionEpoch = leaderEpoch
    if (typeof from === 'number') this.offsets = [from]
    else this.#lookups = [typeof from === 'string' ? SPECIAL_TIMESTAMP[from] : from.timestampMs]
  }

  get isSeeking(): boolean {
    return this.#lookups.length > 0
  }

  get nextFetch(): NextFetch {
    const { isSeeking, failure } = this
    const isOptional = isSeeking || this.readReplica !== undefined
    return {
      offsets: [...this.offsets],
      lastEpoch: isOptional ? undefined : this.lastEpoch,
      positionEpoch: this.#positionEpoch,
      failure,
      isSeeking,
    }
  }

  applyLookup(timestamp: number, offset: number): void {
    if (!this.#lookups.includes(timestamp)) return
    if (offset >= 0) this.offsets.push(offset)
    else this.#lookups.push(SPECIAL_TIMESTAMP.latest)
  }

  /** `atStart` is the state when the fetch was started. */
  applyFetch(offset: number, lastEpoch: number, atStart: NextFetch): void {
    // Another fetch may have moved the position, or caused a lookup, while this one waited for its connection.
    if (!this.offsets.includes(offset) || (this.isSeeking && !atStart.isSeeking)) return
    if (this.isSeeking && lastEpoch < 0) this.#forgetEpochs()
    this.offsets = [offset]
    this.#lookups = []
    this.failure = undefined
  }

  /** `leaderEpoch` is the one in the request. */
  applyFailure(code: number | undefined, leaderEpoch: number, nowUs: number, settings: ConsumerSettings): void {
    // A follower or a deposed leader may lack the position, so the consumer may ask again.
    const isDeposed = leaderEpoch >= 0 && leaderEpoch < this.#assignedEpoch
    const isFromLeader = this.readReplica === undefined
    this.failure = { atUs: nowUs, code }
    this.readReplica = undefined
    if (code === undefined) return
    const reactions = reactionsTo('Fetch', code)
    if (isFromLeader && reactions.every(isFailure)) this.problem = errorName(code)
    if (!reactions.includes('reset-position')) return
    if (settings.autoOffsetReset !== 'error') this.#lookups = [SPECIAL_TIMESTAMP[settings.autoOffsetReset]]
    if (isDeposed || !isFromLeader) return
    if (settings.autoOffsetReset === 'error') this.problem = errorName(code)
    else this.offsets = []
  }

  applyData(data: PartitionData, { isolationLevel, autoOffsetReset }: ConsumerSettings): void {
    const { preferredReadReplica, divergingEpoch, records, abortedTransactions } = data
    this.#assignedEpoch = -1
    if (preferredReadReplica >= 0) this.readReplica = preferredReadReplica
    else if (divergingEpoch.epoch >= 0) {
      this.offsets = [Math.min(this.offsets[0]!, divergingEpoch.endOffset)]
      if (this.lastEpoch >= 0 || autoOffsetReset === 'error') this.problem = 'LOG_TRUNCATED'
      this.#forgetEpochs()
    } else if (records !== null)
      this.#buffer(records, (isolationLevel === 'read_committed' && abortedTransactions) || [])
  }

  #forgetEpochs(): void {
    this.lastEpoch = -1
    this.#positionEpoch = -1
  }

  #buffer(bytes: Uint8Array, abortedTransactions: NonNullable<PartitionData['abortedTransactions']>): void {
    let aborted = abortedTransactions
    for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) {
      const problem = checkBatchFrame(bytes, at, bytes.length, crc32c)
      if (problem !== undefined && (at === 0 || problem.kind !== 'TRUNCATED')) this.problem = 'CORRUPT_MESSAGE'
      if (problem !== undefined) return
      const batch = new Batch(bytes.subarray(at, at + batchBytes(bytes, at)))
      const { producerId, lastOffset, leaderEpoch, isControl, isTransactional } = batch.header
      const isOwn = (one: (typeof aborted)[number]) => one.producerId === producerId && one.firstOffset <= lastOffset
      const position = this.offsets[0]!
      if (isControl) aborted = aborted.filter((one) => !isOwn(one))
      else if (!(isTransactional && aborted.some(isOwn)))
        for (const offset of offsetsIn(batch)) if (offset >= position) this.buffered.push(offset)
      this.offsets[0] = Math.max(position, lastOffset + 1)
      this.lastEpoch = leaderEpoch
    }
  }
}

/** Only a compacted batch needs to be decoded. */
function offsetsIn(batch: Batch): readonly number[] {
  const { baseOffset, lastOffset, recordCount: length } = batch.header
  if (length <= lastOffset - baseOffset) return batch.records.map(({ offset }) => offset)
  return Array.from({ length }, (_, index) => baseOffset + index)
}
