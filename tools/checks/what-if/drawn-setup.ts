/** Draws a setup for `samsa what-if`: sound and unsound ones, for all three clients. */

import type { Chooser } from '../../../src/sim/draws/chooser.ts'
import { type ClientName, clientNames, type WhatIfSettings, type WhatIfSetup } from '../../../src/what-if/options.ts'

export function drawnSetup(choose: Chooser, client: ClientName = choose.pick('client', clientNames)): WhatIfSetup {
  const brokers = choose.pick('brokers', [2, 3, 3, 3, 3, 5])
  const replicas = Math.min(brokers, choose.pick('replicas', [1, 2, 3, 3, 3, 3]))
  const internal = Math.min(brokers, choose.pick('internal', [1, 3, 3, 3]))
  const combined = choose.oneIn('combined', 3)
  const consumer: WhatIfSettings = Object.assign(
    {},
    ...consumers[client].filter((_, at) => choose.oneIn(`consumer.${at}`, 3)),
  )
  // Short timeouts make short runs.
  const quick = choose.oneIn('hasDefaultTimeouts', 5) ? undefined : quickTimeouts(client, consumer)
  return {
    client,
    brokers,
    replicas,
    combined,
    controllers: Math.min(combined ? brokers : 3, choose.pick('controllers', [1, 3, 3])),
    partitions: choose.pick('partitions', [1, 6]),
    workMs: choose.pick('workMs', [1, 10, 100, 1000]),
    ...(choose.oneIn('hasRacks', 4) && { racks: Math.min(brokers, choose.between('racks', 2, 3)) }),
    settings: {
      ...quick?.settings,
      'min.insync.replicas': choose.pick('minInSync', [1, 2, 2, 2, 3]),
      'unclean.leader.election.enable': choose.oneIn('unclean', 5),
      'offsets.topic.replication.factor': internal,
      'transaction.state.log.replication.factor': internal,
      'transaction.state.log.min.isr': Math.min(internal, 2),
      ...(choose.oneIn('upgraded', 4) && { 'eligible.leader.replicas.version': 0 }),
      ...(choose.oneIn('flushes', 6) && { 'log.flush.interval.messages': 1 }),
    },
    producer: { ...choose.pick<WhatIfSettings>('producer', producers[client]), ...quick?.client },
    consumer: { ...consumer, ...quick?.client, ...quick?.session },
  }
}

function quickTimeouts(client: ClientName, consumer: WhatIfSettings) {
  const ms = 8000
  const ofRequests = { java: 'request.timeout.ms', librdkafka: 'socket.timeout.ms', kafkajs: 'requestTimeout' }[client]
  const ofSession = client === 'kafkajs' ? 'sessionTimeout' : 'session.timeout.ms'
  return {
    settings: {
      'broker.session.timeout.ms': ms / 2,
      'broker.heartbeat.interval.ms': 1000,
      'replica.lag.time.max.ms': 6000,
      'group.consumer.min.session.timeout.ms': ms,
      'group.consumer.session.timeout.ms': ms,
    },
    client: { [ofRequests]: ms },
    session: consumer['group.protocol'] === undefined ? { [ofSession]: ms } : {},
  }
}

const IN_FLIGHT = 'max.in.flight.requests.per.connection'
const shared = [
  {},
  {},
  { acks: 0 },
  { acks: 1 },
  { 'enable.idempotence': true },
  { 'enable.idempotence': false },
  { 'enable.idempotence': false, [IN_FLIGHT]: 1 },
  { retries: 0 },
  { 'transactional.id': 'shop' },
]

const producers: Readonly<Record<ClientName, readonly WhatIfSettings[]>> = {
  java: shared,
  librdkafka: shared,
  kafkajs: [
    {},
    { acks: 0 },
    { acks: 1 },
    { idempotent: true },
    { idempotent: true, 'retry.retries': 10 },
    { maxInFlightRequests: 1 },
    { transactionalId: 'shop' },
  ],
}

const ofGroups = [
  { 'enable.auto.commit': false },
  { 'auto.offset.reset': 'earliest' },
  { 'group.protocol': 'consumer' },
  { 'group.instance.id': 'one' },
]

/** Each is drawn by itself. */
const consumers: Readonly<Record<ClientName, readonly WhatIfSettings[]>> = {
  java: [...ofGroups, { 'isolation.level': 'read_committed' }, { 'max.poll.records': 10 }],
  librdkafka: [...ofGroups, { 'enable.auto.offset.store': false }],
  kafkajs: [{ autoCommit: false }, { fromBeginning: true }],
}
