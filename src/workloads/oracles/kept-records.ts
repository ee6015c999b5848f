/**
 * `removed-without-cause`: the final read lacks an acknowledged record that the cluster had to keep, even if a consumer has read it
 * earlier. It applies to every workload.
 *
 *   writer: send row-3 = 17 → ok at offset 5; send row-4 = 18 → ok at offset 6; final read: poll → 18 at offset 6
 */

import { ascending } from '../checker/anomalies.ts'
import { gatherEvidence } from '../checker/evidence.ts'
import type { Removals } from '../checker/removals.ts'
import type { Operation } from '../history/operation.ts'
import { finalReadingOf, missingAtTheEnd } from './acknowledged.ts'
import type { OracleFinding } from './oracle-anomalies.ts'

/** The sends of transactions must be settled. */
export function removedWithoutCause(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined) return []
  return gatherEvidence(operations, removals).flatMap((evidence) => {
    const { key } = evidence
    const missing = missingAtTheEnd(evidence, final)
    if (missing.length === 0) return []
    const values = missing.map(({ value }) => value)
    return {
      anomaly: 'removed-without-cause',
      key,
      message: `The final read of ${key} did not return the acknowledged ${values.join(', ')}, which no retention, deletion or compaction had removed.`,
      operations: ascending([...missing.map((copy) => copy.operations[0]!), final.beganIndex]),
      values,
      offsets: ascending(missing.map(({ offset }) => offset)),
    }
  })
}
