/** What administrators do to groups, their offsets and their topics, at any version of each API. */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE, OFFSETS_TOPIC } from '../../protocol/constants.ts'
import { writeTransaction } from '../transactions/write-transaction.ts'
import type { ActorSession, PlannedOperation } from '../workload.ts'
import { Channel } from './channel.ts'
import { commit, fetchOffsets, outsider, somePartitions } from './offset-requests.ts'

export const MEMBERLESS_GROUP = 'audit'

/** The groups that every plan has. A request about several groups names these. */
const groupIds = ['billing', 'shipping', MEMBERLESS_GROUP] as const

/** The groups that operations name by their `partition`. */
export const allGroupIds = [...groupIds, 'payroll', 'returns', 'search', 'support'] as const

interface Order extends PlannedOperation {
  readonly groupId: string
  readonly channel: Channel
  readonly session: ActorSession
}

const actions = {
  'describe-groups': async ({ channel, groupId }) => {
    const ids = channel.pick([groupId], [...groupIds, 'unknown', ''])
    await channel.ask(groupId, apis.describeGroups, channel.versionOf(apis.describeGroups), { groups: ids })
    await channel.ask(groupId, apis.consumerGroupDescribe, channel.pick(0, 1), {
      groupIds: ids,
      includeAuthorizedOperations: false,
    })
  },
  'list-groups': ({ channel, groupId }) => {
    const version = channel.pick(5, channel.versionOf(apis.listGroups))
    const statesFilter =
      version < 4 ? [] : channel.pick([], [], ['stable', ' EMPTY'], ['Reconciling', 'Assigning', 'PreparingRebalance'])
    const typesFilter = version < 5 ? [] : channel.pick([], [], ['Consumer'], ['classic'])
    return channel.ask(groupId, apis.listGroups, version, { statesFilter, typesFilter })
  },
  'commit-as-outsider': ({ channel, groupId }) =>
    commit(channel, outsider(groupId), channel.versionOf(apis.offsetCommit)),
  'fetch-as-outsider': ({ channel, groupId }) =>
    fetchOffsets(
      channel,
      outsider(groupId),
      channel.versionOf(apis.offsetFetch),
      channel.pick<readonly string[]>([], groupIds),
    ),
  'delete-offsets': ({ channel, groupId }) => {
    const topics = somePartitions(channel).map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })),
    }))
    return channel.ask(groupId, apis.offsetDelete, 0, { groupId, topics })
  },
  'delete-group': ({ channel, groupId }) =>
    channel.ask(groupId, apis.deleteGroups, channel.versionOf(apis.deleteGroups), {
      groupsNames: channel.pick([groupId], [...groupIds]),
    }),
  'remove-members': removeMembers,
  'configure-group': ({ channel, groupId }) => {
    const [name, value] = channel.pick(
      ['consumer.session.timeout.ms', channel.pick('500', '1200', null)],
      ['consumer.heartbeat.interval.ms', channel.pick('80', '250', null)],
    )
    return configure(channel, { resourceType: CONFIG_RESOURCE.group, resourceName: groupId }, name!, value!)
  },
  /** Lets the group compute at most one target assignment in `count` ms. */
  'pace-group': ({ channel, groupId, count }) =>
    configure(
      channel,
      { resourceType: CONFIG_RESOURCE.group, resourceName: groupId },
      'consumer.assignment.interval.ms',
      String(count),
    ),
  /** Limits the batches of `__consumer_offsets` to `count` bytes, or lifts the limit if that is 0. */
  'limit-batches': ({ channel, count }) =>
    configure(
      channel,
      { resourceType: CONFIG_RESOURCE.topic, resourceName: OFFSETS_TOPIC },
      'max.message.bytes',
      count === 0 ? null : String(count),
    ),
  'create-topic': ({ session, topic, count }) => session.client.createTopics([{ name: topic, numPartitions: count }]),
  'delete-topic': ({ session, topic }) => session.client.deleteTopics([topic]),
  /** Adds `count` partitions. */
  'grow-topic': ({ session, channel, topic, count }) =>
    session.client.createPartitions(
      topic,
      count + (channel.topics.find(({ name }) => name === topic)?.partitions ?? 0),
    ),
  'import-offsets': (order) => commitInTransaction(order, MEMBERLESS_GROUP),
  'overwrite-offsets': (order) => commitInTransaction(order, order.groupId),
} satisfies Record<string, (order: Order) => Promise<unknown>>

export const administratorOperationKinds = Object.keys(actions)

export class Administrator {
  readonly #session: ActorSession
  readonly #channel: Channel

  constructor(session: ActorSession) {
    this.#session = session
    this.#channel = new Channel(session)
  }

  async perform(operation: PlannedOperation): Promise<void> {
    const channel = this.#channel
    // Its topics are often out of date, so that it also names some that are gone.
    if (channel.topics.length === 0 || channel.below(3) === 0) await channel.refreshTopics()
    const groupId = allGroupIds[operation.partition % allGroupIds.length]!
    await actions[operation.kind as keyof typeof actions]({ channel, ...operation, groupId, session: this.#session })
  }

  close(): void {
    this.#channel.close()
  }
}

/** Removes some members, naming static ones by their instance id alone. */
async function removeMembers({ channel, groupId }: Order): Promise<void> {
  const classic = await channel.ask(groupId, apis.describeGroups, 5, {
    groups: [groupId],
    includeAuthorizedOperations: true,
  })
  const consumer = await channel.ask(groupId, apis.consumerGroupDescribe, 1, {
    groupIds: [groupId],
    includeAuthorizedOperations: true,
  })
  const all = [
    ...(classic?.groups[0]?.members ?? []),
    ...(consumer?.groups[0]?.members ?? []).map(({ memberId, instanceId }) => ({
      memberId,
      groupInstanceId: instanceId,
    })),
  ]
  const isAll = channel.below(3) === 0
  const members = all
    .filter(() => isAll || channel.below(2) === 0)
    .map(({ memberId, groupInstanceId }) => ({ memberId: groupInstanceId === null ? memberId : '', groupInstanceId }))
  await channel.ask(groupId, apis.leaveGroup, channel.pick(3, 4, 5), { groupId, members })
}

function configure(
  channel: Channel,
  resource: { resourceType: number; resourceName: string },
  name: string,
  value: string | null,
): Promise<unknown> {
  const configs = [{ name, value, configOperation: value === null ? CONFIG_OPERATION.delete : CONFIG_OPERATION.set }]
  return channel.askBroker(apis.incrementalAlterConfigs, 1, {
    resources: [{ ...resource, configs }],
    validateOnly: false,
  })
}

/** Commits an offset from outside the group in a transaction, which is committed or aborted after `count` ms. */
function commitInTransaction({ session, channel, id, actor, topic, count }: Order, group: string): Promise<void> {
  const offsets = [{ topic, partition: 0, offset: channel.below(100_000) }]
  return writeTransaction(session, { id, actor, commit: { group, offsets }, openMs: count })
}
