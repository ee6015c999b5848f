/**
 * A partition under a controller that decides by `changeTowards`, and what is true of its replicas, which the controller cannot
 * see: how much of what was committed each of them has.
 *
 * Brokers lose power, are fenced, register again, come back; leaders drop followers and take them in again; replicas are moved.
 * Records are committed when everybody in the ISR has them and there are enough. A broker that loses power loses all that it
 * had, and nobody knows before it registers again.
 */

import {
  changeTowards,
  type Election,
  type PartitionGoal,
} from '../../src/broker/controller/partitions/partition-change.ts'
import { type ControllerRules, controllerRules } from '../../src/broker/controller/rules.ts'
import {
  changedPartition,
  type PartitionImage,
  partitionOf,
  withoutElr,
} from '../../src/broker/metadata/partition-image.ts'
import type { MetadataRecord } from '../../src/protocol/metadata-records/table.ts'
import { directoryOf, partitionRecord, topicIdOf } from '../support/broker/metadata-records.ts'

/** Few, so that they meet. */
export const BROKERS = [1, 2, 3, 4]

export interface Setup {
  readonly replicas: readonly number[]
  readonly minInSync: number
  readonly tracksEligible: boolean
  readonly mayBeUnclean: boolean
}

export type Step =
  /** Records are committed, where they can be. */
  | { readonly kind: 'produce' }
  /** The broker is gone, as far as the controller knows; its log stays. */
  | { readonly kind: 'fence'; readonly broker: number }
  /** What was in the broker's log is gone, and nobody knows. */
  | { readonly kind: 'lose-power'; readonly broker: number }
  /** The broker's process is a new one, which says whether the last one stopped cleanly; then it serves. */
  | { readonly kind: 'register' | 'serve'; readonly broker: number }
  /** A follower is dropped from the ISR by the leader, or has caught up and is taken in. */
  | { readonly kind: 'drop' | 'take-in'; readonly broker: number }
  | { readonly kind: 'move'; readonly replicas: readonly number[] }
  | { readonly kind: 'elect'; readonly election: Election }
  /** So many must be in sync from now on: who was eligible is forgotten, but where nobody leads. */
  | { readonly kind: 'require'; readonly minInSync: number }

export class PartitionModel {
  partition: PartitionImage
  readonly #setup: Setup
  #minInSync: number
  readonly #rules: ControllerRules
  /** Brokers that the controller takes for alive. */
  readonly #serving = new Set(BROKERS)
  /** Brokers whose process ended by a loss of power, until they register. */
  readonly #unsafe = new Set<number>()
  /** How many of the committed records a broker has, from the first on. */
  readonly #has = new Map<number, number>()
  #committed = 0

  constructor(setup: Setup, rules: ControllerRules = controllerRules) {
    this.#setup = setup
    this.#minInSync = setup.minInSync
    this.#rules = rules
    const record = partitionRecord(topicIdOf(1), 0, setup.replicas)
    this.partition = partitionOf(record as Extract<MetadataRecord, { type: 'PartitionRecord' }>)
  }

  get minInSync(): number {
    return this.#minInSync
  }

  /** Whether somebody could lead without a loss: the leader that there should be then. */
  get candidates(): readonly number[] {
    const { isr, eligibleLeaderReplicas } = this.partition
    return (isr.length > 0 ? isr : eligibleLeaderReplicas).filter((id) => this.#serving.has(id))
  }

  /** What is wrong with the leader's log; undefined if it has everything that was ever acknowledged. */
  get loss(): string | undefined {
    const { leader } = this.partition
    if (leader < 0 || this.#unsafe.has(leader)) return undefined
    const has = this.#has.get(leader) ?? 0
    return has < this.#committed ? `broker ${leader} leads with ${has} of ${this.#committed} records` : undefined
  }

  /** The change that the step brought about; undefined if there was none. */
  take(step: Step): { readonly before: PartitionImage; readonly after: PartitionImage } | undefined {
    const { isr, leader, replicas } = this.partition
    const without = (id: number): readonly number[] => isr.filter((each) => each !== id)
    switch (step.kind) {
      case 'produce':
        return void this.#produce()
      case 'lose-power':
        this.#has.set(step.broker, 0)
        return void this.#unsafe.add(step.broker)
      case 'fence':
        this.#serving.delete(step.broker)
        return this.#decide({ isr: without(step.broker) })
      case 'register': {
        // A process that stopped cleanly names the epoch that it had.
        const isUnsafe = !this.#rules.wasStoppedCleanly(2, this.#unsafe.delete(step.broker) ? 1 : 2)
        this.#serving.delete(step.broker)
        return this.#decide({ isr: without(step.broker), ...(isUnsafe ? { unsafeReplicas: [step.broker] } : {}) })
      }
      case 'serve':
        // A process that died has to register before it can serve.
        if (this.#unsafe.has(step.broker)) return undefined
        this.#serving.add(step.broker)
        return leader < 0 ? this.#decide({}) : undefined
      case 'drop':
        if (!this.#leads || step.broker === leader || !isr.includes(step.broker)) return undefined
        return this.#decide({ isr: without(step.broker) })
      case 'take-in':
        return this.#takeIn(step.broker)
      case 'elect':
        return this.#decide({ election: step.election })
      case 'require':
        this.#minInSync = step.minInSync
        if (isr.length > 0) this.partition = withoutElr(this.partition)
        return undefined
      case 'move': {
        const removingReplicas = replicas.filter((id) => !step.replicas.includes(id))
        const addingReplicas = step.replicas.filter((id) => !replicas.includes(id))
        return this.#decide({ replicas: [...step.replicas, ...removingReplicas], addingReplicas, removingReplicas })
      }
    }
  }

  /** Whether there is a leader, and it runs. */
  get #leads(): boolean {
    const { leader } = this.partition
    return leader >= 0 && this.#serving.has(leader) && !this.#unsafe.has(leader)
  }

  #produce(): void {
    const { isr, replicas } = this.partition
    const isEnough = isr.length >= Math.min(this.#minInSync, replicas.length)
    if (!this.#leads || !isEnough || isr.some((id) => this.#unsafe.has(id) || !this.#serving.has(id))) return
    this.#committed++
    for (const id of isr) this.#has.set(id, this.#committed)
  }

  #takeIn(broker: number) {
    const { isr, replicas } = this.partition
    const mayJoin = replicas.includes(broker) && this.#serving.has(broker) && !this.#unsafe.has(broker)
    if (!this.#leads || !mayJoin || isr.includes(broker)) return undefined
    this.#has.set(broker, this.#committed)
    return this.#decide({ isr: [...isr, broker], leaderRecoveryState: 0 })
  }

  #decide(goal: PartitionGoal) {
    const { tracksEligible, mayBeUnclean } = this.#setup
    const before = this.partition
    const around = {
      rules: this.#rules,
      minInSync: this.#minInSync,
      tracksEligible,
      directoryOf,
      mayLead: (id: number) => this.#serving.has(id),
    }
    const change = changeTowards(before, { election: mayBeUnclean ? 'unclean' : 'online', ...goal }, around)
    if (change === undefined) return undefined
    const after = changedPartition(before, change)
    this.partition = after
    // The leader after an unclean election says what the log is from now on; that loss was announced.
    const isUnclean = after.leaderRecoveryState === 1 && after.leaderEpoch > before.leaderEpoch && after.leader >= 0
    if (isUnclean) this.#committed = Math.min(this.#committed, this.#has.get(after.leader) ?? 0)
    return { before, after }
  }
}
