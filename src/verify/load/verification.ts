/**
 * The workload of `samsa verify`. Unlike the planned workloads it has no end of its own: it writes, reads and commits
 * until the caller ends it, in bounded memory. It then reads everything again and judges each partition.
 *
 * It injects no faults, and it neither creates nor deletes topics and groups.
 */

import type { Client } from '../../client/client.ts'
import type { Address } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import type { Availability, AvailabilityResult } from './availability.ts'
import type { Recovery } from './broker-ledger.ts'
import { type ClusterEvent, ClusterWatch, type InitialCluster } from './cluster-watch.ts'
import { type FinalRead, type IsOverdue, readFinally } from './final-read.ts'
import { GroupLoad, type GroupResult } from './groups/group-load.ts'
import { type Damage, judgeLedger } from './judge-ledger.ts'
import { Reader } from './reader.ts'
import { awaitResumption, type StuckPart } from './resumption.ts'
import { type PartitionState, Session, type VerificationSettings } from './session.ts'
import { TransactionLoad, type TransactionsResult } from './transactions/transaction-load.ts'
import { Writer } from './writer.ts'

export interface PartitionResult {
  readonly partition: number
  readonly firstLeader: number
  /** The numbers of sends that were acknowledged, that certainly failed, and whose outcome is unknown. */
  readonly acknowledged: number
  readonly failed: number
  readonly unknown: number
  /** The numbers of records that were read during the run, and in the final read. */
  readonly delivered: number
  readonly stored: number
  /** Whether the partition had too many irregularities to record them all. */
  readonly isCutShort: boolean
  readonly finalRead: FinalRead
  readonly damage: readonly Damage[]
  readonly writes: AvailabilityResult
  readonly reads: AvailabilityResult
}

/** Times are in ms since the start of the run. */
export interface VerificationResult {
  readonly durationMs: number
  /** When gaps were measured: from when the load worked until it ended. */
  readonly measured: { readonly fromMs: number; readonly toMs: number }
  readonly partitions: readonly PartitionResult[]
  /** Null without a group, or without the permission to use it. */
  readonly commits: AvailabilityResult | null
  /** The groups with members. Absent or empty if there were none. */
  readonly groups?: readonly GroupResult[]
  /** Absent without a topic for transactions. */
  readonly transactions?: TransactionsResult
  /** What each broker did, and whether the cluster ended as whole as it began. */
  readonly recovery: Recovery
  /** The parts of the load that did not succeed again after the brokers had recovered. Groups have `unsettled` instead. */
  readonly stuck: readonly StuckPart[]
  readonly events: readonly ClusterEvent[]
  readonly eventCounts: Readonly<Record<ClusterEvent['kind'], number>>
  /** The longest time for which this process itself did not run. */
  readonly longestStallMs: number
}

/** The state of a run in progress. */
export interface VerificationProgress {
  readonly acknowledged: number
  readonly delivered: number
  readonly stored: number
  /** The number of committed transactions, and whether they are in a gap now. Absent if none are run. */
  readonly transactions?: { readonly committed: number; readonly isInGap: boolean }
  /** The partitions that are in a gap now. */
  readonly unwritable: readonly number[]
  readonly unreadable: readonly number[]
  /** The errors in those gaps. */
  readonly errors: readonly string[]
  readonly events: readonly ClusterEvent[]
}

/** How long the start waits for the first commit. A cluster creates its offsets topic on first use. */
const FIRST_COMMIT_MS_MAX = 15_000
/** A leader acts on a change of its ISR a moment before its metadata shows it. */
const METADATA_DELAY_MS = 500

export class Verification {
  readonly session: Session
  readonly #cluster: InitialCluster
  readonly #watch: ClusterWatch
  readonly #writer: Writer
  readonly #reader: Reader
  readonly #transactions: TransactionLoad | undefined
  #groups: readonly GroupLoad[] = []
  #measuredFromMs = 0
  #isLoaded = true
  #recovery: Recovery | undefined
  #stuck: readonly StuckPart[] = []

  /** Starts the load. */
  constructor(world: World, client: Client, settings: VerificationSettings, cluster: InitialCluster) {
    this.session = new Session(world, client, settings)
    this.#cluster = cluster
    this.#watch = new ClusterWatch(this.session, cluster)
    this.#writer = new Writer(this.session)
    this.#reader = new Reader(this.session)
    const { transactionTopic } = settings
    if (transactionTopic !== undefined) this.#transactions = new TransactionLoad(this.session, transactionTopic)
  }

  /** Waits until every partition was written and read, and starts to measure gaps. Returns false if it gave up. */
  async establish(giveUp: IsOverdue): Promise<boolean> {
    const { session } = this
    const { partitions, settings } = session
    const { commits } = this.#reader
    const works = () =>
      this.#transactions?.works !== false &&
      partitions.every(({ ledger }) => ledger.acknowledged.count > 0 && ledger.delivered.count > 0)
    const isStarting = () =>
      (settings.group !== null && !commits.hasSucceeded && !this.#reader.isDenied) ||
      this.#groups.some((group) => group.isStarting)
    await session.until(() => works() || giveUp(0))
    if (works()) {
      // The members start last, so that their connections do not delay the first records.
      this.#groups = (settings.memberGroups ?? []).map(({ name, protocol }) => new GroupLoad(session, name, protocol))
      const untilMs = session.nowMs() + FIRST_COMMIT_MS_MAX
      await session.until(() => !isStarting() || session.nowMs() >= untilMs || giveUp(0))
    }
    const services: Availability[] = [commits, ...partitions.flatMap(({ writes, reads }) => [writes, reads])]
    if (this.#transactions !== undefined) services.push(this.#transactions.writer.availability)
    // If the load never worked, the whole wait is a gap.
    if (works()) this.#measuredFromMs = session.nowMs()
    for (const service of services) service.startMeasuring(this.#measuredFromMs)
    return works()
  }

  leaderOf(partition: number): Address | undefined {
    return this.#watch.leaderOf(partition)
  }

  progress(): VerificationProgress {
    const { partitions } = this.session
    const nowMs = this.session.nowMs()
    const sum = (count: (state: PartitionState) => number) => partitions.reduce((all, each) => all + count(each), 0)
    const inGap = (side: 'writes' | 'reads') => partitions.filter((each) => this.#isLoaded && each[side].isInGap(nowMs))
    const unwritable = inGap('writes')
    const unreadable = inGap('reads')
    const load = this.#transactions
    const isInGap = this.#isLoaded && load?.writer.availability.isInGap(nowMs) === true
    const errors = [
      ...(isInGap ? load.writer.availability.errors : []),
      ...unwritable.flatMap(({ writes }) => writes.errors),
      ...unreadable.flatMap(({ reads }) => reads.errors),
    ]
    return {
      acknowledged: sum(({ ledger }) => ledger.acknowledged.count),
      delivered: sum(({ ledger }) => ledger.delivered.count),
      stored: sum(({ ledger }) => ledger.stored.count),
      ...(load && { transactions: { committed: load.ledger.counts.committed, isInGap } }),
      unwritable: unwritable.map(({ partition }) => partition),
      unreadable: unreadable.map(({ partition }) => partition),
      errors: [...new Set(errors)],
      events: this.#watch.events,
    }
  }

  /** Keeps up the load until the cluster has recovered, because a follower that is too slow for it catches up once it ends. */
  async awaitRecovery(isOverdue: IsOverdue): Promise<void> {
    this.#recovery = await this.#watch.awaitRecovery(isOverdue)
    if (!this.#recovery.isComplete) return
    const probes = [this.#writer.newProbe(), ...this.#reader.newProbes()]
    if (this.#transactions !== undefined) probes.push(this.#transactions.newProbe())
    this.#stuck = await awaitResumption(this.session, probes, isOverdue)
  }

  /** Ends the load, waits for the pending sends, reads everything again, and closes its connections. */
  async finish(isOverdue: IsOverdue): Promise<VerificationResult> {
    const { session } = this
    const { acks, group } = session.settings
    const stoppedMs = session.nowMs()
    this.#writer.stop()
    this.#transactions?.writer.stop()
    const finishing = this.#transactions?.finish(isOverdue, stoppedMs)
    const settling = Promise.all(this.#groups.map((group) => group.finish(isOverdue)))
    await session.until(() => this.#writer.isIdle || isOverdue(stoppedMs))
    await this.#writer.close()
    this.#reader.close()
    this.#isLoaded = false
    const nowMs = session.nowMs()
    const commits = group === null || this.#reader.isDenied ? null : this.#reader.commits.finish(nowMs)
    const gaps = session.partitions.map(({ writes, reads }) => ({
      writes: writes.finish(nowMs),
      reads: reads.finish(nowMs),
    }))
    const finalReads = await readFinally(session, isOverdue, stoppedMs)
    const transactions = finishing && { transactions: await finishing }
    const groups = await settling
    const recovery = await this.#confirmRecovery(isOverdue)
    this.#watch.close()
    const partitions = session.partitions.map(({ partition, ledger }): PartitionResult => {
      const finalRead = finalReads[partition]!
      const { isComplete: isReadToTheEnd, logStartOffset } = finalRead
      return {
        partition,
        firstLeader: this.#cluster.partitions[partition]!.leader,
        acknowledged: ledger.acknowledged.count,
        failed: ledger.failed.count,
        unknown: ledger.unknown.count,
        delivered: ledger.delivered.count,
        stored: ledger.stored.count,
        isCutShort: ledger.isFull || ledger.delivered.isFull || ledger.stored.isFull,
        finalRead,
        damage: judgeLedger(ledger, { acks, isReadToTheEnd, logStartOffset }),
        ...gaps[partition]!,
      }
    })
    const { events, counts: eventCounts } = this.#watch
    const { longestStallMs } = this.#writer
    const measured = { fromMs: this.#measuredFromMs, toMs: nowMs }
    return {
      durationMs: session.nowMs(),
      measured,
      partitions,
      commits,
      groups,
      ...transactions,
      recovery,
      stuck: this.#stuck,
      events,
      eventCounts,
      longestStallMs,
    }
  }

  /** A follower that has stopped fetching stays in the ISR for a while, but has left it once the end markers are acknowledged. */
  async #confirmRecovery(isOverdue: IsOverdue): Promise<Recovery> {
    const underLoad = this.#recovery
    if (underLoad === undefined) return await this.#watch.awaitRecovery(() => true)
    if (!underLoad.isComplete) return underLoad
    await this.session.pause(METADATA_DELAY_MS)
    const recovery = await this.#watch.awaitRecovery(isOverdue)
    return { ...recovery, waitedMs: underLoad.waitedMs + recovery.waitedMs }
  }
}
