/** The transaction coordinator of this broker, and the producers of its replicas. */

import { internalTopics } from '../../../broker/coordinator/internal-topics.ts'
import type { Counters } from '../../../broker/counters/counters.ts'
import { type Family, single } from '../family.ts'
import type { Reading } from '../reading.ts'
import { latencies } from './statistics.ts'

const COORDINATOR = 'kafka_server_transaction_coordinator_metrics'
/** The time that a coordinator gets to abort a transaction before it counts as late. KIP-664. */
const LATE_MS = 300_000

function countersOf({ node }: Reading): Counters | undefined {
  return node.place.isBroker ? node.counters : undefined
}

function countLate({ node, replicas }: Reading): number | undefined {
  const limitMs = node.world.clock.wallMs() - node.settings.value('transaction.max.timeout.ms') - LATE_MS
  return replicas?.filter(({ led }) => {
    const timestamp = led?.transactionTimestamp ?? -1
    return timestamp > 0 && timestamp < limitMs
  }).length
}

export const transactionFamilies: readonly Family<Reading>[] = [
  single(
    'gauge',
    'kafka_server_replicamanager_partitionswithlatetransactionscount',
    'Led partitions whose oldest open transaction has been idle for 5 minutes more than transaction.max.timeout.ms.',
    countLate,
  ),
  single(
    'gauge',
    'kafka_server_replicamanager_produceridcount',
    'The producer ids that each replica on this broker remembers, added up.',
    ({ replicas }) => replicas?.reduce((sum, { producers }) => sum + producers, 0),
  ),
  single(
    'untyped',
    `${COORDINATOR}_transactional_id_count`,
    'Transactional ids.',
    ({ transactions }) => transactions?.ids,
  ),
  single(
    'gauge',
    `${COORDINATOR}_active_transaction_total_time_max`,
    'The age of the oldest transaction that is not complete, in milliseconds.',
    ({ transactions }) => transactions?.openMsMax,
  ),
  single(
    'untyped',
    `${COORDINATOR}_transaction_timeout_count`,
    'Transactions that were aborted because they timed out.',
    (reading) => countersOf(reading)?.transactionTimeouts.total,
  ),
  single(
    'gauge',
    `${COORDINATOR}_transaction_timeout_rate`,
    'Transactions that timed out, per second.',
    (reading) => countersOf(reading)?.transactionTimeouts.statistics().rate,
  ),
  single(
    'gauge',
    `${COORDINATOR}_prepare_commit_to_complete_commit_latency`,
    'The mean milliseconds from the decision to commit until all markers are written.',
    (reading) => countersOf(reading)?.transactionCommitMs.statistics().avg,
  ),
  single(
    'gauge',
    `${COORDINATOR}_partitions_total_size`,
    'Bytes in the partitions of transactional ids that this broker leads.',
    ({ replicas }) =>
      replicas
        ?.filter(({ topic, led }) => led !== undefined && topic === internalTopics.transactions.name)
        .reduce((sum, { bytes }) => sum + bytes, 0),
  ),
  ...latencies(
    `${COORDINATOR}_partition_load_time`,
    'for loading a partition of transactional ids',
    (reading) => countersOf(reading)?.transactionLoadMs,
  ),
]
