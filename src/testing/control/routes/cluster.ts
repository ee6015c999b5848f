/** The routes of the cluster as a whole, of its brokers and of its network. */

import type { ClusterBroker } from '../../../cluster/brokers/cluster-broker.ts'
import type { Cluster } from '../../../cluster/cluster.ts'
import { millisecondsOf } from '../../../cluster/duration.ts'
import { endsWithin } from '../../../cluster/polling.ts'
import { fieldLimits } from '../../../faults/field.ts'
import { anyText, listOf, object, oneOf, trueOrFalse } from '../../../world/checks.ts'
import { limits } from '../limits.ts'
import { checking, Refusal } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { titled } from '../schema.ts'
import { brokerId, count, countsByApi } from './fields.ts'

/** How long a start that cannot complete yet is watched for an error, in ms. */
const EARLY_FAILURE_MS = 200

const brokerIds = listOf(brokerId, fieldLimits.nodes)
const broker = titled(
  'Broker',
  object({ id: brokerId, endpoint: anyText, isRunning: trueOrFalse, isPaused: trueOrFalse }),
)

export const clusterRoutes: readonly Route[] = [
  route(
    'GET /v1/cluster',
    {
      id: 'status',
      summary: 'Describes the brokers, and counts the requests of clients.',
      result: titled(
        'Cluster',
        object({
          bootstrap: listOf(anyText),
          clusterId: anyText,
          brokers: listOf(broker),
          requestCounts: countsByApi,
          status: listOf(anyText),
        }),
      ),
    },
    async ({ cluster }) => {
      const { advertisedBootstrap: bootstrap, clusterId, requestCounts } = cluster
      const brokers = cluster.brokers.map(({ id, isRunning, isPaused }, at) => ({
        id,
        endpoint: bootstrap[at]!,
        isRunning,
        isPaused,
      }))
      return { bootstrap, clusterId, brokers, requestCounts, status: await cluster.status() }
    },
  ),
  {
    line: 'POST /v1/reset',
    id: 'reset',
    summary: 'Starts a fresh cluster on the same ports, with the topics of `--topic`. Refused with `--dir`.',
    call: (controlled) => controlled.reset(),
  },
  route(
    'POST /v1/brokers/{id}/{action}',
    {
      id: 'broker',
      summary: 'The action is `kill`, `stop`, `start`, `pause` or `resume`.',
      path: { id: brokerId, action: oneOf('kill', 'stop', 'start', 'pause', 'resume') },
    },
    (session, { id, action }) => {
      const found = session.broker(id, 404)
      return action === 'start' ? start(session.cluster, found) : found[action]()
    },
  ),
  route(
    'POST /v1/partition',
    {
      id: 'partition',
      summary: 'Cuts the network between two groups of brokers.',
      body: object({ a: brokerIds, b: brokerIds }),
    },
    ({ cluster }, { a, b }) => checking(() => cluster.partition(a, b)),
  ),
  route('POST /v1/heal', { id: 'heal', summary: 'Restores every link between brokers.' }, ({ cluster }) =>
    cluster.heal(),
  ),
  route(
    'POST /v1/advance',
    {
      id: 'advance',
      summary: "Moves the brokers' wall clock forward, and runs retention.",
      body: object({}, { days: count, hours: count, minutes: count, seconds: count, ms: count }),
    },
    ({ cluster }, duration) => {
      checkAdvance(
        cluster,
        checking(() => millisecondsOf(duration)),
      )
      return cluster.advance(duration)
    },
  ),
  route(
    'POST /v1/registry',
    {
      id: 'registry',
      summary: 'Starts a schema registry, which lasts until the next reset.',
      result: object({ url: anyText }),
    },
    ({ cluster }) => cluster.registry(),
  ),
]

/** @throws {Refusal} if the wall clock would be too far ahead */
export function checkAdvance({ aheadMs }: Cluster, byMs: number): void {
  if (aheadMs + byMs <= millisecondsOf({ days: limits.aheadDays })) return
  throw new Refusal(400, `the clock can be at most ${limits.aheadDays} days ahead; advance it by less`)
}

/** A broker gets ready only with a majority. Without one this does not wait, so that the caller can start the next broker. */
async function start({ brokers }: Cluster, found: ClusterBroker): Promise<void> {
  const started = found.start()
  const up = brokers.filter(({ isRunning, isPaused, isStarting }) => isStarting || (isRunning && !isPaused))
  if (up.length > brokers.length / 2 || (await endsWithin(EARLY_FAILURE_MS, started))) await started
}
