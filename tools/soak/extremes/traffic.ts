/**
 * Sends generated requests one after another. A request that is not answered quickly is left waiting on its own connection,
 * so that joins, long polls and timeouts overlap with later requests.
 */

import { inspect } from 'node:util'
import { apis } from '../../../src/protocol/apis.ts'
import { decodeRequestBody, decodeRequestHeader, decodeResponse } from '../../../src/protocol/headers.ts'
import { FrameClient } from './frame-client.ts'
import { type GeneratedRequest, generateRequest } from './request-generator.ts'
import type { Scenario } from './scenario.ts'
import type { Tally } from './tally.ts'
import { addressOf } from './test-cluster.ts'

const PATIENCE_US = 15_000
const WAITING_MAX = 30
const HISTORY = 6
/** A request that has no reason to wait must be answered within this time, which allows for a forwarding that times out. */
const RESPONSE_MS_MAX = 100_000
/** These wait for other members, or as long as the request asks them to. */
const MAY_WAIT: readonly number[] = [
  apis.joinGroup,
  apis.syncGroup,
  apis.fetch,
  apis.produce,
  apis.deleteRecords,
  apis.envelope,
].map(({ key }) => key)

export class Traffic {
  readonly #scenario: Scenario
  readonly #tally: Tally
  readonly #client: FrameClient
  /** Requests without a response, oldest first, and how to give up on each. */
  readonly #waiting = new Map<GeneratedRequest, () => void>()
  #recent: GeneratedRequest[] = []

  constructor(scenario: Scenario, tally: Tally) {
    this.#scenario = scenario
    this.#tally = tally
    this.#client = new FrameClient(scenario.cluster.clientWorld.network)
  }

  /** The last requests, for the report of a failure. */
  get recent(): string[] {
    return this.#recent.map(describeRequest)
  }

  send(count: number): Promise<void> {
    let left = count
    const next = (): void => {
      if (left-- > 0) this.#sendOne(next)
    }
    next()
    return this.#scenario.cluster.runUntil('the requests are sent', Number.POSITIVE_INFINITY, () => left < 0)
  }

  /** @throws if a request hangs. */
  async awaitResponses(): Promise<void> {
    const due = [...this.#waiting.keys()].filter(({ api }) => !MAY_WAIT.includes(api.key))
    for (const request of due) {
      const what = `there is a response to ${describeRequest(request)}`
      await this.#scenario.cluster.runUntil(what, RESPONSE_MS_MAX, () => !this.#waiting.has(request))
    }
  }

  #sendOne(next: () => void): void {
    const request = generateRequest(this.#scenario)
    const count = this.#tally.sent(request)
    this.#recent = [...this.#recent.slice(1 - HISTORY), request]
    let isAwaited = true
    const timer = this.#scenario.cluster.clientWorld.clock.setTimer(PATIENCE_US, () => {
      isAwaited = false
      this.#limitWaiting()
      next()
    })
    const giveUp = this.#client.send(addressOf(request.to, request.listener), request.frame, (frame) => {
      this.#waiting.delete(request)
      const response = frame && decodeResponse(request.api, request.version, frame).body
      count(response)
      if (response !== undefined) request.learn?.(response)
      timer.cancel()
      if (isAwaited) next()
    })
    this.#waiting.set(request, giveUp)
  }

  #limitWaiting(): void {
    const mayWait = [...this.#waiting].filter(([{ api }]) => MAY_WAIT.includes(api.key))
    if (mayWait.length > WAITING_MAX) mayWait[0]![1]()
  }
}

function describeRequest({ api, version, listener, to, frame }: GeneratedRequest): string {
  const { bodyStart, clientId } = decodeRequestHeader(frame, 4)
  const body = { clientId, ...decodeRequestBody(api, version, frame, bodyStart) }
  const text = inspect(body, { depth: 8, maxStringLength: 30, maxArrayLength: 6, breakLength: Infinity, compact: true })
  return `${api.name} v${version} to the ${listener} listener of node ${to}: ${text}`
}
