import { expect, it } from 'vitest'
import { shareStateRules } from '../../../../src/broker/share-state/rules.ts'
import { encodeInParts, nextSnapshot } from '../../../../src/broker/share-state/state-records.ts'
import { type StoredState, stateAfter } from '../../../../src/broker/share-state/stored-state.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { decodeShareRecord } from '../../../../src/protocol/share-records/table.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { STATE_TOPIC, startShareCluster } from '../../../support/broker/share-group-cluster.ts'

const accepted = (firstOffset: number, lastOffset = firstOffset) => ({
  firstOffset,
  lastOffset,
  deliveryState: 2,
  deliveryCount: 1,
})

it('the topic is created by the first valid request for a share coordinator', async () => {
  const { cluster, ask, topicId } = await startShareCluster()
  const find = async (key: string) => {
    const { coordinators } = await ask(apis.findCoordinator, { keyType: 2, coordinatorKeys: [key] })
    await cluster.pass(500)
    return errorName(coordinators[0]!.errorCode)
  }
  for (const key of ['g', 'g:orders:0', `:${topicId}:0`]) expect(await find(key)).toBe('INVALID_REQUEST')
  expect(await find(`a:b:${topicId}:0`)).toBe('COORDINATOR_NOT_AVAILABLE')
  expect(await find(`a:b:${topicId}:0`)).toBe('NONE')
})

it('the next coordinator has the state, fences old leaders, and ignores late requests', async () => {
  const { cluster, leaderOf, alter, initialize, read, write } = await startShareCluster({ brokers: 3 })
  expect(await alter(0)).toBe('NONE')
  await read(3)
  expect(await write({ leaderEpoch: 3, startOffset: 2, stateBatches: [accepted(4), accepted(5)] })).toBe('NONE')
  cluster.end(leaderOf(STATE_TOPIC), 'kill')
  await cluster.pass(5000)
  expect(await write({ leaderEpoch: 2 })).toBe('FENCED_LEADER_EPOCH')
  expect(await read(2)).toBe('FENCED_LEADER_EPOCH')
  expect(await initialize(0, 0)).toBe('FENCED_STATE_EPOCH')
  expect(await initialize(1, 0)).toBe('NONE')
  expect(await write({ leaderEpoch: 3, startOffset: 1 })).toBe('NONE')
  expect(await read(3)).toMatchObject({ startOffset: 2, stateBatches: [accepted(4, 5)] })
  expect(await alter(1)).toBe('NONE')
  for (const stateEpoch of [1, 3])
    expect(await write({ stateEpoch, leaderEpoch: 3, startOffset: 9 })).toBe('FENCED_STATE_EPOCH')
  expect(await read(3)).toMatchObject({ startOffset: 1, stateBatches: [] })
})

it('pruning leaves one snapshot, which survives a power loss, and nothing of a deleted topic', async () => {
  const { cluster, ask, alter, read, write } = await startShareCluster({
    settings: {
      'share.coordinator.snapshot.update.records.per.snapshot': '2',
      'share.coordinator.state.topic.prune.interval.ms': '1000',
      'share.coordinator.cold.partition.snapshot.interval.ms': '1000',
    },
  })
  const recordsLater = async () => {
    await cluster.pass(4000)
    const { log } = cluster.partition(1, STATE_TOPIC)!
    return log.endOffset - log.startOffset
  }
  await alter(0)
  for (let offset = 1; offset <= 7; offset++) await write({ stateBatches: [accepted(offset)] })
  expect(await recordsLater()).toBe(1)
  cluster.end(1, 'powerLoss')
  await cluster.restart(1)
  await cluster.pass(2000)
  // The first request finds that its connection was lost.
  await ask(apis.listGroups, {}).catch(() => undefined)
  expect(await read()).toMatchObject({ stateBatches: [accepted(1, 7)] })
  await ask(apis.deleteTopics, { topics: [{ name: 'orders' }], timeoutMs: 1000 })
  expect(await recordsLater()).toBe(0)
})

const everyOther = (count: number) => Array.from({ length: count }, (_, index) => accepted(2 * index + 1))

/** A coordinator whose batches hold about fifteen ranges, and that writes snapshots and prunes often. */
async function startPruning() {
  const group = await startShareCluster({
    settings: {
      'share.coordinator.state.topic.segment.bytes': '500',
      'share.coordinator.snapshot.update.records.per.snapshot': '2',
      'share.coordinator.state.topic.prune.interval.ms': '1000',
      'share.coordinator.cold.partition.snapshot.interval.ms': '1000',
    },
  })
  const { cluster, ask } = group
  const log = () => cluster.partition(1, STATE_TOPIC)!.log
  const pruneAndRestart = async () => {
    await cluster.pass(4000)
    cluster.end(1, 'powerLoss')
    await cluster.restart(1)
    await cluster.pass(4000)
    // The first request finds that its connection was lost.
    await ask(apis.listGroups, {}).catch(() => undefined)
  }
  return { ...group, log, pruneAndRestart }
}

it('a state that is larger than a batch is stored, snapshotted and pruned', async () => {
  const { cluster, alter, read, write, initialize, log, pruneAndRestart } = await startPruning()
  await alter(0)
  for (const count of [100, 101]) expect(await write({ stateBatches: everyOther(count) })).toBe('NONE')
  await pruneAndRestart()
  expect(await initialize(1, 0)).toBe('NONE')
  expect(await read()).toMatchObject({ stateBatches: everyOther(101) })
  const { startOffset, endOffset } = log()
  await cluster.pass(4000)
  expect([endOffset - startOffset, log().endOffset]).toEqual([7, endOffset])
})

it('a snapshot whose last parts are lost neither erases the state nor replaces the previous snapshot', () => {
  const key = { groupId: 'g', topicId: ZERO_UUID, partition: 0 }
  const epochs = { version: 0, snapshotEpoch: 0, stateEpoch: 1, leaderEpoch: 0 }
  const times = { progressEpoch: 0, createTimestamp: 1, writeTimestamp: 1 }
  const value = { ...epochs, ...times, startOffset: 0, deliveryCompleteCount: 40, stateBatches: everyOther(40) }
  const parts = encodeInParts(nextSnapshot(key, value, 2), 400, shareStateRules)
  let state: StoredState | undefined
  const snapshotOffsets = [...parts, ...parts.slice(0, 2), ...parts].map((part, offset) => {
    state = stateAfter(state, decodeShareRecord(part.key, part.value)!, offset, shareStateRules)
    if (offset >= parts.length - 1) expect(state!.value.stateBatches).toEqual(value.stateBatches)
    return state!.snapshotOffset
  })
  expect(snapshotOffsets).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 0, 6])
})

it('the epoch of a deleted state outlasts pruning and a restart, and is forgotten after a day', async () => {
  const { cluster, ask, alter, initialize, offsets, log, pruneAndRestart } = await startPruning()
  await alter(0)
  await ask(apis.deleteGroups, { groupsNames: ['g'] })
  await pruneAndRestart()
  expect([await initialize(1, 0), await initialize(2, 0), await offsets()]).toEqual([
    'FENCED_STATE_EPOCH',
    'FENCED_STATE_EPOCH',
    [],
  ])
  cluster.machines.node(1).clock.jump(24 * 3_600_000)
  await cluster.pass(4000)
  expect([log().endOffset - log().startOffset, await initialize(1, 0)]).toEqual([0, 'NONE'])
})

it('a write that is repeated appends nothing', async () => {
  const { alter, write, log } = await startPruning()
  await alter(0)
  await write({ stateBatches: everyOther(50) })
  const { endOffset } = log()
  expect([await write({ stateBatches: everyOther(50) }), log().endOffset]).toEqual(['NONE', endOffset])
})
