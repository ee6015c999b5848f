/** Work that repeats until it is stopped. Operating failures become warnings; a bug rejects `failed`. */

import { promised } from '../../world/promises.ts'
import type { MirrorContext } from './context.ts'
import { failureOf } from './mirror-error.ts'

export class Tasks {
  readonly failed: Promise<never>
  /** Rejects `failed`. */
  fail: (bug: unknown) => void = () => undefined
  readonly #context: MirrorContext
  readonly #running: Promise<void>[] = []
  readonly #sleeping = new Set<() => void>()
  #isStopped = false

  constructor(context: MirrorContext) {
    this.#context = context
    this.failed = new Promise((_resolve, reject) => {
      this.fail = reject
    })
  }

  /** Repeats a pause and a step. `what` completes the warning "cannot …". */
  repeat(what: string, pauseMs: () => number, step: () => Promise<void>): void {
    const loop = async (): Promise<void> => {
      while (!this.#isStopped) {
        if (pauseMs() > 0) await this.#sleep(pauseMs())
        const failure = this.#isStopped ? undefined : await failureOf(step())
        if (failure?.code === 'CLOSED' || failure?.code === 'FENCED') return
        if (failure !== undefined) this.#context.log('warn', `cannot ${what}, will retry: ${failure.message}`)
      }
    }
    this.#running.push(loop().catch(this.fail))
  }

  /** Resolves when the running steps have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true
    for (const wake of this.#sleeping) wake()
    await Promise.all(this.#running)
  }

  #sleep(ms: number): Promise<void> {
    const { clock, promises } = this.#context.world
    return promised(promises, (done) => {
      const wake = (): void => {
        timer.cancel()
        this.#sleeping.delete(wake)
        done(undefined, undefined)
      }
      const timer = clock.setTimer(ms * 1000, wake)
      this.#sleeping.add(wake)
    })
  }
}
