/**
 * A member of a group under verification. It follows its assignment, and in each round reads the group's offsets and then
 * commits. A commit is never retried, because the retry would overwrite a loss before anybody has read it.
 *
 * It fetches no records, so it adds no traffic to the topic.
 */

import { CoordinatorCalls } from '../../../client/coordinator-calls.ts'
import { ClassicMembership } from '../../../client/group/classic-membership.ts'
import {
  type CommittedOffset,
  fetchOffsets,
  offsetsByTopic,
  partitionCodes,
} from '../../../client/group/committed-offsets.ts'
import { ConsumerMembership } from '../../../client/group/consumer-membership.ts'
import type { GroupSettings } from '../../../client/group/group-options.ts'
import type { Joined, MemberIdentity, Membership } from '../../../client/group/membership.ts'
import { type Failure, failureOfCode, type Outcome } from '../../../client/outcomes.ts'
import type { Services } from '../../../client/services.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { promised } from '../../../world/promises.ts'
import type { Session } from '../session.ts'
import type { GroupLedger, Tenure } from './group-ledger.ts'

export interface MemberContext {
  readonly session: Session
  readonly settings: GroupSettings
  readonly ledger: GroupLedger
  readonly onError: (error: string) => void
}

const ROUND_MS_MIN = 200
/** Keeps a group at 100 records per second in the offsets topic. */
const ROUND_MS_PER_PARTITION = 10
/** If a broker acknowledges a commit this soon after a read, it cannot have been deposed and elected again in between. */
const SAME_TERM_MS = 2000
/** Later versions name topics by id. */
const COMMIT_VERSION_MAX = 9
/** The errors with which a coordinator fences a member. After any other, the commit may still be applied. */
const FENCING: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_MEMBER_ID,
  errorCode.ILLEGAL_GENERATION,
  errorCode.STALE_MEMBER_EPOCH,
  errorCode.REBALANCE_IN_PROGRESS,
])

export class GroupMember {
  readonly #context: MemberContext
  readonly #number: number
  readonly #services: Services
  readonly #membership: Membership
  /** Separate from the membership's calls, so that its node is the broker that has responded. */
  #calls: CoordinatorCalls
  #tenures: readonly Tenure[] = []
  /** What it was and had when it left. */
  #former: { readonly identity: MemberIdentity; readonly tenures: readonly Tenure[] } | undefined

  constructor(context: MemberContext, number: number) {
    const { session, settings } = context
    this.#context = context
    this.#number = number
    this.#services = session.connect()
    this.#calls = this.#newCalls()
    const membershipOf = settings.protocol === 'consumer' ? ConsumerMembership : ClassicMembership
    this.#membership = new membershipOf(this.#services, this.#newCalls(), settings, () => undefined)
  }

  /** Whether it has a partition for which a commit was acknowledged. */
  get hasCommitted(): boolean {
    return this.#tenures.some(({ provenUntil }) => provenUntil > 0)
  }

  /** Joins, takes part for as long as `stays` returns true, and leaves. */
  async run(stays: () => boolean): Promise<void> {
    const { session } = this.#context
    const membership = this.#membership
    while (stays() && !this.#services.isClosed()) {
      membership.polled()
      this.#services.refresher.refreshIfOld(session.world.clock.monotonicUs())
      if (membership.isLost || (membership.mustJoin && !membership.isCooperative)) this.#keep([])
      if (membership.mustJoin) await this.#join()
      await this.#round(this.#tenures, () => this.#identity())
      await session.pause(Math.max(ROUND_MS_MIN, ROUND_MS_PER_PARTITION * session.partitions.length))
    }
    if (this.#services.isClosed()) return
    const identity = this.#identity()
    this.#former = identity && { identity, tenures: this.#tenures }
    this.#keep([])
    await this.#awaited<void>((done) => membership.leave(done))
  }

  /** Commits for the partitions that it had, like a member that wakes from a long pause. */
  async commitAfterLeaving(): Promise<void> {
    await this.#round(this.#former?.tenures ?? [], () => this.#former?.identity)
  }

  close(): void {
    this.#membership.close()
    this.#services.connections.close()
  }

  #identity(): MemberIdentity | undefined {
    const { isMember, isLost, identity } = this.#membership
    return isMember && !isLost ? identity : undefined
  }

  async #join(): Promise<void> {
    const { ledger, session, onError } = this.#context
    const membership = this.#membership
    const joined = await this.#awaited<Joined>((done) => membership.join(done))
    if (joined === 'lost' || membership.isLost) return
    if (joined.kind === 'failed') return onError(joined.error)
    // The operator may have added partitions.
    const assigned = joined.value.map(({ partition }) => partition).filter((index) => index < session.partitions.length)
    const kept = this.#tenures.filter(({ partition }) => assigned.includes(partition))
    const added = assigned.filter((index) => !kept.some(({ partition }) => partition === index))
    if (membership.isOutdated || kept.length < this.#tenures.length) {
      this.#keep(kept)
      membership.joinAgain()
    } else if (added.length > 0) this.#keep([...kept, ...added.map((index) => ledger.take(this.#number, index))])
  }

  #keep(tenures: readonly Tenure[]): void {
    const { ledger, session } = this.#context
    for (const tenure of this.#tenures) if (!tenures.includes(tenure)) ledger.release(tenure)
    this.#tenures = tenures
    this.#membership.reads(tenures.map(({ partition }) => ({ topic: session.settings.topic, partition })))
  }

  /** The identity may change during the read. */
  async #round(tenures: readonly Tenure[], identityNow: () => MemberIdentity | undefined): Promise<void> {
    if (tenures.length === 0 || this.#services.isClosed()) return
    const { ledger, session, settings } = this.#context
    const { floors } = ledger
    const all = session.partitions.map(({ partition }) => ({ topic: session.settings.topic, partition }))
    const read = await this.#awaited<Outcome<readonly CommittedOffset[]>>((done) =>
      fetchOffsets(this.#calls, settings.groupId, all, this.#services.settings.requestTimeoutMs, done),
    )
    if (read.kind === 'failed') return this.#fail(read)
    const broker = this.#calls.node!
    const readMs = session.nowMs()
    const identity = identityNow()
    const isAcknowledged = identity !== undefined && (await this.#commit(tenures, identity, broker))
    const offsets = new Map(read.value.map(({ partition, offset }) => [partition, offset]))
    ledger.judgeRead(offsets, floors, broker, isAcknowledged && session.nowMs() - readMs < SAME_TERM_MS)
  }

  /** Returns whether the commit was acknowledged. */
  #commit(tenures: readonly Tenure[], identity: MemberIdentity, broker: number): Promise<boolean> {
    const { ledger, session, settings } = this.#context
    const offset = ledger.beginCommit()
    const call = {
      api: apis.offsetCommit,
      body: {
        groupId: settings.groupId,
        memberId: identity.memberId,
        generationIdOrMemberEpoch: identity.generation,
        topics: offsetsByTopic(tenures.map(({ partition }) => ({ topic: session.settings.topic, partition, offset }))),
      },
      versionMax: COMMIT_VERSION_MAX,
      timeoutMs: this.#services.settings.requestTimeoutMs,
      codesOf: () => [],
      isAbandoned: () => true,
    }
    return this.#awaited((done) =>
      this.#calls.call(call, (failure, response) => {
        const codes = response === undefined ? [errorCode.NETWORK_EXCEPTION] : partitionCodes(response)
        const code = codes.find((one) => one !== errorCode.NONE)
        if (code === undefined) {
          ledger.acknowledgeCommit(offset, tenures, broker)
          return done(true)
        }
        ledger.failCommit(offset, FENCING.has(code) ? 'refused' : 'unknown')
        if (!FENCING.has(code)) this.#fail(failure ?? failureOfCode(code, 'committing offsets', null))
        this.#membership.committed(code, identity, () => done(false))
      }),
    )
  }

  #fail({ error }: Failure): void {
    this.#calls = this.#newCalls()
    this.#context.onError(error)
  }

  #newCalls(): CoordinatorCalls {
    return new CoordinatorCalls(this.#services, this.#context.settings.groupId)
  }

  #awaited<T>(start: (done: (value: T) => void) => void): Promise<T> {
    return promised(this.#services.world.promises, (done) => start((value) => done(undefined, value)))
  }
}
