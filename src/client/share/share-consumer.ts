/**
 * A member of a share group, which reads topics as a queue (KIP-932).
 *
 * It starts fetches only while a poll waits, because a fetch locks records. It accepts nothing by itself: a record that the
 * application does not acknowledge is delivered again when its lock expires.
 */

import { NO_LEADER } from '../../protocol/constants.ts'
import type { Timer } from '../../world/clock.ts'
import { getOrInsert } from '../../world/maps.ts'
import { promised } from '../../world/promises.ts'
import { clientFailure, type Failure, type Outcome } from '../outcomes.ts'
import type { Services } from '../services.ts'
import { type ShareTarget, targetKey } from './acknowledgements.ts'
import type { ShareRecord } from './acquired-records.ts'
import { ShareMembership } from './share-membership.ts'
import type { ShareSettings } from './share-options.ts'
import { type SessionOwner, ShareSession } from './share-session.ts'

/** The records that a poll has acquired, or why it failed. */
export type SharePollOutcome = { readonly kind: 'records'; readonly records: readonly ShareRecord[] } | Failure

const ACKNOWLEDGE_TYPES = ['accept', 'release', 'reject', 'renew'] as const
/** What a share consumer does with a record that it has acquired. */
export type AcknowledgeType = (typeof ACKNOWLEDGE_TYPES)[number]

/** A member of a share group, which reads topics as a queue and acknowledges each record (KIP-932). */
export class ShareConsumer {
  readonly #services: Services
  readonly #membership: ShareMembership
  readonly #owner: SessionOwner
  readonly #sessions = new Map<number, ShareSession>()
  /** The polled records that can still be acknowledged. */
  readonly #held = new WeakMap<ShareRecord, { readonly session: ShareSession; readonly target: ShareTarget }>()
  /** The leaders that get no fetch until the metadata is refreshed, which also spaces out the retries. */
  readonly #doubted = new Set<number>()
  #poll: { readonly done: (outcome: SharePollOutcome) => void; readonly timer: Timer } | undefined
  /** For the next poll. */
  #failure: Failure | undefined
  #leaving: Promise<void> | undefined
  #onSessionsEnded: (() => void) | undefined

  /** Heartbeats have their own connections, so that they do not wait behind fetches. */
  constructor(services: Services, forHeartbeats: Services, settings: ShareSettings) {
    this.#services = services
    services.trace?.emit({ type: 'ShareConsumerOpened' })
    this.#membership = new ShareMembership(forHeartbeats, settings, (failure) => this.#advance(failure))
    this.#owner = {
      services,
      settings,
      memberId: this.memberId,
      changed: () => this.#advance(),
      fetchFailed: (broker, failure) => {
        this.#failure ??= failure
        this.#doubt(broker)
      },
    }
    for (const topic of settings.topics) services.metadata.want(topic)
  }

  get memberId(): string {
    return this.#membership.memberId
  }

  get isClosed(): boolean {
    return this.#services.isClosed()
  }

  /** Returns the records of one fetch, or none after `maxWaitMs`. The first poll joins the group. Polling can go on after a failure. */
  poll(maxWaitMs: number): Promise<SharePollOutcome> {
    if (!(maxWaitMs >= 0 && Number.isFinite(maxWaitMs)))
      throw new TypeError(`poll needs a wait in milliseconds, not ${maxWaitMs}`)
    const { promises, clock } = this.#services.world
    return promised(promises, (resolve) => {
      const done = (outcome: SharePollOutcome) => resolve(undefined, outcome)
      if (this.isClosed || this.#leaving) return done(closed())
      if (this.#poll) return done(clientFailure('definite', 'INVALID_STATE', 'another poll is still waiting'))
      const timer = clock.setTimer(Math.ceil(maxWaitMs * 1000), () => this.#endPoll({ kind: 'records', records: [] }))
      this.#services.trace?.emit({ type: 'SharePollStarted' })
      this.#poll = { done, timer }
      this.#membership.start()
      this.#advance()
    })
  }

  /**
   * Accepts, releases or rejects a record that `poll` returned, or renews its lock. Calls that are made together share a
   * request, in which those of one partition succeed or fail together. @throws {TypeError} for an unknown type
   */
  acknowledge(record: ShareRecord, type: AcknowledgeType = 'accept'): Promise<Outcome<undefined>> {
    if (!ACKNOWLEDGE_TYPES.includes(type))
      throw new TypeError(`the type of an acknowledgement must be one of ${ACKNOWLEDGE_TYPES.join(', ')}, not ${type}`)
    return promised(this.#services.world.promises, (resolve) => {
      const held = this.#held.get(record)
      if (this.isClosed) return resolve(undefined, closed())
      if (held === undefined) {
        const message = 'the record is already acknowledged, or is not an object that a poll of this consumer returned'
        return resolve(undefined, clientFailure('definite', 'INVALID_STATE', message))
      }
      if (type !== 'renew') this.#held.delete(record)
      const done = (outcome: Outcome<undefined>): void => {
        if (outcome.kind === 'failed' && type !== 'renew') this.#held.set(record, held)
        const { topicId, partition } = held.target
        const about = { topicId, partition, offset: record.offset, acknowledgement: type }
        this.#services.trace?.emit({ type: 'AcknowledgementEnded', ...about, outcome })
        resolve(undefined, outcome)
      }
      held.session.acknowledge({
        target: held.target,
        firstOffset: record.offset,
        lastOffset: record.offset,
        type,
        done,
      })
    })
  }

  /** Sends the pending acknowledgements, releases the other records, leaves the group, and closes. */
  leave(): Promise<void> {
    this.#leaving ??= promised(this.#services.world.promises, (resolve) => {
      const finish = (): void => {
        this.close()
        resolve(undefined, undefined)
      }
      this.#services.trace?.emit({ type: 'LeaveStarted' })
      this.#endPoll(closed())
      this.#onSessionsEnded = () => (this.isClosed ? finish() : this.#membership.leave(finish))
      for (const session of this.#sessions.values()) session.close()
      this.#advance()
    })
    return this.#leaving
  }

  /** Disconnects at once. The brokers release its records, and it stays a member until its session times out. */
  close(): void {
    this.#endPoll(closed())
    this.#membership.close()
    this.#services.connections.close()
  }

  #advance(failure?: Failure): void {
    this.#failure ??= failure
    for (const [broker, session] of this.#sessions) if (session.hasEnded) this.#sessions.delete(broker)
    const onEnded = this.#onSessionsEnded
    if (onEnded !== undefined && this.#sessions.size === 0) {
      this.#onSessionsEnded = undefined
      onEnded()
    }
    if (this.#poll === undefined) return
    const outcome = this.#failure ?? this.#takeRecords()
    this.#failure = undefined
    if (outcome === undefined) this.#fetch()
    else this.#endPoll(outcome)
  }

  #takeRecords(): SharePollOutcome | undefined {
    const session = [...this.#sessions.values()].find(({ fetched }) => fetched.length > 0)
    if (session === undefined) return undefined
    const fetched = session.fetched.splice(0)
    for (const { target, records } of fetched) for (const record of records) this.#held.set(record, { session, target })
    return { kind: 'records', records: fetched.flatMap(({ records }) => records) }
  }

  #fetch(): void {
    for (const [leader, targets] of this.#targetsByLeader()) {
      if (leader === NO_LEADER) this.#doubt(leader)
      if (this.#doubted.has(leader)) continue
      if (!this.#sessions.has(leader)) this.#sessions.set(leader, new ShareSession(this.#owner, leader))
      this.#sessions.get(leader)!.fetch(targets)
    }
    this.#services.refresher.refreshIfOld(this.#services.world.clock.monotonicUs())
  }

  #targetsByLeader(): ReadonlyMap<number, ReadonlyMap<string, ShareTarget>> {
    const { metadata } = this.#services
    const byLeader = new Map<number, Map<string, ShareTarget>>()
    for (const { topicId, partitions } of this.#membership.assignment) {
      const topic = metadata.nameOf(topicId) ?? ''
      for (const partition of partitions) {
        const leader = metadata.leaderOf(topic, partition)
        getOrInsert(byLeader, leader, () => new Map()).set(targetKey(topicId, partition), { topic, topicId, partition })
      }
    }
    return byLeader
  }

  #doubt(leader: number): void {
    if (this.isClosed || this.#doubted.has(leader)) return
    this.#doubted.add(leader)
    this.#services.refresher.refresh((failure) => {
      this.#doubted.delete(leader)
      this.#advance(failure)
    })
  }

  #endPoll(outcome: SharePollOutcome): void {
    const poll = this.#poll
    if (poll === undefined) return
    this.#poll = undefined
    poll.timer.cancel()
    this.#services.trace?.emit({ type: 'SharePollEnded', outcome })
    poll.done(outcome)
  }
}

function closed(): Failure {
  return clientFailure('definite', 'CLOSED', 'the share consumer is closed')
}
