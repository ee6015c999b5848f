/**
 * Decides which reads are made in this thread. A read from the page cache takes less time than the way to the thread pool and
 * back, but Node cannot ask whether bytes are cached. So reads are timed: while they are quick they stay here, and slow ones
 * send those that follow to the pool, for long enough that slow reads hold this thread for a twentieth of the time at most.
 *
 * See `docs/decisions/0021-quick-reads.md`.
 */

/** A longer read holds the thread for too long even from the cache. */
const BYTES_MAX = 2_097_152
/** A read is slow if it takes longer than this, and as long again for each MiB. */
const QUICK_MS = 0.5
const MIB = 1_048_576
/** Each millisecond of a slow read is paid for with so many in which reads go to the pool. */
const PENALTY = 20
/** How much of that may be owed before it takes effect: a thread that was merely descheduled looks slow too. */
const OWED_MS_MAX = 200

/** One for each disk. Times are monotonic, in milliseconds. */
export class QuickReads {
  #paidAtMs = 0

  /** Whether a read of so many bytes may be made in this thread now. */
  allows(bytes: number, nowMs: number): boolean {
    return bytes <= BYTES_MAX && this.#paidAtMs - nowMs <= OWED_MS_MAX
  }

  /** A read was made in this thread. */
  took(bytes: number, fromMs: number, untilMs: number): void {
    const ms = untilMs - fromMs
    if (ms > QUICK_MS * (1 + bytes / MIB)) this.#paidAtMs = Math.max(this.#paidAtMs, fromMs) + ms * PENALTY
  }
}
