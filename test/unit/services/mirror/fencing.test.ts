import { expect, test } from 'vitest'
import { Client } from '../../../../src/client/client.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { resultOf } from '../../../../src/services/mirror/mirror-error.ts'
import { OffsetSyncs } from '../../../../src/services/mirror/offset-syncs.ts'
import { Ownership } from '../../../../src/services/mirror/ownership.ts'
import { rangeOf, readRange } from '../../../../src/services/mirror/read-range.ts'
import { encodeLease } from '../../../../src/services/mirror/records.ts'
import { resume } from '../../../../src/services/mirror/resume.ts'
import { mirrorRules } from '../../../../src/services/mirror/rules.ts'
import { mirrorDefaults } from '../../../../src/services/mirror/settings.ts'
import { TargetWriter } from '../../../../src/services/mirror/target-writer.ts'

const SYNCS = 'mm2-offset-syncs.source.internal'
const copy = { topic: 'copy', partition: 0 }
const route = {
  topic: 'orders',
  partition: 0,
  remote: 'copy',
  sourceId: ZERO_UUID,
  targetId: ZERO_UUID,
  isHeartbeats: false,
}
const recordsOf = (values: string) =>
  [...values].map((value) => ({ key: null, value: Buffer.from(value), headers: [], timestampMs: 1000 }))

/** One cluster is both the source and the target. Its topic `orders` has the records a to d. */
async function start() {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  const { client } = cluster
  for (const topic of ['orders', 'copy', SYNCS]) await cluster.create(topic, 1)
  const producer = client.producer()
  await cluster.run(Promise.all(recordsOf('abcd').map((record) => producer.send({ topic: 'orders', ...record }))))
  const context = {
    world: cluster.clientWorld,
    source: client,
    target: client,
    settings: mirrorDefaults,
    rules: mirrorRules,
    log: () => undefined,
  }
  async function mirror() {
    const ownership = new Ownership(context)
    const writer = new TargetWriter(context, ownership)
    const syncs = new OffsetSyncs(client, 'source', 0, (place, records) => writer.write(place, records))
    await syncs.load(await writer.start())
    const write = (values: string) => writer.write(copy, recordsOf(values))
    return { ownership, syncs, write, resume: () => resume(context, { syncs, writer }, route) }
  }
  async function copied(): Promise<string> {
    let text = ''
    for await (const { value } of readRange(client, await rangeOf(client, copy))) text += Buffer.from(value!)
    return text
  }
  return { cluster, producer, mirror, copied }
}

type Fixture = Awaited<ReturnType<typeof start>>

function simulated(name: string, body: (fixture: Fixture) => Promise<void>): void {
  test(name, async () => {
    const fixture = await start()
    await fixture.cluster.run(body(fixture))
  })
}

simulated('the late write of a mirror does not follow newer records of its successor', async ({ mirror, copied }) => {
  const first = await mirror()
  await first.write('a')
  await (await mirror()).write('bc')
  expect(await first.write('b')).toMatchObject([{ error: 'INVALID_PRODUCER_EPOCH' }])
  await expect(first.write('b')).rejects.toMatchObject({ code: 'FENCED' })
  expect((await first.ownership.replaced).message).toContain('another mirror from source has taken over')
  expect(await copied()).toBe('abc')
})

simulated('a replaced mirror saves no progress', async ({ mirror }) => {
  const first = await mirror()
  await mirror()
  first.syncs.add(route, [{ upstream: 0, downstream: 0, count: 4 }])
  await expect(first.syncs.save()).rejects.toMatchObject({ code: 'INVALID_PRODUCER_EPOCH' })
})

simulated('of two mirrors that start at once, one is left', async ({ mirror }) => {
  const both = await Promise.allSettled([mirror(), mirror()])
  const checks = await Promise.allSettled(
    both.flatMap((one) => (one.status === 'fulfilled' ? one.value.ownership.check() : [])),
  )
  expect(checks.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
})

simulated('the unsaved records of the last mirror count as copied', async ({ mirror }) => {
  await (await mirror()).write('abc')
  expect(await (await mirror()).resume()).toBe(3)
})

simulated(
  'unsaved records are copied again if a late first write could still follow them',
  async ({ mirror, copied }) => {
    const first = await mirror()
    const second = await mirror()
    expect(await second.resume()).toBe(0)
    await first.write('abcd')
    const third = await mirror()
    const next = await third.resume()
    await second.write('ab')
    await third.write('abcd'.slice(next))
    expect(await copied()).toBe('abcdababcd')
  },
)

simulated('a mirror that crashes after it has started over is not continued at its former end', async ({ mirror }) => {
  const first = await mirror()
  await first.write('Xabcd')
  first.syncs.add(route, [{ upstream: 0, downstream: 1, count: 4 }])
  await first.syncs.save()
  first.syncs.forget(route)
  expect(await first.resume()).toBe(0)
  await first.write('ab')
  expect(await (await mirror()).resume()).toBe(0)
})

simulated('after the last epoch, a mirror takes a new producer id', async ({ cluster, producer, mirror }) => {
  const { client } = cluster
  const producerId = await resultOf(Client.newProducerId(client))
  await producer.send({ topic: SYNCS, ...encodeLease({ generation: 32_766, producerId, isConfirmed: true }) })
  const last = await mirror()
  await last.write('a')
  await (await mirror()).write('b')
  const producers = await resultOf(client.describeProducers(copy))
  expect(producers).toMatchObject([{ producerId, producerEpoch: 32_767 }, { producerEpoch: 0 }])
  await expect(last.ownership.check()).rejects.toMatchObject({ code: 'FENCED' })
})
