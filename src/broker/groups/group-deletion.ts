/** Deletes a group that has no members, with all its offsets. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Written } from '../coordinator/shard.ts'
import { writeInBatches } from '../coordinator/write-in-batches.ts'
import { groupTombstone } from './classic-groups.ts'
import { groupTombstones } from './consumer/group-records.ts'
import { encoded } from './records/encoded.ts'
import type { GroupShard } from './group-shard.ts'
import { offsetTombstone } from './offsets/offset-records.ts'

/**
 * `done` receives NONE when the deletion is committed. After a timeout or a failover, the group may or may not be
 * deleted.
 */
export function deleteGroup(shard: GroupShard, groupId: string, done: Written): void {
  const problem = deletionProblem(shard, groupId)
  if (problem !== undefined) return done(problem)
  const consumerGroup = shard.consumers.get(groupId)
  const ofGroup = consumerGroup === undefined ? [groupTombstone(groupId)] : groupTombstones(consumerGroup)
  writeInBatches(shard.log, encoded([...shard.offsets.allKeysOf(groupId).map(offsetTombstone), ...ofGroup]), done)
}

function deletionProblem(shard: GroupShard, groupId: string): ErrorCode | undefined {
  if (!shard.has(groupId)) return errorCode.GROUP_ID_NOT_FOUND
  const phase = shard.members.get(groupId)?.phase.kind ?? 'empty'
  const consumers = shard.consumers.get(groupId)?.members.size ?? 0
  return phase === 'empty' && consumers === 0 ? undefined : errorCode.NON_EMPTY_GROUP
}
