/**
 * Feeds the samples in one run. A round sends each line once, in order. Rounds overlap, so that consumers get batches and
 * servers get concurrent requests. A line without `{n}` is only in the first round, because it would repeat itself.
 */

import type { LineRecord } from '../../../record-files/record-json.ts'
import { FIRST_NUMBER, filledIn, GARBAGE } from '../../../record-files/sample-lines.ts'
import type { PlannedApplication } from '../../../sim/plan/plan.ts'
import { Acceptance, dependsOnBody, type FedResponse, statusOf } from '../../../verdicts/outcome/acceptance.ts'
import type { ProcessContext } from '../definition.ts'
import { currentSandbox, later } from '../sandbox/sandbox.ts'
import type { Route, Sample } from './samples.ts'

/** How a run differs from others. Default: the samples as they are, once the processes are ready. */
export interface FeedOptions {
  readonly delayMs?: number
  readonly isReversed?: boolean
  /** All rounds begin together. */
  readonly isAtOnce?: boolean
  /** The records are written before any consumer has joined. */
  readonly isImmediate?: boolean
  readonly oddInput?: PlannedApplication['oddInput']
}

export interface Surroundings {
  isRead(topic: string): boolean
  portOf(process: string): number | undefined
  /** Called just before the first input. */
  onBegin(): void
}

export interface FedRequest {
  /** Its path has the number filled in. */
  readonly route: Route
  readonly record: LineRecord
  attempts: number
  /** The status of the last response, unless that attempt got none. */
  status: number | undefined
  state: 'open' | 'accepted' | 'refused'
}

export interface OddRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number | undefined
}

const INPUTS_MIN = 6
const ROUNDS_MIN = 2
/** A service may listen before it has connected to anything. */
const READY = { pollMs: 500, withinMs: 60_000, thenMs: 5000 }
/** Every third round begins together with the one before. */
const ROUND_GAPS_MS = [400, 0, 400]
const REQUEST_TIMEOUT_MS = 10_000
const RETRY_MS = { first: 500, max: 4000 }
/** A service may report its own trouble with a status of 4xx, so only this many are a refusal. */
const REFUSALS_MAX = 3
/** The next line does not wait for more attempts than this. */
const ATTEMPTS_IN_ORDER = 3

export class Feeder {
  readonly requests: FedRequest[] = []
  readonly rounds: number
  /** Whether its last round has begun. */
  hasFed = false
  /** Where the extra record of `oddInput` is. */
  oddRecord: OddRecord | undefined
  readonly #samples: readonly Sample[]
  readonly #options: FeedOptions
  readonly #around: Surroundings
  readonly #acceptance = new Acceptance()

  constructor(samples: readonly Sample[], options: FeedOptions, around: Surroundings) {
    this.#samples = samples
    this.#options = options
    this.#around = around
    const repeated = samples.flatMap(({ to, lines }) => lines.filter(({ template }) => isNumbered(to, template))).length
    this.rounds = repeated === 0 ? 1 : Math.max(ROUNDS_MIN, Math.ceil(INPUTS_MIN / repeated))
  }

  /** The `main` of its process. */
  async run({ producer }: ProcessContext<unknown>): Promise<void> {
    const { delayMs = 0, isReversed = false, isAtOnce = false, isImmediate = false } = this.#options
    const isReady = ({ to }: Sample) =>
      typeof to === 'string' ? isImmediate || this.#around.isRead(to) : this.#portOf(to) !== undefined
    let waitedMs = 0
    for (; waitedMs < READY.withinMs && !this.#samples.every(isReady); waitedMs += READY.pollMs)
      await sleep(READY.pollMs)
    await sleep(delayMs + (isImmediate ? 0 : READY.thenMs))
    this.#around.onBegin()
    for (let turn = 0; turn < this.rounds; turn++) {
      void this.#feedRound(isReversed ? this.rounds - 1 - turn : turn, producer)
      if (!isAtOnce) await sleep(ROUND_GAPS_MS[turn % ROUND_GAPS_MS.length]!)
    }
    this.hasFed = true
  }

  async #feedRound(round: number, producer: ProcessContext['producer']): Promise<void> {
    const lines = this.#samples.flatMap(({ to, lines }) => lines.map((line) => ({ to, line })))
    for (const [index, { to, line }] of lines.entries()) {
      if (round > 0 && !isNumbered(to, line.template)) continue
      const n = FIRST_NUMBER + round * lines.length + index
      const { key = null, value, headers = [] } = filledIn(line, n).record
      const record = { key, value, headers }
      if (typeof to !== 'string')
        await this.#request({ ...to, path: to.path.replaceAll('{n}', String(n)) }, record, index)
      else await this.#write(producer, to, record, round === (this.rounds - 1) >> 1)
    }
  }

  /** An odd record goes before the first input of its topic in the middle round, in the same partition. */
  async #write(
    producer: ProcessContext['producer'],
    topic: string,
    record: LineRecord,
    isInMiddle: boolean,
  ): Promise<void> {
    const send = async (sent: LineRecord): Promise<OddRecord> => {
      for (;;) {
        const outcome = await producer.send(topic, sent)
        if (outcome.kind !== 'failed') return { topic, partition: outcome.partition, offset: outcome.offset }
        await sleep(RETRY_MS.max)
      }
    }
    const { oddInput } = this.#options
    if (oddInput?.topic !== topic || !isInMiddle || this.oddRecord !== undefined) return void (await send(record))
    this.oddRecord = await send(oddInput.kind === 'twice' ? record : { ...record, value: GARBAGE })
    await send({ ...record, partition: this.oddRecord.partition })
  }

  /** Repeats the request until it is accepted or refused, as a client that must get it through would. */
  #request(route: Route, record: LineRecord, line: number): Promise<void> {
    const fed: FedRequest = { route, record, attempts: 0, status: undefined, state: 'open' }
    this.requests.push(fed)
    const judge = this.#acceptance.begin(line)
    const repeat = async (goOn: () => void): Promise<void> => {
      for (let refusals = 0; fed.state === 'open'; ) {
        fed.attempts++
        const response = await this.#attempt(route, record)
        const attempt = judge(response)
        fed.status = response?.status
        if (attempt === 'accepted') fed.state = 'accepted'
        else if (attempt === 'refused' && ++refusals === REFUSALS_MAX) fed.state = 'refused'
        if (fed.state !== 'open' || fed.attempts === ATTEMPTS_IN_ORDER) goOn()
        if (fed.state === 'open') await sleep(Math.min(RETRY_MS.max, RETRY_MS.first * fed.attempts))
      }
    }
    return new Promise((goOn) => void repeat(goOn))
  }

  async #attempt(route: Route, { value = null, headers: given = [] }: LineRecord): Promise<FedResponse | undefined> {
    const body = value === null || route.method === 'GET' ? null : Buffer.from(value as Uint8Array)
    const headers = new Headers(
      given.map((header): [string, string] => [
        header.key,
        Buffer.from((header.value ?? '') as Uint8Array).toString('latin1'),
      ]),
    )
    if (body !== null && !headers.has('content-type'))
      headers.set('content-type', /^\s*[[{]/.test(body.toString()) ? 'application/json' : 'text/plain')
    const url = `http://${route.process}:${this.#portOf(route) ?? 80}${route.path}`
    const options = {
      method: route.method,
      headers,
      body,
      redirect: 'manual',
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    } as const
    const response = await fetch(url, options).catch(() => undefined)
    if (response === undefined) return undefined
    const sent = body?.toString() ?? ''
    const isNeeded = dependsOnBody(sent, response.status)
    if (!isNeeded) await response.body?.cancel().catch(() => undefined)
    const text = isNeeded ? await response.text().catch(() => undefined) : ''
    if (text === undefined) return undefined
    return { status: statusOf(sent, response.status, text), text, hasRetryAfter: response.headers.has('retry-after') }
  }

  #portOf({ process, port }: Route): number | undefined {
    const first = this.#around.portOf(process)
    return first === undefined ? undefined : (port ?? first)
  }
}

function isNumbered(to: Sample['to'], template: string): boolean {
  return template.includes('{n}') || (typeof to !== 'string' && to.path.includes('{n}'))
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => later(currentSandbox()!, ms * 1000, resolve))
}
