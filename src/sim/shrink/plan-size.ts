/** The size of a plan, which reports show before and after shrinking. */

import { allOperations } from '../plan/all-operations.ts'
import type { Plan } from '../plan/plan.ts'

export interface PlanSize {
  readonly faults: number
  readonly operations: number
  /** Records sent, or polls made, by all operations together. */
  readonly steps: number
  /** Settings of the nodes, topics, network, disk and clock that the plan sets. */
  readonly settings: number
}

/** Counts the items of a plan. */
export function planSize(plan: Plan): PlanSize {
  const topicSettings = plan.topics.reduce((sum, topic) => sum + Object.keys(topic.settings).length, 0)
  const ofNodes = plan.nodes.map(({ settings = {} }) => settings)
  const records = [plan.settings, ...ofNodes, plan.network, plan.disk, plan.clock, plan.sizes ?? {}]
  // An application's settings are not shrunk.
  if (plan.application !== undefined)
    return { faults: plan.faults.length, operations: plan.operations.length, steps: 0, settings: 0 }
  return {
    faults: plan.faults.length,
    operations: allOperations(plan).length + (plan.security?.steps.length ?? 0),
    steps: allOperations(plan).reduce((sum, operation) => sum + operation.count, 0),
    settings: records.reduce((sum, record) => sum + Object.keys(record).length, topicSettings),
  }
}
