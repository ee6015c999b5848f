/**
 * What the leader of a partition knows of one follower: how far its log reaches, and when it last had everything.
 *
 * A fetch from an offset says that the follower has everything below. It had everything at the time of a fetch from the
 * leader's log end; and at the time of the fetch before, once it fetches from what the log end was then: so a follower
 * counts as caught up although records never stop coming. Source: Kafka's `Replica`.
 */

/** What a fetch tells of the follower that sends it. */
export interface FollowerFetch {
  /** Of the registration of its broker; −1 where it does not say. */
  readonly brokerEpoch: number
  /** Everything below is in its log. */
  readonly offset: number
  readonly logStartOffset: number
}

/** The log end of a follower that has not fetched in this leader's time. */
const UNKNOWN = -1
/** Longer ago than any lag that is allowed. */
const NEVER_US = Number.MIN_SAFE_INTEGER

export class FollowerProgress {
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

  /** As its last fetch had it; undefined until it has fetched. */
  get brokerEpoch(): number | undefined {
    return this.#brokerEpoch
  }

  /** Monotonic time in microseconds at which it last had everything. */
  get caughtUpUs(): number {
    return this.#caughtUpUs
  }

  /** The leader begins an epoch, in which a follower of the ISR counts as caught up, and any other does not. */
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

  /** Whether it has everything, or had it at most `lagUs` ago. */
  isCaughtUp(leaderEnd: number, nowUs: number, lagUs: number): boolean {
    return this.#endOffset === leaderEnd || nowUs - this.#caughtUpUs <= lagUs
  }
}
