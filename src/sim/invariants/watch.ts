/** Connects invariants to a model, and reports their outcomes. */

import { DefaultMap } from '../model/default-map.ts'
import type { AtReplica, Fact } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import { excuseOfDamage } from '../model/nodes/damage.ts'
import type { Replica } from '../model/nodes/node.ts'
import { type AnyInvariant, asProblem, type Outcome, type Problem } from './invariant.ts'

/** Receives the outcomes of one invariant. */
export interface Outcomes {
  /** The invariant's condition arose, and it held. */
  checked(fact: Fact): void
  violated(problem: Problem, fact: Fact): void
  /** It was violated, but by damage that the durability contract does not cover. */
  excused(): void
}

type Listener = (state: unknown, fact: Fact, model: Model) => Outcome

export function watch(model: Model, watched: readonly AnyInvariant[], outcomesOf: (one: AnyInvariant) => Outcomes) {
  for (const invariant of watched) {
    const { scope = 'cluster', initial, on } = invariant
    const outcomes = outcomesOf(invariant)
    // Facts about no node or replica share a state.
    const states = new DefaultMap<Replica | number | undefined, unknown>(() => initial?.())
    if (scope === 'process') model.listen({ BrokerStarting: ({ node }) => states.delete(node) })
    for (const [type, listener] of Object.entries(on))
      model.listen({ [type]: checking(listener as Listener, { model, invariant, outcomes, states }) })
    if (scope === 'node') model.listen({ DiskReplaced: ({ node }) => states.delete(node) })
  }
}

interface Watched {
  readonly model: Model
  readonly invariant: AnyInvariant
  readonly outcomes: Outcomes
  readonly states: DefaultMap<Replica | number | undefined, unknown>
}

/** The result is the hottest function of a run, so all that it reads is in one scope. */
function checking(listener: Listener, watched: Watched) {
  const { model, invariant, outcomes, states } = watched
  const { scope = 'cluster', initial } = invariant
  const shared = states.of(undefined)
  const isShared = scope === 'cluster' || initial === undefined
  return (fact: Fact, node: number | undefined): void => {
    const state = isShared ? shared : states.of(scope === 'replica' ? (fact as AtReplica).replica : node)
    const outcome = listener(state, fact, model)
    if (outcome === true) outcomes.checked(fact)
    else if (outcome !== undefined) report(model, invariant, outcomes, { fact, node, problem: asProblem(outcome) })
  }
}

type Found = { readonly fact: Fact; readonly node: number | undefined; readonly problem: Problem }

function report(model: Model, invariant: AnyInvariant, outcomes: Outcomes, { fact, node, problem }: Found): void {
  const { scope = 'cluster', survivesDamage = false, kind } = invariant
  const { partition = 'replica' in fact ? fact.replica.name : 'log' in fact ? fact.log.name : undefined } = problem
  const isLocal = scope !== 'cluster' && node !== undefined
  const isLiveness = kind === 'liveness'
  const subject = { partition, offset: problem.offset, node, isLocal, isLiveness }
  const excuse = survivesDamage ? undefined : excuseOfDamage(model.nodes, subject)
  if (excuse !== undefined && model.isExcused(excuse, true)) return outcomes.excused()
  const hasRot =
    invariant.readsFiles === true && model.nodes.some(({ id, rot }) => id === node && rot.isInFilesOf(partition))
  if (model.isExcused('files with a flipped bit', hasRot)) return outcomes.excused()
  const message = (isLocal && model.isCluster ? `node ${node}: ` : '') + problem.message
  outcomes.violated({ ...(partition !== undefined && { partition }), ...problem, message }, fact)
}
