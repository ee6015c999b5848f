import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import {
  firstDifference,
  influencedAt,
  offsetConcerned,
  partitionConcerned,
} from '../../../src/lab/explanations/failure.ts'
import { emptyPicture, type Replica } from '../../../src/lab/recording/picture.ts'
import { recordRun } from '../../../src/lab/recording/plans/record-run.ts'
import type { Violation } from '../../../src/sim/run/verdict.ts'
import { generatePlan } from '../../../src/sim/swarm/single-broker-plan.ts'
import { twoRecordsAtOneOffset } from '../../support/lab/plans.ts'

const violation: Violation = { kind: 'safety', invariant: 'S2', message: '', atUs: 1, event: 1 }
const partitions = ['__cluster_metadata-0', 'orders-1', 'orders-0']

const replica = (node: number, ...epochs: readonly number[]): Replica => ({
  node,
  role: 'follower',
  epoch: 0,
  startOffset: 0,
  endOffset: epochs.length,
  flushedEnd: 0,
  cleanedEnd: 0,
  segments: [0],
  highWatermark: 0,
  batches: epochs.map((epoch, offset) => ({ baseOffset: offset, endOffset: offset + 1, epoch })),
})

test('shows the partition that the violation names, or else the busiest partition of a user topic', () => {
  const shown = (about: Partial<Violation>) => partitionConcerned({ partitions, violation: { ...violation, ...about } })
  expect(shown({ partition: 'orders-0' })).toBe('orders-0')
  expect(shown({ message: 'node 2 has lost offset 3 of orders-0.' })).toBe('orders-0')
  expect(shown({ message: 'operations have not ended' })).toBe('orders-1')
  expect(shown({ message: 'node 1 and node 2 lead the quorum in epoch 3' })).toBe('__cluster_metadata-0')
  expect(shown({ partition: '__consumer_offsets-0', message: 'ann and bob both own orders-0' })).toBe('orders-0')
  expect(partitionConcerned({ partitions: [], violation })).toBeUndefined()
})

test('logs differ at the first offset that two leaders have written', () => {
  expect(firstDifference([replica(1, 0, 0, 1), replica(2, 0, 0, 1, 1)])).toBeUndefined()
  expect(firstDifference([replica(1, 0, 0, 1), replica(2, 0, 0, 0, 0), replica(3, 0)])).toBe(2)
})

test('the offset of a violation is marked in its own partition only', () => {
  const about: Violation = { ...violation, partition: 'orders-0', offset: 7 }
  expect(offsetConcerned(about, 'orders-0', emptyPicture)).toBe(7)
  expect(offsetConcerned(about, 'orders-1', emptyPicture)).toBeUndefined()
})

test('a recorded run ends at the violation, and has every partition', async () => {
  const run = await recordRun(twoRecordsAtOneOffset, nodeHost())
  expect(run.violation).toMatchObject({ partition: 'alerts-1', offset: 7 })
  expect(run.endUs).toBe(run.violation!.atUs)
  expect(run.partitions).toEqual(expect.arrayContaining(['alerts-1', '__cluster_metadata-0']))
  const recording = run.recordingOf('alerts-1')
  const { replicas } = recording.pictureAt(run.endUs)
  expect(firstDifference([...replicas.values()])).toBe(7)
  expect(influencedAt(run, recording, run.endUs - 1)).toEqual({ machines: [3], atUs: run.endUs })
  const quorum = run.recordingOf('__cluster_metadata-0').pictureAt(run.endUs)
  expect([...quorum.replicas.values()].map(({ role }) => role).sort()).toEqual(['follower', 'follower', 'leader'])
  const correct = await recordRun({ ...twoRecordsAtOneOffset, mutant: null }, nodeHost(), run.endUs)
  expect(correct).toMatchObject({ violation: undefined, endUs: run.endUs })
})

test('members that keep no history get their partitions from the responses of their coordinator', async () => {
  const plans = Array.from({ length: 100 }, (_, seed) => generatePlan(seed))
  const plan = plans.find(({ workload }) => workload === 'group-membership')!
  const run = await recordRun({ ...plan, faults: [] }, nodeHost(), 3_000_000)
  expect(run.ownerships.length).toBeGreaterThan(0)
  for (const { client, partition, fromUs } of run.ownerships) {
    expect(run.partitions).toContain(partition)
    const responses = run
      .recordingOf(partition)
      .messages.filter(({ sentUs, to }) => sentUs === fromUs && run.clients.get(to) === client)
    expect(responses.some(({ api }) => api === 'SyncGroup' || api === 'ConsumerGroupHeartbeat')).toBe(true)
  }
})
