/**
 * `duplicate`: one value sent by an idempotent producer is stored at two offsets of its partition.
 *
 *   process 0: send 17 (idempotent) → ok at offset 5
 *   process 1: poll → 17 at offset 5, 17 at offset 6     a retry was appended a second time
 *
 * Reading one offset twice is not a duplicate (see `poll-order.ts`). A producer that is not idempotent may duplicate
 * records when it retries, so it is not checked. The copies are excused only if each but the last may have been lost
 * before the next was written, because the retry of a lost batch leaves one copy.
 */

import { ascending, type Finding } from './anomalies.ts'
import type { Copy, KeyEvidence } from './evidence.ts'
import { goneBefore } from './lost-suffix.ts'
import type { PowerLoss } from './releases.ts'

export function duplicates(evidence: KeyEvidence): readonly Finding[] {
  const findings: Finding[] = []
  const { key, losses } = evidence
  for (const [value, copies] of evidence.copiesOf) {
    if (copies.length < 2 || copies[0]?.attempt?.invocation.idempotent !== true) continue
    if (canFollowOneAnother(losses, copies)) continue
    const offsets = ascending(copies.map((copy) => copy.offset))
    findings.push({
      anomaly: 'duplicate',
      key,
      message: `Value ${value}, sent once by an idempotent producer, is stored at offsets ${offsets.join(', ')} of ${key}.`,
      operations: ascending(copies.map((copy) => copy.operations[0] as number)),
      values: [value],
      offsets,
    })
  }
  return findings
}

/**
 * Whether there is an order in which each copy but the last may have been lost before the next was seen. There are few
 * copies.
 */
function canFollowOneAnother(losses: readonly PowerLoss[], copies: readonly Copy[]): boolean {
  if (copies.length <= 1) return true
  if (copies.length > losses.length + 1) return false
  return copies.some((first) => {
    const rest = copies.filter((copy) => copy !== first)
    return rest.every((copy) => goneBefore(losses, first, copy.seenByUs)) && canFollowOneAnother(losses, rest)
  })
}
