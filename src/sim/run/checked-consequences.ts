/**
 * Finds the consequences of calls (`invariants/consequences.ts`) that a run has checked after a successful call, so that a campaign
 * can list the others. An invariant that has seen only refusals of a call says nothing about its effect.
 */

import { apiByKey } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { firstError } from '../../protocol/response-outcome.ts'
import type { ApiName, OnWire } from '../facts/facts.ts'
import { type Consequence, consequences } from '../invariants/consequences.ts'
import type { Fact } from '../model/facts.ts'
import type { ModelState } from '../model/model.ts'

interface CallConsequence extends Consequence {
  readonly api: ApiName
  /** `DeleteTopics: the deletion is committed`. */
  readonly name: string
}

export const callConsequences: readonly CallConsequence[] = Object.entries(consequences).flatMap(([api, entry]) =>
  entry.kind === 'traffic'
    ? []
    : entry.success.map((each) => ({ ...each, api: api as ApiName, name: `${api}: ${each.follows}` })),
)

/** The name under which `coverage` counts the clusters in which a consequence was checked. */
export function consequenceCounter({ name }: CallConsequence): string {
  return `consequence of ${name}`
}

export class CheckedConsequences {
  /** The calls with a later effect that have succeeded. */
  readonly #succeeded = new Set<string>()
  readonly #count: (counter: string) => void

  constructor(model: ModelState, count: (counter: string) => void) {
    this.#count = count
    for (const api of new Set(callConsequences.flatMap((each) => (each.at === undefined ? [] : each.api)))) {
      const note = (fact: Fact) => this.#succeeded.has(api) || (isSuccessOf(api, fact) && this.#succeeded.add(api))
      model.listen({ [`${api}Response`]: note })
    }
  }

  /** Returns the function to call whenever this invariant has held for a fact, or undefined if it checks no consequence. */
  of(invariant: string): ((fact: Fact) => void) | undefined {
    const left = new Set(callConsequences.filter((each) => each.invariant === invariant))
    if (left.size === 0) return undefined
    return (fact) => {
      for (const each of left) {
        const { api, at } = each
        if (at === undefined ? !isSuccessOf(api, fact) : fact.type !== at || !this.#succeeded.has(api)) continue
        left.delete(each)
        this.#count(consequenceCounter(each))
      }
    }
  }
}

/** Whether the fact is a response of this API without any error, to a request that does more than validate. */
function isSuccessOf(api: ApiName, fact: Fact): boolean {
  const succeeds = (request: unknown, response: unknown) =>
    !(request as { readonly validateOnly?: boolean }).validateOnly && firstError(response) === errorCode.NONE
  switch (fact.type) {
    case 'ControllerResponded': {
      // For example, an election of all partitions succeeds although none needs one.
      const isIdle = consequences[api].kind === 'change' && fact.states.length === 1
      return apiByKey(fact.request.api)?.name === api && !isIdle && succeeds(fact.request.body, fact.response)
    }
    case 'ControllerRequestAnswered':
      return apiByKey(fact.api)?.name === api && succeeds(fact.request, fact.response)
    case 'GroupCallAnswered':
      return fact.call.api === api && succeeds(fact.call.body, fact.call.response)
    case 'GroupsListed':
      return api === 'ListGroups' && fact.response.errorCode === errorCode.NONE
    case 'RecordsDeleted':
      return api === 'DeleteRecords' && fact.errorCode === errorCode.NONE
    default: {
      const { request, body } = fact as OnWire & { readonly body?: unknown }
      return request?.api?.name === api && fact.type.endsWith('Response') && succeeds(request.body, body)
    }
  }
}
