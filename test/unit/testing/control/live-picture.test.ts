/** The snapshots of the live picture, and the frames that the lab draws from them. `test/lab/live.slow.test.ts` has the page. */

import { expect, test } from 'vitest'
import { subjectOfSamples } from '../../../../src/lab/live/live-subject.ts'
import { type Snapshot, withLastSeen } from '../../../../src/lab/live/snapshot.ts'
import { filmOf } from '../../../../src/lab/motion/film/film.ts'
import { HOP_US } from '../../../../src/lab/motion/film/pace.ts'
import { frameOf } from '../../../../src/lab/motion/frame/frame.ts'
import { LivePicture } from '../../../../src/lab/node/live/live-picture.ts'
import { startControl } from '../../../support/control.ts'

function startLive(partitions: number) {
  const { onlooker, routes } = new LivePicture()
  return startControl({ onlooker, topics: { orders: { partitions } } }, { page: { html: '', routes } })
}

/** The texts in the picture, so many hops after the second snapshot. */
function textsOf(before: Snapshot, now: Snapshot, hops: number): readonly string[] {
  const samples = [before, withLastSeen(now, before)].map((each, index) => ({ ...each, atUs: index * HOP_US }))
  const { shapes } = frameOf(filmOf(subjectOfSamples(samples)), (1 + hops) * HOP_US, {
    language: 'en',
    width: 1200,
    height: 700,
  })
  return shapes.flatMap(({ text }) => text ?? [])
}

test('clients appear with their records, group and lag, and a dead broker keeps its log', async () => {
  await using api = await startLive(1)
  const empty = await api.ok('GET /picture')
  const client = (await api.cluster()).client({ clientId: '1' })
  const producer = client.producer({ compression: 'gzip' })
  await Promise.all([...'abcdef'].map((key) => producer.send({ topic: 'orders', key, value: Uint8Array.of(0, 255) })))
  await client.setCommittedOffsets('billing', [{ topic: 'orders', partition: 0, offset: 2 }])
  const member = client.groupConsumer({ groupId: 'billing', topics: ['orders'] })
  while ((await member.poll(1000)).kind !== 'assigned');
  // A snapshot waits only a second for the records of a log. Later ones have them.
  await expect.poll(() => api.ok('GET /picture')).toHaveProperty('partitions.0.logs.0.batches.0.content')
  const busy: Snapshot = await api.ok('GET /picture')
  expect(busy.groups).toEqual([{ name: 'billing', members: 1, lag: 4 }])
  expect(busy.partitions[0]!.logs[0]!.batches[0]!.content!.records[0]).toMatchObject({ key: 'a', value: '00 ff' })
  expect(textsOf(empty, busy, 0.5)).toEqual(expect.arrayContaining(['1 (2)', '1 (3)', 'a', '+3', '0 records']))
  expect(textsOf(empty, busy, 4)).toEqual(expect.arrayContaining(['f', '6 records', 'billing', 'lag 4']))
  await api.ok('POST /v1/brokers/1/kill')
  expect(textsOf(busy, await api.ok('GET /picture'), 4)).toEqual(
    expect.arrayContaining(['down', '6 records', 'billing']),
  )
})

test('a snapshot stays small with many partitions, clients and large records, and says what it leaves out', async () => {
  await using api = await startLive(20)
  const empty = await api.ok('GET /picture')
  for (let id = 0; id < 8; id++) {
    const producer = (await api.cluster()).client({ clientId: String(id).repeat(5000) }).producer()
    const record = { topic: 'orders', partition: 19, key: 'same', value: 'x'.repeat(5000), timestampMs: 1 }
    await Promise.all(Array.from({ length: 50 }, () => producer.send(record)))
  }
  const busy: Snapshot = await api.ok('GET /picture')
  expect(busy.omitted).toEqual({ partitions: 8, clients: 2, groups: 0 })
  expect(JSON.stringify(busy).length).toBeLessThan(30_000)
  expect(textsOf(empty, busy, 4)).toContain('400 records')
  expect(textsOf(empty, busy, 4)).not.toContain('duplicate')
})
