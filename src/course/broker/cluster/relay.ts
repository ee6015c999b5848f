/** The network from one broker to another. It forwards bytes unchanged, can hold them back, and lets a check take over a response. */

import { connect, type Socket } from 'node:net'
import { LoopbackServer } from '../../../real/loopback-server.ts'
import { Frames } from '../frames.ts'
import { Mistake } from '../mistake.ts'
import type { Patience } from '../patience.ts'
import type { FollowerRequest, FollowerWatch } from './follower-watch.ts'

export type Hold = 'nothing' | 'responses' | 'everything'

/** A response on its way to a follower. */
export interface Crossing extends FollowerRequest {
  readonly response: Buffer
  readonly follower: Socket
}

/** Returns undefined to let the response pass. Otherwise it writes to the follower itself, and later responses wait for it. */
export type Interceptor = (crossing: Crossing) => Promise<unknown> | undefined

interface Pair {
  readonly caller: Socket
  readonly callee: Socket
  /** One entry for each request that has no response yet. */
  readonly unanswered: (FollowerRequest | undefined)[]
  /** Present while responses are being passed on. Nothing is read from the callee meanwhile. */
  passing?: Promise<unknown> | undefined
}

const CONNECTIONS_MAX = 200
const UNANSWERED_MAX = 1000

export class Relay {
  /** The port of the broker behind it. While there is none, connections are closed at once. */
  target: number | undefined
  interceptor: Interceptor | undefined
  /** Undefined if real clients use the relay. */
  readonly watch: FollowerWatch | undefined
  readonly #patience: Patience
  readonly #server = new LoopbackServer((caller) => this.#accept(caller), { connectionsMax: CONNECTIONS_MAX })
  readonly #pairs = new Set<Pair>()
  #hold: Hold = 'nothing'

  constructor(patience: Patience, watch: FollowerWatch | undefined) {
    this.#patience = patience
    this.watch = watch
  }

  get port(): number {
    return this.#server.address.port
  }

  listen(): Promise<void> {
    return this.#server.listen()
  }

  hold(hold: Hold): void {
    this.#hold = hold
    for (const pair of this.#pairs) this.#regulate(pair)
  }

  disconnect(): void {
    this.#server.disconnect()
  }

  close(): void {
    void this.#server.close()
  }

  #accept(caller: Socket): void {
    if (this.target === undefined) return void caller.destroy()
    const callee = this.#server.own(connect({ port: this.target, host: '127.0.0.1', noDelay: true }))
    const pair: Pair = { caller, callee, unanswered: [] }
    const requests = new Frames()
    const responses = new Frames()
    this.#pairs.add(pair)
    this.#link(pair, caller, (chunk) => {
      callee.write(chunk)
      if (this.watch === undefined) return
      for (const request of requests.add(chunk)) this.#see(pair, request)
      this.watch.latestFrames = requests
    })
    this.#link(pair, callee, (chunk) => {
      if (this.watch === undefined) return void caller.write(chunk)
      pair.passing = this.#patience.beside(this.#pass(pair, responses.add(chunk))).then(() => {
        pair.passing = undefined
        this.#regulate(pair)
      })
    })
    this.#regulate(pair)
  }

  #link(pair: Pair, source: Socket, take: (chunk: Buffer) => void): void {
    const sink = source === pair.caller ? pair.callee : pair.caller
    source.on('data', (chunk: Buffer) => {
      take(chunk)
      this.#regulate(pair)
    })
    sink.on('drain', () => this.#regulate(pair))
    source.on('close', async () => {
      await pair.passing
      if (sink.destroyed) this.#pairs.delete(pair)
      else sink.destroySoon()
    })
  }

  #regulate({ caller, callee, passing }: Pair): void {
    if (this.#hold === 'everything' || callee.writableNeedDrain) caller.pause()
    else caller.resume()
    if (this.#hold !== 'nothing' || caller.writableNeedDrain || passing !== undefined) callee.pause()
    else callee.resume()
  }

  #see({ unanswered, caller }: Pair, request: Buffer): void {
    const seen = this.watch!.seeRequest(request)
    if (seen instanceof Mistake) this.#patience.fail(seen)
    else if (unanswered.push(seen) > UNANSWERED_MAX) caller.destroy()
  }

  async #pass({ unanswered, caller }: Pair, responses: readonly Buffer[]): Promise<void> {
    for (const response of responses) {
      const request = unanswered.shift()
      if (request !== undefined) this.watch!.seeResponse(request, response)
      const taken =
        request && caller.writable ? this.interceptor?.({ ...request, response, follower: caller }) : undefined
      if (taken === undefined) caller.write(response)
      else await taken
    }
  }
}
