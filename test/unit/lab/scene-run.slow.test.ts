/** What each act does to a running scene, and what the recording says about it. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { reasonsFor } from '../../../src/lab/explanations/explain-causes.ts'
import { lostRecords } from '../../../src/lab/metrics/measures.ts'
import { ownersAt } from '../../../src/lab/recording/owners.ts'
import { leadingReplica, recordsOf } from '../../../src/lab/recording/picture.ts'
import { type RecordedScene, recordedUntil } from '../../../src/lab/recording/recorded-scene.ts'
import { SceneRun } from '../../../src/lab/running/scene-run.ts'
import { untouched } from '../../../src/lab/script/act.ts'
import { changesIn, lastPicture } from '../../../src/lab/tasks/findings.ts'
import { sceneOf, scripted } from '../../support/lab/attempts.ts'

const host = nodeHost()
const run = (lesson: string, script: string, untilSeconds: number) =>
  new SceneRun(sceneOf(lesson), scripted(sceneOf(lesson), script)).advanceTo(untilSeconds * 1000, host)
const stops = (recorded: RecordedScene) =>
  changesIn(recorded, 'node').flatMap(({ node, state }) => (state === 'down' ? node : []))

test('stopping on the way changes nothing, and an act does not affect earlier events', async () => {
  const plain = await run('in-sync', '', 10)
  const stopped = new SceneRun(sceneOf('in-sync'), untouched)
  expect((await stopped.advanceTo(5000, host)).endUs).toBe(5_000_000)
  expect((await stopped.advanceTo(10_000, host)).hash).toBe(plain.hash)
  const forked = await run('in-sync', '8 kill 1; 8 set shop acks 1; 9 set cluster replica.lag.time.max.ms 900', 10)
  expect(forked.hash).not.toBe(plain.hash)
  const { steps } = recordedUntil(plain, 7_999_000)
  expect(steps.length).toBeGreaterThan(100)
  expect(recordedUntil(forked, 7_999_000).steps).toEqual(steps)
})

test('a killed leader is replaced without loss, and returns when the last act on it ends', async () => {
  const killed = await run('in-sync', '2-4 kill 2; 3-8 power 2', 12)
  expect(killed.recording.pictureAt(7_900_000)).toMatchObject({ leader: 3, leaderEpoch: 1, isrShrinks: 1 })
  expect(killed.recording.pictureAt(7_900_000).nodes.get(2)).toBe('down')
  expect(lastPicture(killed).isr.toSorted()).toEqual([1, 2, 3])
  expect(lostRecords(killed, killed.endUs)).toBe(0)
})

test('a paused leader still believes that it leads after it was replaced', async () => {
  const { leader, replicas } = lastPicture(await run('in-sync', '2 pause 2', 7))
  expect([leader, replicas.get(2)!.role]).toEqual([3, 'leader'])
})

test('a link that is blocked one way still delivers the other way', async () => {
  for (const [kind, isAppended] of [
    ['block', true],
    ['cut', false],
  ] as const) {
    const { recording, deliveries } = await run('log', `3.5 ${kind} 1 shop`, 5.5)
    expect(deliveries.at(-1)!.acknowledgedUs).toBeLessThan(3_500_000)
    expect(leadingReplica(recording.pictureAt(5_500_000))!.endOffset > deliveries.length).toBe(isAppended)
  }
})

test('a delay holds one direction for its time, and a drop loses one message', async () => {
  const { messages } = await run('log', '2.5-4.5 delay shop 1 300; 6 drop shop 1 Produce', 9.5)
  const secondsOf = (some: typeof messages) => some.map(({ sentUs }) => Math.floor(sentUs / 1_000_000))
  expect(secondsOf(messages.filter(({ sentUs, arrivedUs = sentUs }) => arrivedUs - sentUs > 300_000))).toEqual([3, 4])
  expect(secondsOf(messages.filter(({ sentUs, arrivedUs }) => arrivedUs === undefined && sentUs < 9_500_000))).toEqual([
    6,
  ])
})

test('a broker whose clock jumps past the retention time deletes its records', async () => {
  const { recording } = await run('log', '3.5 clock 1 700000000', 5)
  expect(leadingReplica(recording.pictureAt(3_400_000))!.startOffset).toBe(0)
  expect(leadingReplica(recording.pictureAt(5_000_000))!.startOffset).toBeGreaterThan(7)
})

test('a member that leaves is replaced before its session would expire', async () => {
  for (const [kind, owned] of [
    ['stop', 4],
    ['kill', 3],
  ] as const) {
    expect(ownersAt((await run('groups', `4 ${kind} bob`, 6)).ownerships, 6_000_000).size).toBe(owned)
  }
})

test('a commit by hand stores the position, and an act that cannot be done says so', async () => {
  const recorded = await run('offsets', '4.9 commit billing; 6 kill billing; 7 commit billing; +commit-by-hand', 8)
  expect(changesIn(recorded, 'position')).toMatchObject([
    { offset: recorded.recording.pictureAt(4_900_000).begun.length },
  ])
  expect(changesIn(recorded, 'act-failed')).toMatchObject([{ atUs: 7_000_000 }])
})

test('a dynamic setting applies without a restart', async () => {
  const recorded = await run('log', '2 set cluster compression.type gzip', 5)
  expect(stops(recorded)).toEqual([])
  expect(changesIn(recorded, 'appended').at(-1)!.batch.content!.header.compression).toBe('gzip')
})

test('a static setting restarts the nodes in turn, and applies then', async () => {
  const recorded = await run('in-sync', '1 set cluster broker.session.timeout.ms 1500; 22 kill 1', 24)
  expect(stops(recorded)).toEqual([1, 2, 3, 4, 1])
  expect(changesIn(recorded, 'fenced').at(-1)!.atUs).toBeGreaterThan(22_000_000)
  expect(lostRecords(recorded, recorded.endUs)).toBe(0)
})

test('settings that a broker cannot start with, or that cost too much, end the run with the reason', async () => {
  expect((await run('log', '2 set cluster queued.max.request.bytes 5', 30)).problem).toMatch(
    /the largest request would not fit/,
  )
  expect((await run('in-sync', '0 set cluster log.retention.check.interval.ms 1', 30)).problem).toMatch(
    /more than \d+ events/,
  )
})

test('replicas that ignore epochs keep different records at one offset', async () => {
  const { replicas } = lastPicture(await run('leader-epochs', '2-8 isolate 2; 3-8 kill 2; +ignore-epochs', 14))
  const [old, next] = [2, 3].map((node) => recordsOf(replicas.get(node)).slice(0, 30))
  expect(old!.map(({ offset }) => offset)).toEqual(next!.map(({ offset }) => offset))
  expect(old).not.toEqual(next)
})

test('the causes of an acknowledgement lead back through a follower to the Produce request', async () => {
  const recorded = await run('in-sync', '', 4)
  const step = recorded.steps.findLast(({ change }) => change.kind === 'acknowledged')!
  expect(reasonsFor(step, recorded).map(({ says }) => says.en)).toEqual([
    'Produce response, Broker 2 → shop',
    expect.stringMatching(/^Fetch, Broker [13] → Broker 2$/),
    expect.stringMatching(/^Fetch response, Broker 2 → Broker [13]$/),
    'Produce, shop → Broker 2',
    'linger.ms=5 ended on shop',
  ])
})
