/** An incremental response contains only the partitions that have changed since the session's last response (KIP-227). */

import { errorCode } from '../../protocol/errors.ts'
import { fetchTargetKey, type SessionPlan } from './fetch-sessions.ts'
import type { Fetched } from './fetched.ts'

/**
 * Records in the session what the response reports for a partition. Returns whether the partition belongs in the
 * response. A follower gets the log start offset until it confirms it, because deletions and the ISR wait for that.
 */
export function noteResponse(
  plan: Extract<SessionPlan, { kind: 'full' | 'incremental' }>,
  fetched: Fetched,
  isFollower = false,
): boolean {
  const key = fetchTargetKey(fetched.target)
  const known = plan.session.partitions.get(key)
  if (known === undefined) return true
  const { target, highWatermark, logStartOffset, records } = fetched
  const isIncluded =
    plan.kind === 'full' ||
    records.length > 0 ||
    fetched.errorCode !== errorCode.NONE ||
    fetched.divergingEpoch !== undefined ||
    fetched.preferredReadReplica !== undefined ||
    highWatermark !== known.highWatermark ||
    logStartOffset !== known.logStartOffset ||
    (isFollower && target.logStartOffset >= 0 && target.logStartOffset < logStartOffset)
  // A client ignores the offsets of an error or a divergence, so the next response must repeat them.
  const isIgnored = fetched.errorCode !== errorCode.NONE || fetched.divergingEpoch !== undefined
  known.highWatermark = isIgnored ? -1 : highWatermark
  known.logStartOffset = isIgnored ? -1 : logStartOffset
  if (records.length > 0 && plan.kind === 'incremental') {
    plan.session.partitions.delete(key)
    plan.session.partitions.set(key, known)
  }
  return isIncluded
}
