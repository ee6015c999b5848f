/**
 * `wrong-look-up`: the offset for a time must be that of the first record with this time or a later one (Kafka protocol
 * guide, ListOffsets; KIP-79).
 *
 * In a history, a look-up is a process that reads a partition from its beginning, clears its assignment, and reads the
 * partition again from a position found elsewhere. That position was looked up by the time of the last record it had
 * received. Values of *messaging* contain their timestamps; if a record has an append time, that counts instead.
 *
 *   auditor: assign, from the beginning; poll → 4.0@1000 at offset 0, 5.0@2000 at offset 1, 6.0@3000 at offset 2
 *   auditor: assign nothing; assign; poll → 5.0@2000 at offset 1     offset 2 was due, because the time was 3000
 *
 * The first record must not have an earlier time. It also must not come after any record with that time or a later one
 * that the process had received. If all of those may be gone, any later record may follow. Any loss in the partition in the
 * meantime excuses it.
 */

import { getOrInsert } from '../../world/maps.ts'
import { partsOf } from '../actor/record-content.ts'
import { ascending } from '../checker/anomalies.ts'
import type { Removals } from '../checker/removals.ts'
import type { Key, Operation, OperationOf, PolledRecord } from '../history/operation.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

export function wrongLookUps(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const auditors = new Map<number, Auditor>()
  return operations.flatMap(
    (operation) => getOrInsert(auditors, operation.process, () => new Auditor(removals)).see(operation) ?? [],
  )
}

/** The partition, and the records read from it before the look-up. */
interface Reference {
  readonly key: Key
  readonly beganUs: number
  /** Index of the last poll. */
  poll: number
  readonly records: PolledRecord[]
}

/** Tracks one process: reading from the beginning → `let go` → `looking up` → (first record) → nothing. */
class Auditor {
  readonly #removals: Removals
  #invokedUs = 0
  #reference: Reference | undefined
  #phase: 'reading' | 'let go' | 'looking up' = 'reading'

  constructor(removals: Removals) {
    this.#removals = removals
  }

  see(operation: Operation): OracleFinding | undefined {
    if (operation.type === 'invoke') this.#invokedUs = operation.timeUs
    else if (operation.type !== 'ok') return undefined
    else if (operation.f === 'assign') this.#assigned(operation)
    else if (operation.f === 'poll' && operation.value.length > 0) return this.#polled(operation)
    return undefined
  }

  #assigned({ value, seekTo, index }: OperationOf<'assign'>): void {
    const [key] = value
    if (seekTo === 'beginning' && key !== undefined && value.length === 1) {
      this.#reference = { key, beganUs: this.#invokedUs, poll: index, records: [] }
      this.#phase = 'reading'
    } else if (key === undefined && this.#phase === 'reading') this.#phase = 'let go'
    else if (seekTo === undefined && value.length === 1 && key === this.#reference?.key && this.#phase === 'let go') {
      this.#phase = 'looking up'
    } else this.#reference = undefined
  }

  #polled(poll: OperationOf<'poll'>): OracleFinding | undefined {
    const reference = this.#reference
    if (reference === undefined) return undefined
    if (this.#phase === 'reading') {
      reference.poll = poll.index
      reference.records.push(...poll.value.filter(({ key }) => key === reference.key))
      return undefined
    }
    this.#reference = undefined
    const isExcused = this.#removals.losses.some(
      ({ key, atTimeUs }) => key === reference.key && reference.beganUs <= atTimeUs && atTimeUs <= poll.timeUs,
    )
    return isExcused ? undefined : checkPoll(reference, poll, this.#removals)
  }
}

function checkPoll(reference: Reference, poll: OperationOf<'poll'>, removals: Removals): OracleFinding | undefined {
  const { key, records } = reference
  const found = poll.value[0]
  const soughtMs = timeOf(records.at(-1))
  const foundMs = timeOf(found)
  if (found === undefined || soughtMs === undefined || foundMs === undefined) return undefined
  const passed = records.filter((record) => record.offset < found.offset && (timeOf(record) ?? -Infinity) >= soughtMs)
  const due = passed.find((record) => !removals.mayLack(key, record, poll.timeUs))
  if (due === undefined && (foundMs >= soughtMs || passed.length > 0)) return undefined
  const why = due === undefined ? 'has an earlier timestamp' : `comes after ${due.value} at offset ${due.offset}`
  const shown = due === undefined ? [found] : [due, found]
  return {
    anomaly: 'wrong-look-up',
    key,
    message: `A lookup of timestamp ${soughtMs} in ${key} returned ${found.value} at offset ${found.offset}, which ${why}.`,
    operations: ascending([reference.poll, poll.index]),
    values: shown.map(({ value }) => value),
    offsets: ascending(shown.map(({ offset }) => offset)),
  }
}

function timeOf(record: PolledRecord | undefined): number | undefined {
  return record === undefined ? undefined : (record.appendTimeMs ?? partsOf(record.value)?.timestampMs)
}
