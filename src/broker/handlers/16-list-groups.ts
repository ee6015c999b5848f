/**
 * ListGroups (key 16), versions 0 to 5: returns the groups that this broker coordinates, with their states and types.
 *
 * Filters ignore case. An unknown state or type matches no group.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { summarizeGroup } from '../groups/classic/group-description.ts'
import { stateOf } from '../groups/consumer/group-description.ts'
import type { GroupShard } from '../groups/group-shard.ts'
import { handler } from './services.ts'

const CLASSIC = 'classic'
const CONSUMER = 'consumer'

export const handleListGroups = handler(apis.listGroups, ({ groups }, _context, request, answer) => {
  const shards = groups.shards()
  if (typeof shards === 'number') return answer({ errorCode: shards, groups: [] })
  const states = new Set(request.statesFilter.map((state) => state.trim().toLowerCase()))
  const types = new Set(request.typesFilter.map((type) => type.toLowerCase()))
  const listed = shards.flatMap((shard) =>
    [...shard.ids()].map((groupId) => ({ groupId, ...summaryOf(shard, groupId) })),
  )
  const isWanted = ({ groupState, groupType }: Summary): boolean =>
    (states.size === 0 || states.has(groupState.toLowerCase())) && (types.size === 0 || types.has(groupType))
  answer({ errorCode: errorCode.NONE, groups: listed.filter(isWanted) })
})

interface Summary {
  readonly groupState: string
  readonly protocolType: string
  readonly groupType: string
}

function summaryOf({ members, consumers }: GroupShard, groupId: string): Summary {
  const consumerGroup = consumers.get(groupId)
  if (consumerGroup !== undefined) {
    return { groupState: stateOf(consumerGroup), protocolType: CONSUMER, groupType: CONSUMER }
  }
  const group = members.get(groupId)
  const { groupState, protocolType } = group === undefined ? NO_MEMBERS : summarizeGroup(group)
  return { groupState, protocolType, groupType: CLASSIC }
}

/** The summary of a group that only has offsets. */
const NO_MEMBERS = { groupState: 'Empty', protocolType: '' }
