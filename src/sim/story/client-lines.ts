/** Describes what samsa's client did, and what it had received, when it violates an invariant. */

import type { TracedFailure } from '../../client/trace.ts'
import { errorName } from '../../protocol/errors.ts'
import type { Attempt } from '../model/clients/attempt.ts'
import type { ClientFact } from '../model/clients/facts.ts'

/** The client's last responses and then the step itself, each with its time. */
export function clientLines(fact: ClientFact): readonly { readonly atUs: number; readonly what: string }[] {
  const { recent, nowUs } = fact.client
  const received = recent.map((attempt) => ({
    atUs: attempt.endedUs!,
    what: `gets ${resultOf(attempt)} for ${nameOf(attempt)}`,
  }))
  return [...received, { atUs: nowUs, what: stepOf(fact) }]
}

function stepOf(fact: ClientFact): string {
  if ('attempt' in fact) return `sends ${nameOf(fact.attempt)}`
  if (fact.type === 'CallStarted') return `starts a ${fact.call.api.name} call`
  if ('failure' in fact) return returned(fact.failure ?? { kind: 'ok' })
  if ('failures' in fact) return returned(fact.failures[0] ?? { kind: 'ok' })
  if ('outcome' in fact) return returned(fact.outcome)
  return `waits for ${[...fact.client.attempts].map(nameOf).join(', ') || 'no response'}`
}

function returned(outcome: TracedFailure | { readonly kind: string }): string {
  return `returns ${'error' in outcome ? `${outcome.error} (${outcome.certainty})` : `"${outcome.kind}"`} to its application`
}

function nameOf({ api, broker }: Attempt): string {
  return `${api.name} to ${broker < 0 ? 'a bootstrap address' : `node ${broker}`}`
}

function resultOf({ error, codes }: Attempt): string {
  return error === undefined
    ? [...new Set(codes)].map(errorName).join(', ') || 'a response'
    : `no response (${error.code})`
}
