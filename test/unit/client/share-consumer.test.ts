/** The share consumer against a simulated broker. */

import { expect, it } from 'vitest'
import type { ShareRecord } from '../../../src/client/share/acquired-records.ts'
import type { AcknowledgeType } from '../../../src/client/share/share-consumer.ts'
import type { ShareConsumerOptions } from '../../../src/client/share/share-options.ts'
import { startShareCluster } from '../../support/broker/share-group-cluster.ts'

/** Offsets 0 to 2 are records, and 3 is a marker. */
async function start() {
  const shared = await startShareCluster({ settings: { 'transaction.state.log.num.partitions': '1' } })
  const { cluster } = shared
  await cluster.run(cluster.client.setGroupConfigs('g', { 'share.auto.offset.reset': 'earliest' }))
  await cluster.run(
    cluster.client.transactionalProducer({ transactionalId: 't' }).transaction(async (transaction) => {
      for (const value of 'abc') void transaction.send({ topic: 'orders', value })
    }),
  )
  const join = (options: Partial<ShareConsumerOptions> = {}) => {
    const consumer = cluster.client.shareConsumer({ groupId: 'g', topics: ['orders'], ...options })
    const poll = async () => {
      const polled = await cluster.run(consumer.poll(10_000))
      if (polled.kind === 'failed') throw new Error(polled.error)
      return polled.records
    }
    const acknowledge = async (...calls: [ShareRecord | undefined, AcknowledgeType][]) => {
      const outcomes = await cluster.run(
        Promise.all(calls.map(([record, type]) => consumer.acknowledge(record!, type))),
      )
      return outcomes.map((each) => (each.kind === 'ok' ? 'ok' : `${each.certainty} ${each.error}`)).join()
    }
    return { consumer, poll, acknowledge }
  }
  return { ...shared, join }
}

const shown = (records: readonly ShareRecord[]) =>
  records.map((each) => `${each.offset}#${each.deliveryCount}`).join(' ')

it('only a released record returns, and the group moves past a marker', async () => {
  const { join, offsets } = await start()
  const { poll, acknowledge } = join()
  const [a, b, c] = await poll()
  expect(await acknowledge([c, 'reject'], [a, 'renew'], [a, 'accept'], [b, 'release'])).toBe('ok,ok,ok,ok')
  expect(await acknowledge([b, 'accept'])).toBe('definite INVALID_STATE')
  const again = await poll()
  expect(shown(again)).toBe('1#2')
  await acknowledge([again[0], 'accept'])
  expect(await offsets()).toMatchObject([{ lag: 0 }])
})

it('acknowledgements that go with a fetch get their own outcome', async () => {
  const { join, cluster } = await start()
  const { consumer, poll } = join()
  const [a] = await poll()
  await cluster.pass(a!.lockMs + 1000)
  const late = consumer.acknowledge(a!)
  expect(shown(await poll())).toBe('0#2 1#2 2#2')
  expect(await late).toMatchObject({ certainty: 'definite', error: 'INVALID_RECORD_STATE' })
})

it('a renewed lock outlasts the others', async () => {
  const { join, cluster } = await start()
  const { poll, acknowledge } = join()
  const [a, b] = await poll()
  await cluster.pass(a!.lockMs - 1000)
  await acknowledge([b, 'renew'])
  await cluster.pass(2000)
  expect(await acknowledge([a, 'accept'])).toBe('definite INVALID_RECORD_STATE')
  expect(await acknowledge([b, 'accept'])).toBe('ok')
})

it('a member that leaves sends its acknowledgements and releases the rest', async () => {
  const { join, cluster } = await start()
  const { consumer, poll } = join({ maxPollRecords: 2, acquireMode: 'record_limit' })
  const accepted = consumer.acknowledge((await poll())[0]!)
  await cluster.run(consumer.leave())
  expect(await accepted).toMatchObject({ kind: 'ok' })
  await expect(poll()).rejects.toThrow('CLOSED')
  expect(shown(await join().poll())).toBe('1#2 2#1')
})

it('an acknowledgement without a response is indefinite, and those after it are definite', async () => {
  const { join, cluster } = await start()
  const { poll, acknowledge } = join()
  const [a, b] = await poll()
  await cluster.pass(100)
  cluster.end(1, 'kill')
  expect(await acknowledge([a, 'accept'])).toBe('indefinite NETWORK_EXCEPTION')
  expect(await acknowledge([b, 'accept'])).toBe('definite SHARE_SESSION_NOT_FOUND')
  await cluster.restart(1)
  expect(shown(await poll())).toBe('0#1 1#1 2#1')
})

it('invalid arguments are named', async () => {
  const { join } = await start()
  expect(() => join({ topics: [] })).toThrow('needs `topics`')
  expect(() => join({ maxPollRecords: 0 })).toThrow('`maxPollRecords` must be a whole number')
  await expect(join().acknowledge([undefined, 'ack' as never])).rejects.toThrow('one of accept, release')
})
