/**
 * Batches that were stored twice although their producer is idempotent, in the one case that Kafka allows: the first copy was
 * deleted, and a replica that restarted its log above it became the leader. That leader cannot recognise the retry (KIP-360).
 */

import type { Key } from '../history/operation.ts'
import type { Finding } from './anomalies.ts'

export interface RepeatedBatch {
  readonly key: Key
  /** The base offset of the deleted copy. */
  readonly firstOffset: number
  /** The base offset of the second copy. */
  readonly secondOffset: number
  readonly recordCount: number
}

/** Whether a finding is only about the second copy of such a batch: its first copy is unique and in the right order. */
export function isExplainedBy(repeated: readonly RepeatedBatch[], { anomaly, key, offsets = [] }: Finding): boolean {
  const [one, other] = offsets
  if (one === undefined || other === undefined || offsets.length > 2) return false
  return repeated.some(({ firstOffset, secondOffset, recordCount, key: partition }) => {
    const second = anomaly === 'duplicate' ? other : one
    if (partition !== key || second < secondOffset || second >= secondOffset + recordCount) return false
    const first = second - secondOffset + firstOffset
    if (anomaly === 'duplicate') return one === first
    return anomaly === 'int-nonmonotonic-send' && first < other
  })
}
