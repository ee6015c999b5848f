/**
 * Sends a request to any broker or to a coordinator, and retries until the response is final or the deadline passes.
 *
 * Once an attempt may have taken effect unconfirmed, a failure of the call is indefinite: a later error proves nothing.
 */

import type { Api } from '../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../protocol/schema.ts'
import { BUSY_BACKOFF_MS, backoffMs } from './backoff.ts'
import { afterIndefinite, authenticationFailure, clientFailure, type Failure, failureOfWire } from './outcomes.ts'
import type { Services } from './services.ts'

/** The request, where to send it, and which responses are final. */
export interface ApiCall<Request extends Message, Response extends Message> {
  readonly api: Api<Request, Response>
  readonly body: Encodable<Request> | ((version: number) => Encodable<Request>)
  /** The highest version to use. Default: the highest that both sides support. */
  readonly versionMax?: number
  /**
   * Looks up the target broker before each attempt, if that is needed. If there is none, it passes `found` the reason, or a
   * failure if a retry cannot help.
   */
  readonly findNode?: (found: (problem: string | Failure | undefined) => void) => void
  /** Chooses the broker for each attempt. */
  readonly pickNode: () => number
  /** Returns false if the response indicates that a retry may succeed. */
  readonly isFinal: (response: Decoded<Response>) => boolean
  /** Whether a response that is not final reports a brief condition, so that the backoff starts at a few milliseconds. */
  readonly isBusy?: (response: Decoded<Response>) => boolean
  /** Whether the caller no longer needs the result. The call then fails instead of retrying. */
  readonly isAbandoned?: () => boolean
  readonly timeoutMs: number
  /** How long one attempt may take. Default: the client's `requestTimeoutMs`. */
  readonly attemptMs?: number
}

/** Receives the final response and whether an earlier attempt was indefinite, or the failure. */
export type ApiCallDone<Response extends Message> = (
  failure: Failure | undefined,
  response: Decoded<Response> | undefined,
  isUnknown: boolean,
) => void

/** Makes the call. `done` is called once, and never synchronously. */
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
      if (typeof problem !== 'string') return done(isUnknown ? afterIndefinite(problem) : problem, undefined, isUnknown)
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
      {
        timeoutMs,
        throttledTimeoutMs: leftMs,
        ...(call.versionMax === undefined ? {} : { versionMax: call.versionMax }),
      },
      (error, response) => {
        attempts++
        if (error?.sent === true) isUnknown = true
        const refused = authenticationFailure(error)
        if (response !== undefined && call.isFinal(response)) done(undefined, response, isUnknown)
        else if (refused !== undefined) done(isUnknown ? afterIndefinite(refused) : refused, undefined, isUnknown)
        else if (error?.code === 'UNSUPPORTED_VERSION') done(failureOfWire(error, api.name), undefined, isUnknown)
        else {
          // A broker that asks for a retry may already have started the operation (`outcomes.ts`).
          if (response !== undefined) isUnknown = true
          tryAgain(
            error?.message ?? 'the broker asked to be tried again',
            response !== undefined && call.isBusy?.(response),
          )
        }
      },
    )
  }

  const tryAgain = (last: string, isBusy = false): void => {
    const leftUs = deadlineUs - world.clock.monotonicUs()
    if (leftUs <= 0 || services.isClosed() || call.isAbandoned?.() === true) {
      const message = `${api.name} got no final response within ${call.timeoutMs} ms: ${last}`
      const failure = clientFailure('definite', services.isClosed() ? 'CLOSED' : 'API_TIMED_OUT', message)
      done(isUnknown ? afterIndefinite(failure) : failure, undefined, isUnknown)
      return
    }
    const initialMs = isBusy ? BUSY_BACKOFF_MS : settings.retryBackoffMs
    const pauseMs = backoffMs(world.random, initialMs, settings.retryBackoffMaxMs, attempts)
    world.clock.setTimer(Math.min(pauseMs * 1000, leftUs), attempt)
  }

  attempt()
}
