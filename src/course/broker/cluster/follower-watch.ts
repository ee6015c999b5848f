/** Reads the requests that one broker sends to another. It checks their form, and remembers the latest ones for each partition. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { decodeRequestBody, decodeRequestHeader } from '../../../protocol/headers.ts'
import { ProtocolError, unlessMalformed } from '../../../protocol/protocol-error.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import type { Partition } from '../client/partition.ts'
import { DEBUGGER } from '../client/requests.ts'
import type { Frames } from '../frames.ts'
import { type Exchange, Mistake } from '../mistake.ts'

/** A Fetch or an OffsetForLeaderEpoch. */
export interface FollowerRequest {
  readonly exchange: Exchange
  readonly asked: ReadonlyMap<Partition, { readonly currentLeaderEpoch: number; readonly fetchOffset?: number }>
}

/** What a follower has last asked about a partition. */
export interface Sighting {
  fetchOffset?: number
  fetchEpoch?: number
  /** The latest exchange of each API, preferably one with a response. */
  readonly exchanges: Map<number, Exchange>
}

type FetchBody = Decoded<typeof apis.fetch.request>

const WAIT_MS_MAX = 500

export class FollowerWatch {
  /** Those of the connection on which bytes have last arrived. */
  latestFrames: Frames | undefined
  readonly #from: number
  readonly #to: number
  readonly #partitions: readonly Partition[]
  readonly #sightings = new Map<Partition, Sighting>()

  constructor(from: number, to: number, partitions: readonly Partition[]) {
    this.#from = from
    this.#to = to
    this.#partitions = partitions
  }

  /** Explains a follower that is stuck because the size of its request is wrong. */
  get unfinishedRequest(): Bilingual | undefined {
    if (this.latestFrames?.announced === undefined) return undefined
    const { announced, rest } = this.latestFrames
    return inBoth(
      `The last request of broker ${this.#from} announces ${announced} bytes, and ${rest.length - 4} have followed. The size does not count itself.`,
      `브로커 ${this.#from}의 마지막 요청은 size가 ${announced}인데 ${rest.length - 4}바이트가 왔습니다. size에는 자신의 4바이트를 넣지 않습니다.`,
    )
  }

  sightingOf(partition: Partition): Sighting {
    return this.#sightings.getOrInsertComputed(partition, () => ({ exchanges: new Map() }))
  }

  /** Returns undefined for a request that is no part of replication. */
  seeRequest(request: Buffer): FollowerRequest | Mistake | undefined {
    const api = [apis.fetch, apis.offsetForLeaderEpoch].find(({ key }) => key === request.readInt16BE(4))
    if (api === undefined) return undefined
    const version = request.readInt16BE(6)
    const wanted = api === apis.fetch ? 9 : 2
    const bodyOf = (): FetchBody =>
      decodeRequestBody(api as typeof apis.fetch, version, request, decodeRequestHeader(request, 4).bodyStart)
    if (api === apis.fetch && version === 4 && unlessMalformed(bodyOf)?.replicaId === DEBUGGER) return undefined
    const exchange: Exchange = { from: this.#from, to: this.#to, api, version, responseVersion: version, request }
    if (version !== wanted) return new Mistake(this.#rule(exchange, `apiVersion = ${wanted}`, version))
    try {
      const body = bodyOf()
      const problem = api === apis.fetch ? this.#problemOf(exchange, body) : undefined
      return problem === undefined ? this.#note(exchange, body) : new Mistake(problem, [exchange])
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const what = inBoth(
        `A request of broker ${this.#from} does not have the layout of ${api.name} v${version}: ${error.message}.`,
        `브로커 ${this.#from}의 요청이 ${api.name} v${version}의 형식과 다릅니다: ${error.message}.`,
      )
      return new Mistake(what, [exchange])
    }
  }

  seeResponse({ exchange, asked }: FollowerRequest, response: Buffer): void {
    exchange.response = response
    for (const partition of asked.keys()) this.sightingOf(partition).exchanges.set(exchange.api.key, exchange)
  }

  #problemOf(exchange: Exchange, { replicaId, maxWaitMs }: FetchBody): Bilingual | undefined {
    if (replicaId !== this.#from) return this.#rule(exchange, `replicaId = ${this.#from}`, replicaId)
    return maxWaitMs > WAIT_MS_MAX ? this.#rule(exchange, `maxWaitMs ≤ ${WAIT_MS_MAX}`, maxWaitMs) : undefined
  }

  #rule({ api }: Exchange, rule: string, found: number): Bilingual {
    return inBoth(
      `The ${api.name} that broker ${this.#from} sends to its leader must have ${rule}, but has ${found}.`,
      `브로커 ${this.#from}: 리더에게 보내는 ${api.name}의 조건은 ${rule}인데 보낸 값은 ${found}입니다.`,
    )
  }

  #note(exchange: Exchange, { topics }: FetchBody): FollowerRequest {
    const entries = this.#partitions.flatMap((partition) =>
      topics
        .flatMap(({ topic, partitions }) => (topic === partition.topic ? partitions : []))
        .filter((entry) => entry.partition === partition.index)
        .map((entry) => [partition, entry] as const),
    )
    for (const [partition, { fetchOffset, currentLeaderEpoch }] of entries) {
      const sighting = this.sightingOf(partition)
      if (exchange.api === apis.fetch) Object.assign(sighting, { fetchOffset, fetchEpoch: currentLeaderEpoch })
      sighting.exchanges.getOrInsertComputed(exchange.api.key, () => exchange)
    }
    return { exchange, asked: new Map(entries) }
  }
}
