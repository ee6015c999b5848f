import { expect, test } from 'vitest'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { uuidFromBytes } from '../../../../src/protocol/uuid.ts'
import { idempotence, producerExpiry } from '../../../../src/sim/invariants/records/producers.ts'
import { isExplainedBy } from '../../../../src/workloads/checker/explained-findings.ts'
import { batch } from './judge.ts'

const partition = 'orders-0'

/** A leader to which producer 7 has written at time 0. */
function leader(): ObservedCluster {
  const settings = { 'producer.id.expiration.ms': '1000', 'log.retention.check.interval.ms': '200' }
  const cluster = new ObservedCluster({ invariants: [producerExpiry, idempotence], settings })
  const topicId = uuidFromBytes(new Uint8Array(16).fill(1))
  cluster.model.apply({ type: 'ProcessReady', node: 1 })
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 0, highWatermark: 0 })
  cluster.appendBatch(1, partition, batch({ at: 0, producer: 7, timestamp: 0, value: 'a' }))
  return cluster
}

test('a producer must not be forgotten early', () => {
  const cluster = leader()
  cluster.pass(900)
  cluster.trace(1, { type: 'ProducerExpired', partition, producerId: 7 })
  expect(cluster.violations).toEqual([
    'S10 producers expire on time: orders-0 forgets producer 7 only 900 ms after its last batch',
  ])
})

test('a producer must not be remembered for ever', () => {
  const cluster = leader()
  cluster.pass(2000)
  expect(cluster.violations).toEqual([])
  cluster.pass(1000)
  expect(cluster.violations[0]).toBe('S10 producers expire on time: orders-0 still remembers the expired producer 7')
})

test('the retry of an expired producer may be stored again, and the checker accepts only that duplicate', () => {
  const cluster = leader()
  cluster.pass(1000)
  cluster.trace(1, { type: 'ProducerExpired', partition, producerId: 7 })
  cluster.appendBatch(1, partition, batch({ at: 1, producer: 7, timestamp: 0, value: 'a' }))
  expect(cluster.violations).toEqual([])
  const isExplained = (offsets: readonly number[]) =>
    isExplainedBy(cluster.model.releases(), { anomaly: 'duplicate', key: partition, values: [], offsets })
  expect(isExplained([0, 1])).toBe(true)
  expect(isExplained([1, 2])).toBe(false)
  cluster.appendBatch(1, partition, batch({ at: 2, producer: 7, timestamp: 0, value: 'a' }))
  expect(cluster.violations).toEqual(['S10 idempotence: orders-0 accepted sequence 0 of producer 7; expected 1'])
})
