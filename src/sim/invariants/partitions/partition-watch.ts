/**
 * Runs the invariants over the replicas of partitions, and keeps what they share: the one log of each partition.
 *
 * Partitions are told apart by topic id and index, so that a topic made anew under its name begins with nothing. One
 * replica is a case like any other, but for what it may lose: exactly the unflushed suffix of its log, at a power loss.
 */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { RestoredPrefix } from '../../../workloads/checker/deleted-prefix.ts'
import type { ForsakenRecord } from '../../../workloads/checker/forsaken-records.ts'
import type { LostSuffix } from '../../../workloads/checker/lost-suffix.ts'
import type { RepeatedBatch } from '../../../workloads/checker/repeated-batches.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import { ProposalsInFlight } from '../../model/partitions/isr-proposals.ts'
import { factorOf, LossWindows, type Taker } from '../../model/partitions/loss-windows.ts'
import type { GhostPartition, Loss } from '../ghost.ts'
import { indexOfPartition } from '../topic-names.ts'
import { AcknowledgedAlone } from './acknowledged-alone.ts'
import { catchUpProblem, type PartitionLag } from './l1-replicas-catch-up.ts'
import type { PartitionInvariant, PartitionJudged, Replica, ReplicaEvent } from './partition-invariant.ts'
import { repeatedBatches } from './repeated-batches.ts'
import { ReplicatedLog } from './replicated-log.ts'
import { newPartitionInvariants } from './table.ts'

export type PartitionWatchOptions = Pick<PartitionJudged, 'state' | 'ghostOf' | 'nowUs' | 'nameOf' | 'minInSync'> & {
  /** Whether nothing of a topic is answered before it is flushed. */
  readonly isFlushedBeforeAnswer: (topic: string) => boolean
  /** Whom the invariant of that name tells. */
  readonly broken: (name: string) => PartitionJudged['broken']
}

interface Watched {
  readonly invariant: PartitionInvariant
  readonly judged: PartitionJudged
}

export class PartitionWatch {
  readonly #options: PartitionWatchOptions
  readonly #watched: readonly Watched[]
  /** By topic id and index: `id/0`. */
  readonly #logs = new Map<string, ReplicatedLog>()
  /** Each ghost is of one life of one topic's replica: what it belongs to never changes. */
  readonly #replicas = new WeakMap<GhostPartition, Replica>()
  readonly #windows: LossWindows
  /** About which something has changed in the present event. */
  readonly #unsettled = new Set<ReplicatedLog>()
  readonly #lost: LostSuffix[] = []
  /**
   * Where a new leader's log begins below that of one before, for retention is each replica's own; or that of one which leads no
   * longer and does not know it.
   */
  readonly restored: RestoredPrefix[] = []
  /** Where each replica last restarted its log, by node and directory: `1/orders-0`. */
  readonly #restarts = new Map<string, number>()
  readonly #proposals = new ProposalsInFlight()
  readonly #acknowledged = new AcknowledgedAlone()
  readonly #shared: Pick<PartitionJudged, 'logAt' | 'isExcused' | 'victims' | 'proposedFor'>

  constructor(options: PartitionWatchOptions) {
    this.#options = options
    this.#windows = new LossWindows({
      ...options,
      hasRecords: (partition) => this.#hasRecords(partition),
      hasEverything: (node, partition) => this.#hasEverything(node, this.#logs.get(keyOf(partition))),
    })
    this.#shared = {
      logAt: (node: number, partition: string) => this.#knownReplica(node, partition)?.log,
      isExcused: ({ key }: ReplicatedLog, node: number) => this.#windows.isUnknown(key, node),
      victims: ({ key }: ReplicatedLog) => this.#windows.count(key),
      proposedFor: ({ key }: ReplicatedLog) => this.#proposals.acceptable(key, options.state),
    }
    this.#watched = newPartitionInvariants().map((invariant) => ({
      invariant,
      judged: { ...options, ...this.#shared, broken: options.broken(invariant.name) },
    }))
  }

  /** See `Judged.deletedBelow`. */
  deletedBelow(node: number, partition: string): number {
    return this.#knownReplica(node, partition)?.log.startOffset ?? 0
  }

  /** The log of a present partition; undefined where no replica told of it yet. */
  logOf(topic: string, index: number): ReplicatedLog | undefined {
    for (const [id, name] of this.#options.state.topics) if (name === topic) return this.#logs.get(`${id}/${index}`)
    return undefined
  }

  /** Whether the loss budget allows that all of these nodes lose that at one moment. */
  mayLose(nodes: readonly number[], taker: Taker): boolean {
    return this.#windows.allows(nodes, taker)
  }

  /** A node loses that now. */
  loses(node: number, taker: Taker): void {
    this.#windows.struck(node, taker)
    if (taker === 'disk') for (const log of this.#logs.values()) log.shortened(node, 0)
  }

  /** Metadata records are committed, and the state has taken note. */
  onMetadata(records: readonly MetadataRecord[]): void {
    let isChanged = false
    for (const record of records) {
      if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue
      isChanged = true
      const log = this.#logs.get(`${record.topicId}/${record.partitionId}`)
      if (log === undefined) continue
      this.#unsettled.add(log)
      if (record.replicas !== null) this.#noteMovedAway(log, record.replicas)
    }
    if (isChanged) this.#windows.close()
  }

  #noteMovedAway({ name, topicId, nodes }: ReplicatedLog, replicas: readonly number[]): void {
    for (const node of nodes) {
      const ghost = this.#options.ghostOf(node).partitions.get(name)
      if (ghost?.topicId === topicId && !replicas.includes(node)) ghost.wasMovedAway = true
    }
  }

  /** Between two events. */
  afterEvent(): void {
    if (this.#unsettled.size === 0) return
    for (const log of this.#unsettled) {
      const partition = this.#options.state.partitions.get(log.key)
      if (partition === undefined) continue
      for (const { invariant, judged } of this.#watched) invariant.onSettled?.(judged, log, partition)
    }
    this.#unsettled.clear()
  }

  onRequest(request: SeenRequest): void {
    if (request.api === apis.alterPartition) this.#proposals.sent(request)
  }

  /** Any request was answered, of a node or of a client. */
  onAnswered(request: SeenRequest): void {
    if (request.api === apis.alterPartition) this.#proposals.answered(request)
  }

  /** A client was answered. */
  onResponse(response: SeenResponse): void {
    const { api } = response.request
    if (api !== apis.produce && api !== apis.fetch && api !== apis.listOffsets) return
    for (const { invariant, judged } of this.#watched) invariant.onResponse?.(judged, response)
    this.#acknowledged.onResponse({ ...this.#options, ...this.#shared }, response)
  }

  /** L1: see `l1-replicas-catch-up.ts`. */
  catchUpProblem(brokers: readonly number[]): PartitionLag | undefined {
    return catchUpProblem({ ...this.#options, brokers, logOf: (key) => this.#logs.get(key) })
  }

  /** What leaders acknowledged alone, and partitions went on without: the history is excused that too. */
  forsaken(): readonly ForsakenRecord[] {
    return this.#acknowledged.forsaken(this.#options.state)
  }

  /** See `Excuses.repeated`. */
  repeated(): readonly RepeatedBatch[] {
    return [...this.#logs.values()].flatMap(repeatedBatches)
  }

  /** See `Excuses.missedDeletions`. */
  missedDeletions(): readonly string[] {
    return [...this.#logs.values()].filter(({ hasMissedDeletion }) => hasMissedDeletion).map(({ name }) => name)
  }

  /** What the history is excused: what power losses took of partitions that have one replica. */
  get lost(): readonly LostSuffix[] {
    return this.#lost
  }

  onEvent(node: number, event: BrokerEvent): void {
    switch (event.type) {
      case 'ReplicaRoleChanged':
        if (event.role === 'none') return
        return this.#onReplica(node, event)
      case 'LogBegunAnew':
        this.#restarts.set(`${node}/${event.partition}`, event.offset)
        return
      case 'BrokerRegistering':
        return this.#windows.registering(node, event.incarnationId)
      case 'BatchAppended':
      case 'HighWatermarkMoved':
      case 'LogTruncated':
      case 'LogLoaded':
      case 'IsrChangeAsked':
      case 'CleaningBegun':
        return this.#onReplica(node, event)
      case 'LogStartMoved': {
        const log = this.#replicaOf(node, event.partition)?.log
        if (log === undefined) return
        log.startOffset = Math.max(log.startOffset, event.startOffset)
        return this.#excuseDeposedLeaders(log)
      }
      default:
        return
    }
  }

  /** Who is cut off from the cluster answers clients as the leader that it was, and deletes nothing that its successor deletes. */
  #excuseDeposedLeaders({ key, name, topicId, startOffset }: ReplicatedLog): void {
    const partition = this.#options.state.partitions.get(key)
    for (const node of partition?.replicas ?? []) {
      if (node === partition?.leader) continue
      const ghost = this.#options.ghostOf(node).partitions.get(name)
      if (ghost?.role !== 'leader' || ghost.topicId !== topicId || ghost.startOffset >= startOffset) continue
      this.restored.push({ key: name, fromOffset: ghost.startOffset, endOffset: startOffset })
    }
  }

  /** A crash took a suffix of a node's log. */
  onLoss(node: number, { partition, fromOffset, endOffset, atUs }: Loss): void {
    const log = this.#replicaOf(node, partition)?.log
    if (log === undefined) return
    log.shortened(node, fromOffset)
    if (!this.#isOnlyReplica(log)) return
    log.cut(fromOffset)
    this.#lost.push({ key: partition, fromOffset, endOffset, atTimeUs: atUs })
  }

  #onReplica(node: number, event: ReplicaEvent): void {
    const replica = this.#replicaOf(node, event.partition)
    if (replica === undefined) return
    for (const { invariant, judged } of this.#watched) invariant.onEvent?.(judged, replica, event)
    const { log, ghost } = replica
    if (event.type === 'LogTruncated') log.shortened(node, event.endOffset)
    if (event.type === 'ReplicaRoleChanged' && event.role === 'leader' && ghost.startOffset < log.startOffset) {
      this.restored.push({ key: event.partition, fromOffset: ghost.startOffset, endOffset: log.startOffset })
    }
    if (event.type === 'ReplicaRoleChanged' && event.role === 'leader') {
      const restart = this.#restarts.get(`${node}/${event.partition}`)
      if (restart !== undefined) log.leaderRestarts.add(restart)
    }
    const mayCover = event.type === 'HighWatermarkMoved' || event.type === 'ReplicaRoleChanged'
    if (mayCover) {
      const isMore = ghost.role === 'leader' && log.commit(ghost)
      log.compared(node, Math.min(ghost.highWatermark, log.endOffset))
      if (event.type === 'HighWatermarkMoved' && !isMore) return
    }
    if (mayCover || event.type === 'LogTruncated' || event.type === 'LogLoaded') this.#unsettled.add(log)
  }

  /**
   * Undefined for the metadata log, which has judges of its own. What a start finds belongs to the topic that the life
   * before told of.
   */
  #replicaOf(node: number, partition: string): Replica | undefined {
    const ghost = this.#options.ghostOf(node).partition(partition)
    const known = this.#replicas.get(ghost)
    if (known !== undefined || ghost.topicId === undefined) return known
    const replica = { log: this.#logOf(ghost.topicId, partition), node, ghost }
    // The node may have had a replica before, which moved away.
    replica.log.shortened(node, 0)
    this.#replicas.set(ghost, replica)
    return replica
  }

  /** As `#replicaOf`, and undefined where the node knows no such partition. */
  #knownReplica(node: number, partition: string): Replica | undefined {
    return this.#options.ghostOf(node).partitions.has(partition) ? this.#replicaOf(node, partition) : undefined
  }

  #hasRecords(partition: CommittedPartition): boolean {
    const log = this.#logs.get(keyOf(partition))
    if (log === undefined) return false
    const holders = partition.replicas.filter(
      (node) => (this.#options.ghostOf(node).partitions.get(log.name)?.endOffset ?? 0) > 0,
    )
    return log.endOffset > 0 || holders.length > 0
  }

  #hasEverything(node: number, log: ReplicatedLog | undefined): boolean {
    const ghost = log === undefined ? undefined : this.#options.ghostOf(node).partitions.get(log.name)
    return log === undefined || (ghost?.topicId === log.topicId && ghost.endOffset >= log.endOffset)
  }

  #logOf(topicId: Uuid, partition: string): ReplicatedLog {
    const index = indexOfPartition(partition)
    const key = `${topicId}/${index}`
    let log = this.#logs.get(key)
    if (log === undefined) {
      log = new ReplicatedLog(topicId, index, partition)
      this.#logs.set(key, log)
    }
    return log
  }

  /** As the committed metadata has it; a partition that is gone has none to ask for what is lost. */
  #isOnlyReplica({ key }: ReplicatedLog): boolean {
    const partition = this.#options.state.partitions.get(key)
    return partition === undefined || factorOf(partition) === 1
  }
}

function keyOf({ topicId, index }: CommittedPartition): string {
  return `${topicId}/${index}`
}
