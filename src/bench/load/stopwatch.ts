/** Measures the duration of a part of a job, and how much of it the generator itself was working. */

import type { World } from '../../world/world.ts'
import type { Elapsed } from './load-jobs.ts'

export class Stopwatch {
  readonly #clock: World['clock']
  readonly #beganUs: number
  readonly #cpu = process.cpuUsage()
  readonly #loop = performance.eventLoopUtilization()

  constructor(clock: World['clock']) {
    this.#clock = clock
    this.#beganUs = clock.monotonicUs()
  }

  get us(): number {
    return this.#clock.monotonicUs() - this.#beganUs
  }

  stop(): Elapsed {
    const us = Math.max(1, this.us)
    const { user, system } = process.cpuUsage(this.#cpu)
    // The loop's utilization includes waiting for a processor, and the CPU time includes other threads.
    const { utilization } = performance.eventLoopUtilization(this.#loop)
    return { us, generatorBusy: Math.min(utilization || 0, (user + system) / us) }
  }
}
