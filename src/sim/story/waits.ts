/** Finds out from the wire who waits for what: requests without a response, and requests that keep failing. */

import { errorCode, errorName } from '../../protocol/errors.ts'
import { firstError } from '../../protocol/response-outcome.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { SeenRequest } from '../facts/wire-tap.ts'
import type { Listeners } from '../model/facts.ts'
import type { Line } from './entry.ts'

/** Long polls take less. */
const PENDING_US = 2_000_000
/** A sender that has not repeated a failed request for this long has given up. */
const RECENT_US = 10_000_000
const FAILURES_MIN = 3

/** The latest requests of one API from one sender to one node. */
interface Exchange {
  request: SeenRequest
  /** When the first request after the last response was sent. */
  unansweredSinceUs: number | undefined
  failure: { readonly error: number; readonly sinceUs: number; count: number } | undefined
}

export class Waits {
  readonly #exchanges = new Map<string, Exchange>()

  readonly listeners: Listeners = {
    Request: ({ request }) => {
      const exchange = this.#exchangeOf(request)
      if (request.atUs - exchange.request.atUs > RECENT_US) exchange.unansweredSinceUs = undefined
      exchange.request = request
      // A Produce request with acks=0 has no response.
      if ((request.body as { acks?: number }).acks !== 0) exchange.unansweredSinceUs ??= request.atUs
    },
    Response: ({ request, body }) => {
      const exchange = this.#exchangeOf(request)
      const error = firstError(body)
      exchange.unansweredSinceUs = undefined
      if (error === errorCode.NONE) exchange.failure = undefined
      else if (exchange.failure?.error === error) exchange.failure.count++
      else exchange.failure = { error, sinceUs: request.atUs, count: 1 }
    },
  }

  /** Each wait with the machine that waits. An old request counts only if it is the last that its sender sent. */
  at(nowUs: number, nameOf: (node: number) => string): readonly (Line & { readonly node: number })[] {
    const exchanges = [...this.#exchanges.values()]
    const secondsSince = (us: number): number => Math.round((nowUs - us) / 1_000_000)
    return exchanges.flatMap(({ request, unansweredSinceUs, failure }) => {
      const { client: node, server, api, atUs } = request
      const isRecent = nowUs - atUs < RECENT_US
      const isLast = !exchanges.some((other) => other.request.client === node && other.request.atUs > atUs)
      const { groupId: group } = request.body as { groupId?: string }
      const about = { node, kind: 'wait', ...(group ? { group } : {}) } as const
      const response = `${api.name} from ${nameOf(server)}`
      if (unansweredSinceUs !== undefined && nowUs - unansweredSinceUs > PENDING_US && (isRecent || isLast)) {
        return { ...about, what: `has waited ${secondsSince(unansweredSinceUs)} s for a response to ${response}` }
      }
      if (failure === undefined || failure.count < FAILURES_MIN || !isRecent) return []
      const often = `${failure.count} times in ${secondsSince(failure.sinceUs)} s`
      return { ...about, what: `keeps getting ${errorName(failure.error)} for ${response} (${often})` }
    })
  }

  #exchangeOf(request: SeenRequest): Exchange {
    const key = `${request.client}/${request.server}/${request.api.key}`
    return getOrInsert(this.#exchanges, key, () => ({ request, unansweredSinceUs: undefined, failure: undefined }))
  }
}
