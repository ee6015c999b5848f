import { beforeEach, describe, expect, it } from 'vitest'
import { fenceBrokers } from '../../../../src/broker/controller/partitions/leaders.ts'
import { partitionChange } from '../../../../src/broker/controller/records.ts'
import { assigned, ControllerFixture, uuidOf } from './controller-fixture.ts'

let cluster: ControllerFixture

beforeEach(async () => {
  cluster = await ControllerFixture.start()
})

const broker = (id: number) => cluster.controller.state.broker(id)

describe('a heartbeat', () => {
  it('unfences a broker once it has applied its registration', async () => {
    const { brokerEpoch } = await cluster.register({ brokerId: 2 })
    expect(await cluster.heartbeat(2, { currentMetadataOffset: brokerEpoch - 1 })).toEqual({
      error: 'NONE',
      isCaughtUp: false,
      isFenced: true,
      shouldShutDown: false,
    })
    expect(broker(2)!.fenced).toBe(true)
    expect(await cluster.heartbeat(2, { currentMetadataOffset: brokerEpoch })).toEqual({
      error: 'NONE',
      isCaughtUp: true,
      isFenced: false,
      shouldShutDown: false,
    })
    expect(broker(2)!.fenced).toBe(false)
    expect(cluster.takeCommitted().at(-1)).toMatchObject({
      type: 'BrokerRegistrationChangeRecord',
      version: 0,
      brokerId: 2,
      brokerEpoch,
      fenced: -1,
    })
  })

  it('does not unfence a broker that wants to stay fenced', async () => {
    await cluster.register({ brokerId: 2 })
    expect(await cluster.heartbeat(2, { wantFence: true })).toMatchObject({ isCaughtUp: true, isFenced: true })
  })

  it('writes nothing if nothing changed', async () => {
    await cluster.join(2)
    cluster.takeCommitted()
    expect(await cluster.heartbeat(2)).toMatchObject({ error: 'NONE', isFenced: false })
    expect(cluster.takeCommitted()).toEqual([])
  })

  it('fences a broker that asks to be fenced', async () => {
    await cluster.join(2, 3)
    await cluster.create(assigned('t', [2, 3]))
    expect(await cluster.heartbeat(2, { wantFence: true })).toMatchObject({ isFenced: true, shouldShutDown: false })
    expect(cluster.partition('t')).toMatchObject({ leader: 3, isr: [3] })
  })

  it.each([
    ['of a broker that never registered', 7, 1],
    ['of an earlier registration', 2, 0],
    ['with a future broker epoch', 2, 1_000_000],
  ])('%s is refused', async (_what, brokerId, brokerEpoch) => {
    await cluster.join(2)
    cluster.takeCommitted()
    expect(await cluster.heartbeat(brokerId, { brokerEpoch })).toEqual({
      error: 'STALE_BROKER_EPOCH',
      isCaughtUp: false,
      isFenced: true,
      shouldShutDown: false,
    })
    expect(cluster.takeCommitted()).toEqual([])
  })

  it('that reports a lost directory removes its replicas from the ISRs', async () => {
    const kept = uuidOf(51)
    const lost = uuidOf(52)
    await cluster.register({ brokerId: 2, logDirs: [kept, lost] })
    await cluster.heartbeat(2)
    await cluster.join(3)
    await cluster.create(assigned('kept', [2, 3]), assigned('lost', [2, 3]))
    for (const [topic, directory] of [
      ['kept', kept],
      ['lost', lost],
    ] as const) {
      const { topicId, index: partitionId, directories } = cluster.partition(topic)
      await cluster.decide([
        {
          type: 'PartitionChangeRecord',
          version: 2,
          topicId,
          partitionId,
          leader: -2,
          isr: null,
          replicas: null,
          removingReplicas: null,
          addingReplicas: null,
          leaderRecoveryState: -1,
          eligibleLeaderReplicas: null,
          lastKnownElr: null,
          directories: [directory, directories[1]!],
        },
      ])
    }
    expect(await cluster.heartbeat(2, { offlineLogDirs: [lost] })).toMatchObject({ error: 'NONE', isFenced: false })
    expect(cluster.partition('kept')).toMatchObject({ leader: 2, isr: [2, 3] })
    expect(cluster.partition('lost')).toMatchObject({ leader: 3, isr: [3] })
    expect(broker(2)!.logDirs).toEqual([kept])
  })
})

describe('a broker that wants to shut down', () => {
  it('may do so at once if it is fenced', async () => {
    await cluster.register({ brokerId: 2 })
    expect(await cluster.heartbeat(2, { wantShutDown: true })).toMatchObject({ isFenced: true, shouldShutDown: true })
  })

  it('may do so at once if it leads nothing, and is fenced', async () => {
    await cluster.join(2, 3)
    await cluster.create(assigned('t', [3, 2]))
    expect(await cluster.heartbeat(2, { wantShutDown: true })).toMatchObject({ isFenced: true, shouldShutDown: true })
    expect(broker(2)!.fenced).toBe(true)
    expect(cluster.partition('t')).toMatchObject({ leader: 3, isr: [3] })
  })

  it('waits until every active broker has applied the loss of its leaderships', async () => {
    await cluster.join(2, 3, 4)
    await cluster.create(assigned('t', [2, 3, 4]))
    const wants = { wantShutDown: true }
    expect(await cluster.heartbeat(2, wants)).toMatchObject({ isFenced: false, shouldShutDown: false })
    expect(broker(2)).toMatchObject({ fenced: false, inControlledShutdown: true })
    expect(cluster.partition('t')).toMatchObject({ leader: 3, isr: [3, 4] })
    await cluster.heartbeat(3)
    expect(await cluster.heartbeat(2, wants)).toMatchObject({ shouldShutDown: false })
    await cluster.heartbeat(4)
    expect(await cluster.heartbeat(2, wants)).toMatchObject({ isFenced: true, shouldShutDown: true })
    expect(broker(2)!.fenced).toBe(true)
  })

  it('is not unfenced or elected by a heartbeat that was delayed until after its shutdown', async () => {
    await cluster.join(2)
    await cluster.create(assigned('t', [2]))
    await cluster.heartbeat(2, { wantShutDown: true })
    expect(await cluster.heartbeat(2, { wantShutDown: true })).toMatchObject({ shouldShutDown: true })
    expect(await cluster.heartbeat(2)).toMatchObject({ isFenced: true })
    expect(cluster.partition('t')).toMatchObject({ leader: -1 })
  })

  it('may stop at once if it was fenced meanwhile', async () => {
    await cluster.join(2, 3)
    await cluster.create(assigned('t', [2, 3]))
    await cluster.heartbeat(2, { wantShutDown: true })
    await cluster.ask((done) => fenceBrokers(cluster.controller, [2], done))
    expect(await cluster.heartbeat(2, { wantShutDown: true })).toMatchObject({ isFenced: true, shouldShutDown: true })
  })

  it('gets no new replicas meanwhile', async () => {
    await cluster.join(2, 3)
    await cluster.create(assigned('t', [2, 3]))
    await cluster.heartbeat(2, { wantShutDown: true })
    await cluster.create({ ...assigned('u'), numPartitions: 4, replicationFactor: 1 })
    expect([0, 1, 2, 3].map((index) => cluster.partition('u', index).replicas)).toEqual([[3], [3], [3], [3]])
  })
})

describe('a broker that falls silent', () => {
  it('is fenced when its session is over, not before', async () => {
    await cluster.join(2, 3)
    await cluster.create(assigned('t', [2, 3]))
    await cluster.advance(6000)
    await cluster.heartbeat(3)
    await cluster.advance(2900)
    expect(broker(2)!.fenced).toBe(false)
    await cluster.advance(200)
    expect(broker(2)!.fenced).toBe(true)
    expect(broker(3)!.fenced).toBe(false)
    expect(cluster.partition('t')).toMatchObject({ leader: 3, isr: [3], leaderEpoch: 1, partitionEpoch: 1 })
  })

  it('has a whole session after the response that unfences it, which waits for its elections', async () => {
    await cluster.join(2)
    await cluster.create(assigned('t', [2]))
    await cluster.advance(9100)
    const sentUs = cluster.machine.world.clock.monotonicUs()
    await cluster.heartbeat(2)
    expect(cluster.machine.world.clock.monotonicUs()).toBeGreaterThan(sentUs + 1)
    await cluster.advance(9000)
    expect(broker(2)!.fenced).toBe(false)
    await cluster.advance(1)
    expect(broker(2)!.fenced).toBe(true)
  })

  it('keeps its session while its heartbeat waits for the commit of other records', async () => {
    await cluster.join(2)
    const { disk } = cluster.machine.node
    const { profile } = disk
    Object.assign(disk, { profile: { ...profile, syncMinUs: 20_000_000, syncMeanUs: 20_000_000 } })
    cluster.controller.decide([{ type: 'NoOpRecord', version: 0 }], () => undefined)
    const sentUs = cluster.machine.world.clock.monotonicUs()
    await cluster.heartbeat(2)
    Object.assign(disk, { profile })
    expect(cluster.machine.world.clock.monotonicUs()).toBeGreaterThan(sentUs + 9_000_000)
    await cluster.advance(9000)
    expect(broker(2)!.fenced).toBe(false)
    await cluster.advance(1)
    expect(broker(2)!.fenced).toBe(true)
  })

  it('is unfenced by its next heartbeat, and leads the partitions that had no leader', async () => {
    await cluster.join(2)
    await cluster.create(assigned('t', [2]))
    await cluster.advance(9100)
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [2], leaderEpoch: 1, partitionEpoch: 1 })
    expect(await cluster.heartbeat(2)).toMatchObject({ isFenced: false })
    expect(cluster.partition('t')).toMatchObject({ leader: 2, isr: [2], leaderEpoch: 2, partitionEpoch: 2 })
  })

  it('is fenced again, even if a heartbeat arrived while the first fencing was being committed', async () => {
    await cluster.join(2)
    // Its heartbeat comes in the event after the decision.
    while (broker(2)!.fenced === false) await cluster.machine.runEvents(1)
    expect(await cluster.heartbeat(2)).toMatchObject({ isFenced: false })
    await cluster.advance(9200)
    expect(broker(2)!.fenced).toBe(true)
  })

  it('together with others is fenced, and so are the others', async () => {
    await cluster.join(2, 3, 4)
    await cluster.create(assigned('t', [2, 3, 4]))
    cluster.renewSessions()
    await cluster.advance(9200)
    expect([2, 3, 4].map((id) => broker(id)!.fenced)).toEqual([true, true, true])
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [2], leaderEpoch: 1 })
  })

  it('while the disk is full is fenced once there is space', async () => {
    await cluster.join(2)
    cluster.machine.node.disk.capacityBytes = 0
    await cluster.advance(9100)
    expect(broker(2)!.fenced).toBe(false)
    cluster.machine.node.disk.capacityBytes = Number.MAX_SAFE_INTEGER
    await cluster.advance(2000)
    expect(broker(2)!.fenced).toBe(true)
  })

  it('together with the rest of a leaderless ISR leaves one member in it', async () => {
    await cluster.join(2, 3, 4)
    await cluster.create(assigned('t', [2, 3, 4]))
    // A leader gets no successor if it leaves while its followers are being fenced in slices.
    await cluster.decide([partitionChange(cluster.partition('t'), { leader: -1, isr: [3, 4] })])
    await cluster.ask((done) => fenceBrokers(cluster.controller, [3, 4], done))
    expect(cluster.partition('t')).toMatchObject({ leader: -1, isr: [3] })
  })
})
