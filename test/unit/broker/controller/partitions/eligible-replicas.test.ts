/** What the controller does where it tracks eligible leader replicas (KIP-966). */

import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../../src/broker/config/broker-settings.ts'
import { alterConfigs, type ConfigOutcome } from '../../../../../src/broker/controller/configs.ts'
import { updateFeatures } from '../../../../../src/broker/controller/features.ts'
import { alterIsrs } from '../../../../../src/broker/controller/partitions/isr-alterations.ts'
import type { Refusal } from '../../../../../src/broker/controller/refusal.ts'
import { CONFIG_RESOURCE } from '../../../../../src/protocol/constants.ts'
import { errorName } from '../../../../../src/protocol/errors.ts'
import type { AlterPartitionResponseInput } from '../../../../../src/protocol/messages/56-alter-partition.ts'
import { assigned, ControllerFixture, uuidOf } from '../controller-fixture.ts'

let cluster: ControllerFixture

beforeEach(async () => {
  cluster = await ControllerFixture.start()
  await track(1)
  await set(CONFIG_RESOURCE.broker, '', '2')
  await cluster.join(1, 2, 3)
  await cluster.create(assigned('t', [1, 2, 3]))
})

function track(maxVersionLevel: number): Promise<Refusal | undefined> {
  const update = {
    feature: 'eligible.leader.replicas.version',
    maxVersionLevel,
    upgradeType: maxVersionLevel > 0 ? 1 : 2,
  }
  return cluster.ask((done) => updateFeatures(cluster.controller, [update], false, done))
}

/** Sets `min.insync.replicas`, or takes it away with null; the error's message. */
async function set(resourceType: number, resourceName: string, value: string | null): Promise<string | null> {
  const change = { name: 'min.insync.replicas', operation: value === null ? 1 : 0, value }
  const alterations = [{ resourceType, resourceName, changes: [change] }]
  const [outcome] = await cluster.ask<readonly ConfigOutcome[]>((done) =>
    alterConfigs(cluster.controller, alterations, false, done),
  )
  return outcome!.errorMessage
}

/** The leader drops followers. */
async function shrinkTo(...isr: readonly number[]): Promise<string> {
  const { topicId, leader, leaderEpoch, partitionEpoch } = cluster.partition('t')
  const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: stopped(brokerId) }))
  const asked = { partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs, newIsr: [], leaderRecoveryState: 0 }
  const request = { brokerId: leader, brokerEpoch: stopped(leader), topics: [{ topicId, partitions: [asked] }] }
  const response = await cluster.ask<AlterPartitionResponseInput>((done) =>
    alterIsrs(cluster.controller, request, done),
  )
  return errorName(response.topics[0]!.partitions[0]!.errorCode)
}

const fence = (brokerId: number) => cluster.heartbeat(brokerId, { wantFence: true })
const stopped = (brokerId: number) => cluster.controller.state.broker(brokerId)!.brokerEpoch

/** Another process of the broker; the last one has stopped cleanly where it says so by its epoch. */
async function restart(brokerId: number, previousBrokerEpoch: number): Promise<void> {
  await cluster.heartbeat(brokerId, { wantFence: true })
  await cluster.advance(9001)
  const { error } = await cluster.register({ brokerId, incarnationId: uuidOf(500 + brokerId), previousBrokerEpoch })
  expect(error).toBe('NONE')
}

describe('if eligible leader replicas are tracked', () => {
  it('fenced brokers stay eligible once too few replicas are in sync, including the last one', async () => {
    for (const id of [3, 2, 1]) await fence(id)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [1, 2] })
    await cluster.heartbeat(2)
    expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], eligibleLeaderReplicas: [1] })
  })

  it('brokers whose sessions expire together all stay eligible, including the leader', async () => {
    cluster.renewSessions()
    await cluster.advance(9200)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [1, 2, 3] })
    await restart(2, -1)
    await restart(3, -1)
    await cluster.heartbeat(3)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, eligibleLeaderReplicas: [1] })
    await cluster.heartbeat(1)
    expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 0 })
  })

  it('a broker that stopped cleanly stays eligible', async () => {
    for (const id of [3, 2]) await fence(id)
    await restart(2, stopped(2))
    expect(cluster.partition('t')).toMatchObject({ isr: [], eligibleLeaderReplicas: [1, 2] })
  })

  it.each([
    ['one that did not stop cleanly', () => -1],
    ['one whose last clean stop was in an earlier incarnation', () => stopped(2) - 1],
  ])('%s may lead nothing before it has caught up', async (_what, previous) => {
    for (const id of [3, 2]) await fence(id)
    await restart(2, previous())
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [1] })
    await cluster.heartbeat(2)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, eligibleLeaderReplicas: [1] })
    await cluster.heartbeat(1)
    expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 0 })
  })
})

describe('a broker that registers after an unclean shutdown', () => {
  it('is in no ELR if the feature is enabled between two slices of its registration', async () => {
    const settings = new BrokerSettings({ 'internal.controller.slice.partitions': '1' })
    cluster = await ControllerFixture.start({ settings })
    await cluster.join(1)
    await cluster.create(assigned('t', [1], [1], [1]))
    // The broker is still the leader when it registers, as it is when its session has just expired.
    cluster.controller.sessions.end(1, stopped(1))
    cluster.takeCommitted()
    const update = { feature: 'eligible.leader.replicas.version', maxVersionLevel: 1, upgradeType: 1 }
    cluster.machine.world.clock.setTimer(0, () => updateFeatures(cluster.controller, [update], false, () => undefined))
    await cluster.register({ brokerId: 1, incarnationId: uuidOf(501) })
    const types = cluster.takeCommitted().map(({ type }) => type)
    expect(types.indexOf('PartitionChangeRecord')).toBe(0)
    expect(types.slice(0, types.indexOf('RegisterBrokerRecord'))).toContain('FeatureLevelRecord')
    for (const index of [0, 1, 2]) {
      expect(cluster.partition('t', index)).toMatchObject({ isr: [], eligibleLeaderReplicas: [], lastKnownElr: [1] })
    }
  })

  it('leaves the ELR that a leaderless partition still uses after the feature is disabled', async () => {
    for (const id of [3, 2, 1]) await fence(id)
    await track(0)
    await restart(2, -1)
    await cluster.heartbeat(2)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [], eligibleLeaderReplicas: [1] })
    await cluster.heartbeat(1)
    expect(cluster.partition('t')).toMatchObject({ leader: 1, isr: [1], leaderRecoveryState: 0 })
  })
})

describe('min.insync.replicas', () => {
  it('is set cluster-wide when ELR is enabled, and removed from individual brokers', async () => {
    const other = await ControllerFixture.start()
    cluster = other
    await cluster.join(1)
    expect(await set(CONFIG_RESOURCE.broker, '1', '2')).toBeNull()
    cluster.takeCommitted()
    expect(await track(1)).toBeUndefined()
    expect(cluster.takeCommitted()).toMatchObject([
      { type: 'ConfigRecord', resourceType: 4, resourceName: '', name: 'min.insync.replicas', value: '1' },
      { type: 'ConfigRecord', resourceType: 4, resourceName: '1', name: 'min.insync.replicas', value: null },
      { type: 'ClearElrRecord', topicName: '' },
      { type: 'FeatureLevelRecord', name: 'eligible.leader.replicas.version', featureLevel: 1 },
    ])
  })

  it('cannot be set for one broker or removed from the cluster while ELR is enabled', async () => {
    expect(await set(CONFIG_RESOURCE.broker, '1', '1')).toMatch(/Broker-level min\.insync\.replicas cannot be altered/)
    expect(await set(CONFIG_RESOURCE.broker, '', null)).toMatch(/Cluster-level min\.insync\.replicas cannot be removed/)
    expect(await set(CONFIG_RESOURCE.broker, '', '3')).toBeNull()
    await track(0)
    expect(await set(CONFIG_RESOURCE.broker, '1', '1')).toBeNull()
  })

  it('that changes clears the ELRs of the affected topic only', async () => {
    await cluster.create(assigned('u', [1, 2, 3]))
    for (const id of [3, 2]) await fence(id)
    expect(cluster.partition('t')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2] })
    cluster.takeCommitted()
    expect(await set(CONFIG_RESOURCE.topic, 't', '1')).toBeNull()
    expect(cluster.takeCommitted().at(-1)).toMatchObject({ type: 'ClearElrRecord', topicName: 't' })
    expect(cluster.partition('t')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [] })
    expect(cluster.partition('u')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2] })
  })

  it('that was raised must be known to a leader before it may use a smaller ISR', async () => {
    await set(CONFIG_RESOURCE.topic, 't', '1')
    for (const id of [1, 2, 3]) await cluster.heartbeat(id)
    await set(CONFIG_RESOURCE.topic, 't', '3')
    expect(await shrinkTo(1, 2)).toBe('INVALID_UPDATE_VERSION')
    expect(cluster.partition('t')).toMatchObject({ isr: [1, 2], eligibleLeaderReplicas: [3] })
    await cluster.heartbeat(1)
    expect(await shrinkTo(1)).toBe('NONE')
    expect(cluster.partition('t')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2, 3] })
  })

  it('of another topic does not keep replicas from becoming eligible', async () => {
    await set(CONFIG_RESOURCE.topic, 'u', '3')
    await shrinkTo(1)
    expect(cluster.partition('t')).toMatchObject({ isr: [1], eligibleLeaderReplicas: [2, 3] })
  })

  it('that changes does not clear the ELR of a leaderless partition', async () => {
    for (const id of [3, 2, 1]) await fence(id)
    expect(await set(CONFIG_RESOURCE.broker, '', '1')).toBeNull()
    expect(cluster.partition('t')).toMatchObject({ leader: -1, eligibleLeaderReplicas: [1, 2], lastKnownElr: [1] })
    await cluster.heartbeat(2)
    expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], eligibleLeaderReplicas: [] })
  })
})
