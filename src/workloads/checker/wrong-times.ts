/**
 * `wrong-time`: a record was read with a different time than the append time in its acknowledgement, or with two
 * different times.
 *
 *   process 0: send 17 → ok at offset 5, appended at 1000
 *   process 1: poll → 17 at offset 5, with its own time       the broker acknowledged a time that it did not store
 *
 * Records are compared by offset. A partition that lost records in a power loss is not checked, because a retried batch
 * is appended at another time.
 */

import { ascending, type Finding } from './anomalies.ts'
import type { Copy, KeyEvidence, Reading } from './evidence.ts'

export function wrongTimes(evidence: KeyEvidence): readonly Finding[] {
  if (evidence.losses.length > 0) return []
  const findings: Finding[] = []
  const firstOf = new Map<Copy, Reading>()
  const found = new Set<Copy>()
  for (const reading of evidence.readings) {
    const { copy, appendTimeMs } = reading
    const first = firstOf.get(copy)
    if (first === undefined) firstOf.set(copy, reading)
    if (found.has(copy)) continue
    const { attempt } = copy
    const hasReportedTime =
      attempt?.outcome === 'ok' && attempt.offset === copy.offset && attempt.appendTimeMs !== undefined
    if (hasReportedTime && attempt.appendTimeMs !== appendTimeMs) {
      found.add(copy)
      const produced = `the Produce response had ${timeOf(attempt.appendTimeMs)}`
      findings.push(wrongTime(evidence, reading, produced, attempt.completion?.index ?? attempt.invocation.index))
    } else if (first !== undefined && first.appendTimeMs !== appendTimeMs) {
      found.add(copy)
      findings.push(
        wrongTime(evidence, reading, `an earlier poll had ${timeOf(first.appendTimeMs)}`, first.operation.index),
      )
    }
  }
  return findings
}

function wrongTime({ key }: KeyEvidence, reading: Reading, other: string, proof: number): Finding {
  const { copy, operation, appendTimeMs } = reading
  const { value, offset } = copy
  return {
    anomaly: 'wrong-time',
    key,
    message: `A poll returned ${value} at offset ${offset} of ${key} with ${timeOf(appendTimeMs)}, but ${other}.`,
    operations: ascending([proof, operation.index]),
    values: [value],
    offsets: [offset],
  }
}

function timeOf(appendTimeMs: number | undefined): string {
  return appendTimeMs === undefined ? 'its create time' : `the append time ${appendTimeMs}`
}
