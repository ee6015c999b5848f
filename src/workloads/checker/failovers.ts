/**
 * Records that only the leader acknowledged, and that were lost in a failover.
 *
 * With acks=1, a producer learns the offset of its record in the leader's log. If another replica becomes the leader
 * before it has copied the record, the log continues without it. Kafka allows this for acks=1, so it does not count as
 * a loss. The simulator's model compares the logs and passes in the affected records.
 *
 * Such an acknowledgement proves neither that the record exists, nor that no other record has its offset. The history
 * is therefore checked as if the outcome of the send were unknown.
 */

import type { Key, Operation, OperationOf, Value } from '../history/operation.ts'
import { type Release, releasedBy } from './releases.ts'

/** Returns the history without the acknowledgements of these records. */
export function withoutFailovers(operations: readonly Operation[], releases: readonly Release[]): readonly Operation[] {
  const places = new Set(
    releasedBy(releases, 'failover').flatMap(({ key, fromOffset, values }) =>
      values.map((value, at) => placeOf(key, fromOffset + at, value)),
    ),
  )
  if (places.size === 0) return operations
  return operations.map((operation) => {
    if (operation.f !== 'send' || operation.type === 'invoke' || operation.acks === 'all') return operation
    const isLost = operation.value.map(
      ({ key, value, offset }) => offset !== undefined && places.has(placeOf(key, offset, value)),
    )
    return isLost.includes(true) ? withoutOffsets(operation, isLost) : operation
  })
}

function withoutOffsets(operation: OperationOf<'send'>, isLost: readonly boolean[]): Operation {
  const value = operation.value.map((send, index) => {
    return isLost[index] === true ? { key: send.key, value: send.value } : send
  })
  const type = operation.type === 'ok' ? 'info' : operation.type
  return { ...operation, type, value, error: operation.error ?? 'acknowledged by a leader that was replaced' }
}

function placeOf(key: Key, offset: number, value: Value): string {
  return `${key}/${offset}/${value}`
}
