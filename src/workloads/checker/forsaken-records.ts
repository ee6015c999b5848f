/**
 * Records that only the leader acknowledged, and that were lost in a failover.
 *
 * With acks=1, a producer learns the offset of its record in the leader's log. If another replica becomes the leader
 * before it has copied the record, the log continues without it. Kafka allows this for acks=1, so it does not count as
 * a loss. The simulator's ghost state compares the logs and passes in the affected records.
 *
 * Such an acknowledgement proves neither that the record exists, nor that no other record has its offset. The history
 * is therefore checked as if the outcome of the send were unknown.
 */

import type { Key, Operation, OperationOf, Value } from '../history/operation.ts'

export interface ForsakenRecord {
  readonly key: Key
  /** The offset that the leader acknowledged. */
  readonly offset: number
  readonly value: Value
}

/** Returns the history without the acknowledgements of these records. */
export function withoutForsaken(
  operations: readonly Operation[],
  forsaken: readonly ForsakenRecord[],
): readonly Operation[] {
  if (forsaken.length === 0) return operations
  const places = new Set(forsaken.map(placeOf))
  return operations.map((operation) => {
    if (operation.f !== 'send' || operation.type === 'invoke' || operation.acks === 'all') return operation
    const isForsaken = operation.value.map(
      ({ key, value, offset }) => offset !== undefined && places.has(placeOf({ key, value, offset })),
    )
    return isForsaken.includes(true) ? withoutOffsets(operation, isForsaken) : operation
  })
}

function withoutOffsets(operation: OperationOf<'send'>, isForsaken: readonly boolean[]): Operation {
  const value = operation.value.map((send, index) => {
    return isForsaken[index] === true ? { key: send.key, value: send.value } : send
  })
  const type = operation.type === 'ok' ? 'info' : operation.type
  return { ...operation, type, value, error: operation.error ?? 'acknowledged by a leader that was replaced' }
}

function placeOf({ key, offset, value }: ForsakenRecord): string {
  return `${key}/${offset}/${value}`
}
