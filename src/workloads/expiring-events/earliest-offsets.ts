/**
 * The oracle of *expiring events*. It compares the records that were read with the reported log start offsets.
 *
 *   final reader: poll → offsets 7, 9; earliest offset → 7        `missing-above-start`, if 8 was acknowledged
 *   surveyor: earliest offset → 5; assign, from the beginning; poll → offset 3      `read-below-start`
 *   surveyor: earliest offset → 5; earliest offset → 2                              `start-went-back`
 *   cleaner: delete below 5 → 5; surveyor: earliest offset → 2                      `start-went-back`
 *   cleaner: delete below 5 → 3                                                     `deletion-fell-short`
 *
 * The checker is satisfied if anybody has read a record. Here the final read must return it, if the look-up after that
 * read shows that it was never deleted. A consumer may return records that it fetched earlier, so a look-up applies
 * only to seeks made after it ended.
 *
 * Excused are records that a power loss or a cleaning may have removed, and log starts that moved back in a crash
 * (`checker/removals.ts`).
 */

import { getOrInsert } from '../../world/maps.ts'
import { ascending } from '../checker/anomalies.ts'
import { lastEarliestOffsets } from '../checker/assumed-removals.ts'
import { followConsumers } from '../checker/consumers.ts'
import { gatherEvidence } from '../checker/evidence.ts'
import type { Removals } from '../checker/removals.ts'
import type { EarliestOffset, Key, Operation, OperationOf } from '../history/operation.ts'
import { finalReadingOf, unreadAtTheEnd } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

export function wrongEarliestOffsets(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const lookUps = new LookUps(operations, removals)
  return [
    ...missingAboveStarts(operations, removals),
    ...deletionsThatFellShort(operations),
    ...lookUps.thatWentBack(),
    ...readBelowStarts(operations, lookUps),
  ]
}

function deletionsThatFellShort(operations: readonly Operation[]): OracleFinding[] {
  return operations.flatMap((operation) => {
    if (operation.f !== 'delete-records' || operation.type !== 'ok') return []
    const { key, below = 0, lowWatermark = 0 } = operation.value
    if (lowWatermark >= below) return []
    return [
      {
        anomaly: 'deletion-fell-short',
        key,
        message: `DeleteRecords up to offset ${below} of ${key} returned the log start offset ${lowWatermark}.`,
        operations: [operation.index],
        values: [],
        offsets: [lowWatermark, below],
      },
    ]
  })
}

function missingAboveStarts(operations: readonly Operation[], removals: Removals): OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined) return []
  const starts = lastEarliestOffsets(operations)
  return gatherEvidence(operations, removals).flatMap((evidence) => {
    const { key } = evidence
    const start = starts.get(key)
    if (start === undefined) return []
    const missing = unreadAtTheEnd(evidence, final).filter(
      (copy) => copy.offset >= start && !removals.mayBeCompacted(key, copy),
    )
    if (missing.length === 0) return []
    const values = missing.map(({ value }) => value)
    return [
      {
        anomaly: 'missing-above-start',
        key,
        message: `The final read did not return the acknowledged ${values.join(', ')}, although the earliest offset of ${key} was ${start} afterwards.`,
        operations: ascending([...missing.map((copy) => copy.operations[0]!), final.beganIndex]),
        values,
        offsets: ascending(missing.map(({ offset }) => offset)),
      },
    ]
  })
}

/** The log start offset of one partition, from a look-up or from the response to a deletion. */
interface LookUp {
  readonly offset: number
  readonly invocation: Operation
  readonly completion: OperationOf<'earliest-offsets' | 'delete-records'>
}

/** The successful look-ups and deletions of each partition, in the order of their responses. */
class LookUps {
  readonly #byKey = new Map<Key, LookUp[]>()
  readonly #removals: Removals

  constructor(operations: readonly Operation[], removals: Removals) {
    this.#removals = removals
    const invoked = new Map<number, Operation>()
    for (const operation of operations) {
      if (operation.f !== 'earliest-offsets' && operation.f !== 'delete-records') continue
      if (operation.type === 'invoke') invoked.set(operation.process, operation)
      if (operation.type !== 'ok') continue
      const invocation = invoked.get(operation.process) ?? operation
      for (const { key, offset } of reportedStarts(operation)) {
        getOrInsert(this.#byKey, key, () => []).push({ offset, invocation, completion: operation })
      }
    }
  }

  /** Finds a look-up that satisfies `isEarlier` and reported a start above `offset`, unless a leader still served that offset `during` the later operation. */
  contradicting(
    key: Key,
    offset: number,
    during: readonly [number, number],
    isEarlier: (lookUp: LookUp) => boolean,
  ): LookUp | undefined {
    if (this.#removals.startsServing(key, offset, during).length > 0) return undefined
    return this.#byKey.get(key)?.find((lookUp) => lookUp.offset > offset && isEarlier(lookUp))
  }

  thatWentBack(): OracleFinding[] {
    const findings: OracleFinding[] = []
    for (const [key, lookUps] of this.#byKey) {
      for (const { offset, invocation, completion } of lookUps) {
        const during = [invocation.timeUs, completion.timeUs] as const
        const before = this.contradicting(key, offset, during, (lookUp) => lookUp.completion.index < invocation.index)
        if (before === undefined) continue
        findings.push({
          anomaly: 'start-went-back',
          key,
          message: `The earliest offset of ${key} went back from ${before.offset} to ${offset}.`,
          operations: ascending([before.completion.index, completion.index]),
          values: [],
          offsets: ascending([offset, before.offset]),
        })
      }
    }
    return findings
  }
}

function reportedStarts(operation: OperationOf<'earliest-offsets' | 'delete-records'>): readonly EarliestOffset[] {
  if (operation.f === 'earliest-offsets') return operation.value
  const { key, lowWatermark } = operation.value
  return lowWatermark === undefined ? [] : [{ key, offset: lowWatermark }]
}

function readBelowStarts(operations: readonly Operation[], lookUps: LookUps): OracleFinding[] {
  const findings: OracleFinding[] = []
  followConsumers<true>(operations, ({ record, operation, sinceUs }) => {
    const { key, offset, value } = record
    const lookUp = lookUps.contradicting(
      key,
      offset,
      [sinceUs, operation.timeUs],
      ({ completion }) => completion.timeUs <= sinceUs,
    )
    if (lookUp !== undefined) {
      findings.push({
        anomaly: 'read-below-start',
        key,
        message: `Process ${operation.process} received ${value} at offset ${offset} of ${key}, although the earliest offset was already ${lookUp.offset} before its seek.`,
        operations: ascending([lookUp.completion.index, operation.index]),
        values: [value],
        offsets: [offset],
      })
    }
    return true
  })
  return findings
}
