/**
 * Runs the automatic elections of one term.
 *
 * Leaderless partitions are checked when the term starts and then periodically. The previous controller may have failed
 * between unfencing a broker and electing it, or the topic may now allow unclean elections. With
 * `auto.leader.rebalance.enable`, leadership also moves back to the preferred replicas periodically. Source: the
 * `electPreferred` and `electUnclean` tasks of Kafka's `QuorumController`.
 */

import { NO_LEADER } from '../../../protocol/constants.ts'
import { assert } from '../../../world/assert.ts'
import { isPending, type Timer } from '../../../world/clock.ts'
import { retryPauseUs } from '../../../world/sizes.ts'
import type { PartitionImage } from '../../metadata/partition-image.ts'
import type { Decider } from '../decider.ts'
import { pursue } from './leaders.ts'
import type { PartitionGoal } from './partition-change.ts'

/** The delay after elections could not be appended. */
const RETRY_US = 1_000_000

type GoalOf = (partition: PartitionImage) => PartitionGoal | undefined

const ledBySomebody: GoalOf = ({ leader }) => (leader === NO_LEADER ? {} : undefined)
const ledByPreferred: GoalOf = ({ leader, replicas }) =>
  leader === replicas[0] ? undefined : { election: 'preferred' as const }

export class LeaderUpkeep {
  readonly #controller: Decider
  readonly #timers = new Map<GoalOf | 'retry', Timer>()

  constructor(controller: Decider) {
    this.#controller = controller
  }

  /** Called when the term starts. */
  start(): void {
    const { settings } = this.#controller.options
    this.#electMissing()
    this.#repeat(ledBySomebody, settings.value('unclean.leader.election.interval.ms') * 1000)
    if (!settings.value('auto.leader.rebalance.enable')) return
    this.#repeat(ledByPreferred, settings.value('leader.imbalance.check.interval.seconds') * 1_000_000)
  }

  /** Checks the leaderless partitions soon, instead of at the next interval. */
  retry(): void {
    this.#setTimer('retry', retryPauseUs(this.#controller.options.world, RETRY_US), () => this.#electMissing())
  }

  /** Called when the term ends. */
  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }

  check(): void {
    for (const [key, timer] of this.#timers)
      assert(key === 'retry' || isPending(timer), 'the next round of each periodic election is scheduled')
  }

  #electMissing(): void {
    pursue(this.#controller, ledBySomebody, (refusal) => refusal && this.#controller.retryElections())
  }

  #repeat(goalOf: GoalOf, intervalUs: number): void {
    const act = (): void => {
      this.#repeat(goalOf, intervalUs)
      // If the disk is full, the next run tries again.
      pursue(this.#controller, goalOf, () => undefined)
    }
    this.#setTimer(goalOf, intervalUs, act)
  }

  #setTimer(key: GoalOf | 'retry', delayUs: number, act: () => void): void {
    const { epoch, options } = this.#controller
    this.#timers.get(key)?.cancel()
    const timer = options.world.clock.setTimer(delayUs, () => {
      assert(this.#controller.epoch === epoch, 'the timers for elections end with their term')
      act()
    })
    this.#timers.set(key, timer)
  }
}
