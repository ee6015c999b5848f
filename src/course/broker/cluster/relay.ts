/**
 * The network from one broker to another. It forwards bytes unchanged, and can hold them back. It also remembers the latest
 * requests of a follower for each topic. It judges nothing.
 */

import { connect, type Socket } from 'node:net'
import { apis } from '../../../protocol/apis.ts'
import { decodeRequestBody, decodeRequestHeader } from '../../../protocol/headers.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import { LoopbackServer } from '../../../real/loopback-server.ts'
import { Frames } from '../frames.ts'
import type { Exchange } from '../mistake.ts'

export type Hold = 'nothing' | 'responses' | 'everything'

/** What a follower has last asked about partition 0 of a topic. */
export interface Sighting {
  fetchOffset?: number
  /** The latest exchange of each API, preferably one with a response. */
  readonly exchanges: Map<number, Exchange>
}

interface Pair {
  readonly caller: Socket
  readonly callee: Socket
}

const CONNECTIONS_MAX = 200
const UNANSWERED_MAX = 100

export class Relay {
  /** The port of the broker behind it. While there is none, connections are closed at once. */
  target: number | undefined
  /** The topics to watch are the keys. */
  readonly sightings = new Map<string, Sighting>()
  readonly #from: number
  readonly #to: number
  readonly #server = new LoopbackServer((caller) => this.#accept(caller), { connectionsMax: CONNECTIONS_MAX })
  readonly #pairs = new Set<Pair>()
  #hold: Hold = 'nothing'

  constructor(from: number, to: number) {
    this.#from = from
    this.#to = to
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
    const pair = { caller, callee }
    const unanswered: Unanswered = []
    this.#pairs.add(pair)
    this.#forward(pair, caller, (frame) => this.#seeRequest(frame, unanswered))
    this.#forward(pair, callee, (frame) => unanswered.shift()?.(frame))
    this.#regulate(pair)
  }

  #forward(pair: Pair, source: Socket, see: (frame: Buffer) => void): void {
    const sink = source === pair.caller ? pair.callee : pair.caller
    const frames = new Frames()
    source.on('data', (chunk: Buffer) => {
      if (!sink.write(chunk)) source.pause()
      if (this.sightings.size > 0) for (const frame of frames.add(chunk)) see(frame)
    })
    sink.on('drain', () => this.#regulate(pair))
    source.on('close', () => (sink.destroyed ? this.#pairs.delete(pair) : sink.destroySoon()))
  }

  #regulate({ caller, callee }: Pair): void {
    if (this.#hold === 'everything' || callee.writableNeedDrain) caller.pause()
    else caller.resume()
    if (this.#hold !== 'nothing' || caller.writableNeedDrain) callee.pause()
    else callee.resume()
  }

  #seeRequest(request: Buffer, unanswered: Unanswered): void {
    const seen = unlessMalformed(() => this.#note(request))
    if (unanswered.length < UNANSWERED_MAX) unanswered.push(seen)
  }

  /** Returns the function that takes the response. */
  #note(request: Buffer): Unanswered[number] {
    const { api, apiVersion: version, bodyStart } = decodeRequestHeader(request, 4)
    if (api !== apis.fetch && api !== apis.offsetForLeaderEpoch) return undefined
    const exchange: Exchange = { from: this.#from, to: this.#to, api, version, responseVersion: version, request }
    const { topics } = decodeRequestBody(api as typeof apis.fetch, version, request, bodyStart)
    const sightings = topics.flatMap(({ topic, partitions }) => {
      const sighting = this.sightings.get(topic)
      const asked = partitions.find(({ partition }) => partition === 0)
      if (sighting === undefined || asked === undefined) return []
      if (api === apis.fetch) sighting.fetchOffset = asked.fetchOffset
      if (!sighting.exchanges.has(api.key)) sighting.exchanges.set(api.key, exchange)
      return sighting
    })
    return (response) => {
      exchange.response = response
      for (const { exchanges } of sightings) exchanges.set(api.key, exchange)
    }
  }
}

/** One entry for each request of a connection that has no response yet. */
type Unanswered = (((response: Buffer) => void) | undefined)[]
