/**
 * Scripts in which the first request of an API gets an error, or has its connection `closed`. The id of the client says which:
 * `consumer.Fetch.NOT_LEADER_OR_FOLLOWER`. A script waits for each event that must come, so a slow machine loses none.
 */

const { called, sleep, tried, until } = require('./tools.cjs')

/** How long a script goes on after its last event, to see those that must not come. */
const QUIET_MS = 1500

const moved = ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR']
const ofCoordinator = [...moved, 'COORDINATOR_LOAD_IN_PROGRESS']
const ofMember = ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS']
const ofLeader = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'KAFKA_STORAGE_ERROR']
const ofWrite = [
  ...ofLeader,
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS',
  'CORRUPT_MESSAGE',
  'TOPIC_AUTHORIZATION_FAILED',
]
const ofTransaction = [...ofCoordinator, 'CONCURRENT_TRANSACTIONS', 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED']

/** FindCoordinator is left out, because librdkafka may drop its first connection before it has read the response. */
const errors = {
  producer: { Produce: [...ofWrite, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'] },
  idempotent: {
    Produce: ofWrite,
    InitProducerId: ['COORDINATOR_LOAD_IN_PROGRESS', 'CLUSTER_AUTHORIZATION_FAILED'],
  },
  transactional: {
    InitProducerId: [...ofTransaction, 'INVALID_TRANSACTION_TIMEOUT'],
    AddPartitionsToTxn: [
      ...ofTransaction,
      'INVALID_PRODUCER_EPOCH',
      'INVALID_PRODUCER_ID_MAPPING',
      'TOPIC_AUTHORIZATION_FAILED',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ],
    Produce: ['NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT', 'TOPIC_AUTHORIZATION_FAILED', 'INVALID_PRODUCER_EPOCH'],
    AddOffsetsToTxn: [...ofTransaction, 'INVALID_PRODUCER_EPOCH', 'GROUP_AUTHORIZATION_FAILED'],
    TxnOffsetCommit: [
      ...ofCoordinator,
      'INVALID_PRODUCER_EPOCH',
      'GROUP_AUTHORIZATION_FAILED',
      'UNKNOWN_TOPIC_OR_PARTITION',
    ],
    EndTxn: [...ofTransaction, 'INVALID_PRODUCER_EPOCH'],
  },
  consumer: {
    Fetch: [
      ...ofLeader,
      'FENCED_LEADER_EPOCH',
      'UNKNOWN_LEADER_EPOCH',
      'UNKNOWN_TOPIC_ID',
      'REPLICA_NOT_AVAILABLE',
      'TOPIC_AUTHORIZATION_FAILED',
    ],
    ListOffsets: [...ofLeader, 'OFFSET_NOT_AVAILABLE', 'TOPIC_AUTHORIZATION_FAILED'],
    JoinGroup: [...ofCoordinator, 'UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS', 'GROUP_AUTHORIZATION_FAILED'],
    SyncGroup: [...moved, ...ofMember],
    Heartbeat: [...moved, ...ofMember],
    OffsetFetch: [...ofCoordinator, 'UNSTABLE_OFFSET_COMMIT'],
    OffsetCommit: [
      ...ofCoordinator,
      ...ofMember,
      'REQUEST_TIMED_OUT',
      'UNKNOWN_TOPIC_OR_PARTITION',
      'GROUP_AUTHORIZATION_FAILED',
    ],
  },
}

const faults = Object.entries(errors).flatMap(([client, byApi]) =>
  Object.entries(byApi).flatMap(([api, names]) =>
    [...names, 'UNKNOWN_SERVER_ERROR', 'closed'].map((error) => ({
      client,
      api,
      error,
      clientId: `${client}.${api}.${error}`,
    })),
  ),
)

/** Returns the texts of the client's error events, as they come. */
function errorEventsOf(client) {
  const events = new Set()
  client.on('event.error', ({ message }) => events.add(message))
  return events
}

/** It notes what becomes of two records, one after the other. */
async function producing(config, { topic, note, create, producer, close }) {
  await create(1)
  const one = await producer(config)
  const events = errorEventsOf(one.setPollInterval(20))
  const send = () =>
    new Promise((done) =>
      one.removeAllListeners('delivery-report').once('delivery-report', done).produce(topic, 0, Buffer.from('a')),
    ).catch(({ code }) => `throws ${code}`)
  const outcomes = [await send(), await send()]
  // The error of InitProducerId races with the first record.
  note(...outcomes.slice(config['client.id']?.includes('InitProducerId') ? 1 : 0))
  if (outcomes[1] === 'throws 29') await until(async () => (await send()) === null)
  await sleep(QUIET_MS)
  note([...events].sort())
  await close(one)
}

/** It notes the first call of a transaction that fails, and whether the producer can then abort and commit another one. */
async function transacting({ clientId }, { topic, note, create, producer, consumer, close }) {
  await create(1)
  const one = await producer({ 'client.id': clientId, 'transactional.id': topic })
  const reader = await consumer()
  const step = (name, ...args) =>
    called((done) => one[name](...args, done)).catch((error) => {
      note(name, error.code, ...['isFatal', 'isRetriable', 'isTxnRequiresAbort'].filter((flag) => error[flag]))
      throw error
    })
  const transact = async () => {
    await step('beginTransaction')
    await step('sendOffsetsToTransaction', [{ topic, partition: 0, offset: 1 }], reader, 60_000)
    await until(async () => !(await tried(() => one.produce(topic, 0, Buffer.from('a')))).startsWith('29 '))
    await step('commitTransaction', 60_000)
    note('committed')
  }
  await tried(async () => {
    await step('initTransactions', 60_000)
    await transact().catch(() => step('abortTransaction', 60_000).then(transact))
  })
  await Promise.all([close(reader), called((done) => one._disconnect(done))])
}

/** It notes the errors of `consume` and of a commit, and whether the partition is revoked. */
async function consuming({ api, error, clientId }, { topic, note, create, write, consumer, close, poll }) {
  await create(1)
  await write(['a'])
  const config = { 'client.id': clientId, 'enable.auto.commit': false, rebalance_cb: true, offset_commit_cb: true }
  // The error of a heartbeat would race with the request for the committed offsets.
  const assignFromStart = ({ code }) =>
    code === -175 ? one.assign([{ topic, partition: 0, offset: 0 }]) : one.unassign()
  const one = await consumer(api === 'Heartbeat' ? { ...config, rebalance_cb: assignFromStart } : config)
  const seen = errorEventsOf(one)
  one.on('rebalance', ({ code }) => code === -174 && seen.add('revoked'))
  one.once('data', (message) => {
    seen.add('record')
    if (api === 'OffsetCommit') one.commitMessage(message)
  })
  one.on('offset.commit', (failure) => seen.add(`commit ${failure?.code ?? 'ok'}`)).subscribe([topic])
  const pollUntil = (holds) =>
    until(() =>
      poll(one)
        .catch(({ code }) => seen.add(`error ${code}`))
        .then(holds),
    )
  const awaited = [
    { OffsetFetch: /record|error/, OffsetCommit: /commit/ }[api] ?? /record/,
    ...(/Heartbeat|OffsetCommit/.test(api) && ofMember.includes(error) ? [/revoked/] : []),
  ]
  await pollUntil(() => awaited.every((event) => event.test([...seen].join())))
  const endMs = Date.now() + QUIET_MS
  await pollUntil(() => Date.now() > endMs)
  note([...seen].sort())
  await close(one)
}

const clients = {
  producer: ({ clientId }, tools) => producing({ 'client.id': clientId, retries: 0 }, tools),
  idempotent: ({ clientId }, tools) => producing({ 'client.id': clientId, 'enable.idempotence': true }, tools),
  transactional: transacting,
  consumer: consuming,
}

/** The second record meets a topic that is known to be unusable. */
const refusedTopic =
  (suffix, config) =>
  ({ topic, ...tools }) =>
    producing(config, { ...tools, topic: topic + suffix, create: () => undefined })

const scripts = {
  'a topic has an invalid name': refusedTopic('!', {}),
  'a topic stays missing': refusedTopic('', {
    'allow.auto.create.topics': false,
    'topic.metadata.propagation.max.ms': 500,
  }),
  ...Object.fromEntries(faults.map((fault) => [fault.clientId, (tools) => clients[fault.client](fault, tools)])),
}

module.exports = { faults, scripts }
