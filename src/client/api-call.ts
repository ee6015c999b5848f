/**
 * Sends a request to any broker or to a coordinator, and retries until the response is final or the deadline passes.
 *
 * Once an attempt may have taken effect unconfirmed, a failure of the call is indefinite: a later error proves nothing.
 */

import type { Api } from '../protocol/apis.ts'
import type { Decoded, Encodable, Message } from '../protocol/schema.ts'
import type { WireError } from '../wire/wire-error.ts'
import { promised } from '../world/promises.ts'
import { BUSY_BACKOFF_MS } from './backoff.ts'
import type { Outcome } from './outcomes.ts'
import { afterIndefinite, authenticationFailure, type Failure, failureOfWire } from './outcomes.ts'
import { RetrySchedule } from './retry-schedule.ts'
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
  /** Chooses the broker for each attempt. Default: any broker. */
  readonly pickNode?: () => number
  /** Returns false if the response indicates that a retry may succeed. Default: every response is final. */
  readonly isFinal?: (response: Decoded<Response>) => boolean
  /** Whether a response that is not final reports a brief condition, so that the backoff starts at a few milliseconds. */
  readonly isBusy?: (response: Decoded<Response>) => boolean
  /** Whether the caller no longer needs the result. The call then fails instead of retrying. */
  readonly isAbandoned?: () => boolean
  /** How long all attempts may take. Default: the client's `defaultApiTimeoutMs`. */
  readonly timeoutMs?: number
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
  new PendingCall(services, call, done).attempt()
}

/** Makes the outcome of a call from its final response. See `ApiCallDone` for `isUnknown`. */
export type ReadResponse<Response extends Message, Value> = (
  response: Decoded<Response>,
  isUnknown: boolean,
) => Outcome<Value>

/** `callApi` as a promise. A call without a final response resolves to its failure. */
export function askApi<Request extends Message, Response extends Message, Value>(
  services: Services,
  call: ApiCall<Request, Response>,
  read: ReadResponse<Response, Value>,
): Promise<Outcome<Value>> {
  return promised(services.world.promises, (done) =>
    callApi(services, call, (failure, response, isUnknown) => done(undefined, failure ?? read(response!, isUnknown))),
  )
}

class PendingCall<Request extends Message, Response extends Message> {
  readonly #services: Services
  readonly #call: ApiCall<Request, Response>
  readonly #done: ApiCallDone<Response>
  readonly #timeoutMs: number
  readonly #schedule: RetrySchedule
  #failures = 0
  #isUnknown = false
  #lastProblem: string | undefined

  constructor(services: Services, call: ApiCall<Request, Response>, done: ApiCallDone<Response>) {
    this.#services = services
    this.#call = call
    this.#done = done
    this.#timeoutMs = call.timeoutMs ?? services.settings.defaultApiTimeoutMs
    this.#schedule = new RetrySchedule(services, call.api, this.#timeoutMs, () => this.#giveUp())
  }

  attempt(): void {
    if (this.#call.findNode === undefined) return this.#send()
    this.#call.findNode(
      this.#schedule.limit((problem) => {
        if (problem === undefined) this.#send()
        else if (typeof problem === 'string') this.#retry(problem)
        else this.#fail(problem)
      }),
    )
  }

  #send(): void {
    const { connections, settings } = this.#services
    const { api, body, pickNode, versionMax = api.versions.max, attemptMs = settings.requestTimeoutMs } = this.#call
    connections.request(
      pickNode?.() ?? connections.pickNode(),
      api,
      (version) => (typeof body === 'function' ? body(version) : body),
      { timeoutMs: attemptMs, deadlineUs: this.#schedule.deadlineUs, versionMax },
      (error, response) => (response === undefined ? this.#onError(error!) : this.#onResponse(response)),
    )
  }

  #onResponse(response: Decoded<Response>): void {
    if (this.#call.isFinal?.(response) ?? true) {
      this.#schedule.end()
      return this.#done(undefined, response, this.#isUnknown)
    }
    // A broker that asks for a retry may already have started the operation (`outcomes.ts`).
    this.#isUnknown ||= this.#services.rules.remembersRetriedErrors
    this.#retry('the broker asked to be tried again', this.#call.isBusy?.(response) ? BUSY_BACKOFF_MS : undefined)
  }

  #onError(error: WireError): void {
    this.#isUnknown ||= error.sent
    const refused = authenticationFailure(error)
    if (refused !== undefined) return this.#fail(refused)
    if (error.code === 'UNSUPPORTED_VERSION') return this.#fail(failureOfWire(error, this.#call.api.name))
    // If the time ran out while it waited for a connection, an earlier problem explains more.
    const earlier = error.code === 'TIMED_OUT' && !error.sent ? this.#lastProblem : undefined
    this.#retry(earlier ?? error.message)
  }

  #retry(problem: string, initialMs?: number): void {
    this.#lastProblem = problem
    if (this.#call.isAbandoned?.() === true) this.#giveUp()
    else this.#schedule.backOff(++this.#failures, () => this.attempt(), initialMs)
  }

  #giveUp(): void {
    const { api } = this.#call
    const message = `${api.name} got no final response within ${this.#timeoutMs} ms: ${this.#lastProblem ?? 'no broker responded'}`
    this.#fail(this.#schedule.expired(message))
  }

  #fail(last: Failure): void {
    const failure = this.#isUnknown ? afterIndefinite(last) : last
    this.#schedule.end(failure)
    this.#done(failure, undefined, this.#isUnknown)
  }
}
