/**
 * Polls that returned a record that must not exist.
 *
 * `G1a` (aborted read): the send of the value had certainly failed, or its transaction was aborted.
 *
 *   process 0: send 17 → fail (INVALID_REQUIRED_ACKS)
 *   process 1: poll → ok, 17 at offset 5         a refused record was written
 *
 * `unwritten-read`: nobody had sent the value to that partition. The record is corrupt, belongs to another partition,
 * or was polled before it was sent.
 *
 *   process 0: send 17 → ok at offset 5
 *   process 1: poll → 99 at offset 5
 *
 * A power loss excuses neither: it may remove a record, but never change or create one.
 */

import { getOrInsert } from '../../world/maps.ts'
import { type Anomaly, ascending, type Finding } from './anomalies.ts'
import type { Attempt, Copy, KeyEvidence, Reading } from './evidence.ts'

export function wrongReads(evidence: KeyEvidence): readonly Finding[] {
  const wrong = new Map<Copy, { readonly anomaly: Anomaly; readonly readers: Reading[] }>()
  for (const reading of evidence.readings) {
    const anomaly = anomalyOf(reading)
    if (anomaly === undefined) continue
    getOrInsert(wrong, reading.copy, () => ({ anomaly, readers: [] })).readers.push(reading)
  }
  return [...wrong].map(([copy, { anomaly, readers }]) => describe(evidence, copy, anomaly, readers))
}

function anomalyOf({ copy, operation }: Reading): Anomaly | undefined {
  const { attempt } = copy
  if (attempt === undefined || attempt.invocation.index > operation.index) return 'unwritten-read'
  return attempt.outcome === 'fail' && operation.type === 'ok' ? 'G1a' : undefined
}

function describe(evidence: KeyEvidence, copy: Copy, anomaly: Anomaly, readers: readonly Reading[]): Finding {
  const { key } = evidence
  const { value, offset, attempt } = copy
  const operations = readers.map((reading) => reading.operation.index)
  if (attempt !== undefined) operations.push((attempt.completion ?? attempt.invocation).index)
  const why =
    attempt === undefined
      ? 'which nobody sent there'
      : anomaly === 'G1a'
        ? whyFailed(attempt)
        : 'which was sent only later'
  return {
    anomaly,
    key,
    message: `A poll returned value ${value} at offset ${offset} of ${key}, ${why}.`,
    operations: ascending(operations),
    values: [value],
    offsets: [offset],
  }
}

function whyFailed({ invocation: { transaction }, completion }: Attempt): string {
  const reason = completion?.error ?? 'no reason given'
  return `${transaction === undefined ? 'whose send had failed' : `which transaction ${transaction} did not commit`} (${reason})`
}
