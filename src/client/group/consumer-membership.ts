/**
 * One member of a group of the new protocol (KIP-848): it says what it reads and has, and its coordinator tells it what is its own.
 *
 * States: *outside* → *joining* (a heartbeat with epoch 0) → *inside*. There is one kind of request, and one of them at a time: by a timer,
 * as often as the broker wants it, and at once where the member has given something up, for others wait for that. An answer brings the
 * member's epoch, and what it is to have where that has changed. Only what the member does not read any longer, and says so, is given
 * to others.
 *
 * A broker that does not answer may have done what was asked: who asks again says everything, so that the member is known in its
 * epoch before. Source: KIP-848, KIP-1082 (members make their ids).
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type {
  ConsumerGroupHeartbeatRequestInput,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/messages/68-consumer-group-heartbeat.ts'
import { type Uuid, uuidFromBytes } from '../../protocol/uuid.ts'
import type { Timer } from '../../world/clock.ts'
import { drawBytes } from '../../world/random.ts'
import type { TopicPartition } from '../consumer.ts'
import { type Failure, failureOfCode } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { CoordinatorCalls } from './coordinator-calls.ts'
import type { GroupSettings } from './group-options.ts'
import { byTopic } from './members-words.ts'
import type { Joined, Membership } from './membership.ts'

const JOINING_EPOCH = 0
const LEAVING_EPOCH = -1
/** A static member means to come back, and keeps its partitions until its session is over. */
const AWAY_EPOCH = -2
const OUTSIDE = -1
/** Until the broker has said how often it wants to hear of the member, in milliseconds: its default. */
const FIRST_INTERVAL_MS = 5000

/** After these the member is unknown to the group as it is, and joins anew. */
const outsideCodes: ReadonlySet<number> = new Set([
  ...[errorCode.UNKNOWN_MEMBER_ID, errorCode.FENCED_MEMBER_EPOCH, errorCode.FENCED_INSTANCE_ID],
  errorCode.GROUP_ID_NOT_FOUND,
])

type Assigned = NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions']

/** See the head of this file. */
export class ConsumerMembership implements Membership {
  readonly isCooperative = true
  readonly #services: Services
  readonly #calls: CoordinatorCalls
  readonly #settings: GroupSettings
  readonly #changed: () => void
  readonly #memberId: Uuid
  #state: 'outside' | 'joining' | 'inside' = 'outside'
  #epoch = OUTSIDE
  /** In which it has joined. */
  #firstEpoch = OUTSIDE
  #isLost = false
  #isFenced = false
  #mustJoin = false
  /** What the group has for the member, as it last said. */
  #assigned: Assigned = []
  /** The same as the caller was told last. */
  #told: Assigned = []
  /** Of the topics that it was given partitions of. */
  readonly #ids = new Map<string, Uuid>()
  #owned: readonly TopicPartition[] = []
  /** What the coordinator was told last, and has answered; undefined where that is not known. */
  #said: readonly TopicPartition[] | undefined
  /** It was told what to have since: the coordinator waits to hear what it has, though that may be the same. */
  #mustConfirm = false
  #intervalMs = FIRST_INTERVAL_MS
  #timer: Timer | undefined
  #isAsking = false
  /** The heartbeat that is under way says what the member reads. */
  #isSaying = false
  /** The answer that is under way does not do. */
  #mustAskAgain = false
  /** They wait for the answer to a heartbeat that was sent since. */
  #waiting: ((failure: Failure | undefined) => void)[] = []
  #lastPollUs: number

  /** `changed` is called when a heartbeat has told something: `mustJoin` or `isLost`. */
  constructor(services: Services, calls: CoordinatorCalls, settings: GroupSettings, changed: () => void) {
    this.#services = services
    this.#calls = calls
    this.#settings = settings
    this.#changed = changed
    this.#memberId = uuidFromBytes(drawBytes(services.world.random, 16))
    this.#lastPollUs = services.world.clock.monotonicUs()
    for (const topic of settings.topics) services.metadata.want(topic)
    // The broker matches the pattern; it tells ids, and this member needs names.
    if (settings.pattern !== null) services.metadata.wantAll()
  }

  get mustJoin(): boolean {
    return this.#state === 'outside' || (this.#state === 'inside' && this.#mustJoin)
  }

  /** Who says what it reads has given back the rest, though it may have been given that a moment ago. */
  get isOutdated(): boolean {
    return this.#assigned !== this.#told || (this.#isAsking && this.#isSaying)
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

  get identity(): { readonly memberId: string; readonly generation: number } {
    return { memberId: this.#memberId, generation: this.#epoch }
  }

  polled(): void {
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
      if (failure === undefined) return this.#tellAssigned(done)
      if (this.#state === 'joining') this.#state = 'outside'
      done(failure)
    })
  }

  joinAgain(): void {
    this.#mustJoin = true
  }

  committed(code: number, generation: number, done: (mayRepeat: boolean) => void): void {
    if (this.#state === 'inside' && generation === this.#epoch && outsideCodes.has(code)) this.#lose(code)
    if (code !== errorCode.STALE_MEMBER_EPOCH || this.#state !== 'inside') return done(false)
    // A new epoch takes nothing from a member that it has not given up, unless it has joined anew.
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
    else this.#sayGoodbye(done)
  }

  #sayGoodbye(done: () => void): void {
    const { groupId, groupInstanceId: instanceId } = this.#settings
    const memberEpoch = instanceId === null ? LEAVING_EPOCH : AWAY_EPOCH
    const body = { groupId, memberId: this.#memberId, memberEpoch, instanceId }
    const call = { api: apis.consumerGroupHeartbeat, body, timeoutMs: this.#intervalMs, codesOf: () => [] }
    this.#calls.call(call, () => done())
  }

  /** Sends a heartbeat, behind the one that is under way; `done` hears of its answer. */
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
      const saysAll = !isFirst || this.#said === undefined
      isFirst = false
      owned = this.#owned
      const heartbeat = this.#heartbeat(epoch, saysAll)
      this.#isSaying = heartbeat.topicPartitions !== undefined
      return heartbeat
    }
    const call = { api: apis.consumerGroupHeartbeat, body, timeoutMs: this.#services.settings.defaultApiTimeoutMs }
    this.#calls.call({ ...call, codesOf: ({ errorCode: code }) => [code] }, (failure, response) => {
      this.#isAsking = false
      // The member was closed meanwhile, or has lost its place.
      const isMeant = this.#state !== 'outside' && this.#epoch === epoch
      let problem = failure
      if (isMeant && response === undefined) this.#said = undefined
      if (isMeant && response !== undefined) {
        this.#said = owned
        this.#mustConfirm = false
        problem = this.#hear(response)
      }
      for (const done of waiting) done(problem)
      this.#goOn()
    })
  }

  #goOn(): void {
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

  /** What has not changed need not be said; who joins, and who was not answered, says everything. */
  #heartbeat(epoch: number, saysAll: boolean): ConsumerGroupHeartbeatRequestInput {
    const { groupId, groupInstanceId: instanceId, topics, pattern, remoteAssignor, maxPollIntervalMs } = this.#settings
    const isJoining = epoch === OUTSIDE
    const memberEpoch = isJoining ? JOINING_EPOCH : epoch
    const who = { groupId, memberId: this.#memberId, memberEpoch, instanceId }
    const topicPartitions = isJoining ? [] : this.#byId(this.#owned)
    if (!saysAll && !isJoining) {
      const isKnown = this.#owned === this.#said && !this.#mustConfirm
      return isKnown ? who : { ...who, topicPartitions }
    }
    const reads = { subscribedTopicNames: topics, subscribedTopicRegex: pattern, serverAssignor: remoteAssignor }
    return { ...who, ...reads, rebalanceTimeoutMs: maxPollIntervalMs, topicPartitions }
  }

  /** Takes in an answer; gives what is wrong with the member. */
  #hear(response: ConsumerGroupHeartbeatResponse): Failure | undefined {
    const { errorCode: code, errorMessage, memberEpoch, heartbeatIntervalMs, assignment } = response
    if (code !== errorCode.NONE) {
      if (this.#state === 'inside' && outsideCodes.has(code)) {
        this.#lose(code)
        this.#changed()
      }
      // The name may be this member's own, by an attempt that was not answered: the next one can have it then.
      if (code === errorCode.UNRELEASED_INSTANCE_ID) this.#sayGoodbye(() => undefined)
      return failureOfCode(code, `a consumer is in the group ${this.#settings.groupId}, or joins it`, errorMessage)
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

  /** Tells the caller what the group has for it; of topics that are not known yet it hears later. */
  #tellAssigned(done: (joined: Joined) => void): void {
    const { refresher } = this.#services
    if (this.#assigned.every(({ topicId }) => this.#nameOf(topicId) !== undefined)) return done(this.#named())
    refresher.refresh(() => {
      this.#mustJoin ||= this.#assigned.some(({ topicId }) => this.#nameOf(topicId) === undefined)
      done(this.#isLost ? 'lost' : this.#named())
    })
  }

  #named(): Joined {
    this.#told = this.#assigned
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
    this.#said = undefined
    this.#isLost = true
    this.#isFenced = code === errorCode.FENCED_INSTANCE_ID
  }
}
