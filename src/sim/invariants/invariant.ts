/**
 * An invariant listens to facts and reads the model, but changes only its own state. If it raises a false alarm,
 * the model lacks something: fix it there.
 */

import type { AtNode } from '../facts/facts.ts'
import type { Category } from '../facts/violation.ts'
import type { FactOf, FactType } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Replica } from '../model/nodes/node.ts'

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
   * What has a state of its own. That of a `node` starts again when its disk is replaced, and that of a `process` with each start.
   * With any scope but `cluster`, messages name the node. Default: `cluster`.
   */
  readonly scope?: 'cluster' | 'node' | 'process' | 'replica'
  /** Whether it also holds for what was damaged beyond the durability contract. Default: no. */
  readonly survivesDamage?: boolean
  /** Whether it goes by a node's files, so that it cannot judge those in which a bit has flipped. Default: only an inner check does. */
  readonly readsFiles?: boolean
  readonly initial?: (() => State) | undefined
}

type Checks<State> = { readonly [Type in FactType]?: Listener<[state: State, fact: FactOf<Type>, model: Model]> }

export interface Invariant<State = undefined> extends Definition<State> {
  /** A code and a few words: `S9 watermarks`. The code begins with L if the invariant bounds how long something may take. */
  readonly name: string
  /** Default: `safety`. */
  readonly kind?: 'safety' | 'liveness'
  /** The invariants of a user's application have none. */
  readonly category?: Category
  /** Whether it comes from a user's extension. Its violation has no category either. Default: no. */
  readonly isOwn?: boolean
  readonly on: Checks<State>
}

export const guarantee = declaring('guarantee')
export const protocolRule = declaring('protocol')
export const innerCheck = declaring('implementation')

/** Beside the fields of its definition, a declaration has a listener for each type of fact that it checks. */
function declaring(category: Category) {
  return <State = undefined>(name: string, declared: Definition<State> & Checks<State>): Invariant<State> => {
    const { statement, source, scope = 'cluster', survivesDamage = false, initial, ...rest } = declared
    const { readsFiles = category === 'implementation', ...on } = rest
    const kind = /^L\d/.test(name) ? 'liveness' : 'safety'
    return { name, category, kind, statement, source, scope, survivesDamage, readsFiles, initial, on }
  }
}

/** An invariant with any state. */
export type AnyInvariant = Omit<Invariant<never>, 'initial'> & { readonly initial?: (() => unknown) | undefined }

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

/** Makes a listener from a check of one replica. It visits the partitions of the fact's node, and a violation names its partition. */
export function eachReplica<State>(check: (state: State, replica: Replica, model: Model) => Outcome) {
  return (state: State, { node }: AtNode, model: Model): Outcome =>
    checkEach(model.node(node).replicas.values(), (replica) => {
      const outcome = replica.log === undefined ? undefined : check(state, replica, model)
      return outcome === undefined || outcome === true ? outcome : { ...asProblem(outcome), partition: replica.name }
    })
}

export function asProblem(violation: string | Problem): Problem {
  return typeof violation === 'string' ? { message: violation } : violation
}
