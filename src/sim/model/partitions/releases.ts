/**
 * Records every release in the log of its partition: the one place that decides what a partition may give up. The reasons are
 * defined in `workloads/checker/releases.ts`.
 */

import { areSameBytes } from '../../../protocol/bytes.ts'
import { ACKS, OFFSETS_TOPIC } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, type BatchHeader } from '../../../protocol/record-batch.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { decodeContent } from '../../../workloads/actor/record-content.ts'
import { type Release, releasedBy, type Swap } from '../../../workloads/checker/releases.ts'
import type { Value } from '../../../workloads/history/operation.ts'
import { type Batch, recordsIn } from '../../facts/batch.ts'
import { NEVER } from '../../loop/event-loop.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { AtReplica, FactOf } from '../facts.ts'
import { commitsIn, groupsChangedIn } from '../groups/stored-group.ts'
import type { PartitionLog, Replica } from '../nodes/node.ts'
import { compactableIn } from './compactable.ts'
import type { DeletionReasons } from './deletion-reason.ts'
import { missedDeletions } from './missed-deletions.ts'
import type { PartitionLogState } from './partition-log.ts'

type Needs = Pick<Cluster, 'nowUs' | 'metadata' | 'node' | 'logs'> & { readonly deletionReasons: DeletionReasons }

export class Releases {
  readonly #model: Needs
  readonly #bus: FactBus
  /** Batches of replicated partitions that were acknowledged with acks=1 and are not committed yet. */
  readonly #acknowledged = new Map<PartitionLog, Batch[]>()
  /** For each log with a replica out of sync, the end of the committed metadata when that began. */
  readonly #outOfSyncSince = new Map<PartitionLog, number>()
  /** When the deletion of each topic was committed. */
  readonly #deletedUs = new Map<Uuid, number>()
  /** The swaps in the release of each replica's latest cleaning. */
  readonly #swaps = new WeakMap<Replica, Swap[]>()

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    this.#bus = bus
  }

  /** Adds what must see a replica before it changes. */
  addBeforeReplicas(): void {
    this.#bus.addPart({
      BatchAppended: (fact) => this.#noteAfterExpiry(fact),
      LogStartMoved: (fact) => this.#delete(fact),
      LogLoaded: ({ replica, endOffset }) => this.#lose(replica, endOffset),
      LogMissing: ({ replica }) => this.#lose(replica, 0),
    })
  }

  addAfterReplicas(): void {
    const served = ({ replica: { log } }: AtReplica) => log && this.#noteServed(log)
    this.#bus.addPart({
      LogStartMoved: served,
      ReplicaRoleChanged: (fact) => {
        served(fact)
        // A broker with stale metadata may open the first replica of a topic that is deleted already.
        if (fact.replica.log !== undefined) this.#releaseIfDeleted(fact.replica.log)
      },
      BrokerStarting: ({ node }) => {
        for (const replica of this.#model.node(node).replicas.values()) served({ node, replica })
      },
      CleaningBegun: (fact) => this.#compact(fact),
      SegmentsRetiring: ({ node, partition, baseOffset, endOffset }) => {
        const replica = this.#model.node(node).replicas.get(partition)
        if (replica?.role === 'leader')
          this.#swaps.get(replica)?.push({ baseOffset, endOffset, atUs: this.#model.nowUs })
      },
      ProducerExpired: ({ replica: { log, producers }, producerId }) => {
        const endOffset = (producers.get(producerId)?.last.lastOffset ?? -1) + 1
        log?.expiredEnds.set(producerId, Math.max(log.expiredEnds.get(producerId) ?? 0, endOffset))
      },
      BatchAppended: (fact) => (fact.replica.role === 'leader' ? this.#noteStoredAgain(fact) : this.#noteMissed(fact)),
      Produced: (fact) => this.#noteAcknowledged(fact),
      Fetched: (fact) => this.#noteRewind(fact),
      PartitionSettled: ({ log, partition: { replicas, isr } }) => {
        if (replicas.every((id) => isr.includes(id))) this.#outOfSyncSince.delete(log)
        else if (!this.#outOfSyncSince.has(log)) this.#outOfSyncSince.set(log, this.#model.metadata.endOffset)
      },
      MetadataBatchCommitted: ({ records }) => {
        for (const record of records) {
          if (record.type !== 'RemoveTopicRecord') continue
          this.#deletedUs.set(record.topicId, this.#model.nowUs)
          for (const log of this.#model.logs.values()) this.#releaseIfDeleted(log)
        }
      },
      FileCorrupted: ({ node }) => {
        const { damage, replicas } = this.#model.node(node)
        for (const { name, log } of replicas.values()) {
          if (damage.affects(name)) log?.releases.push({ reason: 'damage', ...this.#range(log, 0, log.endOffset) })
        }
      },
    })
  }

  /** All releases so far, in the order of their times. */
  all(): readonly Release[] {
    const releases = [...this.#model.logs.values()].flatMap((log) => [...log.releases, ...this.#failovers(log)])
    return releases.sort((one, other) => one.atTimeUs - other.atTimeUs)
  }

  /**
   * Whether a cleaning that begins now may remove tombstones and markers. It may not if the node's image shows a replica out
   * of sync. Source: `docs/internals/decisions/0022-tombstones-wait-for-replicas.md`.
   */
  mayRemoveDeletions({ log, node }: Replica): boolean {
    if (log?.partition === undefined) return true
    const { replicas, isr } = log.partition
    return replicas.every((id) => isr.includes(id)) || node.imageEnd < (this.#outOfSyncSince.get(log) ?? Infinity)
  }

  #range({ name: key, topicId }: PartitionLog, fromOffset: number, endOffset: number, atTimeUs = this.#model.nowUs) {
    return { key, topicId, fromOffset, endOffset, atTimeUs }
  }

  #releaseIfDeleted(log: PartitionLog): void {
    const deletedUs = this.#deletedUs.get(log.topicId)
    if (deletedUs === undefined || releasedBy(log.releases, 'topic-deleted').length > 0) return
    log.releases.push({ reason: 'topic-deleted', ...this.#range(log, 0, Infinity, deletedUs) })
  }

  #delete({ replica, startOffset }: FactOf<'LogStartMoved'>): void {
    const log = replica.log as PartitionLogState<Replica> | undefined
    if (log === undefined || startOffset <= log.startOffset) return
    const reason = this.#model.deletionReasons.of(replica, startOffset)
    const range = this.#range(log, log.startOffset, startOffset)
    if (reason !== undefined) log.releases.push({ reason, ...range, servedDuring: [], storedAgain: [] })
    log.startOffset = startOffset
  }

  /** Opens or closes the periods in which a leader, even a deposed one, serves records that another replica has deleted. */
  #noteServed(log: PartitionLog): void {
    const starts = log.replicas.filter(({ role }) => role === 'leader').map(({ startOffset }) => startOffset)
    const fromOffset = Math.min(...starts)
    const { nowUs } = this.#model
    for (const { endOffset, servedDuring } of releasedBy(log.releases, 'retention', 'delete-records')) {
      const open = servedDuring.at(-1)?.untilUs === NEVER ? servedDuring.at(-1) : undefined
      if (open?.fromOffset === fromOffset) continue
      if (open !== undefined) open.untilUs = nowUs
      if (fromOffset < endOffset) servedDuring.push({ fromOffset, fromUs: nowUs, untilUs: NEVER })
    }
  }

  /** A replicated partition loses nothing, because the loss budget leaves a complete replica. */
  #lose(replica: Replica, endOffset: number): void {
    const { log, node, endOffset: before } = replica
    if (log === undefined || endOffset >= before || log.replicationFactor > 1 || isSpare(replica)) return
    const lost = replica.batchesFrom(endOffset)
    const ofGroups = log.name.startsWith(`${OFFSETS_TOPIC}-`)
      ? { commits: lost.flatMap(commitsIn), groups: [...new Set(lost.flatMap(groupsChangedIn))] }
      : {}
    const range = this.#range(log, endOffset, before, node.lastLossUs)
    log.releases.push({ reason: 'power-loss', ...range, ...ofGroups, rewinds: [] })
    this.#bus.emit({ type: 'CommittedBatchesLost', log, batches: log.batchesFrom(endOffset) })
    ;(log as PartitionLogState<Replica>).applyCut(endOffset)
  }

  #noteRewind({ replica, errorCode: code, divergingOffset }: FactOf<'Fetched'>): void {
    const offset = code === errorCode.OFFSET_OUT_OF_RANGE ? 0 : divergingOffset
    if (offset === undefined) return
    for (const { rewinds } of releasedBy(replica.log?.releases ?? [], 'power-loss'))
      rewinds?.push({ offset, atUs: this.#model.nowUs })
  }

  #compact({ replica, endOffset }: FactOf<'CleaningBegun'>): void {
    const log = replica.log as PartitionLogState<Replica> | undefined
    if (log === undefined) return
    log.wasCompacted = true
    log.cleanedEnd = Math.max(log.cleanedEnd, endOffset)
    const includesDeletions = this.mayRemoveDeletions(replica)
    const swaps: Swap[] = []
    this.#swaps.set(replica, swaps)
    const mayRemove = compactableIn(replica.batchesFrom(0), endOffset, includesDeletions)
    const range = this.#range(log, 0, endOffset)
    log.releases.push({ reason: 'compaction', ...range, includesDeletions, mayRemove, missed: [], swaps })
  }

  #noteMissed({ node, replica }: AtReplica): void {
    const { log } = replica
    if (log === undefined) return
    for (const missed of missedDeletions(log, replica)) {
      const { offset, keptOffset } = missed
      const keptValue = valuesOf(replica.batchAt(keptOffset)!).get(keptOffset)
      const cleanings = releasedBy(log.releases, 'compaction')
      cleanings.find((one) => one.includesDeletions && offset < one.endOffset)?.missed.push({ offset, keptValue })
      this.#bus.emit({ type: 'DeletionMissed', node, replica, ...missed })
    }
  }

  /** Only the leader that appends the retry counts, and only if it restarted its log above the first copy. */
  #noteStoredAgain({ replica: { log, restartOffset }, batch }: FactOf<'BatchAppended'>): void {
    const { producerId, baseSequence, baseOffset: secondOffset, recordCount } = batch.header
    if (log === undefined || restartOffset === 0 || producerId < 0 || baseSequence < 0) return
    const isFirstCopy = ({ header, bytes }: Batch): boolean =>
      header.lastOffset < restartOffset &&
      header.producerId === producerId &&
      areSameBytes(bytes.subarray(BATCH_HEADER_BYTES), batch.bytes.subarray(BATCH_HEADER_BYTES))
    const first = log.batchesFrom(0).find(isFirstCopy)
    const fate = first && log.fateOf(first)
    if (typeof fate !== 'object' || !('storedAgain' in fate)) return
    fate.storedAgain.push({ firstOffset: first!.header.baseOffset, secondOffset, recordCount })
  }

  /** A leader that has expired a producer accepts its next batch out of order, and stores the retries of earlier ones again. */
  #noteAfterExpiry({ replica, batch }: FactOf<'BatchAppended'>): void {
    const { producerId, baseSequence, baseOffset: secondOffset, lastOffset, recordCount } = batch.header
    const { log, role } = replica
    const { headers = [], expiredEnd = 0 } = replica.producers.get(producerId) ?? {}
    if (log === undefined || role !== 'leader' || expiredEnd === 0 || baseSequence < 0) return
    const [value] = valuesOf(batch).values()
    const isFirstCopy = ({ baseOffset }: BatchHeader) =>
      baseOffset < expiredEnd && valuesOf(replica.batchAt(baseOffset)!).get(baseOffset) === value
    const storedAgain = headers
      .filter(isFirstCopy)
      .map(({ baseOffset: firstOffset }) => ({ firstOffset, secondOffset, recordCount }))
    if (storedAgain.length === 0 && (headers.at(-1)?.lastOffset ?? Infinity) >= expiredEnd) return
    log.releases.push({ reason: 'producer-expired', ...this.#range(log, secondOffset, lastOffset + 1), storedAgain })
  }

  #noteAcknowledged({ replica, acks, errorCode: code, baseOffset }: FactOf<'Produced'>): void {
    const { log, node } = replica
    if (acks !== ACKS.leader || code !== errorCode.NONE || log?.partition === undefined) return
    // The only replica has no successor. A leader that a reassignment has removed has one, even if only one replica is left.
    if (log.partition.replicas.every((id) => id === node.id)) return
    const batch = replica.batchAt(baseOffset)
    const pending = (this.#acknowledged.get(log) ?? []).filter((one) => !log.holds(one))
    if (batch !== undefined) this.#acknowledged.set(log, [...pending, batch])
  }

  /** A deposed leader may acknowledge after its successor was elected, so this is decided when the list is read. */
  #failovers(log: PartitionLog): readonly Release[] {
    const epoch = log.partition?.leaderEpoch ?? Infinity
    const lost = (this.#acknowledged.get(log) ?? []).filter((one) => one.header.leaderEpoch < epoch && !log.holds(one))
    return lost.map((batch) => {
      const { baseOffset, lastOffset, leaderEpoch } = batch.header
      const range = this.#range(log, baseOffset, lastOffset + 1, log.epochEndedUs(leaderEpoch))
      return { reason: 'failover', ...range, values: [...valuesOf(batch).values()] }
    })
  }
}

/** The values by which a history knows the records of a batch, by offset. */
export function valuesOf({ header: { timestampType }, bytes }: Batch): ReadonlyMap<number, Value> {
  return new Map(
    recordsIn(bytes).map(({ offset, key, value, headers, timestamp }) => [
      offset,
      decodeContent({ key, value, headers, timestampMs: timestamp, timestampType }),
    ]),
  )
}

/** Whether a reassignment has given a single replica company, and the partition does not depend on this one. */
function isSpare({ log, node, endOffset }: Replica): boolean {
  const { leader = -1, adding = [] } = log!.partition ?? {}
  return (leader >= 0 && leader !== node.id) || (adding.includes(node.id) && endOffset < log!.endOffset)
}
