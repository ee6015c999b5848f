/** The health of replication on this broker, and the state of each of its replicas. */

import { type Family, meter, single } from '../family.ts'
import type { LeaderReading, ReplicaReading } from '../partition-reading.ts'
import type { Reading } from '../reading.ts'

type Test = (led: LeaderReading) => boolean

const MANAGER = 'kafka_server_replicamanager'
const isUnderReplicated: Test = (led) => led.isUnderReplicated
const isUnderMinIsr: Test = (led) => led.inSync < led.inSyncMin
const isAtMinIsr: Test = (led) => led.inSync === led.inSyncMin

function countOfLed(name: string, help: string, test: Test): Family<Reading> {
  return single('gauge', `${MANAGER}_${name}`, help, ({ replicas }) =>
    replicas?.reduce((count, { led }) => count + Number(led !== undefined && test(led)), 0),
  )
}

function isrChanges(name: string, field: 'isrShrinks' | 'isrExpansions', help: string): Family<Reading> {
  return meter(
    single('counter', `${MANAGER}_${name}_total`, help, ({ node, replicas }) => replicas && node.counters[field]),
  )
}

function ofReplica(name: string, help: string, read: (replica: ReplicaReading) => number | undefined): Family<Reading> {
  return {
    name,
    type: 'gauge',
    help,
    labels: ['topic', 'partition'],
    *samples({ replicas = [] }) {
      for (const replica of replicas) yield [replica.labels, read(replica)]
    },
  }
}

/** Only the leader reports it, so that a sum over the brokers counts each partition once. */
function ofLeader(name: string, help: string, read: (led: LeaderReading) => number | boolean): Family<Reading> {
  return ofReplica(name, help, ({ led }) => led && Number(read(led)))
}

/** Kafka's `BrokerState`. The states of a start are missing, because a node serves no metrics until it is ready. */
const STATE_BY_SHUTDOWN = { none: 3, pending: 6, over: 7 }

export const replicationFamilies: readonly Family<Reading>[] = [
  single(
    'gauge',
    'kafka_server_kafkaserver_brokerstate',
    '3 while the broker runs, 6 during its controlled shutdown, and 7 after that.',
    ({ node }) => (node.place.isBroker ? STATE_BY_SHUTDOWN[node.lifecycle.shutdown] : undefined),
  ),
  single('gauge', `${MANAGER}_partitioncount`, 'Replicas on this broker.', ({ replicas }) => replicas?.length),
  countOfLed('leadercount', 'Partitions that this broker leads.', () => true),
  countOfLed('underreplicatedpartitions', 'Led partitions with a replica outside the ISR.', isUnderReplicated),
  countOfLed('underminisrpartitioncount', 'Led partitions whose ISR is below min.insync.replicas.', isUnderMinIsr),
  countOfLed('atminisrpartitioncount', 'Led partitions whose ISR is exactly min.insync.replicas.', isAtMinIsr),
  countOfLed('reassigningpartitions', 'Led partitions that are being reassigned.', (led) => led.isReassigning),
  isrChanges('isrshrinks', 'isrShrinks', 'Changes that removed replicas from the ISR of a led partition.'),
  isrChanges('isrexpands', 'isrExpansions', 'Changes that added replicas to the ISR of a led partition.'),
  {
    name: 'kafka_server_replicafetchermanager_maxlag',
    type: 'gauge',
    help: 'The most offsets by which a follower on this broker is behind the high watermark that it last received.',
    labels: ['clientid'],
    samples: ({ replicas }) => [['{clientid="Replica"}', replicas?.reduce((max, { lag }) => Math.max(max, lag), 0)]],
  },
  single('gauge', 'samsa_disk_full', '1 if the disk is so full that the node refuses appends.', ({ node }) =>
    Number(node.directory.isFull),
  ),
]

export const partitionFamilies: readonly Family<Reading>[] = [
  ofReplica('kafka_log_log_size', 'Bytes in the log segments of the replica.', (replica) => replica.bytes),
  ofReplica('kafka_log_log_numlogsegments', 'Log segments of the replica.', (replica) => replica.segments),
  ofReplica('kafka_log_log_logstartoffset', 'The log start offset of the replica.', (replica) => replica.startOffset),
  ofReplica('kafka_log_log_logendoffset', 'The log end offset of the replica.', (replica) => replica.endOffset),
  ofLeader('kafka_cluster_partition_replicascount', 'Replicas.', (led) => led.replicas),
  ofLeader('kafka_cluster_partition_insyncreplicascount', 'In-sync replicas.', (led) => led.inSync),
  ofLeader('kafka_cluster_partition_underreplicated', '1 if a replica is outside the ISR.', isUnderReplicated),
  ofLeader('kafka_cluster_partition_underminisr', '1 if the ISR is below min.insync.replicas.', isUnderMinIsr),
  ofLeader('kafka_cluster_partition_atminisr', '1 if the ISR is exactly min.insync.replicas.', isAtMinIsr),
  ofLeader(
    'kafka_cluster_partition_laststableoffsetlag',
    'Offsets that open transactions hide from read_committed.',
    (led) => led.highWatermark - led.lastStableOffset,
  ),
  ofLeader('kafka_topic_partition_current_offset', 'The high watermark.', (led) => led.highWatermark),
  ofLeader('kafka_topic_partition_oldest_offset', 'The log start offset of the leader.', (led) => led.startOffset),
  ofLeader('kafka_topic_partition_leader', 'The id of the leader.', (led) => led.leader),
  ofLeader('kafka_topic_partition_leader_is_preferred', '1 if the preferred replica leads.', (led) => led.isPreferred),
  ofLeader('kafka_topic_partition_replicas', 'Replicas.', (led) => led.replicas),
  ofLeader('kafka_topic_partition_in_sync_replica', 'In-sync replicas.', (led) => led.inSync),
  ofLeader('kafka_topic_partition_under_replicated_partition', '1 if a replica is outside the ISR.', isUnderReplicated),
]
