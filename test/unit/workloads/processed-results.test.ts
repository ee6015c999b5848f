/** The oracles of archives and windows notice a correct history that has been changed. */

import { expect, test } from 'vitest'
import type { Assignment } from '../../../src/client/consumer.ts'
import { Removals } from '../../../src/workloads/checker/removals.ts'
import type { Operation } from '../../../src/workloads/history/operation.ts'
import { metricsAndLogs } from '../../../src/workloads/metrics-and-logs/metrics-and-logs.ts'
import { streamProcessing } from '../../../src/workloads/stream-processing/stream-processing.ts'
import type { Workload } from '../../../src/workloads/workload.ts'
import { chooseBy } from '../../support/workloads/choose.ts'
import { simulate } from '../../support/workloads/simulated-run.ts'

test.for([
  { workload: metricsAndLogs, lost: ['archive-differs'], doubled: ['archive-differs'] },
  { workload: streamProcessing, lost: ['window-missing'], doubled: ['window-wrong', 'window-missing'] },
])('$workload.name notices lost and doubled records', async ({ workload, lost, doubled }) => {
  const history = await simulate(workload, workload.generate(chooseBy(1), 40), 1)
  const first = history.filter((each) => each.f === 'process').find(({ type }) => type === 'ok')!
  const anomaliesWith = (changed: Operation) =>
    workload.judge(history.with(first.index, changed), new Removals()).map(({ anomaly }) => anomaly)
  expect(anomaliesWith(first)).toEqual([])
  expect(anomaliesWith({ ...first, value: [] })).toEqual(lost)
  expect(anomaliesWith({ ...first, value: [...first.value, first.value[0]!] })).toEqual(doubled)
})

test('the archiver resumes with the leader epoch of its last line, so that a deposed leader cannot refuse its position', async () => {
  const resumed: Assignment[] = []
  const act: Workload['act'] = (session, operations) => {
    const open = session.client.consumer.bind(session.client)
    session.client.consumer = (options) => {
      const consumer = open(options)
      const assign = consumer.assign.bind(consumer)
      consumer.assign = (assignments) => {
        resumed.push(...assignments.filter(({ from }) => typeof from === 'number' && from > 0))
        assign(assignments)
      }
      return consumer
    }
    return metricsAndLogs.act(session, operations)
  }
  await simulate({ ...metricsAndLogs, act }, metricsAndLogs.generate(chooseBy(1), 40), 1)
  expect(new Set(resumed.map(({ leaderEpoch }) => leaderEpoch))).toEqual(new Set([0]))
})

test.for([
  [0, []],
  [1, ['window-repeated']],
] as const)('a repeated window is an anomaly only with transactions (%i)', async ([exactlyOnce, anomalies]) => {
  const drawn = chooseBy(1)
  const plan = streamProcessing.generate(
    (what, ...rest) => (what === 'exactly once' ? exactlyOnce : drawn(what, ...rest)),
    20,
  )
  const history = await simulate(streamProcessing, plan, 1)
  const first = history.filter((each) => each.f === 'process').find(({ type }) => type === 'ok')!
  expect(streamProcessing.judge(history, new Removals())).toEqual([])
  const repeated = streamProcessing.judge([...history, { ...first, index: history.length }], new Removals())
  expect(repeated.map(({ anomaly }) => anomaly)).toEqual(anomalies)
})
