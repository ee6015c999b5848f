/**
 * Measures for how long conditions have held on a node in undisturbed time. A disturbance starts each wait again, and the time
 * in which the disk works for other logs does not count.
 */

import type { Resource } from '../../loop/disturbance.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'

export class Waits {
  readonly #waits = new Map<string, { readonly sinceUs: number; readonly diskBusyUs: number; tick: number }>()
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
    const wait = this.#waits.get(condition)
    const diskBusyUs = model.clock.diskBusyUs(node.id)
    if (wait?.tick === node.ticks - 1 && wait.sinceUs >= node.quietSinceUs(this.#needs)) {
      wait.tick = node.ticks
      return model.nowUs - wait.sinceUs - (diskBusyUs - wait.diskBusyUs)
    }
    this.#waits.set(condition, { sinceUs: model.nowUs, diskBusyUs, tick: node.ticks })
    return 0
  }

  /** Like `measure`, and returns whether the condition has held for more than `allowedUs` and the node's slack. */
  isOverdue(model: Model, node: Node, condition: string, allowedUs = 0): boolean {
    return node.hasWaited(model.nowUs - this.measure(model, node, condition), allowedUs + node.slackUs)
  }

  clear(): void {
    this.#waits.clear()
  }
}
