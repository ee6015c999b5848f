/**
 * Decides what a broker must do with a TxnOffsetCommit. Whether the transaction coordinator verified it correctly is not a
 * question about groups, so the model takes that result from the broker. Sources: KIP-447, KIP-890.
 */

import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { applicable, type Call } from './call.ts'
import { senderErrors } from './classic/requests.ts'
import { epochErrors } from './consumer-requests.ts'
import { refuse } from './identity.ts'
import type { GroupState, Term } from './term.ts'

/** Unlike OffsetCommit, it is accepted during a rebalance and does not count as a heartbeat. */
export function commitInTransaction(term: Term, state: GroupState, call: Call<'TxnOffsetCommit'>): void {
  const { memberId, groupInstanceId, generationId } = call.body
  const { classic, stored, exists } = state
  call.waitsFor = 'commit'
  state.usedUs = term.nowUs
  const namesNoMember = memberId === '' && groupInstanceId === null
  if (generationId < 0 && !state.hasMembers) state.mayLinger ||= classic === undefined && stored.consumer === undefined
  else if (classic !== undefined) {
    if (generationId >= 0 || !namesNoMember) refuse(call, senderErrors(classic, call.body))
  } else if (stored.consumer !== undefined) {
    if (generationId !== -1 || !namesNoMember) refuse(call, epochErrors(stored.consumer, memberId, generationId))
  } else {
    refuse(
      call,
      applicable([exists || state.mayLinger, errorCode.UNKNOWN_MEMBER_ID], [!exists, errorCode.ILLEGAL_GENERATION]),
    )
  }
}

/** The errors that producers do not expect from this API, and those that they get instead. */
const replacements = new Map<ErrorCode, ErrorCode>([
  [errorCode.STALE_MEMBER_EPOCH, errorCode.ILLEGAL_GENERATION],
  [errorCode.NETWORK_EXCEPTION, errorCode.COORDINATOR_LOAD_IN_PROGRESS],
  [errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.NOT_ENOUGH_REPLICAS, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.REQUEST_TIMED_OUT, errorCode.COORDINATOR_NOT_AVAILABLE],
  [errorCode.NOT_LEADER_OR_FOLLOWER, errorCode.NOT_COORDINATOR],
  [errorCode.KAFKA_STORAGE_ERROR, errorCode.NOT_COORDINATOR],
])

/** The error as a response of this version has it. */
export function errorForProducer(error: ErrorCode, version: number): ErrorCode {
  const replaced = replacements.get(error) ?? error
  const isUnknown = replaced === errorCode.COORDINATOR_LOAD_IN_PROGRESS && version < 2
  return isUnknown ? errorCode.COORDINATOR_NOT_AVAILABLE : replaced
}
