/** Lets the simulator's invariants judge a part, so that each guarantee is stated once. */

import type { AnyInvariant } from '../../sim/invariants/invariant.ts'
import { watch } from '../../sim/invariants/watch.ts'
import type { Model } from '../../sim/model/model.ts'
import { ObservedCluster, type ObservedOptions } from '../fixtures/observed-cluster.ts'
import { Narrator, type Telling } from './narration.ts'
import { Violation } from './property.ts'

/** A fact that violates one of the invariants throws a `Violation`. With `telling`, the story has the decisions of the nodes. */
export function enforce(model: Model, invariants: readonly AnyInvariant[], telling?: Telling): void {
  const narrator = telling?.context.isTold ? new Narrator(model, telling) : undefined
  watch(model, invariants, ({ name, statement }) => ({
    checked: () => undefined,
    excused: () => undefined,
    violated(problem, fact) {
      const identity = { check: name, clause: problem.about ?? null }
      const message = narrator?.judge(problem, fact) ?? problem.message
      throw new Violation(message, { expected: statement, invariant: name, identity })
    },
  }))
}

/**
 * A model whose invariants are enforced, for a part that runs without simulated machines. Set `nowUs` to the part's time, and pass
 * its trace events to `model.applyTrace`. A node has ticks only after the fact `ProcessReady`.
 */
export class JudgedCluster extends ObservedCluster {
  constructor(options: ObservedOptions, telling?: Telling) {
    super({ ...options, invariants: [] })
    enforce(this.model, options.invariants, telling)
  }

  /** Call it after each request, timer or completion that the part has handled. Some invariants are checked only then. */
  endEvent(): void {
    this.model.applyEventEnd()
  }
}
