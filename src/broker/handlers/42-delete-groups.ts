/**
 * DeleteGroups (key 42), versions 0 to 3: deletes empty groups with their offsets. Each group gets one result, even if
 * it is named twice. The error message of version 3 is null, because the codes say everything.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { whenAll } from '../delayed/when-all.ts'
import { deleteGroup } from '../groups/group-deletion.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Group:Delete'] } as const

export const handleDeleteGroups = handler(
  apis.deleteGroups,
  needs,
  ({ groups }, { access }, { groupsNames }, answer) => {
    const results = [...new Set(groupsNames)].map((groupId) => ({ groupId, errorCode: errorCode.NONE as ErrorCode }))
    const remove = (result: (typeof results)[number], finished: () => void): void => {
      const done = (error: ErrorCode): void => {
        result.errorCode = error
        finished()
      }
      if (!access.allows('Group:Delete', result.groupId)) return done(errorCode.GROUP_AUTHORIZATION_FAILED)
      const shard = groups.shardOf(result.groupId)
      if (typeof shard === 'number') done(shard)
      else deleteGroup(shard, result.groupId, done)
    }
    whenAll(results, remove, () => answer({ throttleTimeMs: 0, results }))
  },
)
