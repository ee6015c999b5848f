/**
 * The state of a partition while this broker leads it: the epoch, the ISR and each follower's progress.
 *
 * `beginEpoch` handles a newer leader epoch with the same leader, and `learn` a new state in the same epoch. `ask`
 * starts an ISR change, and `isrCommitted` or `isrChangeRefused` ends it. The log and the high watermark are in
 * `partition.ts`. Source: Kafka's `Partition`, KIP-497, KIP-841, KIP-966.
 */

import { FULL_DIRECTORY, type Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import { FollowerProgress } from './follower-progress.ts'
import { committedIsr, type Isr, maximal } from './isr.ts'

/** The part of a partition's metadata that its replicas need. */
export interface Assignment {
  /** −1 if there is no leader. */
  readonly leader: number
  readonly replicas: readonly number[]
  /** In the order of `replicas`. Default: none is on a full disk. */
  readonly directories?: readonly Uuid[]
  readonly isr: readonly number[]
  readonly leaderEpoch: number
  /** Rises with every change. A controller response may have a newer one than the image. */
  readonly partitionEpoch: number
}

export interface Term {
  readonly nodeId: number
  /** The log end offset at the start of the epoch. */
  readonly epochStart: number
  /** The log start offset at that time. */
  readonly startOffset: number
  readonly nowUs: number
}

export class LeaderRole {
  readonly kind = 'leader'
  /** The first epoch of this uninterrupted leadership. The log has not been truncated since. */
  readonly since: number
  readonly #nodeId: number
  #epoch: number
  #epochStart: number
  #deletedBelow = 0
  #isr: Isr
  readonly #followers = new Map<number, FollowerProgress>()

  constructor(assignment: Assignment, term: Term) {
    this.since = assignment.leaderEpoch
    this.#nodeId = term.nodeId
    this.#epoch = assignment.leaderEpoch
    this.#epochStart = term.epochStart
    this.#isr = committedIsr(assignment.isr)
    this.#assign(assignment)
    this.#beginFor(term)
  }

  get epoch(): number {
    return this.#epoch
  }

  /** The log end offset at the start of the epoch. */
  get epochStart(): number {
    return this.#epochStart
  }

  /** The deletion of the records below this offset may have been acknowledged, by this leader or an earlier one. */
  get deletedBelow(): number {
    return this.#deletedBelow
  }

  noteDeleted(offset: number): void {
    this.#deletedBelow = Math.max(this.#deletedBelow, offset)
  }

  get isr(): Isr {
    return this.#isr
  }

  /** The other replicas by broker id, in the order of the assignment. */
  get followers(): ReadonlyMap<number, FollowerProgress> {
    return this.#followers
  }

  /** Starts a new epoch with the same leader, for example after replicas were removed. */
  beginEpoch(assignment: Assignment, term: Term): void {
    assert(assignment.leaderEpoch > this.#epoch, 'leader epochs rise')
    assert(term.epochStart >= this.#epochStart, 'epochs begin in order')
    this.#epoch = assignment.leaderEpoch
    this.#epochStart = term.epochStart
    this.learn(assignment)
    this.#beginFor(term)
  }

  /** Adopts newer metadata, which ends any pending ISR change. */
  learn(assignment: Assignment): void {
    this.isrCommitted(assignment.isr)
    this.#assign(assignment)
  }

  /** Adopts the ISR from the controller's response. */
  isrCommitted(isr: readonly number[]): void {
    this.#isr = committedIsr(isr)
  }

  /** Records a pending ISR change. */
  ask(isr: Isr): void {
    assert(this.#isr.state === 'committed' && isr.state !== 'committed', 'an ISR change starts from the committed ISR')
    this.#isr = isr
  }

  /** The controller rejected the change and left the ISR as it was. */
  isrChangeRefused(): void {
    this.#isr = committedIsr(this.#isr.committed)
  }

  /**
   * The lowest log end among this leader (`ownEnd`), the maximal ISR, and the followers that `mayJoin` accepts.
   * Counting those keeps the high watermark from outrunning a follower that is about to join.
   */
  replicatedEnd(ownEnd: number, mayJoin: (follower: number, progress: FollowerProgress) => boolean): number {
    let end = ownEnd
    const required = maximal(this.#isr)
    for (const [id, progress] of this.#followers) {
      if (progress.endOffset < end && (required.includes(id) || mayJoin(id, progress))) end = progress.endOffset
    }
    return end
  }

  /** The lowest log start offset among this leader (`ownStart`) and the followers that `counts` accepts. */
  lowestStart(ownStart: number, counts: (follower: number) => boolean): number {
    let lowest = ownStart
    for (const [id, { logStartOffset }] of this.#followers) if (counts(id)) lowest = Math.min(lowest, logStartOffset)
    return lowest
  }

  /** The most advanced in-sync follower that `counts` accepts and whose log range includes the offset. */
  furthestInSync(offset: number, counts: (follower: number) => boolean): number | undefined {
    let best: { readonly id: number; readonly endOffset: number } | undefined
    for (const [id, { endOffset, logStartOffset }] of this.#followers) {
      if (endOffset < offset || logStartOffset > offset || !this.#isr.committed.includes(id) || !counts(id)) continue
      if (best === undefined || endOffset > best.endOffset) best = { id, endOffset }
    }
    return best?.id
  }

  /** Asserts what must hold between the fields, for a log that ends at `endOffset`. */
  check(endOffset: number): void {
    const { state, committed, asked } = this.#isr
    const isReplica = (id: number): boolean => id === this.#nodeId || this.#followers.has(id)
    assert(this.since <= this.#epoch && this.#epochStart <= endOffset, 'the epoch of a leader starts within its log')
    assert(committed.includes(this.#nodeId) && asked.includes(this.#nodeId), 'a leader is in its ISR')
    assert(committed.every(isReplica) && asked.every(isReplica), 'the ISR consists of replicas')
    const growth = Math.sign(asked.length - committed.length)
    assert(growth === { shrinking: -1, committed: 0, growing: 1 }[state], 'a pending ISR change changes the ISR')
    assert(!this.#followers.has(this.#nodeId), 'a leader is not its own follower')
    for (const progress of this.#followers.values()) progress.check(endOffset)
  }

  #assign({ replicas, directories }: Assignment): void {
    for (const id of [...this.#followers.keys()]) if (!replicas.includes(id)) this.#followers.delete(id)
    for (const id of replicas) {
      if (id !== this.#nodeId && !this.#followers.has(id)) this.#followers.set(id, new FollowerProgress())
    }
    for (const [id, progress] of this.#followers)
      progress.isOnFullDisk = directories?.[replicas.indexOf(id)] === FULL_DIRECTORY
  }

  #beginFor({ epochStart, startOffset, nowUs }: Term): void {
    this.noteDeleted(startOffset)
    for (const [id, progress] of this.#followers) {
      progress.beginEpoch(this.#isr.committed.includes(id), epochStart, nowUs)
    }
  }
}
