/** The cluster as the active controller sees it, and this node's part in the quorum. */

import type { MonitoredNode } from '../../broker/broker.ts'
import { type Family, labelText, meter, single } from '../family.ts'
import type { ClusterReading } from '../partition-reading.ts'
import type { Reading } from '../reading.ts'

/** Standby controllers report 0, so that a sum over the nodes is right. */
function ofCluster(
  name: string,
  help: string,
  read: (cluster: ClusterReading, node: MonitoredNode) => number,
): Family<Reading> {
  return single('gauge', `kafka_controller_kafkacontroller_${name}`, help, ({ cluster, node }) => {
    if (cluster !== undefined) return read(cluster, node)
    return node.place.isController ? 0 : undefined
  })
}

function ofQuorum(
  name: string,
  help: string,
  read: (quorum: MonitoredNode['quorum']) => number | undefined,
): Family<Reading> {
  const family = single<Reading>('gauge', `kafka_server_raftmetrics_${name}`, help, ({ node }) => read(node.quorum))
  return { ...family, confluentName: `kafka_server_raft_metrics_${name}` }
}

function brokersOf({ image }: MonitoredNode, isFenced: boolean) {
  return [...image.brokers()].filter(({ fenced }) => fenced === isFenced)
}

export const controllerFamilies: readonly Family<Reading>[] = [
  ofCluster('activecontrollercount', '1 on the active controller.', () => 1),
  ofCluster('activebrokercount', 'Registered brokers that are not fenced.', (_, node) => brokersOf(node, false).length),
  ofCluster('fencedbrokercount', 'Registered brokers that are fenced.', (_, node) => brokersOf(node, true).length),
  ofCluster('globaltopiccount', 'Topics.', ({ topics }) => topics.length),
  ofCluster('globalpartitioncount', 'Partitions.', ({ partitions }) => partitions),
  ofCluster('offlinepartitionscount', 'Partitions without a leader.', ({ offline }) => offline),
  ofCluster(
    'preferredreplicaimbalancecount',
    'Partitions that their preferred replica does not lead.',
    ({ imbalanced }) => imbalanced,
  ),
  meter(
    single(
      'counter',
      'kafka_controller_controllerstats_uncleanleaderelections_total',
      'Unclean leader elections by this controller.',
      ({ node }) => (node.place.isController ? node.counters.uncleanElections : undefined),
    ),
  ),
  single(
    'gauge',
    'kafka_brokers',
    'Brokers that are not fenced.',
    ({ node, cluster }) => cluster && brokersOf(node, false).length,
  ),
  {
    name: 'kafka_broker_info',
    type: 'gauge',
    help: '1 for each broker that is not fenced, with the address of its first listener.',
    labels: ['id', 'address'],
    samples: ({ node, cluster }) =>
      (cluster === undefined ? [] : brokersOf(node, false)).map(({ brokerId: id, endPoints: [first] }) => [
        labelText({ id, address: first === undefined ? '' : `${first.host}:${first.port}` }),
        1,
      ]),
  },
  {
    name: 'kafka_topic_partitions',
    type: 'gauge',
    help: 'Partitions of the topic.',
    labels: ['topic'],
    samples: ({ cluster }) => cluster?.topics.map(({ labels, partitions }) => [labels, partitions] as const) ?? [],
  },
  {
    name: 'kafka_server_raftmetrics_current_state',
    confluentName: 'kafka_server_raft_metrics_current_state',
    type: 'gauge',
    help: '1 for the role of this node in the quorum, such as leader, follower or observer.',
    labels: ['current_state'],
    samples({ node: { quorum, place } }) {
      const role = place.isController ? quorum.state?.role.kind : 'observer'
      return role === undefined ? [] : [[labelText({ current_state: role }), 1]]
    },
  },
  ofQuorum('current_leader', 'The id of the leader of the quorum, or -1.', ({ state }) => state?.election.leaderId),
  ofQuorum('current_epoch', 'The epoch of the quorum.', ({ state }) => state?.election.epoch),
  ofQuorum(
    'current_vote',
    'The id for which this node voted in the epoch, or -1.',
    ({ state }) => state?.election.votedFor?.id ?? -1,
  ),
  ofQuorum('high_watermark', 'The high watermark of the metadata log.', (quorum) => quorum.highWatermark),
  ofQuorum('log_end_offset', 'The end offset of the metadata log.', (quorum) => quorum.logEndOffset),
]
