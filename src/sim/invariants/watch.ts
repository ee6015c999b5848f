/** Connects invariants to a model, and reports their outcomes. */

import type { Fact, Listeners } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { AnyInvariant, Outcome, Problem } from './invariant.ts'

export interface Outcomes {
  /** The invariant's condition arose, and it held. */
  checked(invariant: AnyInvariant): void
  violated(invariant: AnyInvariant, problem: Problem): void
  /** It was violated, but by damage that the durability contract does not cover. */
  excused(invariant: AnyInvariant): void
}

type Listener = (state: unknown, fact: Fact, model: Model) => Outcome

export function watch(model: Model, invariants: readonly AnyInvariant[], outcomes: Outcomes): void {
  for (const invariant of invariants) {
    const { scope, initial } = invariant
    const states = new Map<number | undefined, unknown>()
    const listen = (listener: Listener) => (fact: Fact) => {
      const node = scope === 'node' && 'node' in fact ? fact.node : undefined
      let state = initial === undefined ? undefined : states.get(node)
      if (state === undefined && initial !== undefined) {
        state = initial()
        states.set(node, state)
      }
      const outcome = listener(state, fact, model)
      if (outcome === undefined) return
      if (outcome === true) return outcomes.checked(invariant)
      const problem = problemOf(outcome, fact, node !== undefined && model.isCluster ? `node ${node}: ` : '')
      if (isExcused(model, invariant, problem, node)) outcomes.excused(invariant)
      else outcomes.violated(invariant, problem)
    }
    const entries = Object.entries(invariant.on).map(([type, listener]) => [type, listen(listener as Listener)])
    model.listen(Object.fromEntries(entries) as Listeners)
    if (invariant.scope === 'node') model.listen({ DiskReplaced: ({ node }) => states.delete(node) })
  }
}

function problemOf(outcome: string | Problem, fact: Fact, prefix: string): Problem {
  const problem = typeof outcome === 'string' ? { message: outcome } : outcome
  const partition = 'replica' in fact ? fact.replica.name : 'log' in fact ? fact.log.name : undefined
  return { ...(partition !== undefined && { partition }), ...problem, message: prefix + problem.message }
}

/** Everything depends on the quorum, so little can be checked once a node may have forgotten its part in it. */
function isExcused(model: Model, invariant: AnyInvariant, { partition }: Problem, node: number | undefined): boolean {
  if (invariant.survivesDamage === true) return false
  if (invariant.kind === 'liveness') return model.isDamaged
  const isLocal = node !== undefined && !model.isCluster
  return model.nodes.some(
    ({ id, damage }) => (damage.harmsQuorum && !isLocal) || (id === (node ?? id) && damage.affects(partition)),
  )
}
