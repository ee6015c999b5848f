/** Elections that nobody asks for. */

import { expect, it } from 'vitest'
import { BrokerSettings } from '../../../../../src/broker/config/broker-settings.ts'
import { alterConfigs, type ConfigOutcome } from '../../../../../src/broker/controller/configs.ts'
import { partitionChange } from '../../../../../src/broker/controller/records.ts'
import { CONFIG_RESOURCE } from '../../../../../src/protocol/constants.ts'
import { assigned, ControllerFixture } from '../controller-fixture.ts'

/** Brokers that live, for so many seconds. */
async function live(cluster: ControllerFixture, seconds: number, ...brokerIds: readonly number[]): Promise<void> {
  for (let second = 0; second < seconds; second += 5) {
    await cluster.advance(5000)
    for (const id of brokerIds) await cluster.heartbeat(id)
  }
}

async function clusterOf(settings: Record<string, string> = {}): Promise<ControllerFixture> {
  const cluster = await ControllerFixture.start({ settings: new BrokerSettings(settings) })
  await cluster.join(1, 2)
  await cluster.create(assigned('t', [1, 2]))
  return cluster
}

it('a partition returns to its preferred leader a few minutes after that replica has caught up', async () => {
  const cluster = await clusterOf()
  await cluster.heartbeat(1, { wantFence: true })
  await cluster.heartbeat(1)
  await cluster.decide([partitionChange(cluster.partition('t'), { isr: [2, 1] })])
  expect(cluster.partition('t').leader).toBe(2)
  await live(cluster, 310, 1, 2)
  expect(cluster.partition('t')).toMatchObject({ leader: 1, leaderEpoch: 2 })
})

it('the leader stays if automatic leader rebalancing is disabled', async () => {
  const cluster = await clusterOf({ 'auto.leader.rebalance.enable': 'false' })
  await cluster.decide([partitionChange(cluster.partition('t'), { leader: 2 })])
  await live(cluster, 310, 1, 2)
  expect(cluster.partition('t').leader).toBe(2)
})

it('a topic that allows unclean elections gets a leader, even if its last in-sync replica left earlier', async () => {
  const cluster = await clusterOf()
  await cluster.heartbeat(2, { wantFence: true })
  await cluster.heartbeat(1, { wantFence: true })
  await cluster.heartbeat(2)
  expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [1] })
  const changes = [{ name: 'unclean.leader.election.enable', operation: 0, value: 'true' }]
  const topic = { resourceType: CONFIG_RESOURCE.topic, resourceName: 't', changes }
  await cluster.ask<readonly ConfigOutcome[]>((done) => alterConfigs(cluster.controller, [topic], false, done))
  await live(cluster, 310, 2)
  expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], leaderRecoveryState: 1 })
})

it('a new controller elects leaders for partitions that the previous one left leaderless', async () => {
  const cluster = await clusterOf()
  await cluster.decide([partitionChange(cluster.partition('t'), { leader: -1 })])
  const { epoch } = cluster.controller
  cluster.controller.resigned(epoch)
  cluster.controller.elected(epoch)
  expect(cluster.partition('t')).toMatchObject({ leader: 1, leaderEpoch: 2 })
})
