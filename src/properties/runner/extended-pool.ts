/** A pool whose rounds have a user's extension, if there is one. */

import type { Tally } from './result.ts'
import type { RoundTask } from './round.ts'
import type { RoundPool } from './round-pool.ts'

export class ExtendedPool implements RoundPool {
  readonly jobs: number
  /** The first mistake in the extension's code, with its round. The search then has no result. */
  mistake: string | undefined
  readonly #pool: RoundPool
  readonly #file: string | undefined

  constructor(pool: RoundPool, file: string | undefined) {
    this.jobs = pool.jobs
    this.#pool = pool
    this.#file = file
  }

  async runRound(task: RoundTask): Promise<Tally> {
    const tally = await this.#pool.runRound({ extension: this.#file, ...task })
    if (tally.mistake !== undefined) this.mistake ??= `in seed ${task.seed} of ${task.property}, ${tally.mistake}`
    return tally
  }

  close(): Promise<void> {
    return this.#pool.close()
  }
}
