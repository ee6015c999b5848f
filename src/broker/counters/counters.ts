/**
 * Everything that a node counts for monitoring, since it started. Counting never changes what the node does.
 *
 * Keys come only from the protocol's tables, the node's listeners and the image, so no client can make them grow.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { NO_LEADER } from '../../protocol/constants.ts'
import type { ProduceRequest, ProduceResponseInput } from '../../protocol/messages/00-produce.ts'
import type { FetchRequest, FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import type { ApiVersionsRequest } from '../../protocol/messages/18-api-versions.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Clock } from '../../world/clock.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { PartitionDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { ConnectionQueues } from './connection-queues.ts'
import { Durations } from './durations.ts'
import { QuorumCounts } from './quorum-counts.ts'
import { Recent } from './recent.ts'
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

export interface ConnectionCounts {
  readonly opened: Recent
  readonly closed: Recent
}

/** A client whose name and version are longer counts as unknown. */
const SOFTWARE_LENGTH_MAX = 200

export class Counters {
  /** By the name of the API. A Fetch also counts as FetchConsumer or FetchFollower. */
  readonly requests = new Map<string, RequestCounts>()
  readonly traffic: TopicTraffic
  readonly openConnections = new Set<ConnectionQueues>()
  readonly quorum: QuorumCounts
  /** How long the controller's operations waited, and how long they ran. */
  readonly controllerQueue = new Durations()
  readonly controllerProcessing = new Durations()
  /** How long the coordinators took to load a partition. */
  readonly groupLoadMs: Recent
  readonly transactionLoadMs: Recent
  readonly shareStateLoadMs: Recent
  readonly transactionTimeouts: Recent
  /** From the decision to commit a transaction until all its markers are written. */
  readonly transactionCommitMs: Recent
  /** The changes of the ISRs that this broker leads, whether it or the controller made them. */
  isrShrinks = 0
  isrExpansions = 0
  /** The unclean elections that were committed while this node was the active controller. */
  uncleanElections = 0
  shareRebalances = 0
  shareStateWrites = 0
  readonly #options: CountersOptions
  readonly #connections = new Map<string, ConnectionCounts>()

  constructor(options: CountersOptions) {
    this.#options = options
    this.traffic = new TopicTraffic(options.image)
    this.quorum = new QuorumCounts(options.clock)
    this.groupLoadMs = new Recent(options.clock)
    this.transactionLoadMs = new Recent(options.clock)
    this.shareStateLoadMs = new Recent(options.clock)
    this.transactionTimeouts = new Recent(options.clock)
    this.transactionCommitMs = new Recent(options.clock)
  }

  /** Starts counting metadata changes. Call it once the image has caught up, so that old ones are not counted again. */
  followImage(): void {
    this.#options.image.onPublished(({ changedPartitions }) => {
      for (const change of changedPartitions) this.#partitionChanged(change)
    })
  }

  /** The counts of a listener's connections. */
  connectionsOf(listener: string): ConnectionCounts {
    const { clock } = this.#options
    return getOrInsert(this.#connections, listener, () => ({ opened: new Recent(clock), closed: new Recent(clock) }))
  }

  connectionOpened(listener: string): ConnectionQueues {
    const queues = new ConnectionQueues(this.#options.clock, listener)
    this.openConnections.add(queues)
    this.connectionsOf(listener).opened.add(1)
    return queues
  }

  connectionClosed(queues: ConnectionQueues): void {
    this.openConnections.delete(queues)
    this.connectionsOf(queues.listener).closed.add(1)
  }

  /** Wraps an operation that enters the controller's queue now. */
  timedOperation(operation: () => void): () => void {
    const { clock } = this.#options
    const queuedUs = clock.monotonicUs()
    return () => {
      const startedUs = clock.monotonicUs()
      operation()
      const endedUs = clock.monotonicUs()
      this.controllerQueue.add(startedUs - queuedUs, endedUs)
      this.controllerProcessing.add(endedUs - startedUs, endedUs)
    }
  }

  /** Starts timing the latest request of a connection. It is counted when it ends, so never if its client disconnects first. */
  begin(request: StartedRequest, queues: ConnectionQueues | undefined): TimedRequest {
    if (queues !== undefined && request.api.key === apis.apiVersions.key && request.apiVersion >= 3) {
      const { clientSoftwareName: name, clientSoftwareVersion: version } = request.body as ApiVersionsRequest
      if (name.length + version.length <= SOFTWARE_LENGTH_MAX) queues.software = { name, version }
    }
    const passage = queues?.latest
    return new TimedRequest(this.#options.clock, request.startedUs, (response, times) => {
      const counts = this.#ended(request, response, times)
      if (passage === undefined) return
      for (const { requestQueue } of counts) requestQueue.add(passage.waitedUs, times.endedUs)
      passage.counts = counts
      passage.sinceUs = times.endedUs
    })
  }

  /** Returns where the request is counted. */
  #ended(
    { api, apiVersion, body }: StartedRequest,
    response: Encodable<Message> | undefined,
    times: RequestTimes,
  ): readonly RequestCounts[] {
    const counts = this.#countsOf(api.name, api)
    counts.add(apiVersion, times)
    if (response !== undefined) counts.addErrors(response)
    if (api.key === apis.produce.key) {
      this.traffic.produced(body as ProduceRequest, response as ProduceResponseInput | undefined)
    } else if (api.key === apis.shareFetch.key) {
      if (response !== undefined) this.traffic.fetched(response as FetchResponseInput, false)
    } else if (api.key === apis.fetch.key) {
      const { replicaId, replicaState } = body as FetchRequest
      const isFollower = replicaId >= 0 || replicaState.replicaId >= 0
      const ofKind = this.#countsOf(isFollower ? 'FetchFollower' : 'FetchConsumer', api)
      ofKind.add(apiVersion, times)
      if (response !== undefined) this.traffic.fetched(response as FetchResponseInput, isFollower)
      return [counts, ofKind]
    }
    return [counts]
  }

  #countsOf(name: string, api: Api): RequestCounts {
    return getOrInsert(this.requests, name, () => new RequestCounts(api.response))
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
