/**
 * Fetches a consumer's partitions from their leaders, or from the followers that they redirect to, with one fetch in flight per broker.
 *
 * The next fetch goes to a broker only when all records of its last response have been returned, so at most one
 * response (`fetchMaxBytes`) is buffered per broker. A transient error refreshes the metadata and pauses the partition.
 * Any other error becomes the partition's `problem`. Decoding is in `fetched-records.ts`, and offset lookups are in
 * `offset-query.ts`.
 *
 * Source: KIP-74 (bounds), KIP-227 (sessions), KIP-320 (leader epochs, truncation), KIP-392 (followers), KIP-516 (topic ids).
 */

import { apis } from '../protocol/apis.ts'
import { ISOLATION_LEVEL } from '../protocol/constants.ts'
import { errorCode, errorName, isRetriable } from '../protocol/errors.ts'
import type { FetchRequestInput, FetchResponse } from '../protocol/messages/01-fetch.ts'
import { type Uuid, ZERO_UUID } from '../protocol/uuid.ts'
import { getOrInsert } from '../world/maps.ts'
import type { AssignedPartition } from './assigned-partition.ts'
import { backoffMs } from './backoff.ts'
import { type FetchPlan, type FetchPosition, FetchSession } from './fetch-session.ts'
import { FetchedRecords } from './fetched-records.ts'
import type { ConsumerSettings } from './options.ts'
import { authenticationFailure, clientFailure, failureOfCode, nameOfWire } from './outcomes.ts'
import type { Services } from './services.ts'

/** The consumer that the fetcher works for. Each call is a separate event. */
export interface FetchOwner {
  /** A response has arrived, or a retry is due. */
  progressed(): void
}

/** The fetch state for one broker. */
interface Source {
  readonly session: FetchSession
  isFetching: boolean
}

type PartitionAnswer = FetchResponse['responses'][number]['partitions'][number]

const never = Number.MAX_SAFE_INTEGER

/** The fetches of one consumer. */
export class Fetcher {
  readonly #services: Services
  readonly #settings: ConsumerSettings
  readonly #owner: FetchOwner
  readonly #sources = new Map<number, Source>()
  readonly #crc32c: ((bytes: Uint8Array, start: number, end: number) => number) | undefined
  /** The partitions that wait for the current refresh, and fail with it. */
  readonly #leaderless = new Set<AssignedPartition>()
  #isRefreshing = false

  constructor(services: Services, settings: ConsumerSettings, owner: FetchOwner) {
    this.#services = services
    this.#settings = settings
    this.#owner = owner
    const { codecs } = services.world
    this.#crc32c = settings.checkCrcs ? (bytes, start, end) => codecs.crc32c(bytes, start, end) : undefined
  }

  /**
   * Starts a fetch at every broker that is ready. Returns the monotonic time in µs at which to call again, if a
   * partition is paused.
   */
  fetch(partitions: readonly AssignedPartition[], nowUs: number): number {
    const byNode = new Map<number, AssignedPartition[]>()
    const held = new Set<number>()
    let dueUs = never
    for (const partition of partitions) {
      const node = this.#nodeOf(partition, nowUs)
      if (node < 0) {
        this.#services.observer?.retrying(partition, 'LEADER_NOT_AVAILABLE')
        this.#leaderless.add(partition)
        this.refresh()
      } else if (partition.fetched !== undefined || partition.problem !== undefined) held.add(node)
      else if (partition.seek !== undefined) {
        const holdUntilUs = this.#holdUntilUs(partition)
        if (holdUntilUs > nowUs) {
          held.add(node)
          dueUs = Math.min(dueUs, holdUntilUs)
        }
      } else if (partition.retryAtUs > nowUs) dueUs = Math.min(dueUs, partition.retryAtUs)
      else getOrInsert(byNode, node, () => []).push(partition)
    }
    for (const [node, group] of byNode) {
      const source = this.#source(node)
      if (!source.isFetching && !held.has(node)) this.#send(node, source, group)
    }
    return dueUs
  }

  /** The broker to fetch from, or −1. A redirection expires with the metadata, because the follower may have left the ISR. */
  #nodeOf(partition: AssignedPartition, nowUs: number): number {
    const { metadata } = this.#services
    const { readReplica, seek } = partition
    const isValid = readReplica !== undefined && nowUs < readReplica.untilUs && metadata.nodes.has(readReplica.node)
    if (isValid && seek === undefined) return readReplica.node
    partition.readReplica = undefined
    return metadata.leaderOf(partition.topic, partition.partition)
  }

  /**
   * A broker responds in order, so a long-polling fetch would delay an offset lookup behind it. The lookup goes first,
   * unless it is slow.
   */
  #holdUntilUs(partition: AssignedPartition): number {
    return partition.lookingUpSinceUs + this.#services.settings.retryBackoffMaxMs * 1000
  }

  /** Refreshes the metadata and then notifies the owner. */
  refresh(): void {
    if (this.#isRefreshing || this.#services.isClosed()) return
    this.#isRefreshing = true
    this.#services.refresher.refresh((refused) => {
      this.#isRefreshing = false
      for (const partition of this.#leaderless) {
        // The lookup of an offset reports the denial itself.
        const denial = partition.seek === undefined ? this.#services.metadata.denialOf(partition.topic) : undefined
        partition.problem ??= refused ?? denial
      }
      this.#leaderless.clear()
      this.#owner.progressed()
    })
  }

  #send(node: number, source: Source, group: readonly AssignedPartition[]): void {
    const positions = group.map((partition) => this.#positionOf(partition))
    const isRedirected = group.map(({ readReplica }) => readReplica !== undefined)
    const hasIds = positions.every(({ topicId }) => topicId !== ZERO_UUID)
    const plan = source.session.plan(positions)
    const { connections } = this.#services
    source.isFetching = true
    const options = hasIds ? {} : { versionMax: 12 }
    connections.request(
      node,
      apis.fetch,
      (version) => this.#body(plan, version),
      options,
      (error, response) => {
        source.isFetching = false
        if (response === undefined) {
          source.session.lost()
          for (const partition of group) partition.problem ??= authenticationFailure(error)
          this.#observeFailure(group, nameOfWire(error!))
          this.#pause(group)
        } else {
          source.session.answered(response.errorCode, response.sessionId)
          if (response.errorCode === errorCode.NONE) this.#take(group, positions, response, isRedirected)
          else {
            this.#observeFailure(group, errorName(response.errorCode))
            // As in Kafka, a full fetch follows at once. After separate backoffs, one partition could open every new session
            // and the others only ever join sessions that are evicted.
            const isEvicted = response.errorCode === errorCode.FETCH_SESSION_ID_NOT_FOUND && plan.sessionEpoch > 0
            if (isEvicted) for (const partition of group) partition.readReplica = undefined
            else this.#pause(group)
          }
        }
        this.#owner.progressed()
      },
    )
  }

  #positionOf({ topic, partition, offset, lastEpoch, readEpoch, readReplica }: AssignedPartition): FetchPosition {
    const { metadata } = this.#services
    const topicId = metadata.topic(topic)?.id ?? ZERO_UUID
    const currentLeaderEpoch = metadata.partition(topic, partition)?.leaderEpoch ?? -1
    // A leader cannot check an assigned epoch above its own, which may also be that of another topic or cluster.
    const assignedEpoch = readEpoch <= currentLeaderEpoch ? readEpoch : -1
    // A follower that lags would take the position for a divergence.
    const lastFetchedEpoch = readReplica !== undefined ? -1 : lastEpoch >= 0 ? lastEpoch : assignedEpoch
    return { topic, topicId, partition, offset, currentLeaderEpoch, lastFetchedEpoch }
  }

  #body(plan: FetchPlan, version: number): FetchRequestInput {
    const { fetchMaxWaitMs, fetchMinBytes, fetchMaxBytes, maxPartitionFetchBytes } = this.#settings
    const named = plan.named.map((position) => ({
      partition: position.partition,
      currentLeaderEpoch: position.currentLeaderEpoch,
      fetchOffset: position.offset,
      lastFetchedEpoch: version >= 12 ? position.lastFetchedEpoch : -1,
      partitionMaxBytes: maxPartitionFetchBytes,
    }))
    const forgotten = plan.forgotten.map(({ partition }) => partition)
    return {
      maxWaitMs: fetchMaxWaitMs,
      minBytes: fetchMinBytes,
      maxBytes: fetchMaxBytes,
      isolationLevel: ISOLATION_LEVEL[this.#settings.isolationLevel],
      rackId: this.#services.settings.clientRack,
      sessionId: plan.sessionId,
      sessionEpoch: plan.sessionEpoch,
      topics: byTopic(plan.named, named),
      forgottenTopicsData: byTopic(plan.forgotten, forgotten),
    }
  }

  #take(
    group: readonly AssignedPartition[],
    positions: readonly FetchPosition[],
    response: FetchResponse,
    isRedirected: readonly boolean[],
  ): void {
    const answers = new Map<string, PartitionAnswer>()
    for (const topic of response.responses) {
      for (const answer of topic.partitions) {
        // Depending on the version, either the name or the id is set.
        answers.set(`${topic.topic === '' ? topic.topicId : topic.topic}/${answer.partitionIndex}`, answer)
      }
    }
    for (const [index, partition] of group.entries()) {
      const { topic, topicId, offset, currentLeaderEpoch } = positions[index]!
      const answer = answers.get(`${topic}/${partition.partition}`) ?? answers.get(`${topicId}/${partition.partition}`)
      this.#observe(partition, answer)
      // In a session, the response omits partitions without changes. A partition may also have been reassigned since
      // the request.
      if (answer === undefined || !partition.isAssigned || partition.offset !== offset) continue
      // After a change of leader, two brokers can respond for one position. The first response counts.
      if ((partition.fetched ?? partition.seek ?? partition.problem) !== undefined) continue
      const isDeposed = !partition.wasServed && currentLeaderEpoch >= 0 && currentLeaderEpoch < partition.readEpoch
      if (answer.errorCode === errorCode.NONE) this.#accept(partition, answer, topicId)
      // Only the leader decides whether a position is out of range.
      else if (isRedirected[index]) this.#pause([partition])
      else if (isDeposed && answer.errorCode === errorCode.OFFSET_OUT_OF_RANGE) this.#pause([partition])
      else this.#refused(partition, answer, response)
    }
  }

  #observe(partition: AssignedPartition, answer: PartitionAnswer | undefined): void {
    const { observer } = this.#services
    if (observer === undefined) return
    const code = answer?.errorCode ?? errorCode.NONE
    if (code !== errorCode.NONE) observer.retrying(partition, errorName(code))
    else if ((answer?.records?.length ?? 0) === 0) observer.fetchedNothing?.(partition)
  }

  #observeFailure(partitions: readonly AssignedPartition[], error: string): void {
    for (const partition of partitions) this.#services.observer?.retrying(partition, error)
  }

  #accept(partition: AssignedPartition, answer: PartitionAnswer, topicId: Uuid): void {
    partition.failures = 0
    partition.wasServed = true
    const { logStartOffset, lastStableOffset, highWatermark } = answer
    partition.logOffsets = { logStartOffset, lastStableOffset, highWatermark }
    const { epoch, endOffset } = answer.divergingEpoch
    if (answer.preferredReadReplica >= 0) {
      const { world, settings, metadata } = this.#services
      const untilUs = world.clock.monotonicUs() + settings.metadataMaxAgeMs * 1000
      if (metadata.nodes.has(answer.preferredReadReplica))
        partition.readReplica = { node: answer.preferredReadReplica, untilUs }
      else this.#pause([partition])
    } else if (epoch >= 0) {
      const { topic, partition: number, offset } = partition
      const message = `${topic}-${number} was truncated to offset ${endOffset} of leader epoch ${epoch}`
      const detail = `${message}; records before offset ${offset} that were already read are gone, and reading continues from there`
      // As in Java, a consumer that may reset its position corrects a committed one without an error.
      const isReported = partition.lastEpoch >= 0 || this.#settings.autoOffsetReset === 'error'
      partition.moveTo(endOffset >= 0 ? Math.min(endOffset, offset) : offset)
      if (isReported) partition.problem = clientFailure('definite', 'LOG_TRUNCATED', detail)
    } else if (answer.records !== null && answer.records.length > 0) {
      const aborted = this.#settings.isolationLevel === 'read_committed' ? answer.abortedTransactions : null
      const { world, settings } = this.#services
      partition.fetched = new FetchedRecords(
        answer.records,
        this.#crc32c,
        world.codecs,
        aborted ?? [],
        settings.buffers,
      )
      if (aborted !== null) partition.fetched.selected = this.#services.rules.selectBatches?.(answer.records, aborted)
      if (this.#settings.includeTopicIds) partition.fetched.topicId = topicId
    }
  }

  #refused(partition: AssignedPartition, answer: PartitionAnswer, response: FetchResponse): void {
    const { topic, partition: number, offset } = partition
    const code = answer.errorCode
    this.#services.metadata.learnLeader(topic, number, answer.currentLeader, response.nodeEndpoints)
    if (code === errorCode.OFFSET_OUT_OF_RANGE && this.#settings.autoOffsetReset !== 'error') {
      partition.seek = this.#settings.autoOffsetReset
    } else if (code === errorCode.UNKNOWN_SERVER_ERROR || (isRetriable(code) && code !== errorCode.CORRUPT_MESSAGE)) {
      this.#pause([partition])
    } else {
      partition.problem = failureOfCode(code, `fetching ${topic}-${number} at offset ${offset}`, null)
    }
  }

  /** Pauses the partitions and refreshes the metadata. Their next fetch goes to the leader. */
  #pause(partitions: readonly AssignedPartition[]): void {
    const { world, settings } = this.#services
    const nowUs = world.clock.monotonicUs()
    for (const partition of partitions) {
      partition.failures++
      partition.readReplica = undefined
      const { retryBackoffMs, retryBackoffMaxMs } = settings
      const pauseMs = backoffMs(world.random, retryBackoffMs, retryBackoffMaxMs, partition.failures)
      partition.retryAtUs = nowUs + pauseMs * 1000
    }
    this.refresh()
  }

  #source(node: number): Source {
    return getOrInsert(this.#sources, node, () => ({
      session: new FetchSession(this.#settings.fetchSessions),
      isFetching: false,
    }))
  }
}

interface TopicPart<Part> {
  readonly topic: string
  readonly topicId: Uuid
  readonly partitions: Part[]
}

/** Groups `parts`, one for each position, by topic, in the order of first appearance. */
function byTopic<Part>(positions: readonly FetchPosition[], parts: readonly Part[]): readonly TopicPart<Part>[] {
  const topics = new Map<string, TopicPart<Part>>()
  for (const [index, { topic, topicId }] of positions.entries()) {
    const part = parts[index]!
    const key = `${topic}/${topicId}`
    getOrInsert(topics, key, () => ({ topic, topicId, partitions: [] })).partitions.push(part)
  }
  return [...topics.values()]
}
