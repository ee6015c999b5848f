/**
 * Decides when the leader of a partition proposes another ISR, and applies the controller's response (KIP-497, KIP-841).
 *
 * A follower is proposed when it has caught up and its broker is eligible. It is proposed for removal when it has lagged for
 * `replica.lag.time.max.ms`, or for a second if its disk is full. One proposal is pending at a time. `isr-changes.ts` sends the requests.
 *
 * A proposed follower counts towards the high watermark for as long as the controller could add it. That outlasts a refusal if
 * the request was retried, because an earlier copy may still be in the network. Such a copy is void once the partition epoch has
 * moved. samsa's controller moves it with the refusal. Apache's does not, so the leader proposes the committed ISR in another
 * order, which Apache's controller records as a change. See `docs/internals/decisions/0024-refused-isr-changes.md`.
 */

import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { FollowerProgress } from './follower-progress.ts'
import { growing, type Isr, shrinking } from './isr.ts'
import type { IsrAnswer, IsrChange } from './isr-changes.ts'
import type { LeaderRole } from './leader-role.ts'
import type { ReplicaOptions } from './replica-state.ts'

/** The partition whose ISR is maintained. */
export interface IsrOwner {
  readonly partition: {
    readonly topicId: Uuid
    readonly index: number
    readonly log: PartitionLog
    readonly highWatermark: number
  }
  readonly partitionEpoch: () => number
  /** Whether the broker still leads the partition in this role. */
  readonly leadsIn: (role: LeaderRole) => boolean
  /** Called when a proposal has ended and the role has the ISR of this partition epoch. */
  readonly isrSettled: (partitionEpoch: number) => void
}

export class IsrProposals {
  readonly #around: ReplicaOptions
  readonly #owner: IsrOwner

  constructor(around: ReplicaOptions, owner: IsrOwner) {
    this.#around = around
    this.#owner = owner
  }

  /** Proposes to add a follower that has just fetched, if it may join. */
  grow(role: LeaderRole, follower: number, progress: FollowerProgress): void {
    if (role.isr.state !== 'committed' || role.isr.committed.includes(follower)) return
    if (!this.isEligible(follower, progress)) return
    const { highWatermark, log } = this.#owner.partition
    const { mayJoinIsr, isComparable, hasAppliedDeletions } = this.#around.rules
    const { logStartOffset: startOffset, endOffset } = progress
    if (!mayJoinIsr(endOffset, highWatermark, role.epochStart)) return
    // It could not fetch the rest, and would have to leave again.
    if (progress.isOnFullDisk && endOffset < log.endOffset) return
    if (!isComparable({ startOffset, endOffset }, log.startOffset)) return
    if (!hasAppliedDeletions(startOffset, role.deletedBelow)) return
    this.#propose(role, growing(role.isr, follower))
  }

  /** Proposes to remove the followers that have lagged for too long. */
  shrink(role: LeaderRole): void {
    if (role.isr.state !== 'committed') return
    const { nodeId, clock, lagMaxUs, rules } = this.#around
    const { endOffset } = this.#owner.partition.log
    const nowUs = clock.monotonicUs()
    const stays = (follower: FollowerProgress | undefined): boolean =>
      follower !== undefined &&
      (rules.staysInSync?.(follower, endOffset, nowUs, lagMaxUs()) ?? follower.isCaughtUp(endOffset, nowUs, lagMaxUs()))
    const lagging = role.isr.committed.filter((id) => id !== nodeId && !stays(role.followers.get(id)))
    if (lagging.length > 0 && role.isr.committed.includes(nodeId)) this.#propose(role, shrinking(role.isr, lagging))
  }

  /** Whether a follower's broker may be in an ISR: it is active, and its fetches come from its registered incarnation. */
  isEligible(follower: number, { brokerEpoch }: FollowerProgress): boolean {
    const registered = this.#around.broker(follower)
    if (registered === undefined || registered.fenced || registered.inControlledShutdown) return false
    if (brokerEpoch === undefined) return false
    return brokerEpoch === -1 || this.#around.rules.isBrokerEpochCurrent(brokerEpoch, registered.brokerEpoch)
  }

  #propose(role: LeaderRole, isr: Isr): void {
    role.ask(isr)
    const { nodeId, brokerEpoch, askForIsr, observer } = this.#around
    const { topicId, index, log } = this.#owner.partition
    const change: IsrChange = {
      topicId,
      index,
      leaderEpoch: role.epoch,
      partitionEpoch: this.#owner.partitionEpoch(),
      isr: isr.asked.map((id) => ({
        brokerId: id,
        brokerEpoch: id === nodeId ? brokerEpoch() : (role.followers.get(id)?.brokerEpoch ?? -1),
      })),
    }
    if (observer.watching) observer.tell({ type: 'IsrChangeAsked', partition: log.directory, ...change })
    observer.enter('isr-change-pending', { partition: log.directory })
    askForIsr(change, (answer) => this.#onResponse(role, change, answer))
  }

  #onResponse(role: LeaderRole, change: IsrChange, answer: IsrAnswer): void {
    if (!this.#isPending(role, change)) return
    if (answer.kind === 'unknown' || (answer.kind === 'refused' && answer.wasRetried)) {
      this.#around.observer.enter('isr-change-in-doubt', { partition: this.#owner.partition.log.directory })
    }
    if (answer.kind !== 'refused') return this.#adopt(role, answer)
    const proposal = role.isr
    const isFinal = proposal.state !== 'growing' || this.#around.rules.isRefusalFinal(answer.wasRetried)
    if (isFinal) this.#withdraw(role, change)
    else this.#voidEarlierCopies(role, change)
    assert(answer.wasRetried || role.isr !== proposal, 'the refusal of its only copy ends a proposal')
  }

  /** If the outcome is unknown, every replica that may be in the ISR counts until the metadata arrives. */
  #adopt(role: LeaderRole, answer: Exclude<IsrAnswer, { kind: 'refused' }>): void {
    if (answer.kind === 'unknown' || answer.leaderEpoch !== role.epoch) return
    if (answer.partitionEpoch < this.#owner.partitionEpoch()) return
    role.isrCommitted(answer.isr)
    this.#owner.isrSettled(answer.partitionEpoch)
  }

  #withdraw(role: LeaderRole, change: IsrChange): void {
    role.isrChangeRefused()
    this.#owner.isrSettled(change.partitionEpoch)
  }

  /** Asks the controller to bump the partition epoch. The role keeps the larger ISR meanwhile. */
  #voidEarlierCopies(role: LeaderRole, change: IsrChange): void {
    const { askForIsr, clock, lagMaxUs } = this.#around
    const isr = change.isr.filter(({ brokerId }) => role.isr.committed.includes(brokerId)).reverse()
    askForIsr({ ...change, isr }, (answer) => {
      if (!this.#isPending(role, change) || answer.kind === 'unknown') return
      if (answer.kind === 'committed' && answer.partitionEpoch > change.partitionEpoch) return this.#adopt(role, answer)
      // An ISR of one cannot be reordered, so the leader waits for the follower as long as it would for an in-sync one.
      clock.setTimer(lagMaxUs(), () => {
        if (this.#isPending(role, change)) this.#withdraw(role, change)
        this.#around.stepEnded()
      })
    })
  }

  /** A proposal ends when newer metadata arrives, whatever the controller responds. */
  #isPending(role: LeaderRole, { partitionEpoch }: IsrChange): boolean {
    return this.#owner.leadsIn(role) && this.#owner.partitionEpoch() === partitionEpoch
  }
}
