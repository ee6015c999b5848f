/**
 * The oracle of *activity tracking*. It counts the events of each user, as an application that reads everything would.
 *
 *   tracker: send 4.0, 4.1, 4.2, of which 4.1 is user-7's → ok at offsets 0, 1, 2
 *   final read → 4.0 at offset 0, 4.2 at offset 2      user-7's count is one too low
 *
 * Each acknowledged event counts exactly once if its producer was idempotent, and at least once otherwise. A record
 * that may be gone is excused. A duplicate is excused only if a leader had deleted its first copy.
 */

import { getOrInsert } from '../../world/maps.ts'
import { scramble } from '../../world/scramble.ts'
import { partsOf } from '../actor/record-content.ts'
import { ascending } from '../checker/anomalies.ts'
import { gatherEvidence, type KeyEvidence } from '../checker/evidence.ts'
import type { Removals } from '../checker/removals.ts'
import type { Operation, Value } from '../history/operation.ts'
import { acknowledgedCopy, type FinalReading, finalReadingOf, missingAtTheEnd } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

/** Users whose events are counted. */
const users = 12

/** The user that an event belongs to. */
export function userOf(operationId: number, index: number): string {
  return `user-${scramble(operationId * 64 + index) % users}`
}

/** Returns at most one finding for each user and partition, and none if the history has no final read. */
export function miscounted(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined) return []
  return gatherEvidence(operations, removals).flatMap((evidence) => countPartition(evidence, final))
}

interface Tally {
  acknowledged: number
  counted: number
  readonly missing: Value[]
  readonly doubled: Value[]
  readonly offsets: number[]
  readonly operations: number[]
}

function countPartition(evidence: KeyEvidence, final: FinalReading): readonly OracleFinding[] {
  const tallies = new Map<string, Tally>()
  const tallyOf = (value: Value): Tally => {
    const parts = partsOf(value)
    const user = parts === undefined ? 'nobody' : userOf(parts.operationId, parts.index)
    return getOrInsert(tallies, user, () => ({
      acknowledged: 0,
      counted: 0,
      missing: [],
      doubled: [],
      offsets: [],
      operations: [],
    }))
  }
  for (const attempt of evidence.attempts.values()) {
    if (acknowledgedCopy(evidence, attempt) !== undefined) tallyOf(attempt.value).acknowledged += 1
  }
  for (const [value, offsets] of final.offsetsOf.get(evidence.key) ?? []) {
    const tally = tallyOf(value)
    tally.counted += offsets.length
    const invocation = evidence.attempts.get(value)?.invocation
    if (offsets.length === 1 || invocation?.idempotent !== true) continue
    if (offsets.every((offset) => evidence.removals.isStoredTwice(evidence.key, offset))) continue
    tally.doubled.push(value)
    tally.offsets.push(...offsets)
    tally.operations.push(invocation.index)
  }
  for (const copy of missingAtTheEnd(evidence, final)) {
    const tally = tallyOf(copy.value)
    tally.missing.push(copy.value)
    tally.offsets.push(copy.offset)
    tally.operations.push(...copy.operations.slice(0, 1))
  }
  return [...tallies].flatMap(([user, tally]) => findingOf(evidence, final, user, tally))
}

function findingOf({ key }: KeyEvidence, final: FinalReading, user: string, tally: Tally): readonly OracleFinding[] {
  const { missing, doubled, acknowledged, counted, offsets, operations } = tally
  if (missing.length === 0 && doubled.length === 0) return []
  const what = [
    ...(missing.length === 0 ? [] : [`${missing.join(', ')} missing`]),
    ...(doubled.length === 0 ? [] : [`${doubled.join(', ')} counted more than once`]),
  ]
  return [
    {
      anomaly: 'miscounted',
      key,
      message: `For ${user}, ${counted} events were counted in ${key} and ${acknowledged} had been acknowledged: ${what.join('; ')}.`,
      operations: ascending([...operations, final.beganIndex]),
      values: [...missing, ...doubled],
      offsets: ascending(offsets),
    },
  ]
}
