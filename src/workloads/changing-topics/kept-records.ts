/**
 * The oracle of *changing topics*: the final read returns every acknowledged record that the cluster has not released.
 *
 *   writer: send row-3 = 17 → ok at offset 5; send row-3 = 18 → ok at offset 6; reader: poll → 18 at offset 6
 *
 * That is `removed-without-cause`, unless the log start has passed offset 5, a cleaner has covered it, or a power loss has taken
 * it. A cleaner may only remove a tombstone, or a record that a later one replaces. Without releases this
 * oracle finds nothing, because a history does not show which settings a broker was applying.
 */

import { rowChangeOf } from '../changing-tables/table-rows.ts'
import { ascending } from '../checker/anomalies.ts'
import { gatherEvidence } from '../checker/evidence.ts'
import { type PowerLoss, type Release, releasedBy } from '../checker/releases.ts'
import type { Operation } from '../history/operation.ts'
import { finalReadingOf, missingAtTheEnd } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

export function removedWithoutCause(
  operations: readonly Operation[],
  losses: readonly PowerLoss[],
  releases?: readonly Release[],
): readonly OracleFinding[] {
  const final = finalReadingOf(operations)
  if (final === undefined || releases === undefined) return []
  const removals = releasedBy(releases, 'retention', 'delete-records', 'compaction', 'topic-deleted')
  return gatherEvidence(operations, losses, undefined, rowChangeOf).flatMap((evidence) => {
    const { key, replaced } = evidence
    const missing = missingAtTheEnd(evidence, final).filter(({ offset, value }) => {
      const covering = removals.filter((one) => one.key === key && one.fromOffset <= offset && offset < one.endOffset)
      return !covering.some(({ reason }) => reason !== 'compaction' || replaced.has(value))
    })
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
