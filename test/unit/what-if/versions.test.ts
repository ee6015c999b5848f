import { expect, test } from 'vitest'
import { gapsOf } from '../../../src/what-if/notes.ts'
import { checkOptions, type WhatIfSetup } from '../../../src/what-if/options.ts'
import { setupOf } from '../../../src/what-if/setup.ts'

test.for([
  ['2.0', 1, false, 0, 10_000, 10_000, false],
  ['2.8.2', 1, false, 2 ** 31 - 1, 10_000, 30_000, false],
  ['3.1.0', 'all', false, 2 ** 31 - 1, 45_000, 30_000, false],
  ['4.0', 'all', true, 2 ** 31 - 1, 45_000, 30_000, false],
  ['4.1', 'all', true, 2 ** 31 - 1, 45_000, 30_000, true],
] as const)('Kafka %s has its own defaults', ([kafkaVersion, ...defaults]) => {
  const { producer, sessionMs, cluster } = setupOf({ kafkaVersion })
  const { acks, idempotent, retries } = producer.planned
  const lagMs = cluster.broker.value('replica.lag.time.max.ms')
  expect([acks, idempotent, retries, sessionMs, lagMs, cluster.eligibleLeaders]).toEqual(defaults)
})

test('the clients can have another version than the brokers, and an old one derives acks from idempotence', () => {
  expect(setupOf({ kafkaVersion: '2.8', clientVersion: '3.9' }).producer.planned.idempotent).toBe(true)
  expect(setupOf({ clientVersion: '2.0', producer: { 'enable.idempotence': true } }).producer.planned.acks).toBe('all')
})

test('more than five requests in flight turn idempotence off in 3.9, and are refused in 4.0', () => {
  const producer = { 'max.in.flight.requests.per.connection': 6 }
  expect(setupOf({ kafkaVersion: '3.9', producer }).producer.planned.idempotent).toBe(false)
  expect(() => setupOf({ kafkaVersion: '4.0', producer })).toThrow('refuses')
})

test.for<[WhatIfSetup, string | undefined]>([
  [{ kafkaVersion: '3.9', replicas: 3, topicSettings: { 'min.insync.replicas': 2 } }, undefined],
  [{ kafkaVersion: '3.6', replicas: 3, topicSettings: { 'min.insync.replicas': 2 } }, 'lets consumers read on'],
  [{ kafkaVersion: '3.6', topicSettings: { 'min.insync.replicas': 2 } }, 'refuses every write'],
  [{ kafkaVersion: '3.9', producer: { 'transactional.id': 'a' } }, 'KIP-890'],
  [{ kafkaVersion: '3.9', consumer: { 'group.protocol': 'consumer' } }, 'group.protocol=consumer'],
  [{ kafkaVersion: '2.7' }, 'ZooKeeper'],
  [{ kafkaVersion: '4.9' }, 'changed since'],
])('%j has the gap %s', ([options, reason]) => {
  expect(gapsOf(setupOf(options))[0]?.reason).toEqual(reason && expect.stringContaining(reason))
})

test('what a version cannot have is refused', () => {
  expect(() => checkOptions({ kafkaVersion: '7.5' })).toThrow('a version of Apache Kafka')
  expect(() => setupOf({ kafkaVersion: '4.0', settings: { 'zookeeper.connect': 'zk' } })).toThrow(
    'cannot use ZooKeeper',
  )
  expect(() => setupOf({ kafkaVersion: '3.9', settings: { 'eligible.leader.replicas.version': 1 } })).toThrow(
    'has no eligible',
  )
})
