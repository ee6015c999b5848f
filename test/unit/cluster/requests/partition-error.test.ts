import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorAnswer, withFailedPartition } from '../../../../src/protocol/error-answer.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { encodeResponse } from '../../../../src/protocol/headers.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { fewPartitions } from '../../../support/transactions.ts'

const start = () => startCluster({ topics: { orders: { partitions: 2 } }, settings: fewPartitions })
const both = [0, 1].map((partition) => ({ topic: 'orders', partition }))

test.for([false, true])('an error fails one partition of a Produce request; carriedOut: %s', async (carriedOut) => {
  await using cluster = await start()
  cluster.respond('Produce', { error: 'INVALID_RECORD', ...both[1]!, carriedOut })
  // Each batch has its own linger timer, so only a flush is sure to put both into one request.
  const producer = cluster.client().producer({ idempotent: false, lingerMs: 60_000 })
  const sending = both.map((place) => producer.send({ ...place, key: 'a', value: null }))
  await producer.flush()
  const outcomes = await Promise.all(sending)
  expect(cluster.requestCounts.Produce).toBe(1)
  expect(outcomes).toMatchObject([{ kind: 'acknowledged' }, { error: 'INVALID_RECORD' }])
  expect((await cluster.records('orders')).map(({ partition }) => partition)).toEqual(carriedOut ? [0, 1] : [0])
})

test('the other partitions of a commit are committed, and a commit of only that partition fails', async () => {
  await using cluster = await start()
  cluster.respond('OffsetCommit', { error: 'OFFSET_METADATA_TOO_LARGE', ...both[1]!, times: Infinity })
  const offsets = both.map((place) => ({ ...place, offset: 7 }))
  for (const some of [offsets, offsets.slice(1)]) {
    expect(await cluster.client().setCommittedOffsets('billing', some)).toMatchObject({
      error: 'OFFSET_METADATA_TOO_LARGE',
    })
  }
  expect(await cluster.groups()).toMatchObject([{ committed: [offsets[0]] }])
})

test('a consumer reads the other partitions, and the failing one after the script', async () => {
  await using cluster = await start()
  await cluster.produce('orders', [{ partition: 0 }, { partition: 1 }])
  const script = cluster.respond('Fetch', { error: 'NOT_LEADER_OR_FOLLOWER', ...both[1]!, times: Infinity })
  const consumer = cluster.client().consumer({ fetchMaxWaitMs: 20 })
  consumer.assign(both.map((place) => ({ ...place, from: 'earliest' })))
  expect(await consumer.poll(10_000)).toMatchObject({ records: [{ partition: 0 }] })
  await script.waitUntilFired()
  script.cancel()
  expect(await consumer.poll(10_000)).toMatchObject({ records: [{ partition: 1 }] })
})

test.for([
  'produce',
  'fetch',
  'listOffsets',
  'offsetCommit',
  'offsetFetch',
  'offsetDelete',
  'offsetForLeaderEpoch',
  'deleteRecords',
  'describeProducers',
  'addPartitionsToTxn',
  'txnOffsetCommit',
] as const)('every version of %s can encode a failed partition', (name) => {
  const api = apis[name] as typeof apis.produce
  const target = { topic: 'orders', topicId: ZERO_UUID, partition: 4321 }
  // Only brokers send the later versions of AddPartitionsToTxn, and no script for a partition matches those.
  const last = name === 'addPartitionsToTxn' ? 3 : api.versions.max
  for (let version = api.versions.min; version <= last; version++) {
    const empty = errorAnswer(api, version, {} as never, errorCode.NONE)
    const failure = { version, code: errorCode.KAFKA_STORAGE_ERROR, message: null }
    const response = withFailedPartition(api.response.fields, empty, target, failure)
    expect(JSON.stringify(response)).toMatch(/4321[^{]*rrorCode":56|rrorCode":56[^{]*4321/)
    expect(() => encodeResponse(api, version, 1, response as never)).not.toThrow()
  }
})
