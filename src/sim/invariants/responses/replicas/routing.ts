/** What all requests about a partition have in common: only the right replica serves them (KIP-320, KIP-516). */

import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import type { OnWire } from '../../../facts/facts.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { Model } from '../../../model/model.ts'
import type { Node } from '../../../model/nodes/node.ts'
import type { Outcome } from '../../invariant.ts'
import { checkCode } from '../codes.ts'
import { type Address, type Intervals, isById, type PartitionInterval, type ReplicaBefore } from '../intervals.ts'

/** One partition of a request, and the error code of its response. */
export interface Routed extends Address {
  readonly code: number
  /** The leader epoch in the request. Default: −1, none. */
  readonly currentEpoch?: number
  /** Default: only the leader. */
  readonly isForAnyReplica?: boolean
  /** Errors of the request itself, which the broker may check first. */
  readonly invalid?: readonly number[]
}

/** A request that has reached a replica which may serve it. */
export interface Served extends PartitionInterval {
  readonly before: ReplicaBefore
  /** The request, as the subject of a sentence. */
  readonly what: string
}

/** Checks that a misdirected or invalid request was refused, and leaves any other one to `check`. */
export function checkRouted(
  intervals: Intervals,
  model: Model,
  fact: OnWire,
  routed: Routed,
  check: (served: Served) => Outcome,
): Outcome {
  const interval = intervals.partition(model, fact, routed)
  if (interval === undefined) return undefined
  if (routed.code === errorCode.KAFKA_STORAGE_ERROR && mayFailToAccess(model.node(fact.node), fact, interval))
    return undefined
  const { name, before } = interval
  const what = `${fact.request.api.name} v${fact.request.version} for ${name}`
  const refusals = [...(routed.invalid ?? []), ...misdirections(interval, routed)]
  const outcome =
    refusals.length > 0 ? checkCode(what, routed.code, refusals) : check({ ...interval, before: before!, what })
  return typeof outcome === 'string' ? { message: outcome, partition: name } : outcome
}

function misdirections({ topicId, exists, before }: PartitionInterval, routed: Routed): readonly number[] {
  if (topicId === undefined && isById(routed)) return [errorCode.UNKNOWN_TOPIC_ID]
  if (!exists) return [errorCode.UNKNOWN_TOPIC_OR_PARTITION]
  if (before === undefined) return [errorCode.NOT_LEADER_OR_FOLLOWER]
  const { currentEpoch = -1, isForAnyReplica = false } = routed
  return codesIf({
    NOT_LEADER_OR_FOLLOWER: before.role !== 'leader' && !isForAnyReplica,
    FENCED_LEADER_EPOCH: currentEpoch >= 0 && currentEpoch < before.leaderEpoch,
    UNKNOWN_LEADER_EPOCH: currentEpoch > before.leaderEpoch,
  })
}

/** A log is closed while it is truncated. A read also fails if retention or compaction closes its segment meanwhile. */
function mayFailToAccess(node: Node, { request: { api } }: OnWire, { before }: PartitionInterval): boolean {
  if (node.hasDiskFailed || before === undefined) return true
  const { startOffset, wasCleaned, isTruncated } = before.replica
  const isRead = api.key === apis.fetch.key || api.key === apis.listOffsets.key
  return isTruncated || (isRead && (startOffset > 0 || wasCleaned))
}
