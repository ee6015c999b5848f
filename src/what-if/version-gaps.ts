/** A version sets the defaults, but the runs always follow Kafka 4.4. These are the other differences that may change an answer. */

import { type Gap, gap, OF_GROUP, type Reach } from './gap.ts'
import { isBefore, SIMULATED_VERSION } from './settings/versions.ts'
import type { Setup } from './setup.ts'

/** Says whose defaults apply, if a version is given. */
export function versionNotes({ given: { kafkaVersion, clientVersion }, shape }: Setup): readonly string[] {
  const ofClients = shape.client === 'java' ? (clientVersion ?? kafkaVersion) : undefined
  const advice = clientVersion === undefined ? ', like the brokers; if they differ, add --client-version' : ''
  return [
    ...(kafkaVersion === undefined ? [] : [`The brokers have the defaults of Kafka ${kafkaVersion}.`]),
    ...(ofClients === undefined ? [] : [`Java's clients have the defaults of Kafka ${ofClients}${advice}.`]),
  ]
}

export function gapsOfVersions({ given, shape, cluster, producer, consumer, replicas }: Setup): readonly Gap[] {
  const { kafkaVersion: version } = given
  const ofClients = shape.client === 'java' ? (given.clientVersion ?? version) : undefined
  const minInSync = Number(cluster.ofTopic('min.insync.replicas'))
  const isTransactional = producer.planned.transactionTimeoutMs !== undefined
  const lacksReplicas =
    (minInSync > shape.replicas && producer.planned.acks === 'all') ||
    cluster.broker.value('min.insync.replicas') > replicas.offsets.length ||
    (isTransactional && cluster.broker.value('transaction.state.log.min.isr') > replicas.transactions.length)
  const isNewer = (each: string | undefined) => each !== undefined && isBefore(SIMULATED_VERSION, each)
  const differences: readonly (readonly [applies: boolean, what: string, Reach?])[] = [
    [isNewer(version) || isNewer(ofClients), `what has changed since Kafka ${SIMULATED_VERSION}`],
    [
      isBefore(version, '2.4') || isBefore(ofClients, '2.4'),
      'Kafka before 2.4, whose brokers and clients lack later checks of leader epochs',
      { level: 'routine' },
    ],
    [
      isBefore(version, '3.7') && lacksReplicas,
      'Kafka before 3.7 refuses every write with acks=all to a log with fewer replicas than min.insync.replicas, also to an internal one',
    ],
    [
      isBefore(version, '3.7') && minInSync > 1,
      'Kafka before 3.7 lets consumers read on while fewer replicas than min.insync.replicas are in sync',
      { questions: ['skipped', 'handledTwice'], level: minInSync < shape.replicas ? 'two' : 'one' },
    ],
    [
      (isBefore(version, '4.0') || isBefore(ofClients, '4.0')) && isTransactional,
      'before Kafka 4.0, a late request can become part of the next transaction (KIP-890)',
      { level: 'one' },
    ],
    [
      (isBefore(version, '4.0') || isBefore(ofClients, '4.0')) && consumer.planned.protocol === 'consumer',
      'group.protocol=consumer before Kafka 4.0, where it is missing or a preview',
      OF_GROUP,
    ],
  ]
  return differences.flatMap(([applies, what, reach]) => (applies ? gap(`Not modelled: ${what}.`, reach) : []))
}
