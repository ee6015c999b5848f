/** Deletions and cleanings change what the oracles expect, for the offsets that they may have removed and no others. */

import { expect, test } from 'vitest'
import { activityTracking } from '../../../../src/workloads/activity-tracking/activity-tracking.ts'
import type { Release } from '../../../../src/workloads/checker/releases.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'
import { messaging } from '../../../../src/workloads/messaging/messaging.ts'
import { metricsAndLogs } from '../../../../src/workloads/metrics-and-logs/metrics-and-logs.ts'
import { orderProcessing } from '../../../../src/workloads/order-processing/order-processing.ts'
import { producerFencing } from '../../../../src/workloads/transactions/producer-fencing/producer-fencing.ts'
import type { Workload } from '../../../../src/workloads/workload.ts'
import { cleaning, deletion, Scenario } from '../checker/scenario.ts'

const key = 'x-0'
const log = [0, 1, 2, 3].map((offset) => [offset, `4.${offset}`] as const)

/** The log is written, a consumer reads its first records, and the final read finds the last two. */
function anomaliesOf(workload: Workload, releases: readonly Release[], act = (_story: Scenario): void => undefined) {
  const story = new Scenario()
  story.send(0, key, log)
  story.assign(1, [key], 'beginning')
  story.poll(1, key, log.slice(0, 2))
  act(story)
  story.assign(2, [key], 'beginning')
  story.poll(2, key, log.slice(2))
  story.history.ok(story.history.invoke(2, 'list-topics', { value: [] }))
  return [...new Set(judgeHistory(workload, story.history.operations, { releases }).map(({ anomaly }) => anomaly))]
}

test.for([
  [activityTracking, 'miscounted'],
  [messaging, 'message-gap'],
  [orderProcessing, 'removed-without-cause'],
  [producerFencing, 'removed-without-cause'],
] as const)('the final read may lack only what may be gone (%#)', ([workload, anomaly]) => {
  expect(anomaliesOf(workload, [deletion(key, 0, 1), cleaning(key, [1])])).toEqual([])
  expect(anomaliesOf(workload, [deletion(key, 0, 1)])).toEqual([anomaly])
  expect(anomaliesOf(workload, [cleaning(key, [1])])).toEqual([anomaly])
})

test('a position is out of range only if a deletion has passed it', () => {
  const fail = ({ history }: Scenario) => history.fail(history.invoke(1, 'poll', { value: [] }), 'OFFSET_OUT_OF_RANGE')
  expect(anomaliesOf(messaging, [deletion(key, 0, 3)], fail)).toEqual([])
  expect(anomaliesOf(messaging, [deletion(key, 0, 2)], fail)).toEqual(['position-lost'])
})

test('an archive may have records that are gone, but must not skip one that is left', () => {
  const archive =
    (...offsets: readonly number[]) =>
    ({ history }: Scenario) => {
      const value = offsets.map((offset) => ({ key, offset, value: `4.${offset}` }))
      history.ok(history.invoke(3, 'process', { value, group: 'archiver' }))
    }
  expect(anomaliesOf(metricsAndLogs, [deletion(key, 0, 2)], archive(0, 2, 3))).toEqual([])
  expect(anomaliesOf(metricsAndLogs, [deletion(key, 0, 2)], archive(0, 1, 3))).toEqual(['archive-differs'])
})

test('a group may leave out only the orders that may be gone', () => {
  const process =
    (...offsets: readonly number[]) =>
    ({ history }: Scenario) => {
      const member = { group: 'billing', commits: 'after', assignor: 'range', sessionMs: 1, pollMs: 1 } as const
      const value = offsets.map((offset) => ({ key, offset, value: `4.${offset}` }))
      history.ok(history.invoke(3, 'subscribe', { value: [key], member }))
      history.ok(history.invoke(3, 'process', { value, group: 'billing' }))
    }
  expect(anomaliesOf(orderProcessing, [deletion(key, 0, 2)], process(2, 3))).toEqual([])
  expect(anomaliesOf(orderProcessing, [deletion(key, 0, 2)], process(3))).toEqual(['order-forgotten'])
})
