/** Connects invariants to a model, and reports their outcomes. */

import type { Fact, Listeners } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { AnyInvariant, Outcome, Problem } from './invariant.ts'

/** Receives the outcomes of one invariant. */
export interface Outcomes {
  /** The invariant's condition arose, and it held. */
  checked(): void
  violated(problem: Problem, fact: Fact): void
  /** It was violated, but by damage that the durability contract does not cover. */
  excused(): void
}

type Listener = (state: unknown, fact: Fact, model: Model) => Outcome

export function watch(
  model: Model,
  invariants: readonly AnyInvariant[],
  outcomesOf: (invariant: AnyInvariant) => Outcomes,
): void {
  for (const invariant of invariants) {
    const watcher = new Watcher(model, invariant, outcomesOf(invariant))
    const entries = Object.entries(invariant.on).map(([type, listener]) => [
      type,
      (fact: Fact, node: number | undefined) => watcher.check(listener as Listener, fact, node),
    ])
    model.listen(Object.fromEntries(entries) as Listeners)
    if (invariant.scope === 'node') model.listen({ DiskReplaced: ({ node }) => watcher.forget(node) })
  }
}

/** One invariant with its state. */
class Watcher {
  readonly #model: Model
  readonly #invariant: AnyInvariant
  readonly #outcomes: Outcomes
  readonly #isPerNode: boolean
  readonly #initial: AnyInvariant['initial']
  /** The state for facts about no node, or for all facts if the scope is the cluster. */
  readonly #state: unknown
  readonly #statesByNode = new Map<number, unknown>()

  constructor(model: Model, invariant: AnyInvariant, outcomes: Outcomes) {
    this.#model = model
    this.#invariant = invariant
    this.#outcomes = outcomes
    this.#isPerNode = invariant.scope === 'node'
    this.#initial = invariant.initial
    this.#state = invariant.initial?.()
  }

  check(listener: Listener, fact: Fact, factNode: number | undefined): void {
    const model = this.#model
    const node = this.#isPerNode ? factNode : undefined
    const outcome = listener(this.#stateOf(node), fact, model)
    if (outcome === undefined) return
    if (outcome === true) return this.#outcomes.checked()
    const problem = problemOf(outcome, fact, node !== undefined && model.isCluster ? `node ${node}: ` : '')
    const { survivesDamage = false, kind } = this.#invariant
    const subject = {
      partition: problem.partition,
      node: factNode,
      isLocal: node !== undefined,
      isLiveness: kind === 'liveness',
    }
    if (!survivesDamage && model.excuses(subject)) this.#outcomes.excused()
    else this.#outcomes.violated(problem, fact)
  }

  forget(node: number): void {
    this.#statesByNode.delete(node)
  }

  #stateOf(node: number | undefined): unknown {
    if (node === undefined || this.#initial === undefined) return this.#state
    let state = this.#statesByNode.get(node)
    if (state === undefined) {
      state = this.#initial()
      this.#statesByNode.set(node, state)
    }
    return state
  }
}

function problemOf(outcome: string | Problem, fact: Fact, prefix: string): Problem {
  const problem = typeof outcome === 'string' ? { message: outcome } : outcome
  const partition = 'replica' in fact ? fact.replica.name : 'log' in fact ? fact.log.name : undefined
  return { ...(partition !== undefined && { partition }), ...problem, message: prefix + problem.message }
}
