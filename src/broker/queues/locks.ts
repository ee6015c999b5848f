/** The acquisition locks of one share partition. The records of one fetch or renewal share a lock and its timer. */

import { assert } from '../../world/assert.ts'
import { type Clock, isPending, type Timer } from '../../world/clock.ts'

export interface Lock<Run> {
  readonly member: string
  readonly runs: Set<Run>
  readonly timer: Timer
  readonly expiresAtWallMs: number
  /** Set once the lock has ended. It then keeps only the runs whose acknowledgement is being stored. */
  endedBy: 'lock-expired' | 'session-closed' | undefined
}

export class Locks<Run extends { lock: Lock<Run> | undefined }> {
  readonly #clock: Clock
  readonly #expired: (lock: Lock<Run>) => void
  readonly #byMember = new Map<string, Set<Lock<Run>>>()

  constructor(clock: Clock, expired: (lock: Lock<Run>) => void) {
    this.#clock = clock
    this.#expired = expired
  }

  all(): readonly Lock<Run>[] {
    return [...this.#byMember.values()].flatMap((locks) => [...locks])
  }

  of(member: string): readonly Lock<Run>[] {
    return [...(this.#byMember.get(member) ?? [])]
  }

  /** Puts at least one run under a new lock, which replaces any earlier one. */
  lock(member: string, runs: readonly Run[], durationMs: number): void {
    const lock: Lock<Run> = {
      member,
      runs: new Set(runs),
      timer: this.#clock.setTimer(durationMs * 1000, () => this.#expired(lock)),
      expiresAtWallMs: this.#clock.wallMs() + durationMs,
      endedBy: undefined,
    }
    assert(runs.length > 0 && lock.runs.size === runs.length, 'a lock has at least one run, and each only once')
    for (const run of runs) {
      this.unlock(run)
      run.lock = lock
    }
    this.#byMember.set(member, (this.#byMember.get(member) ?? new Set<Lock<Run>>()).add(lock))
  }

  /** A lock is removed with its last run. */
  unlock(run: Run): void {
    const { lock } = run
    if (lock === undefined) return
    run.lock = undefined
    const wasListed = lock.runs.delete(run)
    assert(wasListed, 'a lock lists the runs that it holds')
    if (lock.runs.size > 0) return
    lock.timer.cancel()
    const held = this.#byMember.get(lock.member)!
    held.delete(lock)
    if (held.size === 0) this.#byMember.delete(lock.member)
  }

  check(): void {
    for (const [member, locks] of this.#byMember) {
      assert(locks.size > 0, 'a member is removed with its last lock')
      for (const lock of locks) {
        assert(lock.member === member, 'a lock is listed under its member')
        assert(lock.runs.size > 0, 'a lock is removed with its last run')
        assert(lock.endedBy !== undefined || isPending(lock.timer), 'a lock expires')
        for (const run of lock.runs) assert(run.lock === lock, 'a run has only one lock')
      }
    }
  }
}
