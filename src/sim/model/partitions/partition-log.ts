/**
 * The reference log of one partition, which all its replicas must match.
 *
 * A record is committed once a leader's high watermark covers it. From then on it never changes, and it disappears only by a
 * release (`releases.ts`). The invariants check whether the leader was allowed to commit it. Source: KIP-101.
 */

import type { Uuid } from '../../../protocol/uuid.ts'
import type { Release } from '../../../workloads/checker/releases.ts'
import { type Batch, batchAt, firstBatchFrom, sameBatch } from '../../facts/batch.ts'
import type { Basis } from '../basis.ts'
import type { CommittedPartition } from '../metadata/cluster-state.ts'

/** What the log reads of a replica. */
export interface Copy {
  readonly log: object | undefined
  readonly batches: readonly Batch[]
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly recentConfigs: readonly { readonly minInsyncReplicas: number }[]
}

interface Needs<Replica> extends Pick<Basis, 'nowUs' | 'metadata'> {
  readonly nodes: readonly { readonly replicas: ReadonlyMap<string, Replica> }[]
  node(id: number): { readonly replicas: ReadonlyMap<string, Replica> }
}

export class PartitionLogState<Replica extends Copy> {
  readonly topicId: Uuid
  readonly index: number
  /** The key of the partition in the committed metadata: the topic id, a slash and the index. */
  readonly key: string
  /** The name of its directories: `orders-0`. */
  readonly name: string
  /** The highest log start offset of any replica. */
  startOffset = 0
  /** The highest high watermark of any leader. */
  endOffset = 0
  /** When the only replica was last loaded without committed records that a power loss had taken, or −1. */
  cutUs = -1
  /** Whether a cleaner has begun to compact any replica. */
  wasCompacted = false
  /** The highest offset that a cleaning of any replica may have reached. The batches from there on are as they were appended. */
  cleanedEnd = 0
  /** For each producer that a replica has expired, the end of its batches there. Followers copy what their leader then accepts. */
  readonly expiredEnds = new Map<number, number>()
  /** In the order of their times. */
  readonly releases: Release[] = []
  readonly #model: Needs<Replica>
  readonly #batches: Batch[] = []
  /** The records below `endOffset` were committed by a leader of `epoch` or of an earlier one. */
  readonly #epochEnds: { readonly epoch: number; endOffset: number }[] = []
  readonly #epochStarts: { readonly epoch: number; readonly atUs: number }[] = []

  constructor(model: Needs<Replica>, topicId: Uuid, name: string) {
    this.#model = model
    this.topicId = topicId
    this.name = name
    this.index = Number(name.slice(name.lastIndexOf('-') + 1))
    this.key = `${topicId}/${this.index}`
  }

  /** The partition in the committed metadata, or undefined if its topic was deleted. */
  get partition(): CommittedPartition | undefined {
    return this.#model.metadata.partitions.get(this.key)
  }

  /** The copies that the nodes have, whether or not the metadata still assigns them. */
  get replicas(): readonly Replica[] {
    const replicas: Replica[] = []
    for (const node of this.#model.nodes) {
      const replica = node.replicas.get(this.name)
      if (replica?.log === this) replicas.push(replica)
    }
    return replicas
  }

  /** The lowest `min.insync.replicas` that a node may be applying, limited to the replication factor. */
  get minInSync(): number {
    let least = this.replicationFactor
    for (const { recentConfigs } of this.replicas) {
      for (const { minInsyncReplicas } of recentConfigs) least = Math.min(least, minInsyncReplicas)
    }
    return least
  }

  /** Replicas that a reassignment is adding do not count yet. */
  get replicationFactor(): number {
    const { partition } = this
    return partition === undefined ? 1 : Math.max(1, partition.replicas.length - partition.adding.length)
  }

  replicaAt(node: number): Replica | undefined {
    const replica = this.#model.node(node).replicas.get(this.name)
    return replica?.log === this ? replica : undefined
  }

  isAssignedTo(node: number): boolean {
    return this.partition?.replicas.includes(node) === true
  }

  /** The committed batch that holds the offset, even if it has been released since. */
  batchAt(offset: number): Batch | undefined {
    return batchAt(this.#batches, offset)
  }

  /** The committed batches from the one that holds the offset. */
  batchesFrom(offset: number): readonly Batch[] {
    return this.#batches.slice(firstBatchFrom(this.#batches, offset))
  }

  /** The end of what the leaders of earlier epochs have committed. */
  committedBefore(epoch: number): number {
    return this.#epochEnds.findLast((end) => end.epoch < epoch)?.endOffset ?? 0
  }

  /** When a later epoch was first committed, or now if none has been. */
  epochEndedUs(epoch: number): number {
    return this.#epochStarts.find((start) => start.epoch > epoch)?.atUs ?? this.#model.nowUs
  }

  /** Whether this batch is the committed one at its offset. */
  holds({ header, bytes }: Batch): boolean {
    const committed = this.batchAt(header.baseOffset)
    return committed !== undefined && sameBatch(committed.bytes, bytes)
  }

  /** The fate of a batch that a replica holds. Compaction releases single records, so it does not count here. */
  fateOf(batch: Batch): 'pending' | 'committed' | Release {
    const { lastOffset } = batch.header
    const isGone = ({ reason, fromOffset, endOffset }: Release): boolean =>
      (reason === 'retention' || reason === 'delete-records' || reason === 'topic-deleted' || reason === 'damage') &&
      fromOffset <= lastOffset &&
      lastOffset < endOffset
    return this.releases.find(isGone) ?? (this.holds(batch) ? 'committed' : 'pending')
  }

  /** Whether a cleaning has reached the batch, and the replica has copied the log without it. */
  isCompactedAway({ header }: Batch, replica: Copy): boolean {
    const isCleaned = this.releases.some((one) => one.reason === 'compaction' && header.lastOffset < one.endOffset)
    return isCleaned && header.lastOffset < (replica.batches[0]?.header.baseOffset ?? 0)
  }

  applyEpoch(epoch: number): void {
    if (epoch !== this.#epochStarts.at(-1)?.epoch) this.#epochStarts.push({ epoch, atUs: this.#model.nowUs })
  }

  /** Commits what the leader has below its high watermark. */
  applyCommit({ batches, leaderEpoch: epoch, highWatermark }: Copy): void {
    const from = firstBatchFrom(batches, this.endOffset)
    const to = firstBatchFrom(batches, highWatermark)
    for (let at = from; at < to; at++) this.#batches.push(batches[at]!)
    this.endOffset = highWatermark
    const latest = this.#epochEnds.at(-1)
    if (latest !== undefined && latest.epoch >= epoch) latest.endOffset = highWatermark
    else this.#epochEnds.push({ epoch, endOffset: highWatermark })
  }

  /** The only replica has lost its records from `endOffset` on, so their offsets will be used again. */
  applyCut(endOffset: number): void {
    if (endOffset >= this.endOffset) return
    this.cutUs = this.#model.nowUs
    this.#batches.length = firstBatchFrom(this.#batches, endOffset)
    this.endOffset = endOffset
    for (const end of this.#epochEnds) end.endOffset = Math.min(end.endOffset, endOffset)
  }
}
