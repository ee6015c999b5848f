/** Deletions in an idle partition with replicas on two brokers. The other brokers keep the quorum available. */

import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

async function start(configs: Readonly<Record<string, string>> = {}) {
  const cluster = await BrokerCluster.start()
  await cluster.create('orders', 2, configs)
  const { id: topicId, partitions } = cluster.broker(1).image.topic('orders')!
  const [leader, follower] = partitions[0]!.replicas as [number, number]
  const isInSync = () => cluster.partition(leader)!.asLeader.isInSync(follower)
  return {
    cluster,
    leader,
    follower,
    async write() {
      const records = batchOf({ values: Array(100).fill('x'), timestamp: cluster.clientWorld.clock.wallMs() })
      const topicData = [{ topicId, partitionData: [{ index: 0, records }] }]
      await cluster.ask(leader, apis.produce, { acks: -1, timeoutMs: 5000, topicData })
    },
    async deleteBelow(offset: number) {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, offset }] }]
      const response = await cluster.ask(leader, apis.deleteRecords, { topics, timeoutMs: 3000 })
      return response.topics[0]!.partitions[0]!.errorCode
    },
    async stopFollower() {
      cluster.end(follower, 'kill')
      await cluster.until('the follower has left the ISR', () => !isInSync())
    },
    async startFollower() {
      const launched = cluster.launch(follower)
      await cluster.until('the follower is in the ISR', isInSync)
      return () => cluster.run(launched)
    },
  }
}

describe('deleted records stay deleted', () => {
  const absences = ['the deletion', 'the records too'].flatMap((missed) =>
    [60, 100].flatMap((offset) => ['1', '1000'].map((flushMessages) => ({ missed, offset, flushMessages }))),
  )

  it.each(absences)(
    'if a follower that has missed $missed leads as soon as it is in sync (offset $offset, flush.messages $flushMessages)',
    async ({ missed, offset, flushMessages }) => {
      const { cluster, leader, follower, ...act } = await start({ 'flush.messages': flushMessages })
      if (missed === 'the deletion') await act.write()
      await act.stopFollower()
      if (missed !== 'the deletion') await act.write()
      expect(await act.deleteBelow(offset)).toBe(errorCode.NONE)
      const started = await act.startFollower()
      cluster.end(leader, 'kill')
      await started()
      await cluster.until('the follower leads', () => cluster.partition(follower)!.isLeader)
      expect(cluster.partition(follower)!.log).toMatchObject({ startOffset: offset, endOffset: 100 })
    },
  )

  it.each(['kill', 'powerLoss'] as const)('on a follower after a %s of both replicas', async (how) => {
    const { cluster, leader, follower, ...act } = await start()
    await act.write()
    expect(await act.deleteBelow(60)).toBe(errorCode.NONE)
    for (const id of [leader, follower]) cluster.end(id, how)
    await cluster.restart(follower)
    expect(cluster.partition(follower)!.log).toMatchObject({ startOffset: 60, endOffset: 100 })
  })

  it('because no deletion is acknowledged while an eligible leader is down', async () => {
    const act = await start({ 'min.insync.replicas': '2' })
    await act.write()
    await act.stopFollower()
    expect(await act.deleteBelow(60)).toBe(errorCode.REQUEST_TIMED_OUT)
    await act.startFollower()
    expect(await act.deleteBelow(60)).toBe(errorCode.NONE)
  })
})

it('a follower confirms a deletion without waiting for a second fetch to time out', async () => {
  const { cluster, ...act } = await start()
  await act.write()
  const beganUs = cluster.machines.loop.nowUs
  expect(await act.deleteBelow(60)).toBe(errorCode.NONE)
  expect(cluster.machines.loop.nowUs - beganUs).toBeLessThan(700_000)
})
