/** A fetch returns the committed batches from its offset on, within its limits and as soon as it can, while the log changes. */

import * as fc from 'fast-check'
import * as clients from './clients.ts'
import { command } from './cluster.ts'
import * as consumers from './consumers.ts'
import * as decisions from './decisions.ts'
import { cleaningUnderFetch, epochChangeDuringRequest, slowDisk } from './episodes.ts'
import * as faults from './faults.ts'
import { onCluster } from './on-cluster.ts'
import { setups } from './setup.ts'

const compacted = { 'cleanup.policy': 'compact,delete' }

export const property = onCluster({
  name: 'consumer-fetches',
  statement:
    'A fetch returns the committed batches from its offset on, within its limits and as soon as it can, while the log changes.',
  parts: ['broker/fetch'],
  guarantees: ['ordering', 'atomicity'],
  states: [
    'aborted records',
    'redirected consumer',
    'cleaning',
    'Fetch: OFFSET_OUT_OF_RANGE',
    'Fetch: KAFKA_STORAGE_ERROR',
    'Fetch: UNKNOWN_TOPIC_ID',
  ],
  cases: 2,
  stepsMax: 80,
  setup: setups({
    brokers: fc.constantFrom(1, 1, 1, 3),
    topics: fc.constantFrom<Record<string, number>>({ a: 1 }, { a: 2, b: 1 }),
    topicSettings: fc.constantFrom({}, {}, compacted, { ...compacted, 'file.delete.delay.ms': '300' }),
    fetchBytesMin: fc.constantFrom(1, 1, 100, 200),
    fetchMemoryBytes: fc.constantFrom(100_000, 1000, 100),
    pieceBytes: fc.constantFrom(100_000, 256),
  }),
  commands: {
    consume: command(14, consumers.consume),
    epochChangeDuringRequest: epochChangeDuringRequest(1, [
      decisions.bumpLeaderEpoch,
      decisions.elect,
      decisions.replaceTopic,
    ]),
    slowDisk: slowDisk(4, [
      decisions.bumpLeaderEpoch,
      decisions.bumpLeaderEpoch,
      decisions.elect,
      clients.produce,
      clients.deleteRecords,
      clients.deleteRecords,
      decisions.retainNow,
      decisions.retainNow,
      decisions.replaceTopic,
      faults.closeConnection,
    ]),
    cleaningUnderFetch: cleaningUnderFetch(1.5),
    consumeUnauthorized: command(1, consumers.consumeUnauthorized),
    produce: command(5, clients.produce),
    transact: command(5, clients.transact),
    deleteRecords: command(1, clients.deleteRecords),
    askForOffset: command(1, clients.askForOffset),
    elect: command(1, decisions.elect),
    replaceTopic: command(0.4, decisions.replaceTopic),
    retainNow: command(1, decisions.retainNow),
    wait: command(1, faults.wait),
    closeConnection: command(2, faults.closeConnection),
    startProcess: command(3, faults.startProcess),
    disturbDisk: command(4, faults.disturbDisk('read')),
  },
})
