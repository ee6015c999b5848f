/**
 * Delivers the markers of prepared transactions to the leaders of their partitions, for all shards of a broker.
 *
 * Each leader has one request in flight, and markers that arrive meanwhile share the next. A marker is retried until it is
 * committed, its partition is deleted, or its shard cancels it. If the leader changes, the marker goes to the new one at once, because
 * the old one may be hung. Source: Kafka's `TransactionMarkerChannelManager`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { WriteTxnMarkersResponse } from '../../protocol/messages/27-write-txn-markers.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { retryPauseUs } from '../../world/sizes.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { BrokerChannel } from '../membership/broker-channel.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import { mergedPartitions, type TransactionState } from './transaction-state.ts'

export interface MarkerSenderOptions {
  readonly world: Pick<World, 'clock' | 'sizes'>
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly image: Pick<MetadataImage, 'topic' | 'onPublished'>
  readonly channel: Pick<BrokerChannel, 'request'>
}

export interface PreparedTransaction {
  readonly state: TransactionState
  /** Read for each request, because the leader epoch may rise during a term. */
  readonly coordinatorEpoch: () => number
}

interface Job extends PreparedTransaction {
  /** The markers that are not yet written. */
  readonly markers: Set<Marker>
  readonly done: () => void
}

/** One attempt to write a marker. A retry is a new object, so that the response to an abandoned attempt is ignored. */
interface Marker {
  readonly job: Job
  readonly topic: string
  readonly index: number
  /** The leader when the attempt was planned, or −1 if there was none. */
  readonly leader: number
}

const RETRY_US = 100_000
const MARKERS_PER_REQUEST_MAX = 5000

export class MarkerSender {
  readonly #options: MarkerSenderOptions
  readonly #jobs = new Set<Job>()
  /** The markers that wait for the next request, by leader. */
  readonly #queues = new Map<number, Set<Marker>>()
  readonly #busyLeaders = new Set<number>()
  #failed: Marker[] = []
  #flush: Timer | undefined
  #retry: Timer | undefined

  constructor(options: MarkerSenderOptions) {
    this.#options = options
    options.image.onPublished(({ changedPartitions, removedTopics }) => {
      if (changedPartitions.length + removedTopics.length === 0) return
      for (const marker of [...this.#jobs].flatMap(({ markers }) => [...markers])) {
        if (marker.leader !== this.#leaderOf(marker.topic, marker.index)) this.#planAgain(marker)
      }
    })
  }

  /** Calls `done` when all markers are written, never within this call. Returns a function that cancels the sending. */
  send(transaction: PreparedTransaction, done: () => void): () => void {
    const job: Job = { ...transaction, markers: new Set(), done }
    this.#jobs.add(job)
    for (const [topic, indexes] of job.state.partitions) for (const index of indexes) this.#plan(job, topic, index)
    if (job.markers.size === 0) this.#finishLater(job)
    return () => {
      this.#jobs.delete(job)
      for (const marker of job.markers) this.#drop(marker)
    }
  }

  /** Asserts that every marker is on its way to the current leader of its partition, and that no other is. */
  check(): void {
    for (const marker of [...this.#jobs].flatMap(({ markers }) => [...markers])) {
      const { topic, index, leader } = marker
      assert(leader === this.#leaderOf(topic, index), 'a marker goes to the current leader')
      const isWaiting = this.#queues.get(leader)?.has(marker) === true || this.#failed.includes(marker)
      assert(leader < 0 || isWaiting || this.#busyLeaders.has(leader), 'a marker is queued, in flight, or retried')
    }
    for (const [leader, queue] of this.#queues) {
      const isDue = isPending(this.#flush) || this.#busyLeaders.has(leader)
      assert(leader >= 0 && isDue, 'queued markers wait only for the end of the event, or for a response')
      for (const marker of queue) {
        assert(this.#jobs.has(marker.job) && marker.job.markers.has(marker), 'a marker that was cancelled is not sent')
      }
    }
    assert(
      this.#failed.length > 0 ? isPending(this.#retry) : this.#retry === undefined,
      'a marker that failed is retried',
    )
  }

  checkStopped(): void {
    assert(this.#jobs.size === 0, 'the markers of a coordinator end with it')
  }

  #leaderOf(topic: string, index: number): number | undefined {
    return this.#options.image.topic(topic)?.partitions[index]?.leader
  }

  /** A marker without a leader waits for the next change of the image. */
  #plan(job: Job, topic: string, index: number): void {
    const leader = this.#leaderOf(topic, index)
    if (leader === undefined) return
    const marker = { job, topic, index, leader }
    job.markers.add(marker)
    if (leader < 0) return
    this.#queues.set(leader, (this.#queues.get(leader) ?? new Set<Marker>()).add(marker))
    this.#flush ??= this.#options.world.clock.setTimer(0, () => {
      this.#flush = undefined
      for (const each of [...this.#queues.keys()]) this.#sendTo(each)
    })
  }

  #planAgain(marker: Marker): void {
    if (!this.#drop(marker)) return
    this.#plan(marker.job, marker.topic, marker.index)
    if (marker.job.markers.size === 0) this.#finishLater(marker.job)
  }

  /** Ends an attempt. Returns false if it had already ended. */
  #drop(marker: Marker): boolean {
    this.#queues.get(marker.leader)?.delete(marker)
    return marker.job.markers.delete(marker)
  }

  #finishLater(job: Job): void {
    this.#options.world.clock.setTimer(0, () => this.#finish(job))
  }

  #finish(job: Job): void {
    if (this.#jobs.delete(job)) job.done()
  }

  #sendTo(leader: number): void {
    const queue = this.#queues.get(leader)
    if (queue === undefined || this.#busyLeaders.has(leader)) return
    const byJob = takeMarkers(queue, this.#options.world.sizes?.markersPerRequest)
    if (queue.size === 0) this.#queues.delete(leader)
    if (byJob.size === 0) return
    this.#busyLeaders.add(leader)
    const markers = [...byJob].map(([{ state, coordinatorEpoch }, ofJob]) => ({
      producerId: state.producerId,
      producerEpoch: state.producerEpoch,
      transactionResult: state.status === 'PrepareCommit',
      topics: [...mergedPartitions(ofJob.map(({ topic, index }) => [topic, [index]] as const))].map(
        ([name, indexes]) => ({ name, partitionIndexes: [...indexes] }),
      ),
      coordinatorEpoch: coordinatorEpoch(),
      transactionVersion: state.protocol,
    }))
    const timeoutMs = this.#options.settings.value('internal.request.timeout.ms')
    this.#options.channel.request(leader, apis.writeTxnMarkers, { markers }, timeoutMs, (response) => {
      this.#busyLeaders.delete(leader)
      const codes = codesOf(response)
      for (const marker of [...byJob.values()].flat()) {
        this.#ended(marker, codes.get(markerKey(marker.job.state.producerId, marker.topic, marker.index)))
      }
      this.#sendTo(leader)
    })
  }

  #ended(marker: Marker, code: number | undefined): void {
    const { job, topic, index } = marker
    const { world, observer } = this.#options
    if (!job.markers.has(marker)) return
    if (code === errorCode.INVALID_PRODUCER_EPOCH) {
      // No retry can succeed. If this coordinator has been replaced, it cannot commit the completion either.
      observer.warn(
        `${topic}-${index} refused a marker of producer ${job.state.producerId}, because it has a newer epoch of that producer`,
      )
    } else if (code !== errorCode.NONE) {
      this.#failed.push(marker)
      this.#retry ??= world.clock.setTimer(retryPauseUs(world, RETRY_US), () => this.#retryFailed())
      return
    }
    this.#drop(marker)
    if (job.markers.size === 0) this.#finish(job)
  }

  #retryFailed(): void {
    const failed = this.#failed
    this.#retry = undefined
    this.#failed = []
    for (const marker of failed) this.#planAgain(marker)
  }
}

/** Removes the markers of one request from the queue, and groups them by transaction. */
function takeMarkers(queue: Set<Marker>, countMax = MARKERS_PER_REQUEST_MAX): ReadonlyMap<Job, readonly Marker[]> {
  const byJob = new Map<Job, Marker[]>()
  let count = 0
  for (const marker of queue) {
    if (count++ === countMax) break
    queue.delete(marker)
    if (byJob.get(marker.job)?.push(marker) === undefined) byJob.set(marker.job, [marker])
  }
  return byJob
}

function codesOf(response: WriteTxnMarkersResponse | undefined): ReadonlyMap<string, number> {
  const codes = new Map<string, number>()
  for (const { producerId, topics } of response?.markers ?? []) {
    for (const { name, partitions } of topics) {
      for (const each of partitions) codes.set(markerKey(producerId, name, each.partitionIndex), each.errorCode)
    }
  }
  return codes
}

function markerKey(producerId: number, topic: string, index: number): string {
  return `${producerId} ${index} ${topic}`
}
