/**
 * One share fetch in progress. It waits until its share partitions have enough bytes or its time is up, and then acquires
 * from one after another. If it gets nothing, because the records were aborted for example, it waits again.
 *
 * It uses only states that the share coordinator has confirmed, and waits briefly for that even if its time is up.
 * Each fetch of a session begins at another partition, so that a busy one does not starve the rest.
 * What it reads counts against the memory budget of all fetches. Source: Kafka's `DelayedShareFetch`.
 */

import { errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { Clock, Timer } from '../../world/clock.ts'
import type { FetchMemory } from '../delayed/fetch-memory.ts'
import type { Acquisition } from './deliveries.ts'
import { sizeOf } from './in-flight.ts'
import type { Outcome } from './outcome.ts'
import type { Demand } from './selection.ts'
import type { Fetcher, SharePartition } from './share-partition.ts'
import type { ShareSession } from './share-sessions.ts'

export interface ShareFetchOptions extends Omit<Demand, 'member'> {
  readonly clock: Clock
  readonly memory: FetchMemory
  readonly session: ShareSession
  readonly shares: readonly SharePartition[]
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  /** Receives the share partitions that have records or an error. */
  readonly done: (results: ReadonlyMap<SharePartition, Acquisition | Outcome>) => void
}

/** Without this wait, a member that fetches rarely and with no wait of its own would never get a record. */
const CONFIRMATION_WAIT_MS = 500

export class ShareFetch implements Fetcher {
  readonly startedUs: number
  readonly subscribedUs: number
  readonly #options: ShareFetchOptions
  readonly #results = new Map<SharePartition, Acquisition | Outcome>()
  #deadline: Timer | undefined
  #isWaiting = false
  #isTimeUp: boolean
  /** Set while the fetch may wait for a confirmation, although its time is up or another partition has records. */
  #confirmationWait: Timer | undefined
  #isAbandoned = false
  #hasEnded = false
  /** The share partitions that the current pass has yet to visit, the next one last. */
  #ahead: SharePartition[] = []
  #records = 0
  #bytes = 0

  constructor(options: ShareFetchOptions) {
    this.#options = options
    this.startedUs = options.clock.monotonicUs()
    this.subscribedUs = options.session.subscribedUs
    this.#isTimeUp = options.maxWaitMs <= 0 || options.maxRecords <= 0 || options.shares.length === 0
  }

  get isGone(): boolean {
    return this.#isAbandoned || this.#options.session.isClosed
  }

  start(): void {
    const { clock, maxWaitMs, maxRecords } = this.#options
    if (maxRecords > 0 && this.#isInDoubt()) {
      this.#confirmationWait = clock.setTimer(CONFIRMATION_WAIT_MS * 1000, () => {
        this.#confirmationWait = undefined
        if (this.#isWaiting) this.#gatherOrWait()
      })
    }
    if (!this.#isTimeUp) this.#deadline = clock.setTimer(maxWaitMs * 1000, () => this.#expire())
    this.#gatherOrWait()
  }

  /** Ends the fetch early because its client has disconnected. */
  abandon(): void {
    this.#isAbandoned = true
    this.#expire()
  }

  wake(): void {
    assert(this.#isWaiting, 'only a waiting fetch is woken')
    if (this.#isDue() || this.#mustEnd()) this.#gather()
  }

  #expire(): void {
    this.#isTimeUp = true
    if (this.#isWaiting) this.#gatherOrWait()
  }

  #isInDoubt(): boolean {
    return this.#options.shares.some((share) => share.isInDoubtFor(this))
  }

  #mustEnd(): boolean {
    return this.#isTimeUp && (this.#confirmationWait === undefined || this.isGone || !this.#isInDoubt())
  }

  #readyBytesOf(share: SharePartition): number {
    return share.isInDoubtFor(this) ? 0 : share.readyBytes
  }

  #isDue(): boolean {
    const { shares, minBytes } = this.#options
    if (shares.some(({ closedWith }) => closedWith !== undefined)) return true
    if (this.#awaitsFirst()) return false
    let bytes = 0
    for (const share of shares) {
      bytes += this.#readyBytesOf(share)
      if (bytes >= Math.max(minBytes, 1)) return true
    }
    return false
  }

  get #firstIndex(): number {
    const { shares, session } = this.#options
    return session.fetches % Math.max(shares.length, 1)
  }

  /**
   * Whether the partition whose turn it is has records, and lacks only its confirmation. A slow member would otherwise always get the
   * partition that its last acknowledgement has confirmed. An outage of one share coordinator must not slow down every fetch, so none
   * waits for a confirmation that is overdue.
   */
  #awaitsFirst(): boolean {
    const first = this.#options.shares[this.#firstIndex]
    if (this.#confirmationWait === undefined || !first?.isInDoubtFor(this)) return false
    return first.unansweredSinceUs > this.startedUs - CONFIRMATION_WAIT_MS * 1000 && first.readyBytes > 0
  }

  #gatherOrWait(): void {
    const { shares } = this.#options
    assert(this.#results.size === 0, 'a fetch that has a result does not wait again')
    for (const share of shares) share.confirmFor(this)
    if (this.#mustEnd() || this.#isDue()) return this.#gather()
    this.#isWaiting = true
    for (const { waiting } of shares) waiting.add(this)
  }

  #gather(): void {
    const { shares } = this.#options
    if (this.#isWaiting) for (const { waiting } of shares) waiting.delete(this)
    this.#isWaiting = false
    this.#ahead = [...shares.slice(this.#firstIndex), ...shares.slice(0, this.#firstIndex)].reverse()
    this.#readOn()
  }

  #readOn(): void {
    const { memory, maxRecords, maxBytes, done } = this.#options
    assert(!this.#isWaiting && !this.#hasEnded, 'a fetch reads only between its wait and its end')
    for (let share = this.#ahead.pop(); share !== undefined; share = this.#ahead.pop()) {
      if (share.closedWith !== undefined) this.#results.set(share, share.closedWith)
      const isFull = this.#records >= maxRecords || (this.#bytes > 0 && this.#bytes >= maxBytes)
      if (isFull || this.isGone || this.#readyBytesOf(share) === 0) continue
      const wanted = Math.max(Math.min(share.reader.bytesFor(maxRecords - this.#records), maxBytes - this.#bytes), 1)
      const granted = memory.take(wanted)
      if (granted !== undefined) return this.#read(share, granted)
      if (this.#bytes === 0) return this.#waitForMemory(share, wanted)
    }
    // Not kept until the response, which may wait for a write whose replication needs this memory.
    memory.giveBack()
    if (this.#results.size === 0 && !this.#mustEnd() && !this.isGone) return this.#gatherOrWait()
    this.#deadline?.cancel()
    this.#confirmationWait?.cancel()
    this.#hasEnded = true
    done(this.#results)
  }

  #waitForMemory(share: SharePartition, bytes: number): void {
    const { memory, clock } = this.#options
    this.#ahead.push(share)
    memory.giveBack()
    // Deferred, because the turn comes within the call of the fetch that released the memory.
    memory.wait(bytes, () => clock.setTimer(0, () => this.#readOn()))
  }

  #read(share: SharePartition, maxBytes: number): void {
    const { session, batchSize, isStrict, memory } = this.#options
    const maxRecords = this.#options.maxRecords - this.#records
    const demand = { member: session.member, maxRecords, batchSize, isStrict, maxBytes, atLeastOne: this.#bytes === 0 }
    share.fetch(this, demand, (result) => {
      assert(!this.#results.has(share), 'a share partition gives a fetch one result')
      const hasRecords = 'records' in result
      memory.hasRead(maxBytes, hasRecords ? result.records.buffer.byteLength : 0)
      if (hasRecords || result.errorCode !== errorCode.NONE) this.#results.set(share, result)
      if (hasRecords) {
        this.#bytes += result.records.length
        for (const range of result.acquiredRecords) this.#records += sizeOf(range)
      }
      assert(!isStrict || this.#records <= this.#options.maxRecords, 'an exact limit holds for all partitions together')
      this.#readOn()
    })
  }
}
