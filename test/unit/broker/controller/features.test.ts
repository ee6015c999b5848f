import { expect, it } from 'vitest'
import { registerController } from '../../../../src/broker/controller/brokers.ts'
import { updateFeatures } from '../../../../src/broker/controller/features.ts'
import { allocateProducerIds, type ProducerIdBlock } from '../../../../src/broker/controller/producer-id-blocks.ts'
import { Refusal } from '../../../../src/broker/controller/refusal.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import { ControllerFixture, uuidOf } from './controller-fixture.ts'

const UPGRADE = 1
const SAFE = 2

async function update(cluster: ControllerFixture, feature: string, level: number, upgradeType = UPGRADE) {
  const refusal = await cluster.ask<Refusal | undefined>((done) =>
    updateFeatures(cluster.controller, [{ feature, maxVersionLevel: level, upgradeType }], false, done),
  )
  return refusal === undefined ? 'NONE' : `${errorName(refusal.errorCode)}: ${refusal.errorMessage}`
}

it('metadata.version goes up and down between the levels that every broker supports', async () => {
  const cluster = await ControllerFixture.start()
  const features = [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 28 }]
  await cluster.register({ brokerId: 2, features })
  cluster.takeCommitted()
  expect(await update(cluster, 'metadata.version', 28)).toBe('NONE')
  expect(await update(cluster, 'metadata.version', 29)).toContain('Broker 2 only supports versions 7-28')
  expect(await update(cluster, 'metadata.version', 25)).toContain("Can't downgrade")
  expect(await update(cluster, 'metadata.version', 25, SAFE)).toBe('NONE')
  expect(cluster.takeCommitted()).toMatchObject([{ featureLevel: 28 }, { featureLevel: 25 }])
})

it('an unsupported feature can be lowered if a cluster has it, but not raised', async () => {
  const cluster = await ControllerFixture.start()
  await cluster.decide([{ type: 'FeatureLevelRecord', version: 0, name: 'streams.version', featureLevel: 1 }])
  expect(await update(cluster, 'streams.version', 2)).toContain('This controller only supports versions 0-1')
  expect(await update(cluster, 'streams.version', 0, SAFE)).toBe('NONE')
  expect(await update(cluster, 'streams.version', 1)).toContain('This controller does not support this feature')
})

it('no feature is raised before every voter has reported what it supports', async () => {
  const cluster = await ControllerFixture.start({ otherVoters: () => [7] })
  const silent = 'controller 7 has not registered, and may not support this feature'
  expect(await update(cluster, 'metadata.version', 26)).toContain(silent)
  const features = [{ name: 'metadata.version', minSupportedVersion: 25, maxSupportedVersion: 33 }]
  const request = { controllerId: 7, incarnationId: uuidOf(7), zkMigrationReady: false, listeners: [], features }
  await cluster.ask<Refusal | undefined>((done) => registerController(cluster.controller, request, done))
  expect(await update(cluster, 'metadata.version', 26)).toBe('NONE')
})

it('the last update wins if a feature is named twice', async () => {
  const cluster = await ControllerFixture.start()
  const asked = (...levels: readonly number[]) =>
    cluster.ask<Refusal | undefined>((done) => {
      const updates = levels.map((level) => ({
        feature: 'metadata.version',
        maxVersionLevel: level,
        upgradeType: UPGRADE,
      }))
      updateFeatures(cluster.controller, updates, false, done)
    })
  expect(errorName((await asked(25, 0))!.errorCode)).toBe('INVALID_UPDATE_VERSION')
  expect(await asked(0, 25)).toBeUndefined()
})

it('an update of kraft.version to its current level 0 succeeds, and nothing is written', async () => {
  const cluster = await ControllerFixture.start()
  for (const upgradeType of [UPGRADE, SAFE]) expect(await update(cluster, 'kraft.version', 0, upgradeType)).toBe('NONE')
  expect(await update(cluster, 'kraft.version', 1)).toContain('INVALID_UPDATE_VERSION')
  expect(cluster.takeCommitted()).toEqual([])
})

it.each<[string, number, number, string]>([
  ['metadata.version', 34, UPGRADE, 'This controller only supports versions 25-33'],
  ['metadata.version', 24, SAFE, 'This controller only supports versions 25-33'],
  ['metadata.version', -1, UPGRADE, 'cannot be less than 0'],
  ['metadata.version', 25, 0, 'does not support the given upgrade type'],
  ['streams.version', 1, UPGRADE, 'does not support this feature'],
])('%s to %i by %i is refused, and nothing is written: %s', async (feature, level, upgradeType, why) => {
  const cluster = await ControllerFixture.start()
  const answer = await update(cluster, feature, level, upgradeType)
  expect(answer).toContain('INVALID_UPDATE_VERSION: The update failed for all features')
  expect(answer).toContain(why)
  expect(cluster.takeCommitted()).toEqual([])
})

it('producer ids are allocated in distinct blocks, and only for the current broker epoch', async () => {
  const cluster = await ControllerFixture.start()
  const { brokerEpoch } = await cluster.register({ brokerId: 2 })
  const allocate = async (epoch: number) => {
    const answer = await cluster.ask<ProducerIdBlock | Refusal>((done) =>
      allocateProducerIds(cluster.controller, { brokerId: 2, brokerEpoch: epoch }, done),
    )
    return answer instanceof Refusal ? errorName(answer.errorCode) : [answer.first, answer.end]
  }
  expect(await allocate(brokerEpoch)).toEqual([0, 1000])
  expect(await allocate(brokerEpoch)).toEqual([1000, 2000])
  expect(await allocate(brokerEpoch - 1)).toBe('STALE_BROKER_EPOCH')
  expect(cluster.controller.state.nextProducerId).toBe(2000)
})
