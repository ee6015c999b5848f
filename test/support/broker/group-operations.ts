/**
 * Runs every group operation and periodic task on a group of a given size, so that a caller can measure each of them.
 *
 * Requests go through the codecs and handlers of a broker on a simulated machine. Each measured operation covers the whole group
 * once, so its cost should be proportional to the number of members, and to the number of topics.
 */

import assert from 'node:assert/strict'
import { configRecords, partitionRecord, topicRecord } from '../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { consumerProtocolSubscription, encodeConsumerProtocol } from '../../../src/protocol/consumer-protocol.ts'
import { errorCode, errorName } from '../../../src/protocol/errors.ts'
import type { Encodable } from '../../../src/protocol/schema.ts'
import { uuidFromBytes } from '../../../src/protocol/uuid.ts'
import { TOPIC } from './coordinator/internal-topic.ts'
import { type GroupBroker, joining } from './groups/group-broker.ts'
import { startMixed } from './groups/mixed-broker.ts'

export interface GroupSize {
  readonly members: number
  readonly topics: number
  readonly partitionsPerTopic: number
}

export interface Operation {
  readonly name: string
  /** Whether a timer starts it, not a request. */
  readonly isPeriodic: boolean
  readonly broker: GroupBroker
  readonly run: () => Promise<unknown>
}

/** Must call `run` once. */
export type Measure = (operation: Operation) => Promise<void>

type ConsumerHeartbeat = Partial<Encodable<typeof apis.consumerGroupHeartbeat.request>>

const groupId = 'g'
/** A single request is too short to measure: one garbage collection would decide its time. */
const REPEATS = 5
const SESSION_MS = 45_000

/** Runs the scenarios whose names start with `only`. */
export async function runGroupOperations(size: GroupSize, measure: Measure, only = ''): Promise<void> {
  const scenarios: Readonly<Record<string, (group: LargeGroup) => Promise<void>>> = {
    classic: (group) => classicOperations(group, false),
    static: (group) => classicOperations(group, true),
    uniform: (group) => consumerOperations(group, () => ({ subscribedTopicNames: group.topics })),
    'uniform, two subscriptions': (group) =>
      consumerOperations(group, (at) => ({ subscribedTopicNames: group.topics.slice(at % 2) })),
    range: (group) =>
      consumerOperations(group, () => ({ subscribedTopicNames: group.topics, serverAssignor: 'range' })),
    pattern: (group) => consumerOperations(group, () => ({ subscribedTopicRegex: 'orders.*' })),
    mixed: mixedOperations,
  }
  for (const [kind, scenario] of Object.entries(scenarios).filter(([name]) => name.startsWith(only))) {
    await scenario(
      new LargeGroup(await startMixed({}, false), size, (operation) =>
        measure({ ...operation, name: `${kind}: ${operation.name}` }),
      ),
    )
  }
}

class LargeGroup {
  readonly broker: GroupBroker
  readonly size: GroupSize
  readonly topics: readonly string[]
  readonly subscription: Uint8Array
  readonly #measure: Measure

  constructor(broker: GroupBroker, size: GroupSize, measure: Measure) {
    this.broker = broker
    this.size = size
    this.#measure = measure
    this.topics = Array.from({ length: size.topics }, (_, at) => `orders.${at}`)
    this.subscription = encodeConsumerProtocol(consumerProtocolSubscription, 0, { topics: this.topics })
    // A classic group is stored as one record, with the subscription of every member.
    broker.topic.commit(...configRecords(TOPIC, { 'max.message.bytes': String(2 ** 28) }))
    for (const [at, name] of this.topics.entries()) {
      const id = uuidFromBytes(Uint8Array.of(9, at >> 8, at, ...new Uint8Array(13)))
      const partitions = Array.from({ length: size.partitionsPerTopic }, (_, index) => partitionRecord(id, index, [2]))
      broker.topic.commit(topicRecord(name, id), ...partitions)
    }
  }

  async measure<T>(name: string, run: () => Promise<T>, isPeriodic = false): Promise<T> {
    let result!: T
    await this.#measure({ name, isPeriodic, broker: this.broker, run: async () => (result = await run()) })
    return result
  }

  /** Sends a request for each member at once, and checks that all succeed. */
  async all<T extends { readonly errorCode: number }>(
    ask: (at: number) => Promise<T>,
    expected: number = errorCode.NONE,
  ): Promise<T[]> {
    const asked = Array.from({ length: this.size.members }, (_, at) => ask(at))
    const responses = await this.broker.topic.machine.run(Promise.all(asked))
    for (const response of responses) assert.equal(errorName(response.errorCode), errorName(expected))
    return responses
  }

  heartbeat(at: number, request: ConsumerHeartbeat) {
    return this.broker.begin(apis.consumerGroupHeartbeat, { groupId, memberId: `m${at}`, memberEpoch: 0, ...request })
  }

  join(memberId: string, groupInstanceId: string | null) {
    const protocols = [{ name: 'range', metadata: this.subscription }]
    return this.broker.begin(
      apis.joinGroup,
      joining({ memberId, groupInstanceId, protocols, sessionTimeoutMs: SESSION_MS }),
    )
  }

  async state(): Promise<string | undefined> {
    return (await this.broker.ask(apis.listGroups, {})).groups[0]?.groupState
  }

  /** Everything about offsets, while the group has members. */
  async offsetOperations(memberId: string, generationIdOrMemberEpoch: number): Promise<void> {
    const { broker } = this
    const partitions = Array.from({ length: this.size.partitionsPerTopic }, (_, partitionIndex) => ({
      partitionIndex,
      committedOffset: 1,
      committedMetadata: '',
    }))
    const topics = this.topics.map((name) => ({ name, partitions }))
    const commit = { groupId, memberId, generationIdOrMemberEpoch, topics }
    await this.measure(`OffsetCommit, ${REPEATS} times`, async () => {
      for (let round = 0; round < REPEATS; round++) await broker.ask(apis.offsetCommit, commit, 9)
    })
    const fetched = await this.measure('OffsetFetch', () => broker.ask(apis.offsetFetch, { groupId, topics: null }, 7))
    assert.equal(fetched.topics.length, topics.length)
    const refused = await this.measure('OffsetDelete', () => broker.ask(apis.offsetDelete, { groupId, topics }))
    assert.equal(refused.topics[0]!.partitions[0]!.errorCode, errorCode.GROUP_SUBSCRIBED_TO_TOPIC)
    await this.measure('retention check', () => this.checkRetention(), true)
  }

  checkRetention(): Promise<void> {
    const { machine } = this.broker.topic
    return machine.run(
      new Promise((resolve) => this.broker.groups.expireNow(() => resolve(machine.world.promises.mark()))),
    )
  }

  /** Another coordinator loads the group, all sessions expire, and so do the offsets. */
  async end(): Promise<void> {
    const { topic } = this.broker
    await this.measure('loading', async () => {
      for (const leader of [2, 1]) topic.elect(leader)
      while (typeof this.broker.groups.shardOf(groupId) === 'number') await topic.pass(1)
    })
    await this.measure('all sessions expire', () => topic.pass(SESSION_MS + 1000))
    assert.equal(await this.state(), 'Empty')
    topic.machine.node.clock.jump(8 * 24 * 3_600_000)
    await this.measure('all offsets expire', () => this.checkRetention(), true)
    assert.equal(await this.state(), undefined)
  }
}

async function classicOperations(group: LargeGroup, isStatic: boolean): Promise<void> {
  const { broker } = group
  const instance = (at: number) => (isStatic ? `i${at}` : null)
  let joined = await group.measure('first JoinGroup', async () => {
    const given = isStatic ? [] : await group.all(() => group.join('', null), errorCode.MEMBER_ID_REQUIRED)
    return group.all((at) => group.join(given[at]?.memberId ?? '', instance(at)))
  })
  const who = (at: number) => ({
    groupId,
    memberId: joined[at]!.memberId,
    generationId: joined[at]!.generationId,
    groupInstanceId: instance(at),
  })
  const sync = () => group.all((at) => broker.begin(apis.syncGroup, { ...who(at), assignments: [] }, 4))
  await group.measure('SyncGroup', sync)
  await group.measure('SyncGroup when stable', sync)
  await group.measure('Heartbeat', () => group.all((at) => broker.begin(apis.heartbeat, who(at))))
  await group.measure('rebalance', async () => {
    joined = await group.all((at) => group.join(joined[at]!.memberId, instance(at)))
    await sync()
  })
  assert.equal(joined[0]!.generationId, 2)
  await group.measure('DescribeGroups', () =>
    broker.ask(apis.describeGroups, { groups: [groupId], includeAuthorizedOperations: false }),
  )
  assert.equal(await group.measure('ListGroups', () => group.state()), 'Stable')
  await group.offsetOperations(joined[0]!.memberId, 2)
  if (!isStatic) return group.end()
  // Each restart rewrites the group's record, so its cost is proportional to the group.
  await group.measure(`a member restarts, ${REPEATS} times`, async () => {
    for (let round = 0; round < REPEATS; round++) await broker.topic.machine.run(group.join('', instance(1)))
  })
  const members = joined.map((_, at) => ({ memberId: '', groupInstanceId: instance(at) }))
  await group.measure('one LeaveGroup for all', () => broker.ask(apis.leaveGroup, { groupId, members }))
  const deleted = await group.measure('DeleteGroups', () => broker.ask(apis.deleteGroups, { groupsNames: [groupId] }))
  assert.equal(deleted.results[0]!.errorCode, errorCode.NONE)
}

async function consumerOperations(group: LargeGroup, subscription: (at: number) => ConsumerHeartbeat): Promise<void> {
  const { broker } = group
  const join = (at: number) =>
    group.heartbeat(at, { rebalanceTimeoutMs: 60_000, topicPartitions: [], ...subscription(at) })
  let responses = await group.measure('joining', () => group.all(join))
  const heartbeats = async () => {
    responses = await group.all((at) => {
      const { memberEpoch, assignment } = responses[at]!
      return group.heartbeat(at, { memberEpoch, topicPartitions: assignment?.topicPartitions ?? null })
    })
  }
  await broker.topic.pass(1000)
  await group.measure('reconciling', async () => {
    for (let round = 0; round < 4; round++) await heartbeats()
  })
  assert.equal(await group.measure('ListGroups', () => group.state()), 'Stable')
  await group.measure('heartbeat', heartbeats)
  await group.measure('ConsumerGroupDescribe', () =>
    broker.ask(apis.consumerGroupDescribe, { groupIds: [groupId], includeAuthorizedOperations: false }),
  )
  await group.offsetOperations('m0', responses[0]!.memberEpoch)
  if (subscription(0).subscribedTopicRegex !== undefined) {
    await broker.topic.pass(10_001)
    const id = uuidFromBytes(new Uint8Array(16).fill(8))
    broker.topic.commit(topicRecord('orders.new', id), partitionRecord(id, 0, [2]))
    // A heartbeat starts the matching.
    const match = () =>
      Promise.all([group.heartbeat(0, { memberEpoch: responses[0]!.memberEpoch }), broker.topic.pass(1)])
    await group.measure('matching a new topic', match, true)
    assert.equal(await group.state(), 'Assigning')
  }
  await group.measure('leaving and joining again', async () => {
    await group.all((at) => group.heartbeat(at, { memberEpoch: -1 }))
    await group.all(join)
  })
  await group.end()
}

/** Classic members join a group that has one member of the consumer protocol. */
async function mixedOperations(group: LargeGroup): Promise<void> {
  const { broker } = group
  const { machine } = broker.topic
  const upgrade = () =>
    machine.run(
      group.heartbeat(0, { rebalanceTimeoutMs: 60_000, topicPartitions: [], subscribedTopicNames: group.topics }),
    )
  await upgrade()
  const joined = await group.measure('JoinGroup', () => group.all((at) => group.join('', `i${at}`)))
  await group.measure('downgrade', () => machine.run(group.heartbeat(0, { memberEpoch: -1 })))
  assert.equal(await group.state(), 'PreparingRebalance')
  assert.equal((await group.measure('upgrade', upgrade)).errorCode, errorCode.NONE)
  await group.measure('LeaveGroup', () =>
    group.all((at) => broker.begin(apis.leaveGroup, { groupId, memberId: joined[at]!.memberId }, 2)),
  )
}
