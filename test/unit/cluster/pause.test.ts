import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'
import { createRealWorld } from '../../../src/real/world.ts'

test('a paused broker keeps its connections, reads nothing, and continues when it is resumed', async () => {
  await using cluster = await startCluster({ topics: ['orders'] })
  const broker = cluster.brokers[0]!
  const newProducer = () => cluster.client().producer({ lingerMs: 0, idempotent: false })
  const connected = newProducer()
  await connected.send({ topic: 'orders', key: 'a', value: null })
  broker.pause()
  const before = cluster.requestCounts
  const sending = [connected, newProducer()].map((producer) =>
    producer.send({ topic: 'orders', key: 'b', value: null }),
  )
  expect(await Promise.race([...sending, sleep(80, 'no response')])).toBe('no response')
  expect(cluster.requestCounts).toEqual(before)
  expect(broker).toMatchObject({ isRunning: true, isPaused: true })
  expect(await cluster.status()).toEqual(['Broker 1 is paused.'])
  await expect(broker.start()).rejects.toThrow('broker 1 is paused; resume it')
  broker.resume()
  expect(await Promise.all(sending)).toMatchObject([{ kind: 'acknowledged' }, { kind: 'acknowledged' }])
  expect(cluster.requestCounts.Produce).toBe(3)
})

test('the timers of a paused world fire after the pause, in order', async () => {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const fired: number[] = []
  for (const ms of [5, 0, 2]) world.clock.setTimer(ms * 10_000, () => fired.push(ms))
  world.pause()
  await sleep(70)
  expect(fired).toEqual([])
  world.resume()
  await expect.poll(() => fired, { interval: 2 }).toEqual([0, 2, 5])
  world.close()
})

test('a paused broker can be killed, stopped and closed, and a stopped one cannot be paused', async () => {
  await using cluster = await startCluster({ topics: ['orders'] })
  const broker = cluster.brokers[0]!
  for (const end of [() => broker.kill(), () => broker.stop()]) {
    broker.pause()
    await end()
    expect(() => broker.pause()).toThrow('broker 1 cannot be paused because it is not running; start it first')
    await broker.start()
    expect(broker.isPaused).toBe(false)
  }
  await cluster.produce('orders', [{ key: 'a' }])
  broker.pause()
})
