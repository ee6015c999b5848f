/** A broker of the pair, and what both are started with. */

import { freePort } from '../../test/support/processes/free-port.ts'

export interface RunningBroker {
  readonly name: string
  /** On 127.0.0.1. */
  readonly port: number
  /** Where its logs lie, as it says itself. */
  readonly logDirectory: string
  /** Whether it is broker 1 of the cluster in `cluster/nodes.ts`, instead of a node alone. */
  readonly isInCluster?: true
  stop(): Promise<void>
}

export const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg'

/** So that nothing happens at a time of its own, and what is deleted is soon gone. */
export const SETTINGS: Readonly<Record<string, string>> = {
  // A machine that has too much to do is no reason to be fenced.
  'broker.session.timeout.ms': '600000',
  'node.id': '1',
  'default.replication.factor': '1',
  'group.consumer.assignment.interval.ms': '0',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  // Longer than any sequence. Without expiry, ListTransactions would return the ids of a whole campaign.
  'transactional.id.expiration.ms': '180000',
  'transaction.remove.expired.transaction.cleanup.interval.ms': '30000',
  'metadata.max.idle.interval.ms': '20',
  'process.roles': 'broker,controller',
  'log.retention.check.interval.ms': '3600000',
  'log.segment.delete.delay.ms': '2000',
  'controller.quorum.append.linger.ms': '0',
  // Kafka's housekeeping must begin before there is a topic, or sequences would see it. Without it, deleted logs stay open.
  'log.initial.task.delay.ms': '1',
  'num.io.threads': '4',
  'num.network.threads': '2',
}

/** Further settings of a broker at this port. */
export type MoreSettings = (port: number) => Readonly<Record<string, string>>

/** Where a broker at this port listens, and its controller: what the script that runs Apache Kafka sets. */
export function listenersAt(port: number): Readonly<Record<string, string>> {
  return {
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1000}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${port}`,
    'controller.listener.names': 'CONTROLLER',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  }
}

/** A free port below those where the system gives out its own, whose controller's port is free as well. */
export async function portWithPlaceAbove(): Promise<number> {
  for (;;) {
    const port = 11_000 + ((await freePort()) % 15_000)
    if (port % 10_000 < 9_000) return port
  }
}
