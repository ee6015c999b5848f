/** What every property declares, so that `npm test` and `npm run test:properties` can select, run and report it, and its checks. */

import type fc from 'fast-check'
import { differenceOf } from '../../sim/invariants/findings.ts'
import type { Rules } from '../../sim/mutants/rules.ts'

export const guarantees = ['ordering', 'durability', 'rebalance', 'atomicity', 'leadership', 'security'] as const
export type Guarantee = (typeof guarantees)[number]

export interface Context<State extends string = string> {
  /** The correct rules, or those of a mutant. Only the part receives them, never its model. */
  readonly rules: Rules
  /** Counts a state, if the property names it. */
  reach(state: State): void
  /** Adds a line to the story of this case, such as what the part responded. */
  note(text: string): void
}

export interface Description<State extends string = string> {
  /** A few words with hyphens, for the command line. */
  readonly name: string
  /** What must hold, in one sentence. */
  readonly statement: string
  /** The folders of `src` whose code it invariants, such as `broker/replication`. */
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
export class Violation extends Error {
  /** The running case learns of each violation here, because the part may catch what its callbacks throw. */
  static onCreated: ((violation: Violation) => void) | undefined

  constructor(message: string) {
    super(message)
    Violation.onCreated?.(this)
  }
}

export function ensure(holds: unknown, message: string | (() => string)): asserts holds {
  if (!holds) throw new Violation(typeof message === 'string' ? message : message())
}

/** Compares their JSON. */
export function ensureSame(what: string, actual: unknown, expected: unknown): void {
  const texts = [actual, expected].map((value) => JSON.stringify(value))
  ensure(texts[0] === texts[1], () => `${what}: ${texts[0]}; expected ${texts[1]}`)
}

/** Both lists may have any order. */
export function ensureSameItems(what: string, actual: Iterable<unknown>, expected: Iterable<unknown>): void {
  const texts = [actual, expected].map(sortedJson)
  ensure(texts[0] === texts[1], () => `${what}: ${texts[0] || 'none'}; expected ${texts[1] || 'none'}`)
}

export function sortedJson(items: Iterable<unknown>): string {
  return Array.from(items, (item) => JSON.stringify(item))
    .sort()
    .join()
}

/** Compares only the fields that `expected` defines. */
export function ensureFields(what: string, actual: unknown, expected: unknown): void {
  const difference = differenceOf(expected, actual)
  ensure(!difference, () => `${what}: ${difference}`)
}
