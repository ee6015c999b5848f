import { beforeEach, describe, expect, it } from 'vitest'
import { alterConfigs, type ConfigOutcome } from '../../../../../src/broker/controller/configs.ts'
import { alterIsrs } from '../../../../../src/broker/controller/partitions/isr-alterations.ts'
import {
  alterReassignments,
  type ReassignmentOutcome,
} from '../../../../../src/broker/controller/partitions/reassignments.ts'
import { Refusal } from '../../../../../src/broker/controller/refusal.ts'
import { ELIGIBLE_LEADER_REPLICAS } from '../../../../../src/broker/metadata/features.ts'
import { CONFIG_RESOURCE } from '../../../../../src/protocol/constants.ts'
import { errorName } from '../../../../../src/protocol/errors.ts'
import type { AlterPartitionResponseInput } from '../../../../../src/protocol/messages/56-alter-partition.ts'
import { assigned, ControllerFixture, uuidOf } from '../controller-fixture.ts'

let cluster: ControllerFixture

beforeEach(async () => {
  cluster = await ControllerFixture.start()
  await cluster.join(1, 2, 3, 4)
  await cluster.create(assigned('t', [1, 2]))
})

/** Moves the partition, or cancels that with null; what the controller answers. */
async function move(replicas: readonly number[] | null, mayChangeFactor = true): Promise<string> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }]
  const outcomes = await cluster.ask<readonly ReassignmentOutcome[] | Refusal>((done) =>
    alterReassignments(cluster.controller, { topics, mayChangeFactor }, done),
  )
  if (outcomes instanceof Refusal) return errorName(outcomes.errorCode)
  return errorName(outcomes[0]!.partitions[0]!.errorCode)
}

/** The leader says who is in sync now. */
async function sync(...isr: readonly number[]): Promise<string> {
  const { topicId, index: partitionIndex, leader, leaderEpoch, partitionEpoch } = cluster.partition('t')
  const epochOf = (id: number): number => cluster.controller.state.broker(id)!.brokerEpoch
  const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(brokerId) }))
  const asked = { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs, newIsr: [], leaderRecoveryState: 0 }
  const request = { brokerId: leader, brokerEpoch: epochOf(leader), topics: [{ topicId, partitions: [asked] }] }
  const { topics } = await cluster.ask<AlterPartitionResponseInput>((done) =>
    alterIsrs(cluster.controller, request, done),
  )
  return errorName(topics[0]!.partitions[0]!.errorCode)
}

const nothingGoesOn = { addingReplicas: [], removingReplicas: [] }

describe('a reassignment to other brokers', () => {
  it('adds the new replicas, waits until they are in sync, and removes the old ones', async () => {
    expect(await move([3, 4])).toBe('NONE')
    const { leaderEpoch } = cluster.partition('t')
    expect(cluster.partition('t')).toMatchObject({
      replicas: [3, 4, 1, 2],
      addingReplicas: [3, 4],
      removingReplicas: [1, 2],
      isr: [1, 2],
      leader: 1,
      directories: [3, 4, 1, 2].map((id) => uuidOf(1000 + id)),
    })
    expect(await sync(1, 2, 3)).toBe('NONE')
    expect(cluster.partition('t')).toMatchObject({ isr: [1, 2, 3], leader: 1, leaderEpoch })
    expect(await sync(1, 2, 3, 4)).toBe('NEW_LEADER_ELECTED')
    expect(cluster.partition('t')).toMatchObject({ replicas: [3, 4], isr: [3, 4], leader: 3, ...nothingGoesOn })
  })

  it.each([
    ['1', [3, 2]],
    ['2', [3, 2, 1]],
  ])('that keeps a lagging replica leaves, with min.insync.replicas=%s, the replicas %j', async (value, replicas) => {
    const changes = [{ name: 'min.insync.replicas', operation: 0, value }]
    const resources = [{ resourceType: CONFIG_RESOURCE.topic, resourceName: 't', changes }]
    await cluster.ask<readonly ConfigOutcome[]>((done) => alterConfigs(cluster.controller, resources, false, done))
    await sync(1)
    await move([3, 2])
    await sync(1, 3)
    expect(cluster.partition('t').replicas).toEqual(replicas)
  })

  it('to fewer replicas waits for all of them', async () => {
    await move([1, 2, 3])
    await sync(1, 3)
    await move([1, 2])
    expect(cluster.partition('t').removingReplicas).toEqual([3])
  })

  it('gives a partition more replicas, or fewer, if that is allowed', async () => {
    expect(await move([1, 2, 3], false)).toBe('INVALID_REPLICATION_FACTOR')
    expect(await move([1, 2, 3])).toBe('NONE')
    await sync(1, 2, 3)
    expect(cluster.partition('t')).toMatchObject({ replicas: [1, 2, 3], isr: [1, 2, 3], ...nothingGoesOn })
    expect(await move([1])).toBe('NONE')
    expect(cluster.partition('t')).toMatchObject({ replicas: [1], isr: [1], leader: 1, ...nothingGoesOn })
  })

  it('is compared with the target replicas if the replication factor must not change', async () => {
    await move([3, 4])
    expect(await move([1, 3], false)).toBe('NONE')
    expect(await move([1, 3, 4], false)).toBe('INVALID_REPLICATION_FACTOR')
  })
})

describe('a reassignment that is cancelled', () => {
  it('restores the original replicas', async () => {
    const before = cluster.partition('t')
    await move([3, 4])
    await sync(1, 2, 3)
    expect(await move(null)).toBe('NONE')
    const { replicas, isr, directories } = before
    expect(cluster.partition('t')).toMatchObject({ replicas, isr, directories, leader: 1, ...nothingGoesOn })
    expect(await move(null)).toBe('NO_REASSIGNMENT_IN_PROGRESS')
  })

  it('restores the original replicas even if it was changed meanwhile', async () => {
    await move([1, 3])
    await move([1, 4])
    expect(cluster.partition('t')).toMatchObject({ replicas: [1, 4, 3, 2], removingReplicas: [3, 2] })
    await move(null)
    expect([...cluster.partition('t').replicas].sort()).toEqual([1, 2])
  })

  it('is refused if only new replicas are in sync, unless the topic allows unclean elections', async () => {
    await move([3, 4])
    await sync(1, 2, 3)
    for (const id of [2, 1]) await cluster.heartbeat(id, { wantFence: true })
    expect(cluster.partition('t')).toMatchObject({ isr: [3], leader: 3 })
    expect(await move(null)).toBe('INVALID_REPLICA_ASSIGNMENT')
    const changes = [{ name: 'unclean.leader.election.enable', operation: 0, value: 'true' }]
    const topic = { resourceType: CONFIG_RESOURCE.topic, resourceName: 't', changes }
    await cluster.ask<readonly ConfigOutcome[]>((done) => alterConfigs(cluster.controller, [topic], false, done))
    await cluster.heartbeat(2)
    expect(await move(null)).toBe('NONE')
    expect(cluster.partition('t')).toMatchObject({ isr: [2], leader: 2, leaderRecoveryState: 1, ...nothingGoesOn })
  })

  it.each([
    [1, 'NONE'],
    [0, 'INVALID_REPLICA_ASSIGNMENT'],
  ])('with an old replica in the ELR, and eligible.leader.replicas.version=%i: %s', async (featureLevel, outcome) => {
    const changes = [{ name: 'min.insync.replicas', operation: 0, value: '2' }]
    const topic = { resourceType: CONFIG_RESOURCE.topic, resourceName: 't', changes }
    await cluster.ask<readonly ConfigOutcome[]>((done) => alterConfigs(cluster.controller, [topic], false, done))
    const level = { type: 'FeatureLevelRecord', version: 0, name: ELIGIBLE_LEADER_REPLICAS } as const
    const setLevel = (featureLevel: number) =>
      cluster.ask((done) =>
        cluster.controller.perform(() => cluster.controller.decide([{ ...level, featureLevel }], done)),
      )
    await setLevel(1)
    await move([3, 4])
    await sync(1, 2, 3)
    for (const id of [2, 1]) await cluster.heartbeat(id, { wantFence: true })
    await setLevel(featureLevel)
    expect(cluster.partition('t')).toMatchObject({ isr: [3], eligibleLeaderReplicas: [1] })
    expect(await move(null)).toBe(outcome)
  })
})

it('a request that names a partition twice moves it to the last target', async () => {
  const partitions = [[3, 4], [1]].map((replicas) => ({ partitionIndex: 0, replicas }))
  await cluster.ask((done) =>
    alterReassignments(cluster.controller, { topics: [{ name: 't', partitions }], mayChangeFactor: true }, done),
  )
  expect(cluster.partition('t')).toMatchObject({ replicas: [1], isr: [1], ...nothingGoesOn })
})
