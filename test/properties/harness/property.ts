/** What every property declares, so that `npm test` and `npm run test:properties` can select, run and report it. */

import type fc from 'fast-check'
import type { Rules } from '../../../src/sim/mutants/rules.ts'

export const guarantees = ['ordering', 'durability', 'rebalance', 'atomicity', 'leadership', 'security'] as const
export type Guarantee = (typeof guarantees)[number]

export interface Context<State extends string = string> {
  /** The correct rules, or those of a mutant. Only the part receives them, never its model. */
  readonly rules: Rules
  /** Counts one of the property's named states. */
  reach(state: State): void
  /** Adds a line to the story of this case, such as what the part responded. */
  note(text: string): void
}

export interface Description<State extends string = string> {
  /** A few words with hyphens, for the command line. */
  readonly name: string
  /** What must hold, in one sentence. */
  readonly statement: string
  /** The folders of `src` whose code it judges, such as `broker/replication`. */
  readonly parts: readonly string[]
  readonly guarantees: readonly Guarantee[]
  /** The rare situations in which bugs are likely. A pass says which of them were reached. */
  readonly states: readonly State[]
  /** The number of cases in a round, which takes about a quarter of a second. */
  readonly cases: number
}

/** The context of a running property. `tell` adds a step to the story, where `note` adds a consequence. */
export interface Case<State extends string = string> extends Context<State> {
  tell(text: string): void
}

export interface Property<Input = unknown, State extends string = string> extends Description<State> {
  readonly inputs: fc.Arbitrary<Input>
  /** Throws if the property is violated. The same input must give the same result. */
  check(input: Input, context: Case<State>): void | Promise<void>
}

/** A broken guarantee. Any other error fails a case too, such as an assertion of the part. */
export class Violation extends Error {}

export function ensure(holds: unknown, message: string | (() => string)): asserts holds {
  if (!holds) throw new Violation(typeof message === 'string' ? message : message())
}
