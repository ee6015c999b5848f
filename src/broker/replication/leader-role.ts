/**
 * What a broker keeps of a partition while it leads it: since when, the in-sync replicas, and how far each follower is.
 *
 * Transitions: `beginEpoch`, when the image names this broker again, in a newer epoch; `learn`, when it has another state in
 * the same epoch; `ask`, when a change of the ISR is asked for, and `isrCommitted` or `isrChangeRefused` with the answer. Not here: the log,
 * the high watermark, who is told (`partition.ts`). Source: Kafka's `Partition`, KIP-497, KIP-841, KIP-966.
 */

import { assert } from '../../world/assert.ts'
import { FollowerProgress } from './follower-progress.ts'
import { committedIsr, type Isr, maximal } from './isr.ts'

/** What the image has of a partition, as far as its replicas need it. */
export interface Assignment {
  /** −1: none. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly leaderEpoch: number
  /** Of every change; that of an answer of the controller may be ahead of the image's. */
  readonly partitionEpoch: number
}

export interface Term {
  readonly nodeId: number
  /** Where the log ends as the epoch begins. */
  readonly epochStart: number
  readonly nowUs: number
}

export class LeaderRole {
  readonly kind = 'leader'
  /** The epoch in which this broker began to lead without interruption: nothing was truncated since. */
  readonly since: number
  readonly #nodeId: number
  #epoch: number
  #epochStart: number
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

  /** Where the log ended when the epoch began. */
  get epochStart(): number {
    return this.#epochStart
  }

  get isr(): Isr {
    return this.#isr
  }

  /** The other replicas by broker id, in the order of the assignment. */
  get followers(): ReadonlyMap<number, FollowerProgress> {
    return this.#followers
  }

  /** The same leader begins another epoch, as when replicas were removed. */
  beginEpoch(assignment: Assignment, term: Term): void {
    assert(assignment.leaderEpoch > this.#epoch, 'leader epochs rise')
    assert(term.epochStart >= this.#epochStart, 'epochs begin in their order')
    this.#epoch = assignment.leaderEpoch
    this.#epochStart = term.epochStart
    this.learn(assignment)
    this.#beginFor(term)
  }

  /** The image has another state: a change that was under way is over, whatever was asked. */
  learn(assignment: Assignment): void {
    this.isrCommitted(assignment.isr)
    this.#assign(assignment)
  }

  /** The controller has answered what the ISR is now. */
  isrCommitted(isr: readonly number[]): void {
    this.#isr = committedIsr(isr)
  }

  /** A change of the ISR is asked for. */
  ask(isr: Isr): void {
    assert(this.#isr.state === 'committed' && isr.state !== 'committed', 'a change begins from what is committed')
    this.#isr = isr
  }

  /** The controller has refused it, and said that nothing has changed. */
  isrChangeRefused(): void {
    this.#isr = committedIsr(this.#isr.committed)
  }

  /**
   * The end up to which everybody has the log who must: this leader, up to `ownEnd`, all who may be in the ISR, and
   * followers that `mayJoin` says are about to join it, lest the high watermark run away from them.
   */
  replicatedEnd(ownEnd: number, mayJoin: (follower: number, progress: FollowerProgress) => boolean): number {
    let end = ownEnd
    const required = maximal(this.#isr)
    for (const [id, progress] of this.#followers) {
      if (progress.endOffset < end && (required.includes(id) || mayJoin(id, progress))) end = progress.endOffset
    }
    return end
  }

  /** Where the log of every follower that counts has begun, and this leader's at `ownStart`. */
  lowestStart(ownStart: number, counts: (follower: number) => boolean): number {
    let lowest = ownStart
    for (const [id, { logStartOffset }] of this.#followers) if (counts(id)) lowest = Math.min(lowest, logStartOffset)
    return lowest
  }

  /** The follower in sync that counts and is furthest, of those that have the record at an offset, or end there. */
  furthestInSync(offset: number, counts: (follower: number) => boolean): number | undefined {
    let best: { readonly id: number; readonly endOffset: number } | undefined
    for (const [id, { endOffset, logStartOffset }] of this.#followers) {
      if (endOffset < offset || logStartOffset > offset || !this.#isr.committed.includes(id) || !counts(id)) continue
      if (best === undefined || endOffset > best.endOffset) best = { id, endOffset }
    }
    return best?.id
  }

  #assign({ replicas }: Assignment): void {
    for (const id of [...this.#followers.keys()]) if (!replicas.includes(id)) this.#followers.delete(id)
    for (const id of replicas) {
      if (id !== this.#nodeId && !this.#followers.has(id)) this.#followers.set(id, new FollowerProgress())
    }
  }

  #beginFor({ epochStart, nowUs }: Term): void {
    for (const [id, progress] of this.#followers) {
      progress.beginEpoch(this.#isr.committed.includes(id), epochStart, nowUs)
    }
  }
}
