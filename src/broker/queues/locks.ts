/** The acquisition locks of one share partition. The records of one fetch or renewal share a lock and its timer. */

import type { Clock, Timer } from '../../world/clock.ts'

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
    lock.runs.delete(run)
    if (lock.runs.size > 0) return
    lock.timer.cancel()
    const held = this.#byMember.get(lock.member)!
    held.delete(lock)
    if (held.size === 0) this.#byMember.delete(lock.member)
  }
}
