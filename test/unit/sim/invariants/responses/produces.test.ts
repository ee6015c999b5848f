import { expect, test } from 'vitest'
import { batchOf } from '../../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { produces } from '../../../../../src/sim/invariants/responses/produces.ts'
import { ClusterScript, change, describeCases, topicId } from '../cluster-script.ts'

/** The leader responds with this code to the first batch of a producer. */
function produce(cluster: ClusterScript, producerEpoch: number, code: number, meanwhile?: () => void): void {
  const role = { role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition: 'orders-0', topicId, ...role })
  cluster.pass(2000)
  const records = batchOf({ producerId: 7, producerEpoch, baseSequence: 0 })
  const topic = { name: 'orders', topicId }
  const respond = cluster.request(1, apis.produce, {
    acks: 1,
    topicData: [{ ...topic, partitionData: [{ index: 0, records }] }],
  })
  meanwhile?.()
  respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: code, baseOffset: -1 }] }] })
}

test.each([
  ['a disk error explains a storage error', 0, [], ['a storage error']],
  ['a disk error does not explain a much later one', 5000, [expect.stringContaining('KAFKA_STORAGE_ERROR')], []],
])('%s', (_, ms, violations, excuses) => {
  const cluster = new ClusterScript(produces)
  cluster.pass(1)
  cluster.clock.apply({ node: 1, resource: 'disk', untilUs: cluster.nowUs, isFailure: true })
  cluster.pass(ms)
  produce(cluster, 0, errorCode.KAFKA_STORAGE_ERROR)
  expect([cluster.violations, cluster.excuses]).toEqual([violations, excuses])
})

test.each([
  ['a truncation explains a storage error while a slow disk prolongs it', 2_000_000, 0],
  ['a truncation that must have ended explains none', 0, 1],
])('%s', (_, untilUs, violations) => {
  const cluster = new ClusterScript(produces)
  cluster.trace(1, { type: 'LogBegunAnew', partition: 'orders-0', offset: 0 })
  cluster.clock.apply({ node: 1, resource: 'disk', untilUs, isStall: true })
  produce(cluster, 0, errorCode.KAFKA_STORAGE_ERROR)
  expect(cluster.violations).toHaveLength(violations)
})

test.each([
  ['a node without the replica may have a storage error if it has lost the partition meanwhile', [2, 3], 0],
  ['another change of the metadata explains none', [2, 3, 1], 1],
])('%s', (_, replicas, violations) => {
  const cluster = new ClusterScript(produces)
  refuse(cluster, () => cluster.commitMetadata(change({ leader: 2, replicas, isr: replicas })))
  expect(cluster.violations).toHaveLength(violations)
})

test.each([
  ['a follower may have a storage error right after a truncation', 0, 0],
  ['it may not have one much later', 2000, 1],
])('%s', (_, ms, violations) => {
  const cluster = new ClusterScript(produces)
  const role = { role: 'follower', leaderEpoch: 0, highWatermark: 0 } as const
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition: 'orders-0', topicId, ...role })
  cluster.pass(2000)
  cluster.trace(1, { type: 'LogTruncated', partition: 'orders-0', endOffset: 0 })
  cluster.pass(ms)
  refuse(cluster)
  expect(cluster.violations).toHaveLength(violations)
})

function refuse(cluster: ClusterScript, meanwhile?: () => void): void {
  const topic = { name: 'orders', topicId }
  const topicData = [{ ...topic, partitionData: [{ index: 0, records: batchOf({}) }] }]
  const respond = cluster.request(1, apis.produce, { acks: 1, topicData })
  meanwhile?.()
  respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode: errorCode.KAFKA_STORAGE_ERROR }] }] })
}

describeCases(produces, (invariant) => new ClusterScript(invariant), [
  ['a batch with a producer id but no epoch is invalid', (it) => produce(it, -1, errorCode.INVALID_RECORD), null],
  ['it is not accepted', (it) => produce(it, -1, errorCode.NONE), 'INVALID_RECORD'],
  ['a batch with an epoch is valid', (it) => produce(it, 0, errorCode.INVALID_RECORD), 'INVALID_RECORD'],
  [
    'a disk that was only slow does not explain a storage error',
    (it) => {
      it.clock.apply({ node: 1, resource: 'disk', untilUs: 1 })
      produce(it, 0, errorCode.KAFKA_STORAGE_ERROR)
    },
    'KAFKA_STORAGE_ERROR',
  ],
  [
    'the clock may jump between the check of the timestamps and the response',
    (it) =>
      produce(it, 0, errorCode.NONE, () => {
        it.pass(1)
        it.epochMs -= 7_200_000
        it.clock.apply({ node: 1, resource: 'clock', untilUs: it.nowUs })
      }),
    null,
  ],
])
