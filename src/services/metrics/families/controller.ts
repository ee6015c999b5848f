/** The cluster as the active controller sees it, and the controller's queue. */

import type { MonitoredNode } from '../../../broker/broker.ts'
import { type Family, labelText, meter, single } from '../family.ts'
import type { ClusterReading } from '../partition-reading.ts'
import type { Reading } from '../reading.ts'
import { summaryOf } from './statistics.ts'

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

function operations(name: string, field: 'controllerQueue' | 'controllerProcessing', help: string): Family<Reading> {
  return {
    name: `kafka_controller_controllereventmanager_${name}`,
    type: 'summary',
    help,
    labels: ['quantile'],
    samples: (reading) => (reading.node.place.isController ? summaryOf(reading.node.counters[field], reading) : []),
  }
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
  operations(
    'eventqueuetimems',
    'controllerQueue',
    'Milliseconds for which an operation of the controller waited for others.',
  ),
  operations(
    'eventqueueprocessingtimems',
    'controllerProcessing',
    'Milliseconds for which an operation of the controller ran, up to its first pause.',
  ),
]
