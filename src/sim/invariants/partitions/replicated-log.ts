/**
 * The one log that all replicas of a partition keep: what of it is committed.
 *
 * Committed is what the high watermark of a leader has covered: every in-sync replica vouched for it, so that it may be
 * acknowledged to producers that want all of them, and shown to consumers. From then on it neither changes nor vanishes.
 * One thing takes it back: the loss of unflushed records by a partition's only replica (`cut`).
 *
 * Not here: whether it was rightly committed, and whether every replica has it. Source: KIP-101; design of durability.
 */

import type { Uuid } from '../../../protocol/uuid.ts'
import { firstBatchFrom, type GhostBatch, type GhostPartition } from '../ghost.ts'

/** The records in `[…, endOffset)` were committed by a leader of this epoch, or of an earlier one. */
interface EpochEnd {
  readonly epoch: number
  endOffset: number
}

export class ReplicatedLog {
  readonly topicId: Uuid
  /** Topic id and index, by which the committed metadata has it too: `id/0`. */
  readonly key: string
  /** As directories and people call it: `orders-0`. */
  readonly name: string
  readonly #batches: GhostBatch[] = []
  #endOffset = 0
  #cuts = 0
  /** The highest offset at which the log of a replica ever began. */
  startOffset = 0
  /** Whether a replica missed a tombstone or a marker where the promise allows that. */
  hasMissedDeletion = false
  /** The offsets at which replicas restarted their logs before they became the leader. They know no producer's batches below. */
  readonly leaderRestarts = new Set<number>()
  /** By the epoch in which they were committed, ascending. */
  readonly #epochEnds: EpochEnd[] = []
  /** Up to where the log of each node was compared with what is committed. */
  readonly #comparedTo = new Map<number, number>()

  constructor(topicId: Uuid, index: number, name: string) {
    this.topicId = topicId
    this.key = `${topicId}/${index}`
    this.name = name
  }

  /** Everything below is committed: the highest high watermark that a leader ever had. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** The nodes that have a replica, or had one. */
  get nodes(): Iterable<number> {
    return this.#comparedTo.keys()
  }

  /** How often something was taken back: whoever has read on must begin anew. */
  get cuts(): number {
    return this.#cuts
  }

  /** The committed batches from the one that holds the offset on. */
  batchesFrom(offset: number): readonly GhostBatch[] {
    return this.#batches.slice(firstBatchFrom(this.#batches, offset))
  }

  /** The committed batch that holds an offset. */
  batchAt(offset: number): GhostBatch | undefined {
    const found = this.#batches[firstBatchFrom(this.#batches, offset)]
    return found !== undefined && found.header.baseOffset <= offset ? found : undefined
  }

  /** Up to where records had been committed when a leader epoch began. */
  committedBefore(epoch: number): number {
    return this.#epochEnds.findLast((end) => end.epoch < epoch)?.endOffset ?? 0
  }

  /** Up to where a node's log is known to be compared. */
  comparedTo(node: number): number {
    return this.#comparedTo.get(node) ?? 0
  }

  /** The log of a node has these batches up to `endOffset`, as far as they are committed. */
  compared(node: number, endOffset: number): void {
    this.#comparedTo.set(node, Math.max(this.comparedTo(node), endOffset))
  }

  /** A node's log ends here now: what comes behind is compared anew. */
  shortened(node: number, endOffset: number): void {
    this.#comparedTo.set(node, Math.min(this.comparedTo(node), endOffset))
  }

  /** The high watermark of a leader covers what its log has below: true where that is more than was committed. */
  commit({ batches, leaderEpoch: epoch, highWatermark }: GhostPartition): boolean {
    if (highWatermark <= this.#endOffset) return false
    const [from, to] = [firstBatchFrom(batches, this.#endOffset), firstBatchFrom(batches, highWatermark)]
    for (let at = from; at < to; at++) this.#batches.push(batches[at]!)
    this.#endOffset = highWatermark
    const latest = this.#epochEnds.at(-1)
    if (latest !== undefined && latest.epoch >= epoch) latest.endOffset = highWatermark
    else this.#epochEnds.push({ epoch, endOffset: highWatermark })
    return true
  }

  /** The only replica lost what lies from `endOffset` on, as it may: that was never committed, as far as anybody knows. */
  cut(endOffset: number): void {
    if (endOffset >= this.#endOffset) return
    this.#cuts += 1
    this.#batches.splice(firstBatchFrom(this.#batches, endOffset))
    this.#endOffset = endOffset
    for (const end of this.#epochEnds) end.endOffset = Math.min(end.endOffset, endOffset)
    for (const node of this.#comparedTo.keys()) this.shortened(node, endOffset)
  }
}
