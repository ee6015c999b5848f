/** Logs the damage that readers have found in a log's segments. Readers retry, so each segment gets at most one line a minute. */

import type { DiskError } from '../../../world/disk.ts'
import type { LogParts } from '../log-parts.ts'
import type { Segment } from './segment.ts'

const REPEAT_US = 60_000_000

const ADVICE =
  "if the other replicas are in sync, stop this broker and move the partition's directory away, and it is copied again"

export class DamageLines {
  readonly #parts: LogParts
  #loggedUs: WeakMap<Segment, number> | undefined

  constructor(parts: LogParts) {
    this.#parts = parts
  }

  report(): void {
    const { segments, observer, directory, world } = this.#parts
    for (const segment of segments) {
      if (segment.readFailure?.code !== 'CORRUPT') continue
      const nowUs = world.clock.monotonicUs()
      this.#loggedUs ??= new WeakMap()
      if (nowUs < (this.#loggedUs.get(segment) ?? -Infinity) + REPEAT_US) continue
      this.#loggedUs.set(segment, nowUs)
      observer.error(`${segment.readFailure.message}; ${ADVICE}`, { cause: 'corruption', partition: directory })
    }
  }

  /** Wraps the callback of a read. */
  reporting<Result>(done: (error: DiskError | undefined, result: Result) => void): typeof done {
    return (error, result) => {
      if (error?.code === 'CORRUPT') this.report()
      done(error, result)
    }
  }
}
