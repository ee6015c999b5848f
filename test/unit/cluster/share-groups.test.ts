import { afterEach, beforeEach, expect, test } from 'vitest'
import type { ShareConsumer } from '../../../src/client/share/share-consumer.ts'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

const settings = {
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.heartbeat.interval.ms': '50',
  'group.share.min.heartbeat.interval.ms': '50',
}
const at = { topic: 'jobs', partition: 0 }

let cluster: Cluster
let first: ShareConsumer
let held: Awaited<ReturnType<typeof next>>

const join = (clientId: string) => cluster.client({ clientId }).shareConsumer({ groupId: 'work', topics: ['jobs'] })
const committed = async () => (await cluster.groups())[0]!.committed[0]!.offset

/** It waits for less than a lock lasts. */
async function next(member: ShareConsumer) {
  const polled = await member.poll(20_000)
  if (polled.kind === 'failed') throw new Error(polled.message)
  return polled.records
}

const deliveries = async (member: ShareConsumer) =>
  (await next(member)).map(({ offset, deliveryCount }) => `${offset}#${deliveryCount}`)

beforeEach(async () => {
  cluster = await startCluster({ topics: ['jobs'], settings, metrics: true })
  first = join('first')
  const polling = next(first)
  await cluster.waitForAssignment('work', 'jobs')
  await cluster.produce('jobs', [{ value: 'a' }, { value: 'b' }])
  held = await polling
  if (held.length < 2) held = [...held, ...(await next(first))]
})
afterEach(() => cluster.close())

test('a share group has committed up to its first unfinished record', async () => {
  await first.acknowledge(held[1]!, 'reject')
  await expect(cluster.waitForGroup('work', 'jobs', { withinMs: 0 })).rejects.toThrow(
    /0 is committed.*first \(jobs-0\)/s,
  )
  await first.acknowledge(held[0]!)
  await cluster.waitForGroup('work', 'jobs', { withinMs: 0 })
  expect(await cluster.groups()).toEqual([
    { name: 'work', type: 'share', state: 'Stable', members: ['first'], committed: [{ ...at, offset: 2 }] },
  ])
})

test('advance expires the locks that are due, and the metrics count them', async () => {
  await cluster.advance({ seconds: 1 })
  expect(await first.acknowledge(held[0]!)).toMatchObject({ kind: 'ok' })
  await cluster.advance({ seconds: 30 })
  expect(await first.acknowledge(held[1]!)).toMatchObject({ error: 'INVALID_RECORD_STATE' })
  expect(await deliveries(first)).toEqual(['1#2'])
  const metrics = await (await fetch(cluster.brokers[0]!.metricsUrl)).text()
  for (const name of [
    'acquisitionlocktimeout_total',
    '{acktype="Accept"}',
    'inflightmessagecount',
    'sharesessionscount',
    'share_group_count{state="Stable"}',
  ])
    expect(metrics).toContain(`${name} 1\n`)
})

test('expire removes a member and releases its records', async () => {
  await cluster.respond('ShareGroupHeartbeat', { clientId: 'first', hold: true, times: Infinity }).waitUntilFired()
  expect((await cluster.expire()).members).toMatchObject([{ group: 'work', clientId: 'first' }])
  expect(await cluster.groups()).toMatchObject([{ members: [] }])
  expect(await deliveries(join('second'))).toEqual(['0#2', '1#2'])
})

test('a scripted error for a partition keeps the session, and stores only what is carried out', async () => {
  const error = 'COORDINATOR_NOT_AVAILABLE'
  for (const carriedOut of [false, true]) {
    cluster.respond('ShareAcknowledge', { error, carriedOut, ...at })
    expect(await first.acknowledge(held[0]!)).toMatchObject({ error })
    expect(await committed()).toBe(Number(carriedOut))
  }
})

test('a scripted error for a whole request stores nothing', async () => {
  cluster.respond('ShareAcknowledge', { error: 'UNKNOWN_SERVER_ERROR' })
  expect(await first.acknowledge(held[0]!)).toMatchObject({ error: 'UNKNOWN_SERVER_ERROR' })
  expect(await committed()).toBe(0)
})

test('a fetch with a scripted error acquires nothing', async () => {
  await cluster.produce('jobs', [{ value: 'c' }])
  const script = cluster.respond('ShareFetch', { error: 'NOT_LEADER_OR_FOLLOWER', ...at })
  expect(await deliveries(first)).toEqual(['2#1'])
  await script.waitUntilFired()
})

test('a scripted loss of the session releases its records', async () => {
  cluster.respond('ShareFetch', { error: 'SHARE_SESSION_NOT_FOUND' })
  expect(await deliveries(first)).toEqual(['0#2', '1#2'])
})

test('an acknowledgement that is held beyond its lock fails', async () => {
  const script = cluster.respond('ShareAcknowledge', { hold: true, group: 'work' })
  const accepting = first.acknowledge(held[0]!)
  await script.waitUntilFired()
  await cluster.advance({ seconds: 30 })
  script.cancel()
  expect(await accepting).toMatchObject({ error: 'INVALID_RECORD_STATE' })
})
