/** Failures that arrive while another request of the client is in flight. The simulator's invariants watch these runs too. */

import { expect, test } from 'vitest'
import { Cluster } from '../../../src/properties/client/cluster.ts'
import { ConsumerCoordinator } from '../../../src/properties/client/consumer-coordinator.ts'
import { Member } from '../../../src/properties/client/member.ts'
import { TransactionCoordinator } from '../../../src/properties/client/transaction-coordinator.ts'
import { Writes } from '../../../src/properties/client/writes.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { allRules } from '../../../src/sim/mutants/rules.ts'

const context = {
  rules: allRules,
  isTold: false,
  setUp: () => undefined,
  note: () => undefined,
  reach: () => undefined,
}
const target = { topic: 'a', partition: 0 }

test('a running poll returns no more records once its member has begun to leave', async () => {
  const cluster = new Cluster(1, context)
  const setup = {
    isStatic: false,
    hasPattern: false,
    hasOldBrokers: false,
    commitsAtEvents: false,
    pollMs: 2500,
    seed: 1,
  } as const
  const member = new Member(cluster, new ConsumerCoordinator(cluster, context.note), setup, context)
  await cluster.pass(500)
  cluster.brokers.prepare('consumerGroupHeartbeat', { count: 1, delayMs: 300, isAfterEffect: true })
  member.call(member.consumer.leave())
  await cluster.pass(50)
  member.produce()
  await cluster.pass(100)
  expect([...member.positions.values()]).toEqual([2, 2])
})

test('a batch that waits for a retry fails at once if its producer is refused a new id', async () => {
  const cluster = new Cluster(1, context)
  const writes = new Writes(cluster, context.note)
  cluster.serve({ initProducerId: (_, { code }) => ({ errorCode: code, producerId: 1, producerEpoch: 0 }) })
  cluster.brokers.prepare('initProducerId', { count: 1 })
  cluster.brokers.prepare('initProducerId', { count: 1, code: errorCode.CLUSTER_AUTHORIZATION_FAILED })
  writes.admit = (name) => (name === 'a-0' ? errorCode.NOT_ENOUGH_REPLICAS : errorCode.INVALID_PRODUCER_EPOCH)
  const producer = cluster.client.producer()
  for (const partition of [0, 1])
    cluster.spawn(writes.send(producer, { ...target, partition }, { acks: 'all', idempotent: true }))
  await cluster.pass(500)
  expect(writes.outcomes.get(1)).toMatchObject({ error: 'CLUSTER_AUTHORIZATION_FAILED', certainty: 'definite' })
})

test('a producer that is fenced while it adds a group sends no offsets', async () => {
  const cluster = new Cluster(1, context)
  new Writes(cluster, context.note).admit = () => errorCode.PRODUCER_FENCED
  new TransactionCoordinator(cluster, context.note)
  cluster.brokers.prepare('produce', { count: 1, delayMs: 300 })
  cluster.brokers.prepare('txnOffsetCommit', { count: 1, before: () => expect.fail('the offsets are sent') })
  const outcome = cluster.client.transactionalProducer({ transactionalId: 't' }).transaction(async (transaction) => {
    void transaction.send({ ...target, value: '1' })
    await cluster.sleep(200)
    await transaction.sendOffsets([{ ...target, offset: 1 }], 'g')
  })
  await cluster.pass(1000)
  expect(await outcome).toMatchObject({ error: 'PRODUCER_FENCED', recovery: 'close' })
})
