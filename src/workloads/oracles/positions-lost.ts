/**
 * `position-lost`: a consumer that had read in order got an error that its position is out of range or that the log was
 * truncated, although no power loss affected its partitions.
 *
 *   process 1: assign, from the beginning → ok; poll → 17 at offset 5; poll → fail (OFFSET_OUT_OF_RANGE)
 *
 * The positions of our consumers come from the log itself, and retention deletes nothing. The history does not say
 * which partition the error was about, so a loss in any of the consumer's partitions excuses it.
 */

import type { PowerLoss } from '../checker/releases.ts'
import type { Key, Operation } from '../history/operation.ts'
import type { OracleFinding } from './oracle-anomalies.ts'

/** Errors of polls that mean a lost position. */
export const lostPositionErrors: ReadonlySet<string> = new Set(['OFFSET_OUT_OF_RANGE', 'LOG_TRUNCATED'])

export function positionsLost(
  operations: readonly Operation[],
  losses: readonly PowerLoss[],
): readonly OracleFinding[] {
  const assigned = new Map<number, readonly Key[]>()
  const findings: OracleFinding[] = []
  for (const operation of operations) {
    const { process, type, timeUs, error = '', index } = operation
    if (operation.f === 'assign' && type !== 'invoke') assigned.set(process, operation.value)
    if (operation.f !== 'poll' || type !== 'fail' || !lostPositionErrors.has(error)) continue
    const keys = assigned.get(process) ?? []
    if (losses.some((loss) => keys.includes(loss.key) && loss.atTimeUs <= timeUs)) continue
    findings.push({
      anomaly: 'position-lost',
      key: keys[0] ?? '',
      message: `Process ${process}, which reads ${keys.join(', ')}, got ${error}, although no records of these partitions were lost.`,
      operations: [index],
      values: [],
      offsets: [],
    })
  }
  return findings
}
