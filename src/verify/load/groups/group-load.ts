/**
 * One consumer group of a verification. Two members stay, and a third joins and leaves again and again, so that rebalances
 * meet the operator's restarts. When the others have taken its partitions, it commits once more, which must be refused.
 */

import { describeGroup } from '../../../client/group/group-admin.ts'
import { type GroupProtocol, groupSettings } from '../../../client/group/group-options.ts'
import type { Services } from '../../../client/services.ts'
import type { IsOverdue } from '../final-read.ts'
import type { Session } from '../session.ts'
import { type GroupDamage, GroupLedger } from './group-ledger.ts'
import { GroupMember, type MemberContext } from './group-member.ts'

export interface GroupResult {
  readonly name: string
  readonly protocol: GroupProtocol
  /** The numbers of commits. If none was acknowledged, the group was not judged. */
  readonly acknowledged: number
  readonly refused: number
  readonly unknown: number
  /** How often the offsets were read, and how often they were old but may have come from a deposed coordinator. */
  readonly reads: number
  readonly staleReads: number
  /** How often a partition went to another member. */
  readonly handovers: number
  readonly longestUnownedMs: number
  /** The partitions for which no owner could commit after the load had ended. */
  readonly unsettled: readonly number[]
  /** The last error, if there are such partitions. */
  readonly error: string | null
  /** The first 200 anomalies. */
  readonly damage: readonly GroupDamage[]
}

const CLASSIC = { assignors: ['range'], sessionTimeoutMs: 10_000, heartbeatIntervalMs: 2000 } as const
const STAYING_MEMBERS = 2
const BETWEEN_VISITS_MS = 2000
/** A visitor may get no partition, because there are too few. */
const VISIT_MS_MAX = 20_000
const DESCRIBE_EVERY_MS = 1000
/** A rebalance that this load has started may take two of the broker's heartbeat intervals, whatever the timeout is. */
const SETTLING_MS_MIN = 10_000
const LEAVING_MS_MAX = 5000
/** If a group has never worked, these errors mean that it never will. */
const REFUSALS: ReadonlySet<string> = new Set([
  'GROUP_AUTHORIZATION_FAILED',
  'UNSUPPORTED_VERSION',
  'INVALID_SESSION_TIMEOUT',
])

export class GroupLoad {
  readonly #context: MemberContext
  readonly #observer: Services
  readonly #members = new Set<GroupMember>()
  /** While it is settling, no member joins or leaves. */
  #phase: 'running' | 'settling' | 'ended' = 'running'
  #error: string | null = null

  /** Starts the members. Nobody else may use the group. */
  constructor(session: Session, groupId: string, protocol: GroupProtocol) {
    this.#observer = session.connect()
    const settings = groupSettings({
      groupId,
      protocol,
      topics: [session.settings.topic],
      maxPollIntervalMs: CLASSIC.sessionTimeoutMs + 2 * this.#observer.settings.requestTimeoutMs,
      ...(protocol === 'classic' && CLASSIC),
    })
    const ledger = new GroupLedger(session.partitions.length, () => session.nowMs())
    this.#context = { session, settings, ledger, onError: (error) => this.#noteError(error) }
    for (let number = 1; number <= STAYING_MEMBERS; number++) {
      session.spawn(this.#withMember(number, (member) => member.run(() => this.#phase !== 'ended')))
    }
    session.spawn(this.#sendVisitors())
    session.spawn(this.#describe())
  }

  /** Whether the cluster has neither acknowledged a commit nor refused the group. */
  get isStarting(): boolean {
    return this.#phase === 'running' && this.#context.ledger.counts.acknowledged === 0
  }

  /** Waits until every partition has an owner that has read and committed once more. Then the members leave. */
  async finish(isOverdue: IsOverdue): Promise<GroupResult> {
    const { session, settings, ledger } = this.#context
    const stoppedMs = session.nowMs()
    const offset = ledger.nextOffset
    if (ledger.counts.acknowledged > 0 && this.#phase === 'running') {
      this.#phase = 'settling'
      const isLate = () => isOverdue(stoppedMs) && session.nowMs() - stoppedMs > SETTLING_MS_MIN
      await session.until(() => ledger.unprovenSince(offset).length === 0 || isLate())
    }
    const unsettled = ledger.unprovenSince(offset)
    const result = {
      name: settings.groupId,
      protocol: settings.protocol,
      ...ledger.counts,
      longestUnownedMs: ledger.longestUnownedMs,
      unsettled,
      error: unsettled.length > 0 ? this.#error : null,
      damage: [...ledger.damage],
    }
    this.#phase = 'ended'
    const endedMs = session.nowMs()
    await session.until(() => this.#members.size === 0 || session.nowMs() - endedMs > LEAVING_MS_MAX)
    for (const member of this.#members) member.close()
    this.#observer.connections.close()
    return result
  }

  #noteError(error: string): void {
    if (this.#phase === 'ended') return
    this.#error = error
    if (this.isStarting && REFUSALS.has(error)) this.#phase = 'ended'
  }

  async #withMember(number: number, use: (member: GroupMember) => Promise<void>): Promise<void> {
    const member = new GroupMember(this.#context, number)
    this.#members.add(member)
    await use(member)
    member.close()
    this.#members.delete(member)
  }

  async #sendVisitors(): Promise<void> {
    const { session } = this.#context
    for (let number = STAYING_MEMBERS + 1; await this.#settles(BETWEEN_VISITS_MS); number++) {
      const untilMs = session.nowMs() + VISIT_MS_MAX
      await this.#withMember(number, async (member) => {
        const isVisiting = () => this.#phase === 'running' && !member.hasCommitted && session.nowMs() < untilMs
        await member.run(() => isVisiting() || this.#phase === 'settling')
        if (await this.#settles(0)) await member.commitAfterLeaving()
      })
    }
  }

  /** Waits for at least `msMin`, until every partition has an owner that commits. Returns false if the load ends first. */
  async #settles(msMin: number): Promise<boolean> {
    const { session, ledger } = this.#context
    const fromMs = session.nowMs() + msMin
    const offset = ledger.nextOffset
    const isSettled = () => session.nowMs() >= fromMs && ledger.unprovenSince(offset).length === 0
    await session.until(() => this.#phase !== 'running' || isSettled())
    return this.#phase === 'running'
  }

  async #describe(): Promise<void> {
    const { session, settings, ledger } = this.#context
    for (; this.#phase !== 'ended'; await session.pause(DESCRIBE_EVERY_MS)) {
      const outcome = await describeGroup(this.#observer, settings.groupId)
      const members = outcome.kind === 'ok' && outcome.value.state === 'Stable' ? outcome.value.members : undefined
      ledger.judgeDescription(
        members && new Set(members.flatMap(({ partitions }) => partitions.map(({ partition }) => partition))),
      )
    }
  }
}
