import { expect, test } from 'vitest'
import { changingTopics } from '../../../../src/workloads/changing-topics/changing-topics.ts'
import type { Release } from '../../../../src/workloads/checker/releases.ts'
import { rowChangeOf } from '../../../../src/workloads/cleanup/row-changes.ts'
import { History } from '../../../../src/workloads/history/history.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'

const key = 'orders-0'
const values = Array.from({ length: 60 }, (_, index) => `1.${index}`).filter((value) => !rowChangeOf(value)!.isDeletion)
/** Three changes of one row, and one of another. */
const [first, second, third] = values.filter((value) => rowChangeOf(value)!.row === 'row-0') as [string, string, string]
const other = values.find((value) => rowChangeOf(value)!.row === 'row-1')!

type Stored = readonly [topicId: string, offset: number, value: string]

/** A writer sends the records, a consumer polls them all, and the final read of the topic `new` returns `left`. */
function anomaliesOf(
  sent: readonly Stored[],
  left: readonly Stored[],
  releases: readonly Release[],
  polled = sent,
): readonly string[] {
  let nowUs = 0
  const history = new History({ concurrency: 3, nowUs: () => nowUs++ })
  const recordOf = ([topicId, offset, value]: Stored) => ({ key, value, offset, topicId })
  for (const stored of sent) {
    const token = history.invoke(0, 'send', { value: [{ key, value: stored[2] }], acks: 'all', idempotent: true })
    history.ok(token, [recordOf(stored)])
  }
  for (const [process, records] of [
    [1, polled],
    [2, left],
  ] as const) {
    history.ok(history.invoke(process, 'assign', { value: [key], seekTo: 'beginning' }))
    for (const stored of records) history.ok(history.invoke(process, 'poll', { value: [] }), [recordOf(stored)])
  }
  history.ok(history.invoke(2, 'list-topics', { value: [] }), [{ topic: 'orders', partitions: 1, topicId: 'new' }])
  return judgeHistory(changingTopics, history.operations, { releases }).map(({ anomaly }) => anomaly)
}

const range = (topicId: string, endOffset: number) => ({ key, topicId, fromOffset: 0, endOffset, atTimeUs: 0 })
const oldDeleted: Release = { reason: 'topic-deleted', ...range('old', Infinity) }
const cleaned: Release = {
  reason: 'compaction',
  ...range('new', 3),
  includesDeletions: true,
  mayRemove: (offset) => offset === 0,
  missed: [],
}
const expired = (topicId: string): Release => ({
  reason: 'retention',
  ...range(topicId, 1),
  servedDuring: [],
  storedAgain: [],
})

const log: readonly Stored[] = [
  ['new', 0, first],
  ['new', 1, other],
  ['new', 2, second],
]

test('a recreated topic may use the offsets of its predecessor again', () => {
  expect(anomaliesOf([['old', 0, third], ...log], log, [oldDeleted])).toEqual([])
})

test('two records at one offset of one topic id are still an anomaly', () => {
  expect(anomaliesOf([['new', 0, third], ...log], log, [])).toContain('inconsistent-offsets')
})

test('a record may be missing only if a release of its own topic id covers it', () => {
  expect(anomaliesOf(log, log.slice(1), [expired('new')])).toEqual([])
  expect(anomaliesOf(log, log.slice(1), [expired('old'), oldDeleted])).toEqual(['removed-without-cause'])
})

test('compaction may remove a replaced record, but not the last one of its row', () => {
  expect(anomaliesOf(log, log.slice(1), [cleaned])).toEqual([])
  expect(anomaliesOf(log, [log[0]!, log[2]!], [cleaned])).toEqual(['poll-skip'])
  expect(anomaliesOf(log, log.slice(0, 2), [cleaned])).toEqual(['removed-without-cause'])
})

test('a consumer must not skip records of a topic that is deleted later', () => {
  const old = log.map(([, offset, value]): Stored => ['old', offset, value])
  expect(anomaliesOf(old, [], [oldDeleted], [old[0]!, old[2]!])).toEqual(['poll-skip'])
})
