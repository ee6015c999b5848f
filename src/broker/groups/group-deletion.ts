/** Deletes a group that has no members, with all its offsets. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Written } from '../coordinator/shard.ts'
import { writeInBatches } from '../coordinator/write-in-batches.ts'
import type { GroupShard } from './group-shard.ts'
import { offsetTombstone } from './offsets/offset-records.ts'
import { encoded } from './records/encoded.ts'

/**
 * `done` receives NONE when the deletion is committed. After a timeout or a failover, the group may or may not be
 * deleted.
 */
export function deleteGroup(shard: GroupShard, groupId: string, done: Written): void {
  if (shard.shares.has(groupId)) return shard.shares.states.deleteGroup(groupId, done)
  // Clients do not retry these errors, so they must not follow from records that a failover can still remove.
  const refuse = (code: ErrorCode): void =>
    shard.log.whenCommitted((error) => done(error === errorCode.NONE ? code : error))
  if (!shard.has(groupId)) return refuse(errorCode.GROUP_ID_NOT_FOUND)
  const ofGroup = shard.kindOf(groupId).tombstonesOf(groupId)
  if (ofGroup === undefined) return refuse(errorCode.NON_EMPTY_GROUP)
  // A failover between two batches must not leave half of the group's own records.
  writeInBatches(shard.log, encoded(shard.offsets.allKeysOf(groupId).map(offsetTombstone)), done, [...encoded(ofGroup)])
}
