/**
 * A consumer that shares topics with the other members of its group: `poll` gives records, and tells what the group does.
 *
 * - `assigned`: these partitions are this member's from now on, and read from their committed offsets.
 * - `revoking`: these are given up when `poll` is called next. Who commits what was processed before that repeats nothing.
 * - `lost`: these were taken away, for the group did not hear of this member in time; others may have them by now.
 *
 * A member that another one with its `groupInstanceId` has replaced fails with FENCED_INSTANCE_ID from then on.
 *
 * Offsets are committed by `commit` alone, and joining happens within `poll`: a member that stops to poll has its partitions
 * taken over. Who passes over everything but records gets each record at least once.
 */

import { errorCode } from '../../protocol/errors.ts'
import { promised } from '../../world/promises.ts'
import type { Assignment, Consumer, PollOutcome, TopicPartition } from '../consumer.ts'
import { clientFailure, type Failure, failureOfCode, type Outcome } from '../outcomes.ts'
import type { Services } from '../services.ts'
import { ClassicMembership } from './classic-membership.ts'
import { type CommittedOffset, commitOffsets, fetchOffsets } from './committed-offsets.ts'
import { ConsumerMembership } from './consumer-membership.ts'
import { CoordinatorCalls } from './coordinator-calls.ts'
import { type GroupConsumerOptions, type GroupSettings, groupSettings } from './group-options.ts'
import type { Membership } from './membership.ts'

export type GroupPollOutcome =
  | PollOutcome
  | { readonly kind: 'assigned' | 'revoking' | 'lost'; readonly partitions: readonly TopicPartition[] }

/** What a join has brought, until the caller knows. */
interface News {
  readonly dropped: readonly TopicPartition[]
  readonly added: readonly Assignment[]
}

const POLL_PART_MS_MAX = 5000

/** See the head of this file. */
export class GroupConsumer {
  /** Connections of their own, so that no fetch that waits for records holds up a heartbeat. */
  readonly #services: Services
  readonly #settings: GroupSettings
  readonly #consumer: Consumer
  readonly #calls: CoordinatorCalls
  readonly #membership: Membership
  #owned: readonly TopicPartition[] = []
  /** Told as `revoking` by the last poll. */
  #revoking: readonly TopicPartition[] = []
  #news: News | undefined
  #problem: Failure | undefined
  #isJoining = false
  /** Ends the wait of a poll that has nothing to read. */
  #wake: (() => void) | undefined
  #isClosed = false

  /** `services` are for the group alone; the consumer has others. */
  constructor(services: Services, consumer: Consumer, options: GroupConsumerOptions) {
    this.#services = services
    this.#consumer = consumer
    this.#settings = groupSettings(options)
    this.#calls = new CoordinatorCalls(services, this.#settings.groupId)
    const membershipOf = this.#settings.protocol === 'consumer' ? ConsumerMembership : ClassicMembership
    this.#membership = new membershipOf(services, this.#calls, this.#settings, () => this.#interrupt())
  }

  /** The partitions that this member reads. */
  get assignment(): readonly TopicPartition[] {
    return this.#owned
  }

  /** Offset of the next record of an own partition; undefined while it is still to be looked up. */
  position(topic: string, partition: number): number | undefined {
    return this.#consumer.position(topic, partition)
  }

  /** The generation of the group that this member was last told of; −1 while it is in none. */
  get generation(): number {
    return this.#membership.identity.generation
  }

  /** True after `close` and `leave`. */
  get isClosed(): boolean {
    return this.#isClosed
  }

  /** The next records, or what the group does; no records where there was nothing in time. One poll at a time. */
  async poll(maxWaitMs: number): Promise<GroupPollOutcome> {
    const { clock } = this.#services.world
    const deadlineUs = clock.monotonicUs() + maxWaitMs * 1000
    // A long poll waits in parts: the member must count as polling throughout, and keep its metadata fresh.
    const partMs = Math.ceil(Math.min(this.#settings.maxPollIntervalMs / 2, POLL_PART_MS_MAX))
    this.#membership.polled()
    this.#giveUpRevoked()
    for (;;) {
      // This is how the group leader learns that a topic has more partitions.
      this.#services.refresher.refreshIfOld(clock.monotonicUs())
      const told = this.#followGroup()
      if (told !== undefined) return told
      const waitMs = Math.min(partMs, Math.max(0, Math.ceil((deadlineUs - clock.monotonicUs()) / 1000)))
      // Without partitions there is nothing to read, and the poll waits for the group.
      const outcome = this.#owned.length > 0 ? await this.#consumer.poll(waitMs) : await this.#wait(waitMs)
      this.#membership.polled()
      if (outcome.kind === 'failed' || outcome.records.length > 0) return outcome
      if (clock.monotonicUs() >= deadlineUs) return this.#followGroup() ?? outcome
    }
  }

  /** Commits these offsets, or where the member stands in all its partitions. */
  commit(offsets: readonly CommittedOffset[] = this.#positions()): Promise<Outcome<readonly CommittedOffset[]>> {
    return promised(this.#services.world.promises, (done) => {
      if (this.#isClosed) return done(undefined, closedFailure())
      if (offsets.length === 0) return done(undefined, { kind: 'ok', value: [] })
      if (!this.#membership.isMember) return done(undefined, notMemberFailure())
      this.#commit(offsets, (outcome, mayRepeat) => {
        if (mayRepeat && without(offsets, this.#owned).length === 0)
          this.#commit(offsets, (repeated) => done(undefined, repeated))
        else done(undefined, outcome)
      })
    })
  }

  /** Leaves the group, so that others get the partitions at once, and closes the consumer. Commits nothing. */
  leave(): Promise<void> {
    return promised(this.#services.world.promises, (done) => {
      if (this.#isClosed) return done(undefined, undefined)
      this.#membership.leave(() => {
        this.close()
        done(undefined, undefined)
      })
    })
  }

  /** Closes the consumer without a word to the group, which takes its partitions back when its session is over. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#membership.close()
    this.#consumer.close()
    this.#services.connections.close()
    this.#interrupt()
  }

  #commit(
    offsets: readonly CommittedOffset[],
    done: (outcome: Outcome<readonly CommittedOffset[]>, mayRepeat: boolean) => void,
  ): void {
    const { groupId, groupInstanceId } = this.#settings
    const committer = { groupId, groupInstanceId, ...this.#membership.identity }
    const { defaultApiTimeoutMs } = this.#services.settings
    const withEpochs = offsets.map((at) => {
      const isPosition = at.offset === this.#consumer.position(at.topic, at.partition)
      return isPosition ? { leaderEpoch: this.#consumer.leaderEpoch(at.topic, at.partition), ...at } : at
    })
    commitOffsets(this.#calls, committer, withEpochs, defaultApiTimeoutMs, (answer, code) => {
      const outcome = answer.kind === 'ok' ? { ...answer, value: offsets } : answer
      this.#membership.committed(code, committer.generation, (mayRepeat) => done(outcome, mayRepeat))
    })
  }

  /** Does what the group asks for, as far as it can be done now; gives what the caller must know first. */
  #followGroup(): GroupPollOutcome | undefined {
    if (this.#isClosed) return closedFailure()
    const problem = this.#problem
    this.#problem = undefined
    if (problem !== undefined) return problem
    if (this.#membership.isLost && this.#owned.length > 0) {
      const partitions = this.#owned
      this.#news = undefined
      this.#giveUp(partitions)
      return { kind: 'lost', partitions }
    }
    if (this.#membership.isFenced) return fencedFailure(this.#settings)
    const news = this.#news
    if (news !== undefined && news.dropped.length > 0) {
      this.#news = { dropped: [], added: news.added }
      return this.#revoke(news.dropped)
    }
    this.#news = undefined
    if (news !== undefined && news.added.length > 0) {
      if (!this.#membership.isOutdated) return this.#take(news.added)
      this.#membership.joinAgain()
    }
    if (this.#isJoining || !this.#membership.mustJoin) return undefined
    if (!this.#membership.isCooperative && this.#owned.length > 0) return this.#revoke(this.#owned)
    this.#join()
    return undefined
  }

  #revoke(partitions: readonly TopicPartition[]): GroupPollOutcome {
    this.#revoking = partitions
    return { kind: 'revoking', partitions }
  }

  /** Another member waits for what was kept until now: the group shares it out when this one joins once more. */
  #giveUpRevoked(): void {
    const revoked = this.#revoking
    this.#revoking = []
    if (revoked.length === 0) return
    this.#giveUp(revoked)
    this.#membership.joinAgain()
  }

  #giveUp(partitions: readonly TopicPartition[]): void {
    this.#owned = without(this.#owned, partitions)
    this.#read([])
  }

  #take(added: readonly Assignment[]): GroupPollOutcome {
    const partitions = added.map(({ topic, partition }) => ({ topic, partition }))
    this.#owned = [...this.#owned, ...partitions]
    this.#read(added)
    return { kind: 'assigned', partitions }
  }

  /** Has the consumer read what is owned, the added partitions from where they say, the others on from where it stands. */
  #read(added: readonly Assignment[]): void {
    this.#membership.reads(this.#owned)
    const addedByKey = byKey(added)
    this.#consumer.assign(
      this.#owned.map(({ topic, partition }) => {
        const given = addedByKey.get(keyOf({ topic, partition }))
        const from = this.#consumer.position(topic, partition) ?? this.#settings.startAt
        return given ?? { topic, partition, from, leaderEpoch: this.#consumer.leaderEpoch(topic, partition) }
      }),
    )
  }

  #join(): void {
    this.#isJoining = true
    const ended = (problem: Failure | undefined): void => {
      this.#isJoining = false
      this.#problem = problem
      this.#interrupt()
    }
    this.#membership.join((joined) => {
      if (joined === 'lost') return ended(undefined)
      if (joined.kind === 'failed') return ended(joined)
      const dropped = without(this.#owned, joined.value)
      const added = without(joined.value, this.#owned)
      const { groupId, startAt } = this.#settings
      const { defaultApiTimeoutMs } = this.#services.settings
      fetchOffsets(this.#calls, groupId, added, defaultApiTimeoutMs, (committed) => {
        if (committed.kind === 'ok') {
          const offsets = byKey(committed.value)
          this.#news = {
            dropped,
            added: added.map((one) => resumedAt(offsets.get(keyOf(one))) ?? { ...one, from: startAt }),
          }
          return ended(undefined)
        }
        // It is a member all the same, and has to be told what it reads once more.
        this.#membership.joinAgain()
        ended(committed)
      })
    })
  }

  /** Where the member stands in each of its partitions, as far as that is known. */
  #positions(): readonly CommittedOffset[] {
    return this.#owned.flatMap(({ topic, partition }) => {
      const offset = this.#consumer.position(topic, partition)
      return offset === undefined ? [] : [{ topic, partition, offset }]
    })
  }

  /** Waits until the group has something to tell, at most so long. */
  #wait(maxWaitMs: number): Promise<PollOutcome> {
    const { world } = this.#services
    return promised(world.promises, (done) => {
      const wake = (): void => {
        timer.cancel()
        this.#wake = undefined
        done(undefined, { kind: 'records', records: [] })
      }
      const timer = world.clock.setTimer(maxWaitMs * 1000, wake)
      this.#wake = wake
    })
  }

  #interrupt(): void {
    this.#wake?.()
    this.#consumer.wakeup()
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

function byKey<T extends TopicPartition>(items: readonly T[]): ReadonlyMap<string, T> {
  return new Map(items.map((item) => [keyOf(item), item]))
}

function without(partitions: readonly TopicPartition[], others: readonly TopicPartition[]): readonly TopicPartition[] {
  const excluded = byKey(others)
  return partitions.filter((partition) => !excluded.has(keyOf(partition)))
}

function resumedAt(at: CommittedOffset | undefined): Assignment | undefined {
  return at && { topic: at.topic, partition: at.partition, from: at.offset, leaderEpoch: at.leaderEpoch ?? -1 }
}

/** Without an id it would be taken for somebody who commits on behalf of the whole group. */
function notMemberFailure(): Failure {
  const message = 'this consumer is no member of its group now, and others may have its partitions; poll to join again'
  return clientFailure('definite', 'NOT_A_MEMBER', message)
}

/** Coming back would take the place of the other, which would do the same. */
function fencedFailure({ groupId, groupInstanceId }: GroupSettings): Failure {
  const context = `another member of the group ${groupId} has joined as ${groupInstanceId}`
  return failureOfCode(errorCode.FENCED_INSTANCE_ID, context, 'one of the two must be closed')
}

function closedFailure(): Failure {
  return clientFailure('definite', 'CLOSED', 'the consumer is closed')
}
