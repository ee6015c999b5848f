/**
 * Membership in a classic group: joining, syncing, heartbeats and leaving.
 *
 * States: *outside* → *joining* (JoinGroup, then SyncGroup) → *inside*. While inside, the member sends heartbeats on a
 * timer. A response may say that the group is rebalancing (`mustJoin`) or that the member was removed (`isLost`), in
 * which case another member may already own its partitions. A member with a pattern is *awaiting-topics* before it
 * joins, until it has metadata to match the pattern against. A late response can still remove it then.
 *
 * Source: Kafka's consumer protocol (KIP-62, KIP-345, KIP-394, KIP-429).
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../protocol/messages/11-join-group.ts'
import { assert } from '../../world/assert.ts'
import type { Timer } from '../../world/clock.ts'
import { backoffMs } from '../backoff.ts'
import type { CoordinatorCalls } from '../coordinator-calls.ts'
import { type Failure, failureOfCode } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { assignors } from './assignors.ts'
import { type Assigned, ClassicAssigner } from './classic-assigner.ts'
import type { GroupSettings } from './group-options.ts'
import { partitionsIn, subscriptionOf } from './member-metadata.ts'
import { isSameIdentity, type Joined, type MemberIdentity, type Membership } from './membership.ts'
import { TopicSelection } from './topic-selection.ts'

const PROTOCOL_TYPE = 'consumer'
/**
 * The broker responds to JoinGroup within the rebalance timeout. This is the extra time allowed for the response to
 * arrive.
 */
const JOIN_GRACE_MS = 5000

/** `again`: the member must send JoinGroup again. */
type JoinStep = Joined | 'again'

/** After these errors the member has lost its partitions. It rejoins, unless it is fenced. */
const outsideCodes: ReadonlySet<number> = new Set([
  ...[errorCode.UNKNOWN_MEMBER_ID, errorCode.ILLEGAL_GENERATION, errorCode.FENCED_INSTANCE_ID],
])

/** Implements `Membership` with JoinGroup, SyncGroup and Heartbeat. */
export class ClassicMembership implements Membership {
  readonly isCooperative: boolean
  /** Always false: no other member gets these partitions before this one has rejoined. */
  readonly isOutdated = false
  readonly #services: Services
  readonly #calls: CoordinatorCalls
  readonly #settings: GroupSettings
  #state: 'outside' | 'awaiting-topics' | 'joining' | 'inside' = 'outside'
  #memberId = ''
  #generation = -1
  #isLost = false
  #isFenced = false
  #mustJoin = false
  #owned: readonly TopicPartition[] = []
  #heartbeat: Timer | undefined
  #heartbeatsInFlight = 0
  #lastPollUs: number
  /** When it sent the last request that has renewed its session. */
  #renewedUs = 0
  readonly #changed: () => void
  readonly #topics: TopicSelection
  /** The topics in the last JoinGroup. */
  #joinedTopics: readonly string[] = []
  readonly #assigner: ClassicAssigner

  /** `changed` is called when a heartbeat response sets `mustJoin` or `isLost`. */
  constructor(services: Services, calls: CoordinatorCalls, settings: GroupSettings, changed: () => void) {
    this.#services = services
    this.#changed = changed
    this.#calls = calls
    this.#settings = settings
    this.#topics = new TopicSelection(services, settings)
    this.#assigner = new ClassicAssigner(services, calls, settings)
    this.isCooperative = settings.assignors.every((name) => assignors[name].isCooperative)
    this.#lastPollUs = services.world.clock.monotonicUs()
  }

  get mustJoin(): boolean {
    if (this.#state !== 'inside') return this.#state === 'outside'
    return this.#mustJoin || this.#topics.names !== this.#joinedTopics || this.#assigner.hasTopicGrown
  }

  get isLost(): boolean {
    return this.#isLost
  }

  get isFenced(): boolean {
    return this.#isFenced
  }

  get isMember(): boolean {
    return this.#generation >= 0
  }

  get identity(): MemberIdentity {
    return { memberId: this.#memberId, generation: this.#generation }
  }

  polled(): void {
    const isBeating = this.#heartbeat !== undefined || this.#heartbeatsInFlight > 0
    assert(this.#state !== 'inside' || isBeating, 'a member keeps sending heartbeats')
    this.#lastPollUs = this.#services.world.clock.monotonicUs()
  }

  reads(partitions: readonly TopicPartition[]): void {
    this.#owned = partitions
  }

  join(done: (joined: Joined) => void): void {
    this.#stopHeartbeats()
    this.#state = 'joining'
    this.#isLost = false
    this.#mustJoin = false
    let times = 0
    const goOn = (step: JoinStep): void => {
      if (step === 'again') {
        const { world, settings } = this.#services
        const { retryBackoffMs, retryBackoffMaxMs } = settings
        // The first retry is immediate, because it usually just met another rebalance. Later retries back off.
        const pauseMs = times === 0 ? 0 : backoffMs(world.random, retryBackoffMs, retryBackoffMaxMs, times)
        times++
        world.clock.setTimer(pauseMs * 1000, () => this.#joinOnce(goOn))
        return
      }
      if (step === 'lost') this.#lose()
      else if (step.kind === 'ok') this.#begin()
      else this.#state = 'outside'
      done(step)
    }
    if (!this.#topics.isByPattern) return this.#joinOnce(goOn)
    this.#state = 'awaiting-topics'
    this.#services.refresher.refresh(() => {
      if (this.#state === 'awaiting-topics') this.#state = 'joining'
      this.#joinOnce(goOn)
    })
  }

  joinAgain(): void {
    this.#mustJoin = true
  }

  /** Gives up the membership if no request that was sent since this monotonic time has renewed the session. */
  expireUnlessRenewedSince(sinceUs: number): void {
    if (this.#state !== 'inside' || this.#renewedUs >= sinceUs) return
    this.#memberId = ''
    this.#lose()
  }

  committed(code: number, sender: MemberIdentity, done: (mayRepeat: boolean) => void): void {
    this.#noteCode(code, sender)
    done(false)
  }

  /** Applies the error of a response. It is ignored if the member has rejoined since it sent the request. */
  #noteCode(code: number, sender: MemberIdentity): void {
    const applies = this.#state === 'inside' || (this.#state === 'awaiting-topics' && outsideCodes.has(code))
    if (!applies || !isSameIdentity(sender, this.identity)) return
    if (code === errorCode.FENCED_INSTANCE_ID) this.#isFenced = true
    // A member that has lost its permission joins again, and that reports the error to the application.
    if (code === errorCode.REBALANCE_IN_PROGRESS || code === errorCode.GROUP_AUTHORIZATION_FAILED) this.#mustJoin = true
    else if (outsideCodes.has(code)) {
      this.#forgetMemberId(code)
      this.#lose()
    }
  }

  close(): void {
    this.#stopHeartbeats()
    this.#state = 'outside'
  }

  leave(done: () => void): void {
    const { groupId, groupInstanceId } = this.#settings
    const memberId = this.#memberId
    this.#stopHeartbeats()
    this.#state = 'outside'
    if (memberId === '' || groupInstanceId !== null) return done()
    this.#memberId = ''
    const members = [{ memberId, groupInstanceId, reason: 'the consumer is closing' }]
    const body = (version: number) => (version >= 3 ? { groupId, members } : { groupId, memberId })
    const codesOf = () => []
    const timeoutMs = this.#settings.heartbeatIntervalMs
    this.#calls.call({ api: apis.leaveGroup, body, timeoutMs, codesOf }, () => done())
  }

  get #joinGraceMs(): number {
    return this.#services.world.sizes?.joinGraceMs ?? JOIN_GRACE_MS
  }

  #joinOnce(done: (step: JoinStep) => void): void {
    // The member has left or was removed while it waited for metadata, a backoff or a response.
    if (this.#state === 'outside') return done('lost')
    const { groupId, groupInstanceId, sessionTimeoutMs, maxPollIntervalMs, assignors: names } = this.#settings
    this.#joinedTopics = this.#topics.names
    const metadata = subscriptionOf(this.#joinedTopics, this.#owned, this.#generation)
    const body = {
      groupId,
      groupInstanceId,
      sessionTimeoutMs,
      memberId: this.#memberId,
      protocolType: PROTOCOL_TYPE,
      rebalanceTimeoutMs: maxPollIntervalMs,
      protocols: names.map((name) => ({ name, metadata })),
    }
    const limits = {
      timeoutMs: this.#services.settings.defaultApiTimeoutMs,
      attemptMs: maxPollIntervalMs + this.#joinGraceMs,
    }
    const call = { api: apis.joinGroup, body, ...limits, timeoutMs: Math.max(limits.timeoutMs, limits.attemptMs) }
    const sentUs = this.#services.world.clock.monotonicUs()
    this.#calls.call({ codesOf: ({ errorCode: code }) => [code], ...call }, (failure, response) => {
      if (response === undefined) return done(failure!)
      const { errorCode: code, memberId, generationId } = response
      if (code === errorCode.MEMBER_ID_REQUIRED) {
        const isNew = body.memberId === ''
        this.#memberId = memberId
        // The broker keeps a new id for one session timeout only, so it is used without a backoff.
        return isNew ? this.#joinOnce(done) : done('again')
      }
      if (outsideCodes.has(code)) return done(this.#forgotten(code))
      if (this.#services.rules.retries?.('JoinGroup', code) ?? code === errorCode.REBALANCE_IN_PROGRESS)
        return done('again')
      if (code !== errorCode.NONE) return done(this.#refused(code))
      this.#memberId = memberId
      if (this.#mayHaveBeenLeftOut(response)) return done('lost')
      this.#generation = generationId
      this.#renewedUs = sentUs
      this.#assigner.assign(response, (assignments) => this.#sync(response, assignments, done))
    })
  }

  /**
   * Whether others may have read the member's partitions, although its JoinGroup has succeeded. A static member stays in a classic
   * group if it misses a rebalance. A group of the consumer protocol, which names no leader, takes a removed member for a new one.
   */
  #mayHaveBeenLeftOut({ generationId, leader }: JoinGroupResponse): boolean {
    const { groupInstanceId, sessionTimeoutMs } = this.#settings
    if (this.#owned.length === 0) return false
    if (leader !== '') return groupInstanceId !== null && generationId > this.#generation + 1
    const silentUs = this.#services.world.clock.monotonicUs() - this.#renewedUs
    return generationId !== this.#generation && silentUs >= sessionTimeoutMs * 1000
  }

  #sync({ protocolName }: JoinGroupResponse, assignments: Assigned, done: (step: JoinStep) => void): void {
    const { groupId, groupInstanceId, maxPollIntervalMs } = this.#settings
    const who = { groupId, groupInstanceId, generationId: this.#generation, memberId: this.#memberId }
    const body = { ...who, protocolType: PROTOCOL_TYPE, protocolName, assignments }
    const timeoutMs = maxPollIntervalMs + this.#joinGraceMs
    const call = { api: apis.syncGroup, body, timeoutMs, attemptMs: timeoutMs }
    this.#calls.call({ codesOf: ({ errorCode: code }) => [code], ...call }, (failure, response) => {
      if (response === undefined) return done(failure!)
      const { errorCode: code, assignment } = response
      if (outsideCodes.has(code)) return done(this.#forgotten(code))
      if (code === errorCode.REBALANCE_IN_PROGRESS) return done('again')
      if (code !== errorCode.NONE) return done(this.#refused(code))
      const value = partitionsIn(assignment)
      const what = 'the assignment from the group leader cannot be decoded'
      done(value === undefined ? this.#refused(errorCode.INCONSISTENT_GROUP_PROTOCOL, what) : { kind: 'ok', value })
    })
  }

  #begin(): void {
    this.#state = 'inside'
    this.#beat()
  }

  /** Sends heartbeats for as long as the member is in the group. */
  #beat(): void {
    const { clock } = this.#services.world
    const { heartbeatIntervalMs, sessionTimeoutMs, maxPollIntervalMs, groupId, groupInstanceId } = this.#settings
    const sender = this.identity
    this.#heartbeat = clock.setTimer(heartbeatIntervalMs * 1000, () => {
      this.#heartbeat = undefined
      if (clock.monotonicUs() - this.#lastPollUs > maxPollIntervalMs * 1000) {
        this.leave(() => undefined)
        this.#memberId = ''
        this.#lose()
        return this.#changed()
      }
      const body = { groupId, groupInstanceId, generationId: sender.generation, memberId: sender.memberId }
      const call = { api: apis.heartbeat, body, timeoutMs: sessionTimeoutMs, attemptMs: heartbeatIntervalMs }
      const sentUs = clock.monotonicUs()
      this.#heartbeatsInFlight++
      this.#calls.call({ codesOf: ({ errorCode: code }) => [code], ...call }, (_failure, response) => {
        this.#heartbeatsInFlight--
        const isInGroup = this.#state === 'inside' || this.#state === 'awaiting-topics'
        // The member has rejoined or left since it sent the heartbeat.
        if (!isInGroup || !isSameIdentity(sender, this.identity) || this.#heartbeat !== undefined) return
        const code = response?.errorCode
        if (code === errorCode.NONE || code === errorCode.REBALANCE_IN_PROGRESS) this.#renewedUs = sentUs
        if (code !== undefined) this.#noteCode(code, sender)
        if (this.#state === 'inside') this.#beat()
        if (this.mustJoin) this.#changed()
      })
    })
  }

  #stopHeartbeats(): void {
    this.#heartbeat?.cancel()
    this.#heartbeat = undefined
  }

  /**
   * The group has rejected the member. It rejoins at once if it owns no partitions, and otherwise reports them as lost
   * first.
   */
  #forgotten(code: number): JoinStep {
    this.#forgetMemberId(code)
    this.#isFenced = code === errorCode.FENCED_INSTANCE_ID
    return this.#isFenced || this.#owned.length > 0 ? 'lost' : 'again'
  }

  /** After ILLEGAL_GENERATION the group still has this member. With a new id, the rebalance would wait for the old one. */
  #forgetMemberId(code: number): void {
    if (code !== errorCode.ILLEGAL_GENERATION) this.#memberId = ''
  }

  #lose(): void {
    this.#stopHeartbeats()
    this.#state = 'outside'
    this.#generation = -1
    this.#isLost = true
  }

  #refused(code: number, detail: string | null = null): Failure {
    return failureOfCode(code, `joining the group ${this.#settings.groupId}`, detail)
  }
}
