/**
 * The settings in which a cluster on one machine differs from Kafka's defaults. `startCluster` and `samsa up --brokers`
 * share them, and the user can override each one.
 */

/** The default replication factor. Three replicas let acks=all continue after one broker fails. */
const REPLICAS_MAX = 3

/** The settings for each broker of a cluster of this size, by Kafka's names. */
export function clusterDefaults(brokers: number): Readonly<Record<string, string>> {
  // Do not make the first consumer wait for others that will not come.
  const always = { 'group.initial.rebalance.delay.ms': '0' }
  if (brokers === 1) return always
  const replicas = Math.min(REPLICAS_MAX, brokers)
  return {
    ...always,
    // The nodes start at the same moment. Kafka's default of one second is for nodes that start independently.
    'controller.quorum.election.timeout.ms': '200',
    'default.replication.factor': String(replicas),
    'offsets.topic.replication.factor': String(replicas),
    'transaction.state.log.replication.factor': String(replicas),
    'transaction.state.log.min.isr': String(replicas - 1),
    'share.coordinator.state.topic.replication.factor': String(replicas),
    'share.coordinator.state.topic.min.isr': String(replicas - 1),
    // With two brokers, requiring both would tolerate no failure.
    ...(replicas === REPLICAS_MAX ? { 'min.insync.replicas': '2' } : {}),
  }
}
