/**
 * Applies client quotas to the requests of one connection.
 *
 * A response is never delayed. It carries the throttle time, and the connection is muted for that long: no further
 * request is read or started, whether or not the client honours the time (KIP-219). With acks=0 there is only the muting.
 *
 * A Produce is charged when it starts, so that pipelined requests cannot overtake the muting. A Fetch is limited to the
 * bytes that its quota has left, and gets nothing while the quota is exceeded. Request time is the time for which the
 * request occupies the event loop; waiting is free. Mutations are charged by the controller, whose throttle time mutes the
 * connection like any other.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import type { FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import { type Decoded, type Encodable, hasVersion, type Message } from '../../protocol/schema.ts'
import type { ServerRequest } from '../../wire/exchange.ts'
import type { ServerConnection } from '../../wire/server-connection.ts'
import type { Clock, Timer } from '../../world/clock.ts'
import { MUTATION_RATE, QUOTA_KEYS, type QuotaKey } from '../config/quota-settings.ts'
import { type Session, userOf } from '../handlers/request-context.ts'
import type { Services } from '../handlers/services.ts'
import type { ClientQuotas, Quota } from '../quotas/client-quotas.ts'
import { MUTATIONS, type ReplicaFields } from '../quotas/rules.ts'

/**
 * Added to the measured time of every request, for its reads and writes on the socket. It is the whole cost where the
 * clock stands still within an event, as in a simulation.
 */
const REQUEST_OVERHEAD_US = 25

/** How often a muted connection checks whether its quotas have changed. */
const REVIEW_US = 1_000_000

/** The quotas of one client, valid for one state of the image. */
interface Resolved {
  readonly session: Session
  readonly clientId: string
  readonly imageOffset: number
  readonly quotas: ReadonlyMap<QuotaKey, Quota | undefined>
}

/** A decoded request. */
interface Charged {
  readonly api: Api
  readonly request: ServerRequest
  readonly body: Decoded<Message>
  /** When decoding began. */
  readonly startedUs: number
}

/** The throttling of one connection. */
export class Throttling {
  readonly #services: Pick<Services, 'world' | 'image' | 'quotas' | 'authorizer'>
  readonly #connection: ServerConnection
  #resolved: Resolved | undefined
  #hasNegotiated = false
  #mutedUntilUs = 0
  #unmuting: Timer | undefined
  #isClosed = false

  constructor(services: Pick<Services, 'world' | 'image' | 'quotas' | 'authorizer'>, connection: ServerConnection) {
    this.#services = services
    this.#connection = connection
  }

  /** Starts charging a request. Returns undefined if no quota applies to it. */
  begin(session: Session, charged: Charged): ChargedRequest | undefined {
    const { world, quotas } = this.#services
    const { apiKey, apiVersion, clientId } = charged.request.header
    // Brokers begin with ApiVersions too, and nothing in it tells them from clients.
    if (apiKey === apis.apiVersions.key && !this.#hasNegotiated) {
      this.#hasNegotiated = true
      return undefined
    }
    if (
      quotas.rules.isExempt(apiKey, apiVersion, charged.body as ReplicaFields) &&
      this.#mayBeNode(session, charged.api)
    )
      return undefined
    const applicable = this.#quotasOf(session, clientId ?? '')
    const isProduce = apiKey === apis.produce.key
    const byteKey = isProduce ? 'producer_byte_rate' : isFetch(apiKey) ? 'consumer_byte_rate' : undefined
    const bytes = byteKey && applicable.get(byteKey)
    // As in Kafka, request time does not limit a producer that gets no responses.
    const time =
      isProduce && (charged.body as ProduceRequest).acks === 0 ? undefined : applicable.get('request_percentage')
    const mutations = MUTATIONS.has(apiKey) ? applicable.get(MUTATION_RATE) : undefined
    if ((bytes ?? time ?? mutations) === undefined) return undefined
    return new ChargedRequest({ clock: world.clock, quotas, throttling: this, bytes, time }, charged)
  }

  /** Mutes the connection for this long from now, unless it is already muted for longer. */
  mute(throttleMs: number): void {
    if (throttleMs === 0 || this.#isClosed) return
    const untilUs = this.#services.world.clock.monotonicUs() + this.#services.quotas.rules.mutedUs(throttleMs)
    this.#mutedUntilUs = Math.max(this.#mutedUntilUs, untilUs)
    if (this.#unmuting !== undefined) return
    this.#connection.mute()
    this.#unmuteWhenDue()
  }

  closed(): void {
    this.#isClosed = true
    this.#unmuting?.cancel()
  }

  /** A mute also ends if the client's quotas change, so that an operator can undo one that was far too low. */
  #unmuteWhenDue(): void {
    const { clock } = this.#services.world
    const leftUs = Math.max(this.#mutedUntilUs - clock.monotonicUs(), 0)
    this.#unmuting = clock.setTimer(Math.min(leftUs, REVIEW_US), () => {
      if (clock.monotonicUs() < this.#mutedUntilUs && !this.#haveQuotasChanged()) return this.#unmuteWhenDue()
      this.#mutedUntilUs = 0
      this.#unmuting = undefined
      this.#connection.unmute()
    })
  }

  #haveQuotasChanged(): boolean {
    const { session, clientId, quotas: before } = this.#resolved!
    const now = this.#quotasOf(session, clientId)
    return QUOTA_KEYS.some((key) => now.get(key)?.perSecond !== before.get(key)?.perSecond)
  }

  /** Any client can send a broker's request. With an authorizer, that does not get it past its quotas. */
  #mayBeNode(session: Session, { name }: Api): boolean {
    const { authorizer } = this.#services
    return (
      authorizer === undefined ||
      authorizer.accessOf(session, name)?.allowsQuietly('Cluster:ClusterAction', CLUSTER_NAME) === true
    )
  }

  #quotasOf(session: Session, clientId: string): Resolved['quotas'] {
    const { image, quotas } = this.#services
    const known = this.#resolved
    if (known?.session === session && known.clientId === clientId && known.imageOffset === image.endOffset) {
      return known.quotas
    }
    const user = userOf(session)
    const found = new Map(QUOTA_KEYS.map((key) => [key, quotas.quotaOf(key, user, clientId)]))
    this.#resolved = { session, clientId, imageOffset: image.endOffset, quotas: found }
    return found
  }
}

interface Accounts {
  readonly clock: Clock
  readonly quotas: ClientQuotas
  readonly throttling: Throttling
  /** The quota on the request's bytes, if it is a Produce or a Fetch. */
  readonly bytes: Quota | undefined
  readonly time: Quota | undefined
}

/** One request to which a quota applies. Call `suspend` when its handler returns, and `throttle` and `encoded` when it responds. */
export class ChargedRequest {
  /** For a Fetch, the most bytes of records that it may return. 0 if it must return nothing, at once. */
  readonly fetchBytesMax: number | undefined
  readonly #accounts: Accounts
  readonly #api: Api
  readonly #apiVersion: number
  #throttleMs = 0
  /** The start of the time that has not been charged. Undefined while the request waits. */
  #runningSinceUs: number | undefined
  /** The bytes of a Fetch response that have been charged. Undefined unless the response counts. */
  #fetchedBytes: number | undefined

  constructor(accounts: Accounts, { api, request, startedUs }: Charged) {
    const { quotas, throttling, bytes, time } = accounts
    this.#accounts = accounts
    this.#api = api
    this.#apiVersion = request.header.apiVersion
    this.#runningSinceUs = startedUs
    if (time !== undefined) quotas.charge(time, REQUEST_OVERHEAD_US)
    if (bytes === undefined) return
    if (api.key === apis.produce.key) quotas.charge(bytes, request.bytes.length)
    this.#throttleMs = quotas.throttle(bytes)
    throttling.mute(this.#throttleMs)
    if (!isFetch(api.key)) return
    this.fetchBytesMax = this.#throttleMs > 0 ? 0 : Math.max(quotas.allowance(bytes), 1)
    if (this.#throttleMs === 0) this.#fetchedBytes = 0
  }

  /** The throttle time so far, which is final after `throttle`. */
  get throttleMs(): number {
    return this.#throttleMs
  }

  /** Charges the time since the request last ran. */
  suspend(): void {
    const { clock, quotas, time } = this.#accounts
    if (time !== undefined && this.#runningSinceUs !== undefined) {
      quotas.charge(time, clock.monotonicUs() - this.#runningSinceUs)
    }
    this.#runningSinceUs = undefined
  }

  /** Decides the throttle time, and mutes the connection. Returns the response with that time, if its version has the field. */
  throttle(response: Encodable<Message>): Encodable<Message> {
    const { clock, quotas, throttling, bytes, time } = this.#accounts
    this.suspend()
    this.#runningSinceUs = clock.monotonicUs()
    let throttleMs = time === undefined ? 0 : quotas.throttle(time)
    if (MUTATIONS.has(this.#api.key)) throttleMs = Math.max(throttleMs, Number(response['throttleTimeMs'] ?? 0))
    if (bytes !== undefined && this.#fetchedBytes !== undefined) {
      this.#fetchedBytes = recordBytesOf(response as FetchResponseInput)
      quotas.charge(bytes, this.#fetchedBytes)
      throttleMs = Math.max(throttleMs, quotas.throttle(bytes))
    }
    throttling.mute(throttleMs)
    this.#throttleMs = Math.max(this.#throttleMs, throttleMs)
    const hasField = hasVersion(this.#api.response.fields['throttleTimeMs']?.versions, this.#apiVersion)
    return hasField && this.#throttleMs > 0 ? { ...response, throttleTimeMs: this.#throttleMs } : response
  }

  /** Charges what only the encoding reveals: its time, and the bytes around the records. This throttles later requests. */
  encoded(frameBytes: number): void {
    const { quotas, bytes } = this.#accounts
    this.suspend()
    if (bytes === undefined || this.#fetchedBytes === undefined) return
    quotas.charge(bytes, Math.max(frameBytes - this.#fetchedBytes, 0))
  }
}

/** A ShareFetch is charged like a Fetch. Their responses have the records in the same place. */
function isFetch(apiKey: number): boolean {
  return apiKey === apis.fetch.key || apiKey === apis.shareFetch.key
}

function recordBytesOf({ responses }: FetchResponseInput): number {
  let bytes = 0
  for (const { partitions } of responses) for (const { records } of partitions) bytes += records?.length ?? 0
  return bytes
}
