/** One scripted response: which requests it affects, how many are left, and the wait until it has fired. */

import { inspect } from 'node:util'
import type { Hold, InterceptedRequest } from '../../broker/handlers/interceptor.ts'
import type { ApiName } from '../../protocol/apis.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import { nativeMonotonicMs, nativeSetTimeout } from '../../real/native-timers.ts'
import { checkFields, checkWait, WAIT_MS } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import { isFromBroker, type RequestCounts } from './client-requests.ts'
import { describeRequest, matches, type RequestFilter } from './request-filter.ts'

/** Which requests are affected, and how. It needs at least one of `error`, `closeConnection`, `delayMs` and `hold`. */
export interface ScriptedAnswer extends RequestFilter {
  /** Kafka's name of the error in the response: `NOT_LEADER_OR_FOLLOWER`, … */
  readonly error?: Exclude<ErrorName, 'NONE'>
  /** Closes the connection instead of responding. */
  readonly closeConnection?: boolean
  /** How long the response is delayed, in ms of real time. Later responses on its connection wait too. */
  readonly delayMs?: number
  /**
   * Holds the request before it is executed, or with `carriedOut` its response, until the script's `cancel` or `drop`. Later
   * requests on its connection wait too. It is dropped if its client disconnects.
   */
  readonly hold?: boolean
  /**
   * Whether the broker executes the request anyway. With an error or a closed connection, the client then cannot know
   * the outcome. Default: true only if the response is merely delayed.
   */
  readonly carriedOut?: boolean
  /** How many requests are affected. Default 1; `Infinity` means all. */
  readonly times?: number
}

/** An active script. */
export interface Script {
  /** How many requests it has affected. A held response counts once its request has been executed. */
  readonly answered: number
  /** How many more requests it will affect. */
  readonly remaining: number
  /** Ends the script, and releases what it holds. */
  cancel(): void
  /** Ends the script, and closes the connections of what it holds. A held request is then never executed. */
  drop(): void
  /**
   * Waits until it has affected `times` requests in all. The default is the script's own `times`, or 1 if that is
   * `Infinity`. `withinMs` defaults to 10 000. @throws {ClusterError} on a timeout, with the requests that came instead
   */
  waitUntilFired(options?: { readonly times?: number; readonly withinMs?: number }): Promise<void>
}

const POLL_MS = 5

/** The script behind the interface that a test holds. */
export class WrittenScript implements Script {
  readonly answer: ScriptedAnswer
  remaining: number
  answered = 0
  readonly #api: ApiName
  readonly #counts: () => RequestCounts
  readonly #countsAtStart: RequestCounts
  /** The last request of this API from a client that the script did not affect, and why. */
  #lastMissed: string | undefined
  #ending: 'release' | 'drop' | undefined

  /** `counts` returns the requests that clients have sent so far. */
  constructor(api: ApiName, answer: ScriptedAnswer, counts: () => RequestCounts) {
    this.#api = api
    this.answer = answer
    this.remaining = answer.times ?? 1
    this.#counts = counts
    this.#countsAtStart = counts()
  }

  cancel(): void {
    this.remaining = 0
    this.#ending ??= 'release'
  }

  drop(): void {
    this.#ending ??= 'drop'
    this.cancel()
  }

  /** Whether it can still affect a request, or may hold one. */
  get isActive(): boolean {
    return this.#ending === undefined && (this.remaining > 0 || this.answer.hold === true)
  }

  /** How a broker holds a request for this script. */
  get hold(): Hold {
    return {
      of: this.answer.carriedOut === true ? 'response' : 'request',
      onHeld: () => void this.answered++,
      decision: () => this.#ending ?? 'wait',
    }
  }

  /** Counts the request and returns true if the script affects it. `isTaken` says that an older script already does. */
  offer(request: InterceptedRequest, broker: number, isTaken: boolean): boolean {
    if (this.remaining === 0 || request.api.name !== this.#api) return false
    const isMatch = matches(this.answer, request, broker)
    if (isMatch && !isTaken) {
      this.remaining--
      if (this.answer.hold !== true) this.answered++
      return true
    }
    if (!isFromBroker(request)) {
      this.#lastMissed = `${isMatch ? 'went to an older script' : 'did not match'}: ${describeRequest(request, broker)}`
    }
    return false
  }

  async waitUntilFired(options: { readonly times?: number; readonly withinMs?: number } = {}): Promise<void> {
    checkFields(options, 'the options object of waitUntilFired', { times: 'a number', withinMs: 'a number' })
    const { times: timesMax = 1 } = this.answer
    const { times = Number.isFinite(timesMax) ? timesMax : 1, withinMs = WAIT_MS } = options
    checkWait(withinMs)
    if (!Number.isSafeInteger(times) || times < 1 || times > timesMax) {
      throw new ClusterError(`times must be a whole number from 1 to the script's own ${timesMax}, not ${times}`)
    }
    const untilMs = nativeMonotonicMs() + withinMs
    while (this.answered < times) {
      if (!this.isActive) throw this.#unfired(times, 'before it was cancelled or its cluster was closed')
      if (nativeMonotonicMs() >= untilMs) throw this.#unfired(times, `within ${withinMs} ms`)
      await new Promise<void>((resolve) => void nativeSetTimeout(resolve, POLL_MS))
    }
  }

  #unfired(times: number, when: string): ClusterError {
    const sent = Object.entries(this.#counts()).flatMap(([api, count]) => {
      const since = count - (this.#countsAtStart[api as ApiName] ?? 0)
      return since === 0 ? [] : [`${since} ${api}`]
    })
    const call = `respond('${this.#api}', ${inspect(this.answer, { breakLength: Infinity })})`
    const lines = [
      `${call} fired ${this.answered} of ${times} times ${when}.`,
      `Since it was added, clients have sent ${sent.length === 0 ? 'no requests' : `these requests: ${sent.join(', ')}`}.`,
      ...(this.#lastMissed === undefined ? [] : [`The last other ${this.#api} request ${this.#lastMissed}.`]),
    ]
    return new ClusterError(lines.join('\n'))
  }
}
