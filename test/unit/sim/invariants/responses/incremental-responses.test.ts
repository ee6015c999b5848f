import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { incrementalResponses } from '../../../../../src/sim/invariants/responses/fetches.ts'

const orders = { topic: 'orders', topicId: '' }
const named = [{ ...orders, partitions: [{ partition: 0 }] }]
const usual = {
  partitionIndex: 0,
  errorCode: 0,
  highWatermark: 7,
  logStartOffset: 0,
  records: null,
  preferredReadReplica: -1,
  divergingEpoch: { epoch: -1, endOffset: -1 },
}

test.each([
  ['nothing new', [], {}, 1],
  ['another high watermark', [], { highWatermark: 8 }, 0],
  ['records', [], { records: new Uint8Array(61) }, 0],
  ['an error', [], { errorCode: 6 }, 0],
  ['nothing new, after the request has named it', named, {}, 0],
])('an incremental response lists a partition with %s', (_, topics, change, violations) => {
  const cluster = new ObservedCluster({ invariants: [incrementalResponses] })
  const response = (result: object) => ({ sessionId: 5, responses: [{ ...orders, partitions: [result] }] })
  cluster.request(1, apis.fetch, { sessionEpoch: 0, topics: named })(response(usual))
  cluster.request(1, apis.fetch, { sessionEpoch: 1, topics })(response({ ...usual, ...change }))
  expect(cluster.violations).toHaveLength(violations)
})
