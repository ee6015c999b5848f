import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { registerBroker, unregisterBroker } from '../../../../src/broker/controller/brokers.ts'
import { Controller } from '../../../../src/broker/controller/controller.ts'
import { heartbeat } from '../../../../src/broker/controller/heartbeats.ts'
import { electLeaders } from '../../../../src/broker/controller/partitions/elections.ts'
import { fenceBrokers, pursue, unfenceBroker } from '../../../../src/broker/controller/partitions/leaders.ts'
import {
  FENCE,
  partitionChange,
  partitionRecord,
  registrationChange,
} from '../../../../src/broker/controller/records.ts'
import { controllerRules } from '../../../../src/broker/controller/rules.ts'
import { createTopics } from '../../../../src/broker/controller/topic-creation.ts'
import { REGISTERED_FEATURES } from '../../../../src/broker/metadata/features.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { ScriptedQuorum } from '../../../../src/properties/fixtures/scripted-quorum.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { ELECTION_TYPE } from '../../../../src/protocol/constants.ts'
import { errorCode, errorName } from '../../../../src/protocol/errors.ts'
import { silentTrace } from '../../../../src/world/trace.ts'
import { newTopic, uuidOf } from './controller-fixture.ts'

let machine: SimulatedMachine
let quorum: ScriptedQuorum
let controller: Controller
let epochs: number[]

const topicId = uuidOf(9)
const ignore = (): void => undefined
const leaders = (): readonly number[] => controller.state.topic(topicId)!.partitions.map(({ leader }) => leader)
const feature = (name: string, featureLevel: number) =>
  ({ type: 'FeatureLevelRecord', version: 0, name, featureLevel }) as const

/** Broker 2 is unfenced and leads three partitions. The controller changes one partition at a time. */
beforeEach(() => {
  machine = new SimulatedMachine()
  quorum = new ScriptedQuorum()
  epochs = []
  const settings = new BrokerSettings({ 'internal.controller.slice.partitions': '1' })
  const options = {
    world: machine.world,
    observer: new Observer(silentTrace),
    settings,
    rules: controllerRules,
    quorum,
  }
  controller = new Controller({ ...options, clusterId: 'cluster', nodeId: 1 })
  quorum.listen(controller)
  quorum.elect()
  controller.decide([feature('metadata.version', 25)], ignore)
  register(1)
  unfenceBroker(controller, 2, ignore)
  const assignment = { replicas: [2], isr: [2], directories: [uuidOf(1002)] }
  const partitions = [0, 1, 2].map((index) => partitionRecord(topicId, index, assignment))
  controller.decide([{ type: 'TopicRecord', version: 0, name: 'orders', topicId }, ...partitions], ignore)
  // A new term gives the broker a session without a heartbeat.
  quorum.commit()
  quorum.depose(0)
  epochs = []
  quorum.elect()
})

function register(incarnation: number): void {
  const request = {
    brokerId: 2,
    clusterId: 'cluster',
    incarnationId: uuidOf(incarnation),
    rack: null,
    listeners: [],
    features: REGISTERED_FEATURES,
    isMigratingZkBroker: false,
    logDirs: [uuidOf(1002)],
    previousBrokerEpoch: -1,
  }
  registerBroker(controller, request, (refusal, epoch) => refusal ?? epochs.push(epoch))
}

/** Lets time pass, and commits what was appended. */
async function pass(ms: number): Promise<void> {
  const { clock, promises } = machine.world
  await machine.run(new Promise((resolve) => clock.setTimer(ms * 1000, () => resolve(promises.mark()))))
  quorum.commit()
}

describe('between the slices of a change', () => {
  it('a retried registration gets the epoch of the first copy', async () => {
    register(2)
    register(2)
    await pass(10)
    await pass(10)
    expect(epochs).toEqual([epochs[0], epochs[0]])
    expect(controller.state.broker(2)?.brokerEpoch).toBe(epochs[0])
  })

  it('a broker that is fenced again gets no more leaderships', async () => {
    fenceBrokers(controller, [2], ignore)
    await pass(10)
    unfenceBroker(controller, 2, ignore)
    const first = controller.state.partition(topicId, 0)!
    controller.decide([partitionChange(first, { leader: -1 })], ignore)
    fenceBrokers(controller, [2], ignore)
    await pass(10)
    expect(controller.state.broker(2)?.fenced).toBe(true)
    expect(leaders()).toEqual([-1, -1, -1])
  })

  it('a broker that is being fenced is not elected again, so the change comes to an end', async () => {
    fenceBrokers(controller, [2], ignore)
    pursue(controller, () => ({}), ignore)
    expect(leaders()).toEqual([-1, 2, 2])
    await pass(10)
    expect(controller.state.broker(2)?.fenced).toBe(true)
  })

  it.each([
    ['preferred', errorCode.PREFERRED_LEADER_NOT_AVAILABLE],
    ['unclean', errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE],
  ] as const)('an election (%s) that would only clear the last known ELR fails', async (type, code) => {
    fenceBrokers(controller, [2], ignore)
    controller.decide([partitionChange(controller.state.partition(topicId, 0)!, { lastKnownElr: [2] })], ignore)
    const responses: unknown[] = []
    const elections = { electionType: ELECTION_TYPE[type], targets: [{ topic: 'orders', partitions: [0] }] }
    electLeaders(controller, elections, (outcomes) => responses.push(outcomes))
    await pass(10)
    expect(responses).toMatchObject([[{ partitionResult: [{ errorCode: code }] }]])
  })

  it('a broker that has registered again is elected, although the fencing of its old process has slices left', async () => {
    fenceBrokers(controller, [2], ignore)
    const old = quorum.committed.flatMap(({ records }) => records).find((each) => each.type === 'RegisterBrokerRecord')!
    controller.decide([{ ...old, brokerEpoch: controller.nextOffset, incarnationId: uuidOf(2) }], ignore)
    unfenceBroker(controller, 2, ignore)
    await pass(10)
    expect(leaders()).toEqual([2, 2, 2])
  })

  it('a broker whose fencing fails at the last slice leads its partitions again', async () => {
    const decide = controller.decide.bind(controller)
    let slices = 0
    controller.decide = (...decision) => {
      quorum.isFull = ++slices === 4
      decide(...decision)
    }
    fenceBrokers(controller, [2], ignore)
    await pass(10)
    expect([leaders(), controller.state.broker(2)?.fenced]).toEqual([[-1, -1, -1], false])
    quorum.isFull = false
    await pass(1500)
    expect(leaders()).toEqual([2, 2, 2])
  })

  it('a full disk delays the elections for a returning broker only until it has space', async () => {
    fenceBrokers(controller, [2], ignore)
    await pass(10)
    unfenceBroker(controller, 2, ignore)
    quorum.isFull = true
    await pass(1500)
    expect(leaders()).toEqual([2, -1, -1])
    quorum.isFull = false
    await pass(1500)
    expect(leaders()).toEqual([2, 2, 2])
  })
})

describe('after an append has failed', () => {
  it('the old process of a broker that could not register again is still fenced', async () => {
    quorum.isFull = true
    register(2)
    quorum.isFull = false
    await pass(10_000)
    expect(controller.state.broker(2)).toMatchObject({ incarnationId: uuidOf(1), fenced: true })
  })

  it("nothing is decided until the last controller's transaction is aborted", async () => {
    quorum.depose(0)
    quorum.replicate([{ type: 'BeginTransactionRecord', version: 0, name: null }])
    quorum.isFull = true
    quorum.elect()
    quorum.isFull = false
    controller.perform(() => controller.decide([feature('group.version', 1)], ignore))
    await pass(1500)
    const types = quorum.committed.slice(-2).map(({ records }) => records[0]?.type)
    expect(types).toEqual(['AbortTransactionRecord', 'FeatureLevelRecord'])
  })
})

it('a silent broker is fenced after the transaction that would have fenced it is aborted', async () => {
  quorum.depose(0)
  const fencing = registrationChange(controller.state.broker(2)!, { fenced: FENCE })
  quorum.replicate([{ type: 'BeginTransactionRecord', version: 0, name: null }, fencing])
  quorum.elect()
  expect(controller.state.broker(2)?.fenced).toBe(false)
  await pass(10_000)
  expect(controller.state.broker(2)?.fenced).toBe(true)
})

it('a broker that a delayed heartbeat unfences while it is allowed to stop is fenced again', async () => {
  const { brokerEpoch } = controller.state.broker(2)!
  const request = {
    brokerId: 2,
    brokerEpoch,
    currentMetadataOffset: 100,
    wantFence: false,
    offlineLogDirs: [],
    cordonedLogDirs: null,
  }
  controller.decide([{ type: 'RemoveTopicRecord', version: 0, topicId }], ignore)
  for (const wantShutDown of [true, false]) heartbeat(controller, { ...request, wantShutDown }, ignore)
  await pass(10)
  expect(controller.state.broker(2)?.fenced).toBe(false)
  await pass(10_000)
  expect(controller.state.broker(2)?.fenced).toBe(true)
})

it('a broker that is unregistered while its heartbeat waits for a commit is not reported as caught up', async () => {
  const { brokerEpoch } = controller.state.broker(2)!
  const wants = { wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null }
  const responses: boolean[] = []
  controller.decide([{ type: 'RemoveTopicRecord', version: 0, topicId }], ignore)
  heartbeat(controller, { brokerId: 2, brokerEpoch, currentMetadataOffset: 0, ...wants }, ({ isCaughtUp }) =>
    responses.push(isCaughtUp),
  )
  unregisterBroker(controller, 2, ignore)
  expect([responses, controller.state.broker(2)]).toEqual([[], undefined])
  await pass(10)
  expect(responses).toEqual([false])
})

it('a heartbeat is not overtaken by requests that each start when the previous one is answered', async () => {
  const { brokerEpoch } = controller.state.broker(2)!
  const wants = { wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null }
  const answered: string[] = []
  const validate = (count: number): void =>
    createTopics(controller, { topics: [newTopic('clicks', { numPartitions: 3 })], validateOnly: true }, () => {
      answered.push('topics')
      if (count > 1) validate(count - 1)
    })
  validate(3)
  heartbeat(controller, { brokerId: 2, brokerEpoch, currentMetadataOffset: 100, ...wants }, () =>
    answered.push('heartbeat'),
  )
  await pass(100)
  expect(answered).toEqual(['topics', 'heartbeat', 'topics', 'topics'])
})

it('a heartbeat that had to wait takes effect before the operations behind it', async () => {
  const { brokerEpoch } = controller.state.broker(2)!
  const wants = { wantFence: true, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null }
  let seen: readonly number[] = []
  createTopics(controller, { topics: [newTopic('clicks', { numPartitions: 3 })], validateOnly: true }, ignore)
  heartbeat(controller, { brokerId: 2, brokerEpoch, currentMetadataOffset: 100, ...wants }, ignore)
  controller.perform(() => {
    seen = leaders()
  })
  await pass(100)
  expect(seen).toEqual([-1, 2, 2])
})

it('an error that follows from a decision which is rolled back is not reported', () => {
  const errors: string[] = []
  const request = { topics: [newTopic('new')], validateOnly: false }
  for (const _ of [1, 2]) createTopics(controller, request, ([outcome]) => errors.push(errorName(outcome!.errorCode)))
  quorum.depose(0)
  expect(errors).toEqual(['NOT_CONTROLLER', 'NOT_CONTROLLER'])
})

it('a partition that lost its leader before the ELR was enabled gets it back after an unclean shutdown', async () => {
  fenceBrokers(controller, [2], ignore)
  await pass(10)
  controller.decide([feature('eligible.leader.replicas.version', 1)], ignore)
  register(2)
  await pass(10)
  unfenceBroker(controller, 2, ignore)
  await pass(10)
  expect(leaders()).toEqual([2, 2, 2])
})

describe('while a full disk blocks a transaction', () => {
  it('a broker that may stop keeps its session if the abort unfences it', async () => {
    const { brokerEpoch } = controller.state.broker(2)!
    const rest = { currentMetadataOffset: 100, wantFence: false, offlineLogDirs: [], cordonedLogDirs: null }
    controller.decide([{ type: 'RemoveTopicRecord', version: 0, topicId }], ignore)
    for (const wantShutDown of [true, false])
      heartbeat(controller, { brokerId: 2, brokerEpoch, wantShutDown, ...rest }, ignore)
    const length = controller.options.settings.value('internal.metadata.batch.records')
    const others = Array.from({ length }, () => ({ type: 'NoOpRecord', version: 0 }) as const)
    controller.decide([registrationChange(controller.state.broker(2)!, { fenced: FENCE }), ...others], ignore)
    quorum.isFull = true
    await pass(10)
    quorum.isFull = false
    await pass(1500)
    expect(controller.state.broker(2)?.fenced).toBe(false)
    await pass(10_000)
    expect(controller.state.broker(2)?.fenced).toBe(true)
  })

  it.each([
    ['of the current registration keeps its broker unfenced', 0, [2, 2, 2]],
    ['of an earlier registration does not', -1, [-1, -1, -1]],
  ])('a waiting heartbeat %s', async (_, epochShift, expected) => {
    const { settings } = controller.options
    const length = 3 * settings.value('internal.metadata.batch.records')
    controller.decide(
      Array.from({ length }, () => ({ type: 'NoOpRecord', version: 0 }) as const),
      ignore,
    )
    quorum.isFull = true
    await pass(settings.value('broker.session.timeout.ms') + 10)
    const brokerEpoch = controller.state.broker(2)!.brokerEpoch + epochShift
    const wishes = { wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: null }
    heartbeat(controller, { brokerId: 2, brokerEpoch, currentMetadataOffset: brokerEpoch, ...wishes }, ignore)
    quorum.isFull = false
    await pass(2000)
    expect(leaders()).toEqual(expected)
  })
})
