import { describe, expect, test } from 'vitest'
import { millisecondsOf } from '../../../src/cluster/duration.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

const value = new Uint8Array([1])

describe("moving the brokers' wall clock", () => {
  test('expires what retention no longer keeps, and nothing earlier', async () => {
    await using cluster = await startCluster({ topics: { orders: { partitions: 2 } } })
    await cluster.produce('orders', [
      { partition: 0, value: 'a' },
      { partition: 1, value: 'b' },
    ])
    await cluster.advance({ days: 6, hours: 23 })
    expect(await cluster.records('orders')).toHaveLength(2)
    await cluster.produce('orders', [{ partition: 1, value: 'c' }])
    await cluster.advance({ hours: 2 })
    // A segment goes as a whole: that of partition 1 has a record that is young.
    expect((await cluster.records('orders')).map(({ partition, offset }) => [partition, offset])).toEqual([
      [1, 0],
      [1, 1],
    ])
    await cluster.advance({ days: 7 })
    expect(await cluster.records('orders')).toEqual([])
    // Offsets go on where they were.
    await cluster.produce('orders', [{ partition: 1, value: 'd' }])
    expect(await cluster.records('orders')).toMatchObject([{ partition: 1, offset: 2 }])
  })

  test("moves the timestamps that the broker and the cluster's own producer give to records", async () => {
    const configs = { 'message.timestamp.type': 'LogAppendTime' }
    await using cluster = await startCluster({ topics: { stamped: { configs }, plain: {} } })
    await cluster.advance({ days: 1 })
    await cluster.advance(1)
    const day = 86_400_001
    expect(cluster.aheadMs).toBe(day)
    for (const topic of ['stamped', 'plain']) {
      await cluster.produce(topic, [{ value: 'x' }])
      const [record] = await cluster.records(topic)
      expect(Math.abs(record!.timestampMs - Date.now() - day)).toBeLessThan(10_000)
    }
  })

  test('forgets a producer that was silent for too long', async () => {
    await using cluster = await startCluster({ topics: ['orders'], settings: { 'log.retention.ms': '-1' } })
    // Every attempt is carried out and answered with an error, so that the producer repeats itself.
    const script = cluster.respond('Produce', {
      error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
      carriedOut: true,
      times: Number.POSITIVE_INFINITY,
    })
    const sent = cluster.client().producer({ lingerMs: 0 }).send({ topic: 'orders', value })
    await expect.poll(() => script.answered, { timeout: 10_000 }).toBeGreaterThan(2)
    expect(await cluster.records('orders')).toHaveLength(1)
    await cluster.advance({ hours: 25 })
    await expect.poll(() => cluster.records('orders'), { timeout: 10_000 }).toHaveLength(2)
    script.cancel()
    expect(await sent).toMatchObject({ kind: 'acknowledged' })
  })

  test.for([1, 3])('expires offsets and deletes their group, with %i brokers', async (brokers) => {
    const settings = { 'offsets.topic.num.partitions': '2' }
    await using cluster = await startCluster({ brokers, settings, topics: ['jobs'] })
    await cluster.produce('jobs', [{ value: 'one' }])
    const member = cluster.client().groupConsumer({ groupId: 'idle', topics: ['jobs'], startAt: 'earliest' })
    while (member.position('jobs', 0) !== 1) await member.poll(100)
    await member.commit()
    await member.leave()
    await cluster.advance({ days: 6 })
    expect(await cluster.groups()).toMatchObject([{ name: 'idle', committed: [{ offset: 1 }] }])
    await cluster.advance({ days: 2 })
    expect(await cluster.groups()).toEqual([])
  })

  test('expires offsets that a restarted broker is still loading', async () => {
    await using cluster = await startCluster({ topics: ['jobs'] })
    await cluster.client().setCommittedOffsets('idle', [{ topic: 'jobs', partition: 0, offset: 0 }])
    cluster.brokers[0]!.kill()
    await cluster.brokers[0]!.start()
    await cluster.advance({ days: 8 })
    expect(await cluster.groups()).toEqual([])
  })

  test('compacts records that have become older than min.compaction.lag.ms', async () => {
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.compaction.lag.ms': '86400000' }
    await using cluster = await startCluster({ topics: { prices: { configs } } })
    await cluster.produce('prices', [{ key: 'a', value: '1' }])
    await cluster.produce('prices', [{ key: 'a', value: '2' }])
    await cluster.advance({ hours: 1 })
    await cluster.produce('prices', [{ key: 'b', value: '3' }])
    await cluster.advance({ hours: 1 })
    expect(await cluster.records('prices')).toHaveLength(3)
    await cluster.advance({ days: 1 })
    expect((await cluster.records('prices')).map(({ offset }) => offset)).toEqual([1, 2])
  })

  test('disconnects no client, because durations are not affected', async () => {
    await using cluster = await startCluster({ topics: ['orders'], settings: { 'log.retention.ms': '-1' } })
    const consumer = cluster.client().consumer({ fetchMaxWaitMs: 30_000 })
    consumer.assign([{ topic: 'orders', partition: 0, from: 'earliest' }])
    const polled = consumer.poll(30_000)
    await cluster.advance({ days: 365 })
    await cluster.produce('orders', [{ value: 'x' }])
    expect(await polled).toMatchObject({ kind: 'records', records: [{ offset: 0 }] })
    expect(cluster.brokers[0]!.isRunning).toBe(true)
  })

  test('accepts durations in days, hours, minutes, seconds and milliseconds', () => {
    expect(millisecondsOf({ days: 1, hours: 1, minutes: 1, seconds: 1, ms: 1 })).toBe(90_061_001)
    expect(millisecondsOf({ hours: 1.5 })).toBe(5_400_000)
    expect(millisecondsOf(0)).toBe(0)
    for (const wrong of [-1, 0.5, Number.NaN, { days: -1 }, { ms: 2 ** 60 }]) {
      expect(() => millisecondsOf(wrong)).toThrow('is not a length of time')
    }
  })
})
