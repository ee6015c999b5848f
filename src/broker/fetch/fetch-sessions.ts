/**
 * Incremental fetch sessions (KIP-227). A fetcher lists its partitions once and then sends only changes, and responses
 * contain only the partitions that have changed.
 *
 * A full fetch (epoch 0) creates a session if a slot is free or a session has been idle for two minutes; a follower may
 * also evict a consumer's session. The epoch counts the session's requests. A session error fails the whole request.
 * The total number of cached partitions is limited. A fetcher that would exceed the limit gets no session, or loses its
 * session and receives FETCH_SESSION_ID_NOT_FOUND.
 */

import { FETCH_SESSION_EPOCH } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { FetchRequest, FetchResponseInput } from '../../protocol/messages/01-fetch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import { drawBelow, type Random } from '../../world/random.ts'
import type { Sizes } from '../../world/sizes.ts'

/** One partition of a fetch request. */
export interface FetchTarget {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly maxBytes: number
  /** The follower's log start offset, or −1 for a consumer. */
  readonly logStartOffset: number
}

/** What a session caches for a partition: the target, and the offsets in the last response. */
export interface SessionPartition {
  target: FetchTarget
  highWatermark: number
  logStartOffset: number
}

export interface FetchSession {
  readonly id: number
  readonly usesTopicIds: boolean
  /** False for a consumer's session. */
  readonly isFollower: boolean
  /** In the order in which they are read. A partition with records in an incremental response moves to the end. */
  readonly partitions: Map<string, SessionPartition>
  /** The epoch of the next request. */
  epoch: number
  lastUsedUs: number
}

export type SessionPlan =
  | { readonly kind: 'sessionless'; readonly targets: readonly FetchTarget[] }
  | { readonly kind: 'full' | 'incremental'; readonly session: FetchSession; readonly targets: readonly FetchTarget[] }
  | { readonly kind: 'refused'; readonly errorCode: ErrorCode }

/** Sessions idle for less than this are not evicted (`min.incremental.fetch.session.eviction.ms`). */
const EVICTION_MS = 120_000
/** The default limit on the partitions in all sessions together. */
const SESSION_PARTITIONS_MAX = 1_000_000

export class FetchSessions {
  /** The sessions that had to make room for new ones. */
  evictions = 0
  readonly #clock: Clock
  readonly #random: Random
  readonly #slots: number
  readonly #partitionsMax: number
  readonly #evictionUs: number
  #partitions = 0
  /** Least recently used first. */
  readonly #sessions = new Map<number, FetchSession>()

  constructor(clock: Clock, random: Random, slots: number, sizes: Sizes = {}) {
    this.#clock = clock
    this.#random = random
    this.#slots = slots
    this.#partitionsMax = sizes.fetchSessionPartitions ?? SESSION_PARTITIONS_MAX
    this.#evictionUs = (sizes.fetchSessionIdleMs ?? EVICTION_MS) * 1000
  }

  get size(): number {
    return this.#sessions.size
  }

  /** The number of partitions in all sessions together. */
  get partitions(): number {
    return this.#partitions
  }

  /** Determines what a request reads, and in which session. A follower's session may evict a consumer's. */
  plan(request: FetchRequest, usesTopicIds: boolean, isFollower = false): SessionPlan {
    const { sessionId, sessionEpoch } = request
    if (sessionEpoch === FETCH_SESSION_EPOCH.close || sessionEpoch === FETCH_SESSION_EPOCH.open) {
      this.#drop(this.#sessions.get(sessionId))
      const asked = targetsOf(request)
      const targets = [...asked.values()]
      const session =
        sessionEpoch === FETCH_SESSION_EPOCH.open ? this.#create(asked, usesTopicIds, isFollower) : undefined
      return session === undefined ? { kind: 'sessionless', targets } : { kind: 'full', session, targets }
    }
    const session = this.#sessions.get(sessionId)
    if (session === undefined) return { kind: 'refused', errorCode: errorCode.FETCH_SESSION_ID_NOT_FOUND }
    if (session.epoch !== sessionEpoch) return { kind: 'refused', errorCode: errorCode.INVALID_FETCH_SESSION_EPOCH }
    if (session.usesTopicIds !== usesTopicIds) {
      return { kind: 'refused', errorCode: errorCode.FETCH_SESSION_TOPIC_ID_ERROR }
    }
    this.#update(session, request)
    if (this.#partitions > this.#partitionsMax) {
      this.#drop(session)
      return { kind: 'refused', errorCode: errorCode.FETCH_SESSION_ID_NOT_FOUND }
    }
    return { kind: 'incremental', session, targets: [...session.partitions.values()].map(({ target }) => target) }
  }

  /**
   * Returns the empty response to a consumer's request that is throttled. An incremental request still updates its
   * session. A full one gets no session, because a session begins with a response that lists all partitions.
   */
  skip(request: FetchRequest, usesTopicIds: boolean): FetchResponseInput {
    const isFull = request.sessionEpoch === FETCH_SESSION_EPOCH.open
    const plan = this.plan(isFull ? { ...request, sessionEpoch: FETCH_SESSION_EPOCH.close } : request, usesTopicIds)
    if (plan.kind === 'refused') return { errorCode: plan.errorCode, responses: [] }
    return { errorCode: errorCode.NONE, sessionId: plan.kind === 'sessionless' ? 0 : plan.session.id, responses: [] }
  }

  /** The current targets of a session; empty if the session does not exist. */
  targets(sessionId: number): readonly FetchTarget[] {
    return [...(this.#sessions.get(sessionId)?.partitions.values() ?? [])].map(({ target }) => target)
  }

  checkBetweenEvents(): void {
    let partitions = 0
    for (const session of this.#sessions.values()) partitions += session.partitions.size
    assert(partitions === this.#partitions, 'the partitions of all fetch sessions are counted')
    assert(this.#sessions.size <= this.#slots, 'the fetch sessions fit into their cache')
  }

  #create(
    targets: ReadonlyMap<string, FetchTarget>,
    usesTopicIds: boolean,
    isFollower: boolean,
  ): FetchSession | undefined {
    if (this.#partitions + targets.size > this.#partitionsMax) return undefined
    if (!this.#makeRoom(isFollower)) return undefined
    const session: FetchSession = {
      id: this.#newId(),
      usesTopicIds,
      isFollower,
      epoch: 1,
      lastUsedUs: this.#clock.monotonicUs(),
      partitions: new Map(),
    }
    for (const [key, target] of targets) session.partitions.set(key, unanswered(target))
    this.#sessions.set(session.id, session)
    this.#partitions += session.partitions.size
    return session
  }

  #drop(session: FetchSession | undefined): void {
    if (session === undefined || !this.#sessions.delete(session.id)) return
    this.#partitions -= session.partitions.size
  }

  #makeRoom(forFollower: boolean): boolean {
    if (this.#sessions.size < this.#slots) return true
    const [oldest] = this.#sessions.values()
    const isIdle = oldest !== undefined && this.#clock.monotonicUs() - oldest.lastUsedUs >= this.#evictionUs
    const evicted = isIdle ? oldest : [...this.#sessions.values()].find(({ isFollower }) => forFollower && !isFollower)
    this.#drop(evicted)
    if (evicted !== undefined) this.evictions++
    return evicted !== undefined
  }

  #newId(): number {
    for (;;) {
      const id = drawBelow(this.#random, 2 ** 31 - 1) + 1
      if (!this.#sessions.has(id)) return id
    }
  }

  #update(session: FetchSession, request: FetchRequest): void {
    const before = session.partitions.size
    for (const [key, target] of targetsOf(request)) {
      const known = session.partitions.get(key)
      // A follower drops a response to its previous leader epoch, and with it the offsets that were reported there.
      const isNewEpoch = session.isFollower && known?.target.currentLeaderEpoch !== target.currentLeaderEpoch
      if (known === undefined || isNewEpoch) session.partitions.set(key, unanswered(target))
      else known.target = target
    }
    for (const { topic, topicId, partitions } of request.forgottenTopicsData) {
      for (const partition of partitions) session.partitions.delete(fetchTargetKey({ topic, topicId, partition }))
    }
    this.#partitions += session.partitions.size - before
    session.epoch = session.epoch === 2 ** 31 - 1 ? 1 : session.epoch + 1
    session.lastUsedUs = this.#clock.monotonicUs()
    this.#sessions.delete(session.id)
    this.#sessions.set(session.id, session)
  }
}

/**
 * The key of a partition within a session. Requests identify topics by name or by id, never both.
 * A name is cut where it can no longer be that of a topic, because sessions keep the keys.
 */
export function fetchTargetKey({
  topic,
  topicId,
  partition,
}: Pick<FetchTarget, 'topic' | 'topicId' | 'partition'>): string {
  return `${topic.slice(0, 250)}/${topicId}/${partition}`
}

function unanswered(target: FetchTarget): SessionPartition {
  return { target, highWatermark: -1, logStartOffset: -1 }
}

/** The targets by key. If a partition is listed twice, the last entry counts, as in Kafka. */
function targetsOf(request: FetchRequest): Map<string, FetchTarget> {
  const targets = new Map<string, FetchTarget>()
  for (const { topic, topicId, partitions } of request.topics) {
    for (const asked of partitions) {
      const { partition, currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset } = asked
      const position = { currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset }
      const target = { topic, topicId, partition, maxBytes: asked.partitionMaxBytes, ...position }
      targets.set(fetchTargetKey(target), target)
    }
  }
  return targets
}
