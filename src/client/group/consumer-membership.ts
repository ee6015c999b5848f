/**
 * Membership in a consumer group (KIP-848). The member reports its subscription and partitions, and the coordinator
 * sends its assignment.
 *
 * States: *outside* → *joining* (a heartbeat with epoch 0) → *inside*. One heartbeat is in flight at a time. Heartbeats
 * are sent at the broker's interval, and at once after a revocation, because other members wait for it. A response has
 * the member's epoch, and its assignment if that has changed. A partition is reassigned only after the member has
 * reported that it revoked it.
 *
 * A request without a response may still have been processed. A retry therefore sends all fields, so that the
 * coordinator accepts the previous epoch. Source: KIP-848, KIP-1082 (members generate their ids).
 */

import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type {
  ConsumerGroupHeartbeatRequestInput,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/messages/68-consumer-group-heartbeat.ts'
import { type Uuid, uuidFromBytes } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { drawBytes } from '../../world/random.ts'
import type { CoordinatorCalls } from '../coordinator-calls.ts'
import { type Failure, failureOfCode } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'
import type { GroupSettings } from './group-options.ts'
import { byTopic } from './member-metadata.ts'
import type { Joined, MemberIdentity, Membership } from './membership.ts'

const OUTSIDE = -1
/** The broker's default heartbeat interval, used until the first response. */
const FIRST_INTERVAL_MS = 5000

/** After these errors the member has lost its partitions, and must rejoin. */
const outsideCodes: ReadonlySet<number> = new Set([
  ...[errorCode.UNKNOWN_MEMBER_ID, errorCode.FENCED_MEMBER_EPOCH, errorCode.FENCED_INSTANCE_ID],
  errorCode.GROUP_ID_NOT_FOUND,
])

type Assigned = NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions']

/** Implements `Membership` with ConsumerGroupHeartbeat. */
export class ConsumerMembership implements Membership {
  readonly isCooperative = true
  readonly #services: Services
  readonly #calls: CoordinatorCalls
  readonly #settings: GroupSettings
  readonly #changed: () => void
  readonly #memberId: Uuid
  #state: 'outside' | 'joining' | 'inside' = 'outside'
  #epoch = OUTSIDE
  /** The epoch in which it joined. */
  #firstEpoch = OUTSIDE
  #isLost = false
  #isFenced = false
  #mustJoin = false
  /** The last assignment from the coordinator. */
  #assigned: Assigned = []
  /** The last assignment that `join` returned. */
  #delivered: Assigned = []
  /** The ids of the topics that were assigned. */
  readonly #ids = new Map<string, Uuid>()
  #owned: readonly TopicPartition[] = []
  /** The partitions in the last heartbeat that got a response. Undefined if a later one may have been processed. */
  #reported: readonly TopicPartition[] | undefined
  /**
   * Whether an assignment has arrived since. The coordinator then waits for the member's partitions, even if they are
   * unchanged.
   */
  #mustConfirm = false
  #intervalMs = FIRST_INTERVAL_MS
  #timer: Timer | undefined
  #isAsking = false
  /** Whether the heartbeat in flight lists the member's partitions. */
  #isReporting = false
  /** Whether another heartbeat must follow the one in flight. */
  #mustAskAgain = false
  /** Callers that wait for the response to the next heartbeat. */
  #waiting: ((failure: Failure | undefined) => void)[] = []
  #lastPollUs: number

  /** `changed` is called when a heartbeat response sets `mustJoin` or `isLost`. */
  constructor(services: Services, calls: CoordinatorCalls, settings: GroupSettings, changed: () => void) {
    this.#services = services
    this.#calls = calls
    this.#settings = settings
    this.#changed = changed
    this.#memberId = uuidFromBytes(drawBytes(services.world.random, 16))
    this.#lastPollUs = services.world.clock.monotonicUs()
    for (const topic of settings.topics) services.metadata.want(topic)
    // The broker matches the pattern and returns topic ids, so the member needs the names of all topics.
    if (settings.pattern !== null) services.metadata.wantAll()
  }

  get mustJoin(): boolean {
    return this.#state === 'outside' || (this.#state === 'inside' && this.#mustJoin)
  }

  /** A heartbeat that lists partitions revokes all others, even those that were assigned a moment ago. */
  get isOutdated(): boolean {
    return this.#assigned !== this.#delivered || (this.#isAsking && this.#isReporting)
  }

  get isLost(): boolean {
    return this.#isLost
  }

  get isFenced(): boolean {
    return this.#isFenced
  }

  get isMember(): boolean {
    return this.#epoch !== OUTSIDE
  }

  get identity(): MemberIdentity {
    return { memberId: this.#memberId, generation: this.#epoch }
  }

  polled(): void {
    assert(this.#state !== 'inside' || isPending(this.#timer) || this.#isAsking, 'a member keeps sending heartbeats')
    this.#lastPollUs = this.#services.world.clock.monotonicUs()
  }

  reads(partitions: readonly TopicPartition[]): void {
    this.#owned = partitions
  }

  join(done: (joined: Joined) => void): void {
    if (this.#state === 'outside') {
      this.#state = 'joining'
      this.#isLost = false
    }
    this.#askNow((failure) => {
      if (this.#isLost) return done('lost')
      this.#mustJoin = failure !== undefined
      if (failure === undefined) return this.#deliverAssignment(done)
      if (this.#state === 'joining') this.#state = 'outside'
      done(failure)
    })
  }

  joinAgain(): void {
    this.#mustJoin = true
  }

  committed(code: number, { generation }: MemberIdentity, done: (mayRepeat: boolean) => void): void {
    if (this.#state === 'inside' && generation === this.#epoch && outsideCodes.has(code)) this.#lose(code)
    if (code !== errorCode.STALE_MEMBER_EPOCH || this.#state !== 'inside') return done(false)
    // A new epoch takes no partition that the member has not revoked, unless the member has rejoined.
    const hasGoneOn = (): boolean => generation >= this.#firstEpoch && generation < this.#epoch
    if (generation !== this.#epoch) return done(hasGoneOn())
    this.#askNow(() => done(hasGoneOn()))
  }

  close(): void {
    this.#stopTimer()
    this.#state = 'outside'
  }

  leave(done: () => void): void {
    const wasOutside = this.#state === 'outside'
    this.close()
    if (wasOutside) done()
    else this.#sendLeave(done)
  }

  #sendLeave(done: () => void): void {
    const { groupId, groupInstanceId: instanceId } = this.#settings
    const memberEpoch = instanceId === null ? MEMBER_EPOCH.leave : MEMBER_EPOCH.away
    const body = { groupId, memberId: this.#memberId, memberEpoch, instanceId }
    const call = { api: apis.consumerGroupHeartbeat, body, timeoutMs: this.#intervalMs, codesOf: () => [] }
    this.#calls.call(call, () => done())
  }

  /** Sends a heartbeat, after the one in flight if there is one, and calls `done` with its outcome. */
  #askNow(done: (failure: Failure | undefined) => void): void {
    this.#waiting.push(done)
    if (this.#isAsking) this.#mustAskAgain = true
    else this.#ask()
  }

  #ask(): void {
    this.#stopTimer()
    this.#isAsking = true
    this.#mustAskAgain = false
    const waiting = this.#waiting
    this.#waiting = []
    const epoch = this.#epoch
    let owned = this.#owned
    let isFirst = true
    const body = (): ConsumerGroupHeartbeatRequestInput => {
      const isFull = !isFirst || this.#reported === undefined
      isFirst = false
      owned = this.#owned
      const heartbeat = this.#heartbeat(epoch, isFull)
      this.#isReporting = heartbeat.topicPartitions !== undefined
      return heartbeat
    }
    const call = { api: apis.consumerGroupHeartbeat, body, timeoutMs: this.#services.settings.defaultApiTimeoutMs }
    this.#calls.call({ ...call, codesOf: ({ errorCode: code }) => [code] }, (failure, response) => {
      this.#isAsking = false
      // The response is ignored if the member was closed or removed since the request.
      const isMeant = this.#state !== 'outside' && this.#epoch === epoch
      let problem = failure
      if (isMeant && response === undefined) this.#reported = undefined
      if (isMeant && response !== undefined) {
        this.#reported = owned
        this.#mustConfirm = false
        problem = this.#onResponse(response)
      }
      for (const done of waiting) done(problem)
      this.#goOn()
    })
  }

  #goOn(): void {
    if (this.#state === 'outside') {
      // A heartbeat would join the group again, and nobody would read the partitions that it gets.
      this.#mustAskAgain = false
      for (const done of this.#waiting.splice(0)) done(undefined)
    }
    if (this.#mustAskAgain && !this.#isAsking) this.#ask()
    if (this.#state !== 'inside' || this.#isAsking) return
    this.#stopTimer()
    this.#timer = this.#services.world.clock.setTimer(this.#intervalMs * 1000, () => this.#due())
  }

  #due(): void {
    const idleUs = this.#services.world.clock.monotonicUs() - this.#lastPollUs
    if (idleUs <= this.#settings.maxPollIntervalMs * 1000) return this.#ask()
    this.leave(() => undefined)
    this.#lose(errorCode.NONE)
    this.#changed()
  }

  /** Unchanged fields are omitted, except when joining and after a request that has failed. */
  #heartbeat(epoch: number, isFull: boolean): ConsumerGroupHeartbeatRequestInput {
    const { groupId, groupInstanceId: instanceId, topics, pattern, remoteAssignor, maxPollIntervalMs } = this.#settings
    const isJoining = epoch === OUTSIDE
    const memberEpoch = isJoining ? MEMBER_EPOCH.join : epoch
    const who = { groupId, memberId: this.#memberId, memberEpoch, instanceId }
    const topicPartitions = isJoining ? [] : this.#byId(this.#owned)
    if (!isFull && !isJoining) {
      const isKnown = this.#owned === this.#reported && !this.#mustConfirm
      return isKnown ? who : { ...who, topicPartitions }
    }
    const reads = { subscribedTopicNames: topics, subscribedTopicRegex: pattern, serverAssignor: remoteAssignor }
    return { ...who, ...reads, rebalanceTimeoutMs: maxPollIntervalMs, topicPartitions }
  }

  /** Applies a response. Returns the failure if it has an error. */
  #onResponse(response: ConsumerGroupHeartbeatResponse): Failure | undefined {
    const { errorCode: code, errorMessage, memberEpoch, heartbeatIntervalMs, assignment } = response
    if (code !== errorCode.NONE) {
      if (code === errorCode.FENCED_INSTANCE_ID || (this.#state === 'inside' && outsideCodes.has(code))) {
        this.#lose(code)
        this.#changed()
      }
      // The next poll sends a whole heartbeat, and reports the error if it persists.
      if (this.#state === 'inside' && this.#services.rules.repeatsRefusedHeartbeat) {
        this.#reported = undefined
        this.#mustJoin = true
        this.#changed()
      }
      // An attempt without a response may have taken the instance id for this member. Leaving releases it for the next
      // attempt.
      if (code === errorCode.UNRELEASED_INSTANCE_ID && this.#state === 'joining') this.#sendLeave(() => undefined)
      return failureOfCode(code, `sending a heartbeat to the group ${this.#settings.groupId}`, errorMessage)
    }
    if (this.#state === 'joining') this.#firstEpoch = memberEpoch
    this.#state = 'inside'
    this.#epoch = memberEpoch
    this.#intervalMs = heartbeatIntervalMs
    if (assignment !== null) {
      this.#assigned = assignment.topicPartitions
      this.#mustJoin = true
      this.#mustConfirm = true
      this.#changed()
    }
    return undefined
  }

  /** Returns the assignment to the caller. Topics whose names are still unknown follow in a later `join`. */
  #deliverAssignment(done: (joined: Joined) => void): void {
    const { refresher } = this.#services
    if (this.#assigned.every(({ topicId }) => this.#nameOf(topicId) !== undefined)) return done(this.#named())
    refresher.refresh(() => {
      this.#mustJoin ||= this.#assigned.some(({ topicId }) => this.#nameOf(topicId) === undefined)
      done(this.#isLost ? 'lost' : this.#named())
    })
  }

  #named(): Joined {
    this.#delivered = this.#assigned
    const value = this.#assigned.flatMap(({ topicId, partitions }) => {
      const topic = this.#nameOf(topicId)
      if (topic === undefined || this.#isExcluded(topic)) return []
      this.#ids.set(topic, topicId)
      return partitions.map((partition) => ({ topic, partition }))
    })
    return { kind: 'ok', value }
  }

  /** The coordinator matches patterns against internal topics too. They are read only if they are subscribed to by name. */
  #isExcluded(topic: string): boolean {
    return this.#services.metadata.topic(topic)?.isInternal === true && !this.#settings.topics.includes(topic)
  }

  #nameOf(topicId: Uuid): string | undefined {
    return this.#services.metadata.nameOf(topicId)
  }

  #byId(partitions: readonly TopicPartition[]): Assigned {
    return byTopic(partitions).map(({ topic, partitions: indexes }) => ({
      topicId: this.#ids.get(topic)!,
      partitions: indexes,
    }))
  }

  #stopTimer(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #lose(code: number): void {
    this.close()
    this.#epoch = OUTSIDE
    this.#reported = undefined
    this.#isLost = true
    this.#isFenced = code === errorCode.FENCED_INSTANCE_ID
  }
}
