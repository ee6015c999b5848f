/**
 * One request that any broker can answer, or a coordinator, tried at one after another until an answer is final or the time is up.
 *
 * It is indefinite as soon as an attempt may have been carried out without telling: then a later refusal proves nothing.
 */

import type { Api } from '../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../protocol/schema.ts'
import { backoffMs } from './backoff.ts'
import { afterIndefinite, clientFailure, type Failure, failureOfWire } from './outcomes.ts'
import type { Services } from './services.ts'

/** What to ask, whom, and what counts as an answer. */
export interface ApiCall<Request extends Message, Response extends Message> {
  readonly api: Api<Request, Response>
  readonly body: Encodable<Request> | ((version: number) => Encodable<Request>)
  /** The highest version to use. Default: the highest that both sides have. */
  readonly versionMax?: number
  /** Called before each attempt, where the broker to ask must be looked up; tells why there is none, or nothing. */
  readonly findNode?: (found: (problem: string | undefined) => void) => void
  /** Which broker to ask; called for each attempt. */
  readonly pickNode: () => number
  /** False for an answer that says that another attempt may succeed. */
  readonly isFinal: (response: Decoded<Response>) => boolean
  readonly timeoutMs: number
  /** How long one attempt may take. Default: the client's `requestTimeoutMs`. */
  readonly attemptMs?: number
}

/** Gets the final answer and whether an earlier attempt was indefinite, or why there is no answer. */
export type ApiCallDone<Response extends Message> = (
  failure: Failure | undefined,
  response: Decoded<Response> | undefined,
  isUnknown: boolean,
) => void

/** Makes the call. `done` is called once, never within this call. */
export function callApi<Request extends Message, Response extends Message>(
  services: Services,
  call: ApiCall<Request, Response>,
  done: ApiCallDone<Response>,
): void {
  const { world, settings, connections } = services
  const { api, body, attemptMs = settings.requestTimeoutMs } = call
  const deadlineUs = world.clock.monotonicUs() + call.timeoutMs * 1000
  let attempts = 0
  let isUnknown = false

  const attempt = (): void => {
    if (call.findNode === undefined) return ask()
    call.findNode((problem) => {
      if (problem === undefined) return ask()
      attempts++
      tryAgain(problem)
    })
  }

  const ask = (): void => {
    const leftMs = Math.ceil((deadlineUs - world.clock.monotonicUs()) / 1000)
    const timeoutMs = Math.max(1, Math.min(attemptMs, leftMs))
    connections.request(
      call.pickNode(),
      api,
      (version) => (typeof body === 'function' ? body(version) : body),
      { timeoutMs, ...(call.versionMax === undefined ? {} : { versionMax: call.versionMax }) },
      (error, response) => {
        attempts++
        if (error?.sent === true) isUnknown = true
        if (response !== undefined && call.isFinal(response)) done(undefined, response, isUnknown)
        else if (error?.code === 'UNSUPPORTED_VERSION') done(failureOfWire(error, api.name), undefined, isUnknown)
        else {
          // A broker that asks for a retry may already have started the operation (`outcomes.ts`).
          if (response !== undefined) isUnknown = true
          tryAgain(error?.message ?? 'the broker asked to be tried again')
        }
      },
    )
  }

  const tryAgain = (last: string): void => {
    const leftUs = deadlineUs - world.clock.monotonicUs()
    if (leftUs <= 0 || services.isClosed()) {
      const message = `${api.name} had no final answer within ${call.timeoutMs} ms: ${last}`
      const failure = clientFailure('definite', services.isClosed() ? 'CLOSED' : 'API_TIMED_OUT', message)
      done(isUnknown ? afterIndefinite(failure) : failure, undefined, isUnknown)
      return
    }
    const pauseMs = backoffMs(world.random, settings.retryBackoffMs, settings.retryBackoffMaxMs, attempts)
    world.clock.setTimer(Math.min(pauseMs * 1000, leftUs), attempt)
  }

  attempt()
}
