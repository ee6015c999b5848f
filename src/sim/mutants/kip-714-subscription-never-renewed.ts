/** The broker matches a client to the subscriptions only when it first sees it. */

import type { Mutant } from './mutant.ts'
import { secured } from './topologies.ts'

export const subscriptionNeverRenewed: Mutant = {
  name: 'kip-714-subscription-never-renewed',
  story: 'An operator subscribes to the metrics of a running client, which never sends them.',
  source: 'KIP-714',
  fault: 'no fault',
  topology: secured(1),
  invariants: ['S42 client metrics follow subscriptions'],
  replace: () => ({ telemetry: { followsSubscriptions: false } }),
}
