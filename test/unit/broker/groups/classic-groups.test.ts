/** Classic groups through their APIs, on a broker that coordinates them. */

import { describe, expect, it } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode, errorName } from '../../../../src/protocol/errors.ts'
import { GroupBroker, joining, SESSION_MS } from '../../../support/broker/groups/group-broker.ts'

describe('a consumer that joins a group', () => {
  it('is given an id, a generation and its assignment', async () => {
    const broker = await GroupBroker.start()
    const joined = await broker.join()
    expect(joined).toMatchObject({ errorCode: 0, generationId: 1, protocolName: 'range', leader: joined.memberId })
    expect(joined.memberId).toMatch(/^client-[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/)
    const { assignment } = await broker.sync(joined.memberId, 1, { [joined.memberId]: 7 })
    expect(assignment).toEqual(Uint8Array.of(7))
    expect(await broker.heartbeat(joined.memberId, 1)).toBe('NONE')
  })

  it('waits for its assignment until every replica in sync has it', async () => {
    const broker = await GroupBroker.start([1, 2])
    const { memberId } = await broker.join()
    let isAnswered = false
    const synced = broker.begin(apis.syncGroup, {
      groupId: 'g',
      memberId,
      generationId: 1,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: [{ memberId, assignment: Uint8Array.of(7) }],
    })
    synced.then(() => {
      isAnswered = true
    })
    await broker.topic.pass(1000)
    expect(isAnswered).toBe(false)
    broker.topic.replicate()
    expect((await broker.topic.machine.run(synced)).assignment).toEqual(Uint8Array.of(7))
  })

  it('does not get its assignment when that of a deleted group with the same id and generation is committed', async () => {
    const broker = await GroupBroker.start([1, 2])
    const beginSync = (memberId: string) =>
      broker.begin(apis.syncGroup, {
        groupId: 'g',
        memberId,
        generationId: 1,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: [{ memberId, assignment: Uint8Array.of(7) }],
      })
    const join = () => broker.ask(apis.joinGroup, joining(), 3)
    const { memberId } = await join()
    beginSync(memberId)
    const partition = broker.topic.partition()
    const offset = partition.log.endOffset
    broker.begin(apis.leaveGroup, { groupId: 'g', members: [{ memberId }] })
    broker.begin(apis.deleteGroups, { groupsNames: ['g'] })
    const second = await join()
    expect(second.generationId).toBe(1)
    let assignment: Uint8Array | undefined
    beginSync(second.memberId).then((response) => {
      assignment = response.assignment
    })
    partition.asLeader.noteFetch(2, { offset, logStartOffset: 0, brokerEpoch: -1 })
    await broker.topic.pass()
    expect(assignment).toBeUndefined()
    broker.topic.replicate()
    await broker.topic.pass()
    expect(assignment).toEqual(Uint8Array.of(7))
  })

  it('is removed when its session expires', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    await broker.topic.pass(SESSION_MS - 1000)
    expect(await broker.heartbeat(memberId, 1)).toBe('NONE')
    await broker.topic.pass(SESSION_MS - 1000)
    expect(await broker.heartbeat(memberId, 1)).toBe('NONE')
    await broker.topic.pass(SESSION_MS + 1)
    expect(await broker.heartbeat(memberId, 1)).toBe('UNKNOWN_MEMBER_ID')
  })

  it('is still a member after a restart of its coordinator, with a new session', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    await broker.topic.restart()
    await broker.topic.pass(SESSION_MS - 1000)
    expect(await broker.heartbeat(memberId, 1)).toBe('NONE')
    expect((await broker.sync(memberId, 1)).assignment).toEqual(Uint8Array.of(7))
    await broker.topic.pass(SESSION_MS + 1)
    expect(await broker.heartbeat(memberId, 1)).toBe('UNKNOWN_MEMBER_ID')
  })

  it('gets its assignment from the next coordinator once it is committed there', async () => {
    const broker = await GroupBroker.start([1, 2])
    const { memberId } = await broker.join()
    const request = { groupId: 'g', memberId, generationId: 1, protocolType: 'consumer', protocolName: 'range' }
    const assignments = [{ memberId, assignment: Uint8Array.of(7) }]
    const synced = broker.begin(apis.syncGroup, { ...request, assignments })
    broker.topic.replicate()
    await broker.topic.machine.run(synced)
    await broker.topic.restart()
    let isAnswered = false
    const again = broker.begin(apis.syncGroup, { ...request, assignments: [] })
    again.then(() => {
      isAnswered = true
    })
    await broker.topic.pass(1000)
    expect([isAnswered, await broker.heartbeat(memberId, 1)]).toEqual([false, 'NONE'])
    broker.topic.replicate()
    expect((await broker.topic.machine.run(again)).assignment).toEqual(Uint8Array.of(7))
    await broker.topic.restart()
    expect(errorName((await broker.sync(memberId, 1)).errorCode)).toBe('COORDINATOR_NOT_AVAILABLE')
  })

  it('is sent to another coordinator when the broker loses the leadership', async () => {
    const broker = await GroupBroker.start([1, 2])
    const { memberId } = await broker.ask(apis.joinGroup, joining())
    const joined = broker.begin(apis.joinGroup, joining({ memberId }))
    broker.topic.elect(2)
    expect(errorName((await broker.topic.machine.run(joined)).errorCode)).toBe('NOT_COORDINATOR')
    expect(errorName((await broker.join()).errorCode)).toBe('NOT_COORDINATOR')
    expect(await broker.heartbeat(memberId, 1)).toBe('NOT_COORDINATOR')
  })
})

describe('requests that are refused before they reach a group', () => {
  it.each([
    ['without a group', { groupId: '' }, 'INVALID_GROUP_ID'],
    ['with too short a session', { sessionTimeoutMs: 5999 }, 'INVALID_SESSION_TIMEOUT'],
    ['with too long a session', { sessionTimeoutMs: 1_800_001 }, 'INVALID_SESSION_TIMEOUT'],
  ])('a JoinGroup %s', async (_, about, error) => {
    const broker = await GroupBroker.start()
    expect(errorName((await broker.join({ ...about, memberId: 'm' })).errorCode)).toBe(error)
    expect((await broker.ask(apis.listGroups, {})).groups).toEqual([])
  })

  it('a SyncGroup without a protocol, in a version that requires one', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    const body = { groupId: 'g', generationId: 1, memberId, assignments: [] }
    expect(errorName((await broker.ask(apis.syncGroup, body)).errorCode)).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect(errorName((await broker.ask(apis.syncGroup, body, 4)).errorCode)).toBe('NONE')
  })

  it('SyncGroup, Heartbeat and LeaveGroup with an empty group id', async () => {
    const broker = await GroupBroker.start()
    const nobody = { groupId: '', generationId: 1, memberId: 'm' }
    const protocol = { protocolType: 'consumer', protocolName: 'range', assignments: [] }
    const answers = [
      await broker.ask(apis.syncGroup, { ...nobody, ...protocol }),
      await broker.ask(apis.heartbeat, nobody),
      await broker.ask(apis.leaveGroup, { groupId: '', members: [] }),
    ]
    expect(answers.map((answer) => errorName(answer.errorCode))).toEqual(Array(3).fill('INVALID_GROUP_ID'))
  })
})

describe('older versions', () => {
  it('of JoinGroup join at once, and use the session timeout as the rebalance timeout', async () => {
    const broker = await GroupBroker.start()
    const { rebalanceTimeoutMs: _, ...request } = joining()
    const joined = await broker.ask(apis.joinGroup, request, 0)
    expect(joined).toMatchObject({ errorCode: 0, generationId: 1, protocolName: 'range' })
    const group = broker.groups.shards()
    if (typeof group === 'number') throw new Error('the groups are loaded')
    expect([...group[0]!.classic.get('g')!.members.values()]).toMatchObject([{ rebalanceTimeoutMs: SESSION_MS }])
  })

  it('of JoinGroup are refused with an empty protocol', async () => {
    const broker = await GroupBroker.start()
    expect((await broker.ask(apis.joinGroup, joining({ memberId: 'm' }), 6)).protocolName).toBe('')
  })

  it('of LeaveGroup name one member, and get the result for it alone', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    const leave = async (id: string) =>
      errorName((await broker.ask(apis.leaveGroup, { groupId: 'g', memberId: id }, 2)).errorCode)
    expect([await leave('nobody'), await leave(memberId), await leave(memberId)]).toEqual([
      ...['UNKNOWN_MEMBER_ID', 'NONE', 'UNKNOWN_MEMBER_ID'],
    ])
  })

  it('of DescribeGroups report an unknown group as Dead, without an error', async () => {
    const broker = await GroupBroker.start()
    const describe = async (version: number) =>
      (await broker.ask(apis.describeGroups, { groups: ['none'] }, version)).groups[0]!
    expect(await describe(5)).toMatchObject({ errorCode: 0, groupState: 'Dead' })
    expect(await describe(6)).toMatchObject({ errorCode: errorCode.GROUP_ID_NOT_FOUND, groupState: 'Dead' })
  })
})

describe('an administrator', () => {
  it('sees the groups, by state and type', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    await broker.ask(apis.joinGroup, joining({ groupId: 'other' }))
    const list = async (statesFilter: string[], typesFilter: string[]) =>
      (await broker.ask(apis.listGroups, { statesFilter, typesFilter })).groups.map(({ groupId }) => groupId)
    expect(await list([], [])).toEqual(['g', 'other'])
    expect(await list(['stable'], ['Classic'])).toEqual(['g'])
    expect(await list(['EMPTY '], [])).toEqual(['other'])
    expect(await list([], ['consumer'])).toEqual([])
    const { groups } = await broker.ask(apis.describeGroups, { groups: ['g'], includeAuthorizedOperations: true })
    expect(groups).toMatchObject([
      {
        errorCode: 0,
        groupState: 'Stable',
        protocolType: 'consumer',
        protocolData: 'range',
        members: [{ memberId, clientId: 'client', clientHost: '/127.0.0.1', memberAssignment: Uint8Array.of(7) }],
        authorizedOperations: 3400,
      },
    ])
  })

  it('deletes groups that have no members', async () => {
    const broker = await GroupBroker.start()
    const memberId = await broker.alone()
    const remove = async (...groupsNames: string[]) =>
      (await broker.ask(apis.deleteGroups, { groupsNames })).results.map(({ errorCode: code }) => errorName(code))
    expect(await remove('g', 'none', 'g')).toEqual(['NON_EMPTY_GROUP', 'GROUP_ID_NOT_FOUND'])
    await broker.ask(apis.leaveGroup, { groupId: 'g', members: [{ memberId }] })
    expect(await remove('g')).toEqual(['NONE'])
    expect(await remove('g')).toEqual(['GROUP_ID_NOT_FOUND'])
    expect(await remove()).toEqual([])
    await broker.topic.restart()
    expect((await broker.ask(apis.listGroups, {})).groups).toEqual([])
  })
})
