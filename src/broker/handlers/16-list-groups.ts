/**
 * ListGroups (key 16), versions 0 to 5: returns the groups that this broker coordinates, with their states and types.
 *
 * Filters ignore case. An unknown state or type matches no group. A client that may not describe the cluster gets only the
 * groups that it may describe.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { GroupSummary } from '../groups/group-kind.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Cluster:Describe', 'Group:Describe'] } as const

export const handleListGroups = handler(apis.listGroups, needs, ({ groups }, { access }, request, answer) => {
  const shards = groups.shards()
  if (typeof shards === 'number') return answer({ errorCode: shards, groups: [] })
  const states = new Set(request.statesFilter.map((state) => state.trim().toLowerCase()))
  const types = new Set(request.typesFilter.map((type) => type.toLowerCase()))
  const seesAll = access.allowsQuietly('Cluster:Describe', CLUSTER_NAME)
  const isVisible = (groupId: string): boolean => seesAll || access.allowsQuietly('Group:Describe', groupId)
  const listed = shards.flatMap((shard) =>
    [...shard.ids()].filter(isVisible).map((groupId) => ({ groupId, ...shard.kindOf(groupId).summaryOf(groupId) })),
  )
  const isWanted = ({ groupState, groupType }: GroupSummary): boolean =>
    (states.size === 0 || states.has(groupState.toLowerCase())) && (types.size === 0 || types.has(groupType))
  answer({ errorCode: errorCode.NONE, groups: listed.filter(isWanted) })
})
