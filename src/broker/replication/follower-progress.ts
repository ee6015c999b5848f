/**
 * The leader's view of one follower: its log end offset and when it was last caught up.
 *
 * A fetch at an offset means that the follower has all earlier records. It is caught up now if it fetches at the
 * leader's log end. It was caught up at its previous fetch if it has reached the log end of that time. The second rule
 * keeps a follower in sync under a constant stream of records. Source: Kafka's `Replica`.
 */

import { assert } from '../../world/assert.ts'

/** The follower's state as reported in a fetch. */
export interface FollowerFetch {
  /** The epoch of the follower's broker, or −1 if the fetch has none. */
  readonly brokerEpoch: number
  /** The follower has all records below this offset. */
  readonly offset: number
  readonly logStartOffset: number
}

/** The log end offset of a follower that has not fetched from this leader yet. */
const UNKNOWN = -1
/** Earlier than any allowed lag. */
const NEVER_US = Number.MIN_SAFE_INTEGER

/** The most that a follower on a full disk may lag. It cannot catch up, and `acks=all` waits for it meanwhile. */
const FULL_DISK_LAG_US = 1_000_000

export class FollowerProgress {
  /** According to the metadata. */
  isOnFullDisk = false
  #endOffset = UNKNOWN
  #logStartOffset = UNKNOWN
  #brokerEpoch: number | undefined
  #caughtUpUs = NEVER_US
  #fetchedUs = NEVER_US
  /** The leader's log end at the last fetch. */
  #leaderEndThen = Number.MAX_SAFE_INTEGER

  /** −1 until it has fetched. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** −1 until it has fetched. */
  get logStartOffset(): number {
    return this.#logStartOffset
  }

  /** From the last fetch. Undefined until the follower has fetched. */
  get brokerEpoch(): number | undefined {
    return this.#brokerEpoch
  }

  /** When it last fetched, and when it was last caught up. Each is far in the past if that has not happened. */
  get times(): { readonly fetchedUs: number; readonly caughtUpUs: number } {
    return { fetchedUs: this.#fetchedUs, caughtUpUs: this.#caughtUpUs }
  }

  /** Starts a leader epoch. Followers in the ISR count as caught up, and others do not. */
  beginEpoch(isInSync: boolean, leaderEnd: number, nowUs: number): void {
    this.#caughtUpUs = isInSync ? nowUs : NEVER_US
    this.#fetchedUs = this.#caughtUpUs
    this.#leaderEndThen = leaderEnd
  }

  /** Forgets where the follower's log begins and ends, until its next fetch. */
  forgetLog(): void {
    this.#endOffset = UNKNOWN
    this.#logStartOffset = UNKNOWN
  }

  fetched({ offset, logStartOffset, brokerEpoch }: FollowerFetch, leaderEnd: number, nowUs: number): void {
    if (offset >= leaderEnd) this.#caughtUpUs = nowUs
    else if (offset >= this.#leaderEndThen) this.#caughtUpUs = Math.max(this.#caughtUpUs, this.#fetchedUs)
    this.#endOffset = offset
    this.#logStartOffset = logStartOffset
    this.#brokerEpoch = brokerEpoch
    this.#fetchedUs = nowUs
    this.#leaderEndThen = leaderEnd
  }

  /** Asserts what must hold between the fields. */
  check(leaderEnd: number): void {
    assert(this.#endOffset <= leaderEnd, "a follower's log ends within the leader's")
    assert(this.#caughtUpUs <= this.#fetchedUs, 'a follower is caught up only by a fetch')
    assert(this.#endOffset === UNKNOWN || this.#brokerEpoch !== undefined, "a follower's position comes from a fetch")
  }

  /** Whether the follower is caught up, or was at most `lagUs` ago. */
  isCaughtUp(leaderEnd: number, nowUs: number, lagUs: number): boolean {
    const allowedUs = this.isOnFullDisk ? Math.min(lagUs, FULL_DISK_LAG_US) : lagUs
    return this.#endOffset === leaderEnd || nowUs - this.#caughtUpUs <= allowedUs
  }
}
