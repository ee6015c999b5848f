/** The options that all simulated clients start from. */

import type { ClientOptions } from '../../client/options.ts'
import { olderClients } from '../plan/older-clients.ts'
import type { Plan } from '../plan/plan.ts'
import { APP_USER, securityOf } from '../plan/security.ts'
import { bootstrapOf } from '../plan/topology.ts'

/** The options of a simulated client. `rotation` selects the broker that it contacts first. `user` counts in a secured plan. */
export function clientOptionsOf(plan: Plan, name: string, rotation: number, user: string = APP_USER): ClientOptions {
  const bootstrap = bootstrapOf(plan)
  const first = rotation % bootstrap.length
  const { rack, like, timeouts } = plan.clients?.find(({ actor }) => actor === name) ?? {}
  return {
    bootstrap: [...bootstrap.slice(first), ...bootstrap.slice(0, first)],
    clientId: name,
    ...(plan.security && { security: securityOf(user, plan.security.clients) }),
    requestTimeoutMs: 5000,
    socketConnectionSetupTimeoutMs: 3000,
    defaultApiTimeoutMs: 30_000,
    // Only the plan creates topics.
    allowAutoCreateTopics: false,
    // A consumer stays with a follower until its metadata expires.
    ...(rack === undefined ? {} : { clientRack: rack, metadataMaxAgeMs: 3000 }),
    ...(like === undefined ? {} : { apiVersionsMax: olderClients[like] }),
    ...timeouts,
  }
}
