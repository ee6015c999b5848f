/** Bounded waits on the clock of a world. */

import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'

/** A point in monotonic time that several steps share. */
export class Deadline {
  readonly #world: World
  readonly #atUs: number

  constructor(world: World, inMs: number) {
    this.#world = world
    this.#atUs = world.clock.monotonicUs() + inMs * 1000
  }

  /** 0 once it has passed. */
  get leftMs(): number {
    return Math.max(0, Math.ceil((this.#atUs - this.#world.clock.monotonicUs()) / 1000))
  }
}

/** A condition variable: callers wait for a state, and its owner calls `notify` after each change. */
export class Condition {
  readonly #world: World
  readonly #checks = new Set<() => void>()

  constructor(world: World) {
    this.#world = world
  }

  /** Resolves to false if the deadline passes first. */
  until(holds: () => boolean, deadline: Deadline): Promise<boolean> {
    return promised(this.#world.promises, (done) => {
      if (holds()) return done(undefined, true)
      const end = (): void => {
        timer.cancel()
        this.#checks.delete(check)
        done(undefined, holds())
      }
      const check = (): void => (holds() ? end() : undefined)
      const timer = this.#world.clock.setTimer(deadline.leftMs * 1000, end)
      this.#checks.add(check)
    })
  }

  notify(): void {
    for (const check of this.#checks) check()
  }
}
