/** A member leaves the fields of a refused heartbeat out of the next. */

import type { Mutant } from './mutant.ts'

export const refusedHeartbeatCountsAsSent: Mutant = {
  name: 'samsa-refused-heartbeat-counts-as-sent',
  story:
    'The coordinator refuses the heartbeat in which a member reports a revocation. The member does not report it again, so the next owner waits until the member is fenced.',
  source: 'a bug that samsa had',
  fault: 'a heartbeat that is refused',
  topology: { controllers: 1, brokers: 1, features: { readers: 'consumer', administration: true } },
  invariants: ['S53 members rejoin as their errors require'],
  replace: () => ({ client: { repeatsRefusedHeartbeat: false } }),
}
