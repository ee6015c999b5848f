/** Groups of the new protocol through their APIs, on a broker that coordinates them. */

import { describe, expect, it } from 'vitest'
import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { Encodable } from '../../../../src/protocol/schema.ts'
import { GroupBroker } from '../../../support/broker/groups/group-broker.ts'

const SESSION_MS = 45_000
const topicId = topicIdOf(2)

/** A topic `a` of two partitions, and the new protocol unless told otherwise. */
async function start(level = 1, replicas: readonly number[] = [1]): Promise<GroupBroker> {
  const broker = await GroupBroker.start(replicas)
  broker.topic.commit(
    topicRecord('a', topicId),
    ...[0, 1].map((index) => partitionRecord(topicId, index, [1])),
    decoded({ type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: level }),
  )
  return broker
}

type Heartbeat = Partial<Encodable<typeof apis.consumerGroupHeartbeat.request>>

const joining = (about: Heartbeat = {}) => ({
  groupId: 'g',
  memberId: 'm',
  memberEpoch: 0,
  rebalanceTimeoutMs: 60_000,
  subscribedTopicNames: ['a'],
  topicPartitions: [],
  ...about,
})

/** The epoch, with the partitions if they are sent; or the error. */
async function told(broker: GroupBroker, about: Heartbeat, version?: number): Promise<string> {
  const request = { groupId: 'g', memberId: 'm', memberEpoch: 2, ...about }
  const { errorCode: code, memberEpoch, assignment } = await broker.ask(apis.consumerGroupHeartbeat, request, version)
  if (code !== 0) return errorName(code)
  const partitions = assignment?.topicPartitions.flatMap((topic) => topic.partitions)
  return `${memberEpoch}${partitions === undefined ? '' : ` [${partitions}]`}`
}

const join = (broker: GroupBroker, about: Heartbeat = {}, version?: number) => told(broker, joining(about), version)

async function commit(broker: GroupBroker, memberId: string, epoch: number, version = 9): Promise<string> {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  const topics = [{ name: 'a', partitions }]
  const request = { groupId: 'g', memberId, generationIdOrMemberEpoch: epoch, topics }
  const answer = await broker.ask(apis.offsetCommit, request, version)
  return errorName(answer.topics[0]!.partitions[0]!.errorCode)
}

async function fetch(broker: GroupBroker, memberId: string | null, memberEpoch: number): Promise<string> {
  const groups = [{ groupId: 'g', memberId, memberEpoch, topics: null }]
  return errorName((await broker.ask(apis.offsetFetch, { groups }, 9)).groups[0]!.errorCode)
}

describe('a member of the new protocol', () => {
  it('joins, stays while it sends heartbeats, and is removed when its session expires', async () => {
    const broker = await start()
    expect(await join(broker)).toBe('2 [0,1]')
    await broker.topic.pass(SESSION_MS - 1000)
    expect(await told(broker, {})).toBe('2')
    await broker.topic.pass(SESSION_MS - 1000)
    expect(await told(broker, {})).toBe('2')
    await broker.topic.pass(SESSION_MS + 1)
    expect(await told(broker, {})).toBe('UNKNOWN_MEMBER_ID')
  })

  it('goes on after a restart of its coordinator, with a new session', async () => {
    const broker = await start()
    await join(broker)
    await broker.topic.restart()
    expect(await told(broker, {})).toBe('2')
    await broker.topic.pass(SESSION_MS + 1)
    expect(await told(broker, {})).toBe('UNKNOWN_MEMBER_ID')
  })

  it('is sent to another coordinator if the leadership moves before its join is replicated', async () => {
    const broker = await start(1, [1, 2])
    const joined = broker.begin(apis.consumerGroupHeartbeat, joining())
    broker.topic.elect(2)
    expect(errorName((await broker.topic.machine.run(joined)).errorCode)).toBe('NOT_COORDINATOR')
  })

  it('is given an id in version 0, and brings its own in later versions', async () => {
    const broker = await start()
    const { memberId } = await broker.ask(apis.consumerGroupHeartbeat, joining({ memberId: '' }), 0)
    expect(memberId).toMatch(/^[-_A-Za-z0-9]{22}$/)
    expect(await join(broker, { memberId: '' })).toBe('INVALID_REQUEST')
  })

  it('is assigned partitions that are added to its topic later', async () => {
    const broker = await start()
    await join(broker)
    broker.topic.commit(partitionRecord(topicId, 2, [1]))
    expect(await told(broker, {})).toBe('3 [0,1,2]')
    expect(await told(broker, { memberEpoch: 3 })).toBe('3')
  })

  it('has the session timeout that is set for its group', async () => {
    const broker = await start()
    const setting = { resourceType: 32, resourceName: 'g', name: 'consumer.session.timeout.ms', value: '60000' }
    broker.topic.commit(decoded({ type: 'ConfigRecord', version: 0, ...setting }))
    await join(broker)
    await broker.topic.pass(SESSION_MS + 1)
    expect(await told(broker, {})).toBe('2')
  })

  it('needs a valid epoch to commit and fetch offsets', async () => {
    const broker = await start()
    expect(await fetch(broker, 'm', 2)).toBe('NONE')
    await join(broker)
    expect([await commit(broker, 'm', 2), await commit(broker, 'm', 0), await commit(broker, 'm', 3)]).toEqual([
      ...['NONE', 'STALE_MEMBER_EPOCH', 'STALE_MEMBER_EPOCH'],
    ])
    expect([await commit(broker, '', -1), await commit(broker, 'm', 2, 8)]).toEqual([
      ...['UNKNOWN_MEMBER_ID', 'UNSUPPORTED_VERSION'],
    ])
    expect([await fetch(broker, 'm', 2), await fetch(broker, 'm', 3), await fetch(broker, 'n', 2)]).toEqual([
      ...['NONE', 'STALE_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID'],
    ])
    expect(await fetch(broker, null, -1)).toBe('NONE')
  })
})

describe('the assignors of a broker', () => {
  it('limit what members can ask for, and the first is the default', async () => {
    const broker = await start()
    broker.topic.settings.changeDynamic(new Map([['group.consumer.assignors', 'range']]), new Map())
    expect(await join(broker, { serverAssignor: 'uniform' })).toBe('UNSUPPORTED_ASSIGNOR')
    expect(await join(broker)).toBe('2 [0,1]')
    const { groups } = await broker.ask(apis.consumerGroupDescribe, {
      groupIds: ['g'],
      includeAuthorizedOperations: false,
    })
    expect(groups[0]!.assignorName).toBe('range')
  })
})

describe('a heartbeat that is refused', () => {
  it.each<[string, Heartbeat, string]>([
    ['without a group', { groupId: '' }, 'INVALID_REQUEST'],
    ['with an instance id that is empty', { instanceId: '' }, 'INVALID_REQUEST'],
    ['with a rack that is empty', { rackId: '' }, 'INVALID_REQUEST'],
    ['with an invalid epoch', { memberEpoch: -3 }, 'INVALID_REQUEST'],
    ['to leave temporarily without an instance id', { memberEpoch: -2 }, 'INVALID_REQUEST'],
    ['to join without a rebalance timeout', { rebalanceTimeoutMs: -1 }, 'INVALID_REQUEST'],
    ['to join with partitions', { topicPartitions: [{ topicId, partitions: [0] }] }, 'INVALID_REQUEST'],
    ['to join without topics', { subscribedTopicNames: null }, 'INVALID_REQUEST'],
    ['with an assignor that is not there', { serverAssignor: 'best' }, 'UNSUPPORTED_ASSIGNOR'],
    ['with an invalid pattern', { subscribedTopicRegex: 'a[' }, 'INVALID_REGULAR_EXPRESSION'],
    ['to a group that is not there', { memberEpoch: 2 }, 'GROUP_ID_NOT_FOUND'],
    ['to leave a group that is not there', { memberEpoch: -1 }, 'GROUP_ID_NOT_FOUND'],
  ])('%s', async (_, about, error) => {
    const broker = await start()
    expect(await join(broker, about)).toBe(error)
    expect((await broker.ask(apis.listGroups, {})).groups).toEqual([])
  })

  it('if the cluster has not finalized the new protocol', async () => {
    const broker = await start(0)
    expect(await join(broker)).toBe('UNSUPPORTED_VERSION')
    const { groups } = await broker.ask(apis.consumerGroupDescribe, {
      groupIds: ['g'],
      includeAuthorizedOperations: false,
    })
    expect(groups.map((group) => errorName(group.errorCode))).toEqual(['UNSUPPORTED_VERSION'])
  })
})

describe('an administrator', () => {
  const describeGroups = async (broker: GroupBroker, ...groupIds: string[]) =>
    (await broker.ask(apis.consumerGroupDescribe, { groupIds, includeAuthorizedOperations: true })).groups

  it('sees groups of the new protocol with their targets, and with the partitions that members have not yet revoked', async () => {
    const broker = await start()
    await join(broker)
    await join(broker, { memberId: 'n' })
    expect(await told(broker, {})).toBe('2 [0]')
    const all = [{ topicId, topicName: 'a', partitions: [0, 1] }]
    expect(await describeGroups(broker, 'g', 'none', '')).toMatchObject([
      {
        errorCode: 0,
        groupState: 'Reconciling',
        groupEpoch: 3,
        assignmentEpoch: 3,
        assignorName: 'uniform',
        members: [
          { memberId: 'm', memberEpoch: 2, assignment: { topicPartitions: all }, memberType: 1 },
          { memberId: 'n', memberEpoch: 3, targetAssignment: { topicPartitions: [{ partitions: [1] }] } },
        ],
        authorizedOperations: 3400,
      },
      { errorCode: 69, errorMessage: 'Group none not found.' },
      { errorCode: 24 },
    ])
    const { groups } = await broker.ask(apis.listGroups, { typesFilter: ['Consumer'], statesFilter: [] })
    expect(groups).toEqual([
      { groupId: 'g', protocolType: 'consumer', groupState: 'Reconciling', groupType: 'consumer' },
    ])
    const classic = await broker.ask(apis.describeGroups, { groups: ['g'] })
    expect(classic.groups).toMatchObject([{ errorCode: 69, errorMessage: 'Group g is not a classic group.' }])
  })

  it('sees the settings of a group, and which groups have settings', async () => {
    const broker = await start()
    const setting = { resourceType: 32, resourceName: 'g', name: 'consumer.session.timeout.ms', value: '60000' }
    broker.topic.commit(decoded({ type: 'ConfigRecord', version: 0, ...setting }))
    const configurationKeys = ['consumer.session.timeout.ms', 'consumer.heartbeat.interval.ms', 'share.isolation.level']
    const resources = ['g', ''].map((resourceName) => ({ resourceType: 32, resourceName, configurationKeys }))
    const { results } = await broker.ask(apis.describeConfigs, { resources })
    expect(results).toMatchObject([
      {
        configs: [
          { name: 'consumer.session.timeout.ms', value: '60000', configSource: 8 },
          { name: 'consumer.heartbeat.interval.ms', value: '5000', configSource: 5 },
          { name: 'share.isolation.level', value: 'read_uncommitted', configSource: 5 },
        ],
      },
      { errorCode: 42, configs: [] },
    ])
    const { configResources } = await broker.ask(apis.listConfigResources, { resourceTypes: [32] })
    expect(configResources).toEqual([{ resourceName: 'g', resourceType: 32 }])
  })

  it('removes members, and deletes the group once it is empty', async () => {
    const broker = await start()
    await join(broker)
    await commit(broker, 'm', 2)
    const remove = async () =>
      errorName((await broker.ask(apis.deleteGroups, { groupsNames: ['g'] })).results[0]!.errorCode)
    expect(await remove()).toBe('NON_EMPTY_GROUP')
    const { members } = await broker.ask(apis.leaveGroup, {
      groupId: 'g',
      members: [{ memberId: 'm' }, { memberId: 'n' }],
    })
    expect(members.map((member) => errorName(member.errorCode))).toEqual(['NONE', 'UNKNOWN_MEMBER_ID'])
    expect(await remove()).toBe('NONE')
    await broker.topic.restart()
    expect((await broker.ask(apis.listGroups, {})).groups).toEqual([])
  })
})

describe('an empty group', () => {
  it('takes the protocol of the next member to join, and keeps its committed offsets', async () => {
    const broker = await start()
    const classic = await broker.join()
    await broker.ask(apis.leaveGroup, { groupId: 'g', members: [{ memberId: classic.memberId }] })
    expect(await join(broker)).toBe('2 [0,1]')
    expect(await commit(broker, 'm', 2)).toBe('NONE')
    expect(await told(broker, { memberEpoch: -1 })).toBe('-1')
    expect(errorName((await broker.join()).errorCode)).toBe('NONE')
    await broker.topic.restart()
    const [group] = (await broker.ask(apis.offsetFetch, { groups: [{ groupId: 'g', topics: null }] }, 9)).groups
    expect(group!.topics).toMatchObject([{ name: 'a', partitions: [{ committedOffset: 1 }] }])
    expect((await broker.ask(apis.listGroups, {})).groups).toMatchObject([{ groupType: 'classic' }])
  })
})
