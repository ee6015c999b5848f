/** For a while, every request of some APIs is lost with its connection. That outlasts the retries of a client. */

import { apiByKey, apis } from '../../../../protocol/apis.ts'
import { integer, listOf, milliseconds } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'
import { drawLongMs, shorter } from '../durations.ts'

export interface FailingRequests {
  readonly kind: 'failing-requests'
  /** Their keys. */
  readonly apis: readonly number[]
  readonly forMs: number
}

const APIS_MAX = 16

const ofCoordinator = [apis.findCoordinator, apis.joinGroup, apis.syncGroup, apis.heartbeat, apis.offsetCommit]
/** Only clients send these, so the cluster itself is not disturbed. */
const sets = [
  ...[ofCoordinator, ofCoordinator, [apis.findCoordinator], [apis.findCoordinator], [apis.offsetCommit]],
  ...[[apis.produce], [apis.metadata], [apis.listOffsets, apis.offsetFetch]],
]

export const failingRequests: FaultKind<FailingRequests> = {
  kind: 'failing-requests',
  summary: 'the requests of some APIs keep failing',
  fields: { apis: listOf(integer(0), APIS_MAX), forMs: milliseconds },
  needs: 'application',
  weight: 0,
  draw: (choose, scope) => ({
    apis: choose.pick('apis', sets).map(({ key }) => key),
    forMs: drawLongMs(choose, scope),
  }),
  inject: ({ apis: keys, forMs }, { failRequests, after }) => {
    for (const key of keys) failRequests(key, after(forMs))
  },
  disturbs: ({ forMs }) => ({ nodes: [], forMs, process: 'running' }),
  simpler: (strike) => shorter(strike, 'forMs'),
  describe: ({ apis: keys, forMs }) =>
    `every request of ${keys.map((key) => apiByKey(key)?.name ?? key).join(', ')} loses its connection for ${forMs} ms`,
}
