/**
 * Measures for how long conditions have held on a node in undisturbed time. A setback starts each wait again. Stalls do not count
 * (`model/clock.ts`), and neither does the time in which the node works.
 */

import type { Resource } from '../../loop/disturbance.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'

interface Wait {
  /** Since when the condition has held. */
  readonly firstUs: number
  /** The same, but not before the last setback, and the node's busy time at that moment. */
  sinceUs: number
  busyUs: number
  tick: number
}

export class Waits {
  readonly #waits = new Map<string, Wait>()
  readonly #needs: readonly Resource[] | undefined

  /** `needs` lists the resources whose disturbances count. Default: the process, the disk and free space. */
  constructor(needs?: readonly Resource[]) {
    this.#needs = needs
  }

  /**
   * Records that the condition holds at this `NodeTick`, and returns for how many microseconds it has held. A wait starts again after
   * a tick without this call.
   */
  measure(model: Model, node: Node, condition: string): number {
    const { clock, nowUs } = model
    const busyUs = clock.busyUs(node.id)
    const wait = this.#waits.get(condition)
    if (wait === undefined || wait.tick < node.ticks - 1) {
      this.#waits.set(condition, { firstUs: nowUs, sinceUs: nowUs, busyUs, tick: node.ticks })
      return 0
    }
    wait.tick = node.ticks
    if (wait.sinceUs < clock.setbackUs(node.id, this.#needs)) Object.assign(wait, { sinceUs: nowUs, busyUs })
    const fromUs = clock.postponedUs(node.id, wait.sinceUs, this.#needs)
    return Math.max(0, nowUs - fromUs - (busyUs - wait.busyUs))
  }

  /** Like `measure`, and returns whether the condition has held for more than `allowedUs` and the node's slack. */
  isOverdue(model: Model, node: Node, condition: string, allowedUs = 0): boolean {
    const limitUs = allowedUs + node.slackUs
    if (node.hasWaited(model.nowUs - this.measure(model, node, condition), limitUs)) return true
    const { firstUs } = this.#waits.get(condition)!
    if (node.hasWaited(firstUs, limitUs)) model.isExcused('a delay', node.quietSinceUs(this.#needs) > firstUs)
    return false
  }

  clear(): void {
    this.#waits.clear()
  }
}
