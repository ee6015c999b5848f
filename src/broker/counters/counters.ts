/**
 * Everything that a node counts for monitoring, since it started. Counting never changes what the node does.
 *
 * Keys come only from the protocol's tables, the node's listeners and the image, so no client can make them grow.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import type { FetchRequest, FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Clock } from '../../world/clock.ts'
import type { PartitionDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { NO_LEADER } from '../metadata/partition-image.ts'
import { RequestCounts, type RequestTimes } from './request-counts.ts'
import { TopicTraffic } from './topic-traffic.ts'

export interface CountersOptions {
  readonly clock: Clock
  readonly image: MetadataImage
  readonly nodeId: number
  readonly isActiveController: () => boolean
}

/** A decoded request. */
export interface StartedRequest {
  readonly api: Api
  readonly apiVersion: number
  readonly body: Decoded<Message>
  /** When decoding began. */
  readonly startedUs: number
}

export class Counters {
  /** By the name of the API. A Fetch also counts as FetchConsumer or FetchFollower. */
  readonly requests = new Map<string, RequestCounts>()
  readonly traffic: TopicTraffic
  /** By the name of the listener. */
  readonly connections = new Map<string, { opened: number; closed: number }>()
  /** The changes of the ISRs that this broker leads, whether it or the controller made them. */
  isrShrinks = 0
  isrExpansions = 0
  /** The unclean elections that were committed while this node was the active controller. */
  uncleanElections = 0
  readonly #options: CountersOptions

  constructor(options: CountersOptions) {
    this.#options = options
    this.traffic = new TopicTraffic(options.image)
  }

  /** Starts counting metadata changes. Call it once the image has caught up, so that old ones are not counted again. */
  followImage(): void {
    this.#options.image.onPublished(({ changedPartitions }) => {
      for (const change of changedPartitions) this.#partitionChanged(change)
    })
  }

  connection(listener: string, event: 'opened' | 'closed'): void {
    const counts = this.connections.get(listener) ?? { opened: 0, closed: 0 }
    this.connections.set(listener, counts)
    counts[event]++
  }

  /** Starts timing a request. It is counted when it ends, so never if its client disconnects first. */
  begin(request: StartedRequest): TimedRequest {
    return new TimedRequest(this.#options.clock, request.startedUs, (response, times) =>
      this.#ended(request, response, times),
    )
  }

  #ended(
    { api, apiVersion, body }: StartedRequest,
    response: Encodable<Message> | undefined,
    times: RequestTimes,
  ): void {
    const counts = this.#countsOf(api.name, api)
    counts.add(apiVersion, times)
    if (response !== undefined) counts.addErrors(response)
    if (api.key === apis.produce.key) {
      this.traffic.produced(body as ProduceRequest, response as ProduceResponseInput | undefined)
    } else if (api.key === apis.fetch.key) {
      const { replicaId, replicaState } = body as FetchRequest
      const isFollower = replicaId >= 0 || replicaState.replicaId >= 0
      this.#countsOf(isFollower ? 'FetchFollower' : 'FetchConsumer', api).add(apiVersion, times)
      if (response !== undefined) this.traffic.fetched(response as FetchResponseInput, isFollower)
    }
  }

  #countsOf(name: string, api: Api): RequestCounts {
    let counts = this.requests.get(name)
    if (counts === undefined) {
      counts = new RequestCounts(api.response)
      this.requests.set(name, counts)
    }
    return counts
  }

  #partitionChanged({ partition: { leader, isr }, before }: PartitionDelta): void {
    if (before === undefined || leader === NO_LEADER) return
    if (leader === this.#options.nodeId) {
      if (before.isr.some((id) => !isr.includes(id))) this.isrShrinks++
      if (isr.some((id) => !before.isr.includes(id))) this.isrExpansions++
    }
    const isClean = before.isr.includes(leader) || before.eligibleLeaderReplicas.includes(leader)
    // A reassignment can add a replica to the ISR and elect it in one change, but then the old leader was alive.
    const isReassigned = before.addingReplicas.includes(leader) && before.leader !== NO_LEADER
    if (!isClean && !isReassigned && this.#options.isActiveController()) this.uncleanElections++
  }
}

/** A request in progress. */
export class TimedRequest {
  /** The response that will be sent, if there is one. */
  response: Encodable<Message> | undefined
  readonly #clock: Clock
  readonly #startedUs: number
  readonly #ended: (response: Encodable<Message> | undefined, times: RequestTimes) => void
  #localUs: number | undefined

  constructor(
    clock: Clock,
    startedUs: number,
    ended: (response: Encodable<Message> | undefined, times: RequestTimes) => void,
  ) {
    this.#clock = clock
    this.#startedUs = startedUs
    this.#ended = ended
  }

  /** Called when the handler returns. */
  suspend(): void {
    this.#localUs ??= this.#clock.monotonicUs() - this.#startedUs
  }

  end(throttleMs: number): void {
    const endedUs = this.#clock.monotonicUs()
    const totalUs = endedUs - this.#startedUs
    this.#localUs ??= totalUs
    this.#ended(this.response, { endedUs, totalUs, localUs: this.#localUs, throttleUs: throttleMs * 1000 })
  }
}
