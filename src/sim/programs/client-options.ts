/** The options that all simulated clients start from. */

import type { ClientOptions } from '../../client/options.ts'
import type { Plan } from '../plan/plan.ts'
import { bootstrapOf } from '../plan/topology.ts'

/** The options of a simulated client. `rotation` selects the broker that it contacts first. */
export function clientOptionsOf(plan: Plan, name: string, rotation: number): ClientOptions {
  const bootstrap = bootstrapOf(plan)
  const first = rotation % bootstrap.length
  return {
    bootstrap: [...bootstrap.slice(first), ...bootstrap.slice(0, first)],
    clientId: name,
    requestTimeoutMs: 5000,
    socketConnectionSetupTimeoutMs: 3000,
    defaultApiTimeoutMs: 30_000,
    // Only the plan creates topics.
    allowAutoCreateTopics: false,
  }
}
