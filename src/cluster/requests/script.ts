/**
 * One script: which requests it affects, how many it has affected, and the wait until it has fired.
 *
 * Its draws depend only on its seed, its API, its effect and the number of the request among those that match. So other traffic does
 * not change them, and scripts with different effects draw independently.
 */

import { inspect } from 'node:util'
import type { Hold, InterceptedRequest } from '../../broker/handlers/interceptor.ts'
import { ALL_APIS } from '../../faults/field.ts'
import type { ApiName } from '../../protocol/apis.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import { nativeMonotonicMs, nativeSetTimeout } from '../../real/native-timers.ts'
import { scramble } from '../../world/scramble.ts'
import { checkFields, checkWait, WAIT_MS } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import { isFromBroker, type RequestCounts } from './client-requests.ts'
import { canReportError, describeRequest, matches, type RequestFilter } from './request-filter.ts'

/** One API, or `*` for all. */
export type ApiChoice = ApiName | typeof ALL_APIS

/** Which of the matching requests are affected. */
export interface Selection extends RequestFilter {
  /** How many requests are affected; `Infinity` means all. Default: 1 for an answer without `rate` and `forMs`, and otherwise all. */
  readonly times?: number
  /** The probability with which a matching request is affected, above 0 and up to 1. Default 1. */
  readonly rate?: number
  /** Decides the draws for `rate` and `jitterMs`. Default 0, so they repeat in every run. */
  readonly seed?: number
  /** The script is cancelled after this many ms of real time. Default: never. */
  readonly forMs?: number
}

export interface Delay {
  /** How long the response is delayed, in ms of real time. Later responses on its connection wait too. */
  readonly delayMs?: number
  /** Each delay is drawn evenly from `delayMs` ± this, and is at least 0. Default 0. */
  readonly jitterMs?: number
}

/** Which requests are affected, and how. It needs at least one of `error`, `closeConnection`, `resetConnection`, `delayMs` and `hold`. */
export interface ScriptedAnswer extends Selection, Delay {
  /** Kafka's name of the error in the response: `NOT_LEADER_OR_FOLLOWER`, … */
  readonly error?: Exclude<ErrorName, 'NONE'>
  /** Closes the connection in an orderly way instead of responding. */
  readonly closeConnection?: boolean
  /** Resets the connection instead of responding. The client gets ECONNRESET. */
  readonly resetConnection?: boolean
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
}

/** An active script. */
export interface Script {
  /** How many requests it has affected. A held response counts once its request has been executed. */
  readonly answered: number
  /** The same by API. */
  readonly answeredByApi: RequestCounts
  /** How many requests it could have affected. With `rate`, it has affected a share of them. */
  readonly matched: number
  /** How many more requests it will affect at most. */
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
export class WrittenScript<Answer extends ScriptedAnswer = ScriptedAnswer> implements Script {
  readonly answer: Answer
  answered = 0
  matched = 0
  readonly #method: 'respond' | 'slow'
  readonly #api: ApiChoice
  readonly #times: number
  readonly #untilMs: number
  readonly #key: number
  readonly #counts: () => RequestCounts
  readonly #countsAtStart: RequestCounts
  readonly #answeredByApi: Partial<Record<ApiName, number>> = {}
  #taken = 0
  /** The last request of this API from a client that the script did not affect, and why. */
  #lastMissed: string | undefined
  #ending: 'release' | 'drop' | undefined

  /** `method` is that of `Cluster` which made it. `counts` returns the requests that clients have sent so far. */
  constructor(method: 'respond' | 'slow', api: ApiChoice, answer: Answer, counts: () => RequestCounts) {
    const { rate, forMs, times } = answer
    this.#method = method
    this.#api = api
    this.answer = answer
    this.#times = times ?? (method === 'respond' && rate === undefined && forMs === undefined ? 1 : Infinity)
    this.#untilMs = nativeMonotonicMs() + (forMs ?? Infinity)
    this.#key = keyOf(api, answer)
    this.#counts = counts
    this.#countsAtStart = counts()
  }

  get answeredByApi(): RequestCounts {
    return { ...this.#answeredByApi }
  }

  get remaining(): number {
    return this.isEnded ? 0 : this.#times - this.#taken
  }

  cancel(): void {
    this.#ending ??= 'release'
  }

  drop(): void {
    this.#ending ??= 'drop'
  }

  /** Whether it was cancelled or dropped, or `forMs` has passed. */
  get isEnded(): boolean {
    return this.#ending !== undefined || nativeMonotonicMs() >= this.#untilMs
  }

  /** Whether it can still affect a request, or may hold one. */
  get isActive(): boolean {
    return !this.isEnded && (this.remaining > 0 || this.answer.hold === true)
  }

  /** How a broker holds a request of this API for this script. */
  holdOf(api: ApiName): Hold {
    return {
      of: this.answer.carriedOut === true ? 'response' : 'request',
      onHeld: () => this.#count(api),
      decision: () => this.#ending ?? (this.isEnded ? 'release' : 'wait'),
    }
  }

  /** Counts the request and returns true if the script affects it. `isTaken` says that an older script already does. */
  offer(request: InterceptedRequest, broker: number, isTaken: boolean): boolean {
    const api = request.api.name as ApiName
    if ((this.#api !== ALL_APIS && api !== this.#api) || this.remaining === 0) return false
    const why = this.#whyMissed(request, broker, isTaken)
    if (why === undefined) {
      this.matched++
      if (this.#draw('rate') >= (this.answer.rate ?? 1)) return false
      this.#taken++
      if (this.answer.hold !== true) this.#count(api)
      return true
    }
    if (!isFromBroker(request)) this.#lastMissed = `${api} request ${why}: ${describeRequest(request, broker)}`
    return false
  }

  /** The delay of the request for which `offer` has just returned true. */
  drawDelayUs(): number {
    const { delayMs = 0, jitterMs = 0 } = this.answer
    return Math.max(0, Math.round(1000 * (delayMs + jitterMs * (2 * this.#draw('jitter') - 1))))
  }

  #whyMissed(request: InterceptedRequest, broker: number, isTaken: boolean): string | undefined {
    if (!matches(this.answer, request, broker)) return 'did not match'
    if (isTaken) return 'went to an older script'
    // It would count as affected, although its client saw no error.
    return this.answer.error === undefined || canReportError(request) ? undefined : 'had no field for an error'
  }

  /** A number in [0, 1) for the last matching request. */
  #draw(purpose: 'rate' | 'jitter'): number {
    return scramble(this.#key ^ scramble(2 * this.matched + (purpose === 'rate' ? 0 : 1))) / 2 ** 32
  }

  #count(api: ApiName): void {
    this.answered++
    this.#answeredByApi[api] = (this.#answeredByApi[api] ?? 0) + 1
  }

  async waitUntilFired(options: { readonly times?: number; readonly withinMs?: number } = {}): Promise<void> {
    checkFields(options, 'the options object of waitUntilFired', { times: 'a number', withinMs: 'a number' })
    const timesMax = this.#times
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
    const call = `${this.#method}('${this.#api}', ${inspect(this.answer, { breakLength: Infinity })})`
    const lines = [
      `${call} fired ${this.answered} of ${times} times ${when}.`,
      `Since it was added, clients have sent ${sent.length === 0 ? 'no requests' : `these requests: ${sent.join(', ')}`}.`,
      ...(this.answer.rate === undefined ? [] : [`The rate was applied to ${this.matched} matching requests.`]),
      ...(this.#lastMissed === undefined ? [] : [`The last other ${this.#lastMissed}.`]),
    ]
    return new ClusterError(lines.join('\n'))
  }
}

/** The fields that tell the effects of scripts apart. */
const EFFECTS = ['error', 'closeConnection', 'resetConnection', 'hold', 'carriedOut', 'delayMs', 'bytesPerSecond']

function keyOf(api: ApiChoice, answer: Selection): number {
  const effect = JSON.stringify([api, ...EFFECTS.map((name) => (answer as Record<string, unknown>)[name] || 0)])
  return [...effect].reduce((key, letter) => scramble(key ^ letter.charCodeAt(0)), scramble(answer.seed ?? 0))
}
