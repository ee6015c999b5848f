/** Lets the simulator's invariants judge a part, so that each guarantee is stated once. */

import type { AnyInvariant } from '../../../src/sim/invariants/invariant.ts'
import { watch } from '../../../src/sim/invariants/watch.ts'
import type { Model } from '../../../src/sim/model/model.ts'
import { ObservedCluster, type ObservedOptions } from '../../support/sim/observed-cluster.ts'
import { Violation } from './property.ts'

/**
 * A fact that violates one of the invariants throws a `Violation`. The part may catch what its trace throws, so call the returned
 * function after each step: it throws the first violation again.
 */
export function enforce(model: Model, invariants: readonly AnyInvariant[]): () => void {
  let first: Violation | undefined
  watch(model, invariants, ({ name }) => ({
    checked: () => undefined,
    excused: () => undefined,
    violated: ({ message }) => {
      first ??= new Violation(`${name}: ${message}`)
      throw first
    },
  }))
  return () => {
    if (first !== undefined) throw first
  }
}

/**
 * A model whose invariants are enforced, for a part that runs without simulated machines. Set `nowUs` to the part's time, and pass
 * its trace events to `model.applyTrace`. A node has ticks only after the fact `ProcessReady`.
 */
export class JudgedCluster extends ObservedCluster {
  readonly #rethrow: () => void

  constructor(options: ObservedOptions) {
    super({ ...options, invariants: [] })
    this.#rethrow = enforce(this.model, options.invariants)
  }

  /** Call it after each request, timer or completion that the part has handled. Some invariants are checked only then. */
  endEvent(): void {
    this.#rethrow()
    this.model.applyEventEnd()
  }
}
