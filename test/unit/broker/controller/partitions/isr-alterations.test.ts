/** What the controller makes of a leader that asks for another ISR. */

import { beforeEach, describe, expect, it } from 'vitest'
import { alterIsrs } from '../../../../../src/broker/controller/partitions/isr-alterations.ts'
import { partitionChange } from '../../../../../src/broker/controller/records.ts'
import { errorName } from '../../../../../src/protocol/errors.ts'
import type {
  AlterPartitionRequest,
  AlterPartitionResponseInput,
} from '../../../../../src/protocol/messages/56-alter-partition.ts'
import { assigned, ControllerFixture, uuidOf } from '../controller-fixture.ts'

type Asked = AlterPartitionRequest['topics'][number]['partitions'][number]

let cluster: ControllerFixture

beforeEach(async () => {
  cluster = await ControllerFixture.start()
  await cluster.join(1, 2, 3)
  await cluster.create(assigned('orders', [1, 2]))
})

const epochOf = (id: number): number => cluster.controller.state.broker(id)!.brokerEpoch
const withEpochs = (...ids: readonly number[]) => ids.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) }))

async function ask(asked: Partial<Asked>, request: Partial<AlterPartitionRequest> = {}): Promise<string> {
  const { topicId, index: partitionIndex, leaderEpoch, partitionEpoch } = cluster.partition('orders')
  const state = { partitionIndex, leaderEpoch, partitionEpoch, leaderRecoveryState: 0, newIsr: [] }
  const partition = { ...state, newIsrWithEpochs: withEpochs(1), ...asked }
  const whole = { brokerId: 1, brokerEpoch: epochOf(1), topics: [{ topicId, partitions: [partition] }], ...request }
  const { errorCode, topics } = await cluster.ask<AlterPartitionResponseInput>((done) =>
    alterIsrs(cluster.controller, whole as AlterPartitionRequest, done),
  )
  return errorName(errorCode !== 0 ? errorCode : topics[0]!.partitions[0]!.errorCode)
}

describe('an ISR', () => {
  it('shrinks and grows as its leader asks, in a new partition epoch and the same leader epoch', async () => {
    expect(await ask({})).toBe('NONE')
    expect(cluster.partition('orders')).toMatchObject({ isr: [1], partitionEpoch: 1, leaderEpoch: 0 })
    expect(await ask({ newIsrWithEpochs: withEpochs(1, 2) })).toBe('NONE')
    expect(cluster.partition('orders')).toMatchObject({ isr: [1, 2], partitionEpoch: 2, leaderEpoch: 0 })
  })

  it('stays unchanged if the leader proposes the current one', async () => {
    expect(await ask({ newIsrWithEpochs: withEpochs(2, 1) })).toBe('NONE')
    expect(cluster.partition('orders').partitionEpoch).toBe(0)
  })

  it.each([
    ['with a future leader epoch', { leaderEpoch: 1 }, 'NOT_CONTROLLER'],
    ['with a future partition epoch', { partitionEpoch: 1 }, 'NOT_CONTROLLER'],
    ['by a leader that was replaced', { leaderEpoch: -1 }, 'FENCED_LEADER_EPOCH'],
    ['with a stale partition epoch', { partitionEpoch: -1 }, 'INVALID_UPDATE_VERSION'],
    ['with a broker that has no replica', { newIsrWithEpochs: [1, 3] }, 'INVALID_REQUEST'],
    ['with one broker twice', { newIsrWithEpochs: [1, 1] }, 'INVALID_REQUEST'],
    ['without its leader', { newIsrWithEpochs: [2] }, 'INVALID_REQUEST'],
    ['of a partition that does not exist', { partitionIndex: 7 }, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ['by a recovered leader that claims to be recovering', { leaderRecoveryState: 1 }, 'INVALID_REQUEST'],
    ['with an unknown recovery state', { leaderRecoveryState: 2 }, 'INVALID_REQUEST'],
  ])('is not changed if it is proposed %s', async (_why, asked, expected) => {
    const ids = 'newIsrWithEpochs' in asked ? { newIsrWithEpochs: withEpochs(...asked.newIsrWithEpochs) } : {}
    expect(await ask({ ...asked, ...ids } as Partial<Asked>)).toBe(expected)
    expect(cluster.partition('orders')).toMatchObject({ isr: [1, 2], partitionEpoch: 0 })
  })

  it('admits no broker that is fenced, or that the leader names with an earlier broker epoch', async () => {
    await ask({})
    const late = [...withEpochs(1), { brokerId: 2, brokerEpoch: epochOf(2) - 1 }]
    expect(await ask({ newIsrWithEpochs: late })).toBe('INELIGIBLE_REPLICA')
    await cluster.heartbeat(2, { wantFence: true })
    expect(await ask({ newIsrWithEpochs: withEpochs(1, 2) })).toBe('INELIGIBLE_REPLICA')
    expect(cluster.partition('orders').isr).toEqual([1])
  })

  it('is not changed by a delayed copy of a request whose retry was refused', async () => {
    await ask({})
    const copy = { newIsrWithEpochs: withEpochs(1, 2), partitionEpoch: cluster.partition('orders').partitionEpoch }
    await cluster.heartbeat(2, { wantFence: true })
    expect(await ask(copy)).toBe('INELIGIBLE_REPLICA')
    await cluster.heartbeat(2, { wantFence: false })
    expect(cluster.controller.state.broker(2)).toMatchObject({ fenced: false })
    expect(await ask(copy)).toBe('INVALID_UPDATE_VERSION')
    expect(cluster.partition('orders').isr).toEqual([1])
  })

  it('admits no broker that is shutting down', async () => {
    await ask({})
    await cluster.create(assigned('led', [2, 1]))
    await cluster.heartbeat(2, { wantShutDown: true })
    expect(cluster.controller.state.broker(2)).toMatchObject({ fenced: false, inControlledShutdown: true })
    expect(await ask({ newIsrWithEpochs: withEpochs(1, 2) })).toBe('INELIGIBLE_REPLICA')
  })

  it('admits no broker that is leaving its partitions slice by slice', async () => {
    await ask({})
    cluster.controller.departures.add(() => [2])
    expect(await ask({ newIsrWithEpochs: withEpochs(1, 2) })).toBe('INELIGIBLE_REPLICA')
  })

  it('can grow after an unclean election only once the leader reports that it has recovered', async () => {
    await cluster.decide([partitionChange(cluster.partition('orders'), { isr: [1], leaderRecoveryState: 1 })])
    const both = withEpochs(1, 2)
    expect(await ask({ newIsrWithEpochs: both, leaderRecoveryState: 1 })).toBe('INVALID_REQUEST')
    expect(await ask({ newIsrWithEpochs: both })).toBe('NONE')
    expect(cluster.partition('orders')).toMatchObject({ isr: [1, 2], leaderRecoveryState: 0 })
  })

  it('that completes a reassignment is accepted, and a leader that was removed is notified', async () => {
    const move = { replicas: [2, 1], directories: [uuidOf(1002), uuidOf(1001)], removingReplicas: [1] }
    await cluster.decide([partitionChange(cluster.partition('orders'), { isr: [1], ...move })])
    expect(await ask({ newIsrWithEpochs: withEpochs(1, 2) })).toBe('NEW_LEADER_ELECTED')
    expect(cluster.partition('orders')).toMatchObject({ replicas: [2], isr: [2], leader: 2, removingReplicas: [] })
  })

  it('is changed only by the leader, with its current broker epoch, and for a topic that exists', async () => {
    expect(await ask({}, { brokerId: 2, brokerEpoch: epochOf(2) })).toBe('INVALID_REQUEST')
    expect(await ask({}, { brokerEpoch: epochOf(1) - 1 })).toBe('STALE_BROKER_EPOCH')
    const partitions = [{ partitionIndex: 0 }] as unknown as Asked[]
    expect(await ask({}, { topics: [{ topicId: uuidOf(99), partitions }] })).toBe('UNKNOWN_TOPIC_ID')
  })
})
