/** Scripts in which the first request of an API gets an error. The id of the client says which: `Fetch.NOT_LEADER_OR_FOLLOWER`. */

const { called, until } = require('./tools.cjs')

const ofCoordinator = ['COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR', 'COORDINATOR_LOAD_IN_PROGRESS']
const ofMember = ['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS']
const ofLeader = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'KAFKA_STORAGE_ERROR']

const errors = {
  Produce: [...ofLeader, 'REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS', 'CORRUPT_MESSAGE', 'TOPIC_AUTHORIZATION_FAILED'],
  Fetch: [...ofLeader, 'FENCED_LEADER_EPOCH', 'OFFSET_NOT_AVAILABLE', 'REPLICA_NOT_AVAILABLE'],
  ListOffsets: ofLeader,
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: [...ofCoordinator, 'UNKNOWN_MEMBER_ID', 'REBALANCE_IN_PROGRESS'],
  SyncGroup: [...ofCoordinator, 'ILLEGAL_GENERATION', 'REBALANCE_IN_PROGRESS'],
  Heartbeat: ['NOT_COORDINATOR'],
  OffsetFetch: ofCoordinator,
  OffsetCommit: [...ofCoordinator, ...ofMember, 'REQUEST_TIMED_OUT', 'GROUP_AUTHORIZATION_FAILED'],
}

const faults = Object.entries(errors).flatMap(([api, names]) =>
  [...names, 'UNKNOWN_SERVER_ERROR'].map((error) => ({ api, error, clientId: `${api}.${error}` })),
)

const producing =
  (clientId) =>
  async ({ topic, note, create, producer, close }) => {
    await create(1)
    const one = await producer({ 'client.id': clientId, retries: 0 })
    const report = new Promise((done) => one.once('delivery-report', done))
    one.produce(topic, 0, Buffer.from('a'))
    await called((done) => one.flush(30_000, done))
    note(await report)
    await close(one)
  }

/** It notes the errors of `consume` and of a commit, and whether the partition is revoked soon afterwards. */
const consuming =
  (clientId) =>
  async ({ topic, note, create, write, consumer, close, poll }) => {
    await create(1)
    await write(['a'])
    const config = { 'client.id': clientId, 'enable.auto.commit': false, rebalance_cb: true, offset_commit_cb: true }
    const one = await consumer(config)
    const seen = new Set()
    let endMs = Date.now() + 15_000
    one.on('rebalance', ({ code }) => code === -174 && seen.add('revoked'))
    one.once('data', (message) => {
      seen.add('record')
      if (clientId.startsWith('OffsetCommit')) one.commitMessage(message)
      endMs = Date.now() + 4000
    })
    one.on('offset.commit', (error) => seen.add(`commit ${error?.code ?? 'ok'}`)).subscribe([topic])
    await until(() =>
      poll(one)
        .catch(({ code }) => seen.add(`error ${code}`))
        .then(() => Date.now() > endMs),
    )
    note([...seen].sort())
    await close(one)
  }

const scripts = Object.fromEntries(
  faults.map(({ api, clientId }) => [clientId, (api === 'Produce' ? producing : consuming)(clientId)]),
)

module.exports = { faults, scripts }
