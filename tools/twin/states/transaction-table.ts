/** The states of a transactional id, and the requests that depend on them. The versions are those on both sides of each change. */

import { EPOCH_MAX, recordOf } from '../../../src/broker/transactions/transaction-state.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { TRANSACTIONS_TOPIC } from '../../../src/protocol/constants.ts'
import { LONG_MS, OFFLINE_TOPIC, TOPIC } from './held-cluster.ts'
import { Producer, type Protocol } from './producer.ts'
import { type State, type Table, versions } from './table.ts'

const TIMEOUT_MS = 3000

/** Takes three epochs, so that there are a previous and a stale one. */
async function empty(producer: Producer): Promise<void> {
  await producer.start()
  await producer.start()
  await producer.renew()
}

const ongoing =
  (protocol: Protocol, topic = TOPIC) =>
  async (producer: Producer) => {
    await empty(producer)
    await producer.open(protocol, topic)
  }

/** The transaction is ended by its producer, by a new instance, or by its timeout. */
const ended =
  (state: string, protocol: Protocol, by: 'producer' | 'successor' | 'timeout' = 'producer') =>
  async (producer: Producer) => {
    if (by === 'timeout') producer.timeoutMs = TIMEOUT_MS
    await ongoing(protocol, state.startsWith('Prepare') ? OFFLINE_TOPIC : TOPIC)(producer)
    producer.timeoutMs = LONG_MS
    if (by === 'producer') await producer.decide(protocol, state.endsWith('Commit'))
    if (by === 'successor') await producer.init(4)
    await producer.awaitState(state)
  }

/** After `empty`, the producer has the last epoch of its id. */
function nearlyExhausted(id: string, ordinal: number) {
  const state = {
    producerId: 1_000_000 + ordinal,
    producerEpoch: EPOCH_MAX - 4,
    timeoutMs: LONG_MS,
    partitions: new Map(),
    previousProducerId: -1,
    nextProducerId: -1,
    lastProducerEpoch: -1,
    startMs: -1,
    updatedMs: Date.now(),
    protocol: 0,
  }
  return recordOf(id, { ...state, status: 'Empty' }, 2)
}

function statesOf(protocol: Protocol, level: number): Readonly<Record<string, State<Producer>>> {
  const isNew = protocol === 2
  const states: Readonly<Record<string, State<Producer>>> = {
    Ongoing: { enter: ongoing(protocol) },
    PrepareCommit: { enter: ended('PrepareCommit', protocol) },
    PrepareAbort: { enter: ended('PrepareAbort', protocol) },
    CompleteCommit: { enter: ended('CompleteCommit', protocol) },
    CompleteAbort: { enter: ended('CompleteAbort', protocol) },
    'PrepareAbort for a successor': { enter: ended('PrepareAbort', protocol, 'successor') },
    'CompleteAbort for a successor': { enter: ended('CompleteAbort', protocol, 'successor') },
    'PrepareAbort after a timeout': { enter: ended('PrepareAbort', protocol, 'timeout') },
    'CompleteAbort after a timeout': { enter: ended('CompleteAbort', protocol, 'timeout') },
    'pending Ongoing': { enter: empty, pending: (producer) => producer.add(isNew ? 5 : 3) },
    'pending PrepareCommit': { enter: ongoing(protocol), pending: (producer) => producer.end(isNew ? 5 : 3, true) },
    'pending PrepareEpochFence': { enter: ongoing(protocol), pending: (producer) => producer.init(4) },
    'reloaded PrepareCommit': { enter: ended('PrepareCommit', protocol), coordinator: 'reloaded' },
    'reloaded CompleteCommit': { enter: ended('CompleteCommit', protocol), coordinator: 'reloaded' },
  }
  return Object.fromEntries(
    Object.entries(states).map(([name, state]) => [
      `${name}, protocol ${protocol}, level ${level}`,
      { ...state, level },
    ]),
  )
}

const withEpoch = (difference: number) => (producer: Producer) => {
  const { producerId, producerEpoch } = difference < 0 ? producer.previous : producer.identity
  producer.identity = { producerId, producerEpoch: producerEpoch + difference }
}

export const transactionTable: Table<Producer> = {
  name: 'transactions',
  topic: TRANSACTIONS_TOPIC,
  newClient: (broker, id) => new Producer(broker, id),
  filler: recordOf('filler', undefined, 2),
  // Kafka batches verifications, and translates their errors for the version of the first request in a batch.
  separatesRequests: true,
  states: {
    unknown: {},
    Empty: { enter: empty },
    'pending first Empty': { pending: (producer) => producer.init(4) },
    'pending Empty': { enter: empty, pending: (producer) => producer.init(4, producer.identity) },
    'reloaded Empty': { enter: empty, coordinator: 'reloaded' },
    ...statesOf(2, 2),
    ...statesOf(1, 2),
    ...statesOf(1, 1),
    'Empty in the last epoch': { stored: nearlyExhausted, enter: empty },
    'Empty with a new producer id': {
      stored: nearlyExhausted,
      enter: (producer) => empty(producer).then(() => producer.renew()),
    },
    'PrepareCommit with a new producer id': { stored: nearlyExhausted, enter: ended('PrepareCommit', 2) },
    'CompleteCommit with a new producer id': { stored: nearlyExhausted, enter: ended('CompleteCommit', 2) },
    'too few replicas': { enter: ongoing(2), coordinator: 'below-min-isr' },
    resigned: { enter: ongoing(2), coordinator: 'resigned' },
    loading: { coordinator: 'loading' },
  },
  senders: {
    current: () => undefined,
    previous: (producer) => Object.assign(producer, { identity: producer.previous }),
    stale: withEpoch(-1),
    'next epoch': withEpoch(1),
    'other id': ({ identity }) => Object.assign(identity, { producerId: identity.producerId + 2 ** 32 }),
  },
  requests: {
    ...versions<Producer>('InitProducerId', [3, 4, 5], (producer, version) =>
      producer.init(version, producer.identity),
    ),
    ...versions<Producer>('AddPartitionsToTxn', [1, 2, 3, 4, 5], (producer, version) => producer.add(version)),
    ...versions<Producer>('AddPartitionsToTxn (verify)', [4, 5], (producer, version) =>
      producer.add(version, TOPIC, true),
    ),
    ...versions<Producer>('AddOffsetsToTxn', [1, 2, 4], (producer, version) => producer.addOffsets(version)),
    ...versions<Producer>('Produce', [10, 11, 12], (producer, version) => producer.produce(version)),
    ...versions<Producer>('TxnOffsetCommit', [1, 3, 4, 5], (producer, version) => producer.commitOffset(version)),
    ...versions<Producer>('EndTxn (commit)', [1, 2, 4, 5], (producer, version) => producer.end(version, true)),
    ...versions<Producer>('EndTxn (abort)', [1, 2, 4, 5], (producer, version) => producer.end(version, false)),
  },
  anonymousRequests: {
    ...versions<Producer>('InitProducerId (new instance)', [0, 5], (producer, version) => producer.init(version)),
    'DescribeTransactions v0': (producer) => producer.describe(),
    'ListTransactions v0': ({ broker }) =>
      broker.ask(apis.listTransactions, 0, { stateFilters: [], producerIdFilters: [0] }),
  },
}
