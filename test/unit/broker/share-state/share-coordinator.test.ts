import fc from 'fast-check'
import { expect, it } from 'vitest'
import { shareStateRules } from '../../../../src/broker/share-state/rules.ts'
import { combined, type StateBatch } from '../../../../src/broker/share-state/state-batches.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { STATE_TOPIC, startShareCluster } from '../../../support/broker/share-group-cluster.ts'

const accepted = (firstOffset: number, lastOffset = firstOffset) => ({
  firstOffset,
  lastOffset,
  deliveryState: 2,
  deliveryCount: 1,
})

it('each offset stays finished, and otherwise keeps its latest delivery, in whatever order the batches are written', () => {
  const batches = fc.array(
    fc.record({
      firstOffset: fc.nat(15),
      lastOffset: fc.nat(15),
      deliveryState: fc.constantFrom(0, 2, 4),
      deliveryCount: fc.nat(2),
    }),
  )
  const ranks = (all: readonly StateBatch[], offset: number) =>
    all
      .filter((each) => each.firstOffset <= offset && offset <= each.lastOffset)
      .map((each) => (each.deliveryState === 0 ? 0 : 100) + each.deliveryCount * 10 + each.deliveryState)
  fc.assert(
    fc.property(batches, batches, fc.nat(8), (first, second, start) => {
      const result = combined(combined([], first, 0, shareStateRules), second, start, shareStateRules)
      for (let offset = 0; offset <= 15; offset++) {
        const written = offset < start ? [] : ranks([...first, ...second], offset)
        expect(ranks(result, offset)).toEqual(written.sort((a, b) => b - a).slice(0, 1))
      }
    }),
  )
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
  expect(await write({ leaderEpoch: 3, startOffset: 9 })).toBe('FENCED_STATE_EPOCH')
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
