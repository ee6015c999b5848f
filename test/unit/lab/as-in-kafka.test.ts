/** The clients of the scenes behave as Java's do, and events are explained by their real causes. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { reasonsFor } from '../../../src/lab/explanations/explain-causes.ts'
import { asObject, asSubject } from '../../../src/lab/explanations/particles.ts'
import { storyOf } from '../../../src/lab/explanations/story.ts'
import { lostRecords } from '../../../src/lab/metrics/measures.ts'
import { metrics } from '../../../src/lab/metrics/table.ts'
import { leadingReplica, recordsOf } from '../../../src/lab/recording/picture.ts'
import { picturesAt, type RecordedScene } from '../../../src/lab/recording/recorded-scene.ts'
import { SceneRun } from '../../../src/lab/running/scene-run.ts'
import { changesIn, lastPicture } from '../../../src/lab/tasks/findings.ts'
import { sceneOf, scripted } from '../../support/lab/attempts.ts'

const host = nodeHost()
const run = (lesson: string, script: string, untilSeconds: number) =>
  new SceneRun(sceneOf(lesson), scripted(sceneOf(lesson), script)).advanceTo(untilSeconds * 1000, host)

/** The reasons for the last event whose description matches. */
function reasons(recorded: RecordedScene, event: RegExp): readonly string[] {
  const entry = storyOf(recorded).findLast(({ what }) => event.test(what.en))!
  return reasonsFor(entry, recorded).map(({ says }) => says.en)
}

test('after the broker has lost records, the producer bumps its epoch and gives up on nothing', async () => {
  const recorded = await run('log', '14.5-16 power 1', 22)
  expect(changesIn(recorded, 'refused').map(({ error }) => error)).toContain('OUT_OF_ORDER_SEQUENCE_NUMBER')
  expect(changesIn(recorded, 'send-failed')).toEqual([])
  expect(leadingReplica(lastPicture(recorded))!.batches.at(-1)!.content!.header.producerEpoch).toBe(1)
})

test('a log that a power loss has taken entirely is reported as lost', async () => {
  const story = storyOf(await run('log', '7-9 power 1', 12))
  expect(story.map(({ what }) => what.en)).toContain('Broker 1 has lost 0–22.')
})

test('such a log is shown as empty when its broker is back, without a further append', async () => {
  const recorded = await run('log', '6.8 kill shop; 7-9 power 1', 12)
  expect(leadingReplica(lastPicture(recorded))!.endOffset).toBe(0)
  const shown = [metrics.unflushed, metrics.lost].map(({ at }) => at(recorded, recorded.endUs))
  expect(shown).toEqual([0, recorded.deliveries.length])
  expect(recorded.deliveries).not.toEqual([])
})

test('records that were sent with acks=0 count as lost if the log lacks them, but not while they travel', async () => {
  const recorded = await run('in-sync', '0 set shop acks 0; 7 isolate 2; 8 kill 2; 14.2 kill shop', 16)
  const gone = metrics.acknowledged.at(recorded, recorded.endUs) - metrics.stored.at(recorded, recorded.endUs)
  expect(gone).toBeGreaterThan(0)
  expect(metrics.lost.at(recorded, recorded.endUs)).toBe(gone)
  const early = recorded.deliveries.filter(({ acknowledgedUs }) => acknowledgedUs < 7_000_000)
  expect(new Set(early.map(({ acknowledgedUs }) => metrics.lost.at(recorded, acknowledgedUs)))).toEqual(new Set([0]))
})

test('a loss is still shown when the partition has no leader', async () => {
  const recorded = await run('in-sync', '0 set shop acks 1; 7 isolate 2; 8 kill 2; 13 kill 1; 13 kill 3', 18)
  expect(lastPicture(recorded).leader).toBe(-1)
  expect(metrics.lost.at(recorded, recorded.endUs)).toBeGreaterThan(0)
})

test('records without a key change partition after batch.size bytes, not with every batch', async () => {
  const partitionsWith = async (batchSize: number) => {
    const { deliveries } = await run('many-clients', `0 kill app; 0 set web batch.size ${batchSize}`, 15)
    return new Set(deliveries.map(({ partition }) => partition)).size
  }
  expect(await partitionsWith(16_384)).toBe(1)
  expect(await partitionsWith(256)).toBe(2)
})

test('auto-commit commits in the first poll after 5 s, and when the consumer closes', async () => {
  const recorded = await run('offsets', '12.9 stop billing; +auto-commit', 15)
  expect(changesIn(recorded, 'position').map(({ atUs }) => Math.floor(atUs / 1_000_000))).toEqual([5, 11, 12])
})

test('a failover is caused by an expired session, and a handover by a shutdown', async () => {
  const killed = await run('in-sync', '3 kill 2', 8)
  expect(reasons(killed, /leads in epoch/)).toEqual([
    expect.stringMatching(/^The session of broker 2 expired: .* 3\.\d s/),
  ])
  expect(reasons(await run('in-sync', '3 stop 2', 8), /fences broker 2/)).toEqual(['Broker 2 asked to shut down.'])
})

test('a broker that is back within its session is fenced because it registers again', async () => {
  const recorded = await run('log', '7-8 power 1', 10)
  expect(reasons(recorded, /fences broker 1/)).toEqual(['Broker 1 registered again after a crash.'])
})

test('an election is caused by votes', async () => {
  const recorded = await run('quorum', '2 kill 5', 9)
  expect(reasons(recorded, /becomes the active/)).toEqual([expect.stringMatching(/^Controller [46] asked for votes/)])
})

test('a rebalance is caused by the member whose session expired, or that left', async () => {
  expect(reasons(await run('groups', '5 kill bob', 11), /is assigned/)).toEqual(['The session of bob expired.'])
  expect(reasons(await run('groups', '5 stop bob', 8), /is assigned/)).toEqual(['bob left the group.'])
})

test('compaction leaves gaps and loses nothing, and a tombstone disappears in the end', async () => {
  const recorded = await run('compaction', '0 set orders cleanup.policy compact; 5.5 delete shop F', 30)
  const recordsAt = (seconds: number) => recordsOf(leadingReplica(recorded.recording.pictureAt(seconds * 1_000_000)))
  expect(recordsAt(9).filter(({ key }) => key === 'F')).toMatchObject([{ isTombstone: true }])
  expect(recordsAt(30).map(({ key }) => key)).not.toContain('F')
  expect(recordsAt(30)[0]).toMatchObject({ key: 'E', offset: 0 })
  expect(recordsAt(30)[1]!.offset).toBeGreaterThan(2)
  expect(lostRecords(recorded, recorded.endUs)).toBe(0)
})

test('a reassigned partition leaves its old broker, with all its records', async () => {
  const recorded = await run('scaling', '1 start 3; 6 move orders 0 3', 10)
  const moved = picturesAt(recorded, recorded.endUs).get('orders-0')!
  expect([...moved.replicas.keys()]).toEqual([3])
  expect(recordsOf(leadingReplica(moved)).map(({ offset }) => offset)).toEqual([0, 1, 2, 3, 4])
})

test('Korean particles follow the reading of a name or a number', () => {
  expect(['브로커 1', '브로커 2', 'shop', 'cho', 'billing', '토픽'].map(asSubject).join(' ')).toBe(
    '브로커 1이 브로커 2가 shop이 cho가 billing이 토픽이',
  )
  expect([27, 29, 30, '레코드'].map(asObject).join(' ')).toBe('27을 29를 30을 레코드를')
})
