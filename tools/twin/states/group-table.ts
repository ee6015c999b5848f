/** The states of a group in both protocols, and the requests that depend on them. */

import { apis } from '../../../src/protocol/apis.ts'
import { OFFSETS_TOPIC } from '../../../src/protocol/constants.ts'
import { encodeGroupRecord } from '../../../src/protocol/group-records/table.ts'
import { TOPIC } from './held-cluster.ts'
import { Member } from './member.ts'
import { errorOf, leaveWaiting } from './requester.ts'
import { type Table, versions } from './table.ts'

type Step = (member: Member) => unknown

const steps =
  (...all: readonly Step[]) =>
  async (member: Member) => {
    for (const step of all) await step(member)
  }
const succeeds = (send: (member: Member) => Promise<unknown>) => (member: Member) =>
  member.broker.until(() => send(member))

const asStatic: Step = (member) => Object.assign(member, { instanceId: 'instance' })
const asOutsider = (member: Member) => Object.assign(member, { memberId: '', instanceId: null, epoch: -1 })
const commitFromOutside = (member: Member) => asOutsider(member.other()).commit(8)
const joinAsClassic: Step = (member) => member.joinAsClassic()
const joinAsConsumer: Step = (member) => member.joinAsConsumer()
const consumerJoins: Step = (member) => member.other().joinAsConsumer()
const stableClassic = steps(
  joinAsClassic,
  succeeds((member) => member.sync(3)),
)
const emptyClassic = steps(
  stableClassic,
  succeeds((member) => member.leave(3)),
)
const emptyConsumer = steps(
  joinAsConsumer,
  succeeds((member) => member.consumerHeartbeat(1, -1)),
)

/** One request deletes all groups, because Kafka begins a deletion only when its earlier writes are committed. */
async function deleteAll(member: Member, ids: readonly string[]): Promise<void> {
  if (member.groupId === ids[0]) await member.deleteGroups(ids)
}

async function startRebalance(member: Member): Promise<void> {
  leaveWaiting(member.other().join(3, ''))
  await member.broker.until(
    () => member.heartbeat(3),
    (response) => errorOf(response) === 'REBALANCE_IN_PROGRESS',
  )
}

export const groupTable: Table<Member> = {
  name: 'groups',
  topic: OFFSETS_TOPIC,
  newClient: (broker, id) => new Member(broker, id),
  filler: encodeGroupRecord({
    type: 'OffsetCommit',
    key: { group: 'filler', topic: TOPIC, partition: 0 },
    value: null,
  }),
  separatesRequests: false,
  states: {
    unknown: {},
    'only offsets': { enter: succeeds(commitFromOutside) },
    'offsets in a transaction': {
      enter: succeeds((member) => asOutsider(member.other()).commitInTransaction(5, member.groupId)),
    },
    'pending first offset': { pending: commitFromOutside },
    'classic Empty': { enter: emptyClassic },
    'classic, member id issued': {
      enter: async (member) => Object.assign(member, { memberId: (await member.join(4, '')).memberId }),
    },
    'classic PreparingRebalance': { enter: steps(stableClassic, startRebalance) },
    'classic CompletingRebalance': { enter: steps(joinAsClassic) },
    'classic Stable': { enter: stableClassic },
    'classic Stable, static': { enter: steps(asStatic, stableClassic) },
    'classic PreparingRebalance, static': { enter: steps(asStatic, stableClassic, startRebalance) },
    'classic, pending assignment': { enter: steps(joinAsClassic), pending: (member) => member.sync(3) },
    'classic, pending replacement': { enter: steps(asStatic, stableClassic), pending: (member) => member.join(5, '') },
    'classic, pending leave': { enter: stableClassic, pending: (member) => member.leave(3) },
    'classic, pending deletion': { enter: emptyClassic, pending: deleteAll },
    'classic, assignment timed out': {
      enter: steps(joinAsClassic),
      pending: (member) => member.sync(3),
      timesOut: true,
    },
    'classic, replacement timed out': {
      enter: steps(asStatic, stableClassic),
      pending: (member) => member.join(5, ''),
      timesOut: true,
    },
    'classic, reloaded Stable': { enter: stableClassic, coordinator: 'reloaded' },
    'classic, reloaded CompletingRebalance': { enter: steps(joinAsClassic), coordinator: 'reloaded' },
    'consumer Empty': { enter: emptyConsumer },
    'consumer Stable': { enter: steps(joinAsConsumer) },
    'consumer Assigning': {
      enter: steps(
        joinAsConsumer,
        consumerJoins,
        succeeds((member) => member.other().consumerHeartbeat(1, -1)),
      ),
    },
    'consumer Reconciling, revoking': {
      enter: steps(
        joinAsConsumer,
        consumerJoins,
        succeeds((member) => member.consumerHeartbeat(1)),
      ),
    },
    'consumer Reconciling, waiting': { enter: steps(consumerJoins, joinAsConsumer) },
    'consumer Stable, static': { enter: steps(asStatic, joinAsConsumer) },
    'consumer, static member away': {
      enter: steps(
        asStatic,
        joinAsConsumer,
        succeeds((member) => member.consumerHeartbeat(1, -2)),
      ),
    },
    'consumer, pending join': { pending: (member) => member.consumerHeartbeat(1, 0) },
    'consumer, pending static join': { enter: steps(asStatic), pending: (member) => member.consumerHeartbeat(1, 0) },
    'consumer, pending leave': { enter: steps(joinAsConsumer), pending: (member) => member.consumerHeartbeat(1, -1) },
    'consumer, pending deletion': { enter: emptyConsumer, pending: deleteAll },
    'consumer, static join timed out': {
      enter: steps(asStatic),
      pending: (member) => member.consumerHeartbeat(1, 0),
      timesOut: true,
    },
    'consumer, reloaded Stable': { enter: steps(joinAsConsumer), coordinator: 'reloaded' },
    'classic member of a consumer group': { enter: steps(stableClassic, consumerJoins) },
    'pending upgrade': { enter: stableClassic, pending: (member) => member.other().consumerHeartbeat(1, 0) },
    'pending downgrade': {
      enter: steps(stableClassic, consumerJoins),
      pending: (member) => member.other().consumerHeartbeat(1, -1),
    },
    'classic, pending offset': { enter: stableClassic, pending: (member) => member.commit(8) },
    resigned: { enter: stableClassic, coordinator: 'resigned' },
    loading: { coordinator: 'loading' },
  },
  senders: {
    current: () => undefined,
    'previous epoch': (member) => member.epoch--,
    'next epoch': (member) => member.epoch++,
    'other id': (member) => Object.assign(member, { memberId: 'unknown' }),
    'no id': asOutsider,
  },
  requests: {
    ...versions<Member>('JoinGroup', [3, 4, 9], (member, version) => member.join(version)),
    ...versions<Member>('SyncGroup', [2, 5], (member, version) => member.sync(version)),
    ...versions<Member>('Heartbeat', [2, 4], (member, version) => member.heartbeat(version)),
    ...versions<Member>('LeaveGroup', [2, 5], (member, version) => member.leave(version)),
    ...versions<Member>('ConsumerGroupHeartbeat (join)', [0, 1], (member, version) =>
      member.consumerHeartbeat(version, 0),
    ),
    'ConsumerGroupHeartbeat v1': (member) => member.consumerHeartbeat(1),
    'ConsumerGroupHeartbeat (leave) v1': (member) => member.consumerHeartbeat(1, member.instanceId === null ? -1 : -2),
    ...versions<Member>('OffsetCommit', [6, 8, 9], (member, version) => member.commit(version)),
    ...versions<Member>('TxnOffsetCommit', [3, 5], (member, version) => member.commitInTransaction(version)),
    'OffsetFetch v9': (member) => member.fetch(9, false),
    'OffsetFetch (stable) v9': (member) => member.fetch(9, true),
  },
  anonymousRequests: {
    ...versions<Member>('TxnOffsetCommit', [1, 2], (member, version) => member.commitInTransaction(version)),
    ...versions<Member>('OffsetFetch', [1, 2], (member, version) => member.fetch(version, false)),
    'OffsetFetch (stable) v7': (member) => member.fetch(7, true),
    'OffsetDelete v0': ({ broker, groupId }) =>
      broker.ask(apis.offsetDelete, 0, { groupId, topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0 }] }] }),
    'DeleteGroups v2': (member) => member.deleteGroups(),
    ...versions<Member>('DescribeGroups', [5, 6], ({ broker, groupId }, version) =>
      broker.ask(apis.describeGroups, version, { groups: [groupId], includeAuthorizedOperations: false }),
    ),
    'ConsumerGroupDescribe v1': ({ broker, groupId }) =>
      broker.ask(apis.consumerGroupDescribe, 1, { groupIds: [groupId], includeAuthorizedOperations: false }),
    'ListGroups v4': ({ broker }) => broker.ask(apis.listGroups, 4, { statesFilter: ['Dead'] }),
  },
}
