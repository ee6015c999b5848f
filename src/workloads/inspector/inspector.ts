/**
 * The inspector is an actor that any workload can have. It calls the APIs that workloads do not need, at all versions and with
 * valid and invalid arguments, and it changes nothing that a workload's oracle relies on. It checks nothing itself: the simulator's
 * invariants check each response (`sim/invariants/responses`).
 *
 * Its operations have the kind `request`. The arguments follow from an operation's `variant` and the cluster's metadata.
 */

import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import { Actor } from '../actor/actor.ts'
import { Requester } from '../actor/requester.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'
import { administration } from './administration/table.ts'
import { changes, createAutomatically } from './changes.ts'
import { clientCalls } from './clients/table.ts'
import { descriptions } from './descriptions.ts'
import { Dice } from './dice.ts'
import { type Inspect, Inspection } from './inspection.ts'
import { configureNode } from './node-settings.ts'
import { replicaReads } from './replica-reads.ts'
import { replicaWrites } from './replica-writes.ts'
import { visitIdlePartition } from './scratch-idle.ts'
import { exerciseScratchLedger } from './scratch-ledger.ts'
import { exerciseScratchLog } from './scratch-log.ts'
import { exerciseScratchTwins } from './scratch-twins.ts'
import { transactionCalls } from './transaction-calls.ts'

export const REQUEST_KIND = 'request'

/** An operation with one of these as its `api` calls several APIs on a topic of its own. */
export const SCRATCH_LOG = 'scratch-log'
export const SCRATCH_LEDGER = 'scratch-ledger'
export const SCRATCH_TWINS = 'scratch-twins'
export const SCRATCH_IDLE = 'scratch-idle'
/** An operation with this `api` uses a topic that does not exist. */
export const SCRATCH_AUTOMATIC = 'scratch-automatic'
/** An operation with this `api` changes the log levels and settings of a broker. */
export const CONFIGURE_NODE = 'configure-node'

const byApi: Readonly<Record<string, Inspect>> = {
  ...descriptions,
  ...replicaReads,
  ...replicaWrites,
  ...changes,
  ...transactionCalls,
  ...clientCalls,
  ...administration,
  [SCRATCH_LOG]: exerciseScratchLog,
  [SCRATCH_LEDGER]: exerciseScratchLedger,
  [SCRATCH_TWINS]: exerciseScratchTwins,
  [SCRATCH_IDLE]: visitIdlePartition,
  [SCRATCH_AUTOMATIC]: createAutomatically,
  [CONFIGURE_NODE]: configureNode,
}

/** The names of the APIs that an operation can call. */
export const inspectedApis: readonly string[] = Object.keys(byApi)

/** Short, so that a dead broker does not hold up the later operations. */
const REQUEST_TIMEOUT_MS = 1000
/** Older metadata is refreshed before an operation. */
const METADATA_AGE_MAX_US = 500_000

/** Performs operations of the kind `request` in order. One is skipped if no broker describes the cluster. */
export async function inspect(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void> {
  const { world, client } = session
  const actor = new Actor(session)
  const requester = new Requester(client, REQUEST_TIMEOUT_MS)
  let cluster: MetadataResponse | undefined
  let staleAtUs = 0
  for (const { atMs, request } of operations) {
    await actor.until(atMs)
    if (world.clock.monotonicUs() >= staleAtUs) {
      cluster = (await requester.describeCluster()) ?? cluster
      staleAtUs = world.clock.monotonicUs() + METADATA_AGE_MAX_US
    }
    if (request === undefined || cluster === undefined || cluster.brokers.length === 0) continue
    await byApi[request.api]!(new Inspection(session, requester, cluster, new Dice(request.variant)))
    if (request.api in changes || request.api === 'administer-leader') staleAtUs = 0
  }
  requester.close()
}
