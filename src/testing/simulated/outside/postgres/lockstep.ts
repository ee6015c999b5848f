/**
 * Lets one process of the real server work at a time. After each call, every session is idle, sleeps, or waits for a lock.
 *
 * One COMMIT can wake several sessions, which would race in real time. A process that waits is therefore suspended, and those
 * that have been granted their lock continue one at a time, oldest first.
 */

import type { Timer } from '../../../../world/clock.ts'
import { ApplicationError } from '../../application-error.ts'
import type { EngineContext } from '../databases/engine.ts'
import { ANSWER_MS_MAX } from '../databases/real/bridge.ts'
import { type Backend, TOO_SLOW } from './protocol/backend.ts'
import type { Exchange } from './protocol/exchange.ts'
import { errorMessage, type Message } from './protocol/messages.ts'
import type { Server } from './server/server.ts'

/** A request that has been sent to the server. */
export interface Work {
  readonly pid: number
  readonly exchange: Exchange
  /** In virtual microseconds; 0 for none. */
  readonly lockTimeoutUs: number
  /** It is about to continue after a wait. */
  onResume(): void
  onDone(): void
}

interface Wait {
  readonly work: Work
  readonly isForLock: boolean
  readonly timer: Timer | undefined
}

/** The real time between two questions whether a silent process waits. It affects only the speed. */
const PROBE_MS = { first: 2, max: 64 }
const DEADLOCK = errorMessage('ERROR', '40P01', 'deadlock detected')
const LOCK_TIMEOUT = errorMessage('ERROR', '55P03', 'canceling statement due to lock timeout')

export class Lockstep {
  readonly #server: Server
  readonly #context: EngineContext
  readonly #control: Backend
  /** By process id, oldest first. */
  readonly #waits = new Map<number, Wait>()

  constructor(server: Server, control: Backend, context: EngineContext) {
    this.#server = server
    this.#control = control
    this.#context = context
  }

  run(work: Work): void {
    this.#drive(work)
    this.settle()
  }

  /** Continues the sessions that have been granted their lock. */
  settle(): void {
    const next = () =>
      [...this.#waits.values()].find(({ work, isForLock }) => isForLock && this.#blockersOf(work.pid).length === 0)
    for (let wait = next(); wait !== undefined; wait = next()) this.#drive(wait.work)
  }

  /** Fails the statement of a process with this error, if it is waiting. */
  cancel(pid: number, error: Message): void {
    const work = this.#waits.get(pid)?.work
    if (work === undefined) return
    this.#interrupt(work, error)
    this.run(work)
  }

  /** Makes a process exit if it is waiting. Its request is never answered. */
  abort(pid: number): void {
    if (!this.#waits.has(pid)) return
    this.#control.column(`SELECT samsa_real_pg_terminate_backend(${pid})`)
    this.#endWait(pid)
  }

  /** Leaves no process suspended. */
  close(): void {
    for (const pid of this.#waits.keys()) this.#endWait(pid)
  }

  #drive(work: Work): void {
    const { pid, exchange, lockTimeoutUs } = work
    const { setTimer } = this.#context
    if (this.#waits.has(pid)) work.onResume()
    this.#endWait(pid)
    for (
      let ms = PROBE_MS.first, totalMs = 0;
      totalMs < ANSWER_MS_MAX;
      totalMs += ms, ms = Math.min(2 * ms, PROBE_MS.max)
    ) {
      const state = exchange.read(ms)
      if (state === 'done') return void work.onDone()
      if (state !== 'silent')
        return void this.#waits.set(pid, { work, isForLock: false, timer: setTimer(state, () => this.run(work)) })
      const blockers = new Set(exchange.interruption === undefined ? this.#blockersOf(pid) : [])
      for (const blocker of blockers)
        if (this.#waits.has(blocker)) for (const further of this.#blockersOf(blocker)) blockers.add(further)
      if (blockers.has(pid)) this.#interrupt(work, DEADLOCK)
      else if (blockers.size > 0) {
        const timer = lockTimeoutUs > 0 ? setTimer(lockTimeoutUs, () => this.cancel(pid, LOCK_TIMEOUT)) : undefined
        this.#waits.set(pid, { work, isForLock: true, timer })
        return void this.#suspend(pid, true)
      }
    }
    throw new ApplicationError(TOO_SLOW)
  }

  #interrupt({ pid, exchange }: Work, error: Message): void {
    exchange.interruption = error
    this.#control.column(`SELECT samsa_real_pg_cancel_backend(${pid})`)
  }

  #endWait(pid: number): void {
    const wait = this.#waits.get(pid)
    this.#waits.delete(pid)
    wait?.timer?.cancel()
    if (wait?.isForLock === true) this.#suspend(pid, false)
  }

  #suspend(pid: number, isSuspended: boolean): void {
    if (this.#server.tools.keeper.suspend(pid, isSuspended)) return
    this.#context.warn(
      'a session of PostgreSQL has waited for a lock, so a replay may differ; on Windows, exact replays need `npm install koffi`',
    )
  }

  #blockersOf(pid: number): readonly number[] {
    return this.#control
      .column(`SELECT unnest(samsa_real_pg_blocking_pids(${pid}) || pg_safe_snapshot_blocking_pids(${pid}))`)
      .map(Number)
  }
}
