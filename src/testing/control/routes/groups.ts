/** The routes of consumer groups and share groups. */

import { checkAssignmentWait } from '../../../cluster/groups/group-assignment.ts'
import { anyText, listOf, object, trueOrFalse } from '../../../world/checks.ts'
import { checking } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { described, int32, shortText, titled } from '../schema.ts'
import { countOrNone, partition, topic, withinMs } from './fields.ts'
import { checkSize, checkTopic } from './topics.ts'

const committed = titled('CommittedOffset', object({ topic, partition, offset: countOrNone }))

export const groupRoutes: readonly Route[] = [
  route(
    'GET /v1/groups',
    {
      id: 'groups',
      summary: 'Lists the groups, with the client ids of their members and their offsets.',
      result: listOf(
        titled(
          'Group',
          object(
            { name: anyText, state: anyText, members: listOf(anyText), committed: listOf(committed) },
            { type: described(anyText, 'It is share for a share group, and absent otherwise.') },
          ),
        ),
      ),
    },
    async ({ cluster }) =>
      (await cluster.groups()).map((group) => ({
        ...group,
        committed: group.committed.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
      })),
  ),
  route(
    'POST /v1/wait/group',
    {
      id: 'waitForGroup',
      summary: 'Waits until a group has committed every record of a topic.',
      body: object({ group: shortText, topic }, { withinMs }),
    },
    async ({ cluster }, { group, topic, ...options }) => {
      await checkTopic(cluster, topic)
      checkSize(cluster, topic)
      await cluster.waitForGroup(group, topic, options)
    },
  ),
  route(
    'POST /v1/wait/assignment',
    {
      id: 'waitForAssignment',
      summary: 'Waits until the members of a group fetch every partition of a topic.',
      body: object({ group: shortText, topic }, { members: int32(1), fetching: trueOrFalse, withinMs }),
      result: listOf(titled('Member', object({ clientId: anyText, memberId: anyText, partitions: listOf(partition) }))),
    },
    ({ cluster }, { group, topic, ...options }) => {
      checking(() => checkAssignmentWait(group, topic, options))
      return cluster.waitForAssignment(group, topic, options)
    },
  ),
  route(
    'POST /v1/expire',
    {
      id: 'expire',
      summary: 'Removes members and aborts open transactions, as their timeouts would: those named, or else all.',
      body: object(
        {},
        {
          group: shortText,
          clientId: described(shortText, 'Only the members with this client id.'),
          transactionalIdPrefix: described(shortText, 'The empty prefix names every open transaction.'),
        },
      ),
      result: object({
        members: listOf(object({ group: anyText, clientId: anyText, memberId: anyText })),
        transactionalIds: listOf(anyText),
      }),
    },
    ({ cluster }, options) => cluster.expire(options),
  ),
]
