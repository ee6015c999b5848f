/**
 * An invariant listens to facts and reads the model, but changes only its own state. If it raises a false alarm,
 * the model lacks something: fix it there.
 */

import type { Category } from '../facts/violation.ts'
import type { FactOf, FactType } from '../model/facts.ts'
import type { Model } from '../model/model.ts'

/** A violation, and what it concerns. Stories and the shrinker use the details. */
export interface Problem {
  readonly message: string
  /** The name of the partition's directory. The default is that of the fact's replica. */
  readonly partition?: string
  readonly offset?: number
  /** Which part of the invariant was violated, if it has several. A plan is shrunk to violate the same part. */
  readonly about?: string
}

/** `undefined`: the invariant says nothing about this fact. `true`: it was checked and holds. Otherwise it is violated. */
export type Outcome = undefined | true | string | Problem

/** A listener that only updates its state need not return anything. */
type Listener<Arguments extends unknown[]> = ((...given: Arguments) => Outcome) | ((...given: Arguments) => void)

interface Definition<State> {
  /** What must hold, in one or two sentences. */
  readonly statement: string
  readonly source: string
  /**
   * With `node`, each node has its own state, which starts again when its disk is replaced, and messages name the node. Default:
   * one state for the cluster.
   */
  readonly scope?: 'cluster' | 'node'
  /** Whether it also holds for what was damaged beyond the durability contract. Default: no. */
  readonly survivesDamage?: boolean
  readonly initial?: () => State
  readonly on: { readonly [Type in FactType]?: Listener<[state: State, fact: FactOf<Type>, model: Model]> }
}

export interface Invariant<State = undefined> extends Definition<State> {
  /** A code and a few words: `S9 watermarks`. The code begins with L if the invariant bounds how long something may take. */
  readonly name: string
  /** Default: `safety`. */
  readonly kind?: 'safety' | 'liveness'
  /** The invariants of a user's application have none. */
  readonly category?: Category
}

export const guarantee = declaring('guarantee')
export const protocolRule = declaring('protocol')
export const innerCheck = declaring('implementation')

function declaring(category: Category) {
  return <State = undefined>(name: string, definition: Definition<State>): Invariant<State> => {
    return { name, category, kind: /^L\d/.test(name) ? 'liveness' : 'safety', ...definition }
  }
}

/** An invariant with any state. */
export type AnyInvariant = Omit<Invariant<never>, 'initial'> & { readonly initial?: () => unknown }

/** Returns the first violation among the items, or `true` if one was checked and none is violated. */
export function checkEach<Item>(items: Iterable<Item>, check: (item: Item) => Outcome): Outcome {
  let result: Outcome
  for (const item of items) {
    const outcome = check(item)
    if (outcome === true) result = true
    else if (outcome !== undefined) return outcome
  }
  return result
}
