/**
 * `position-lost`: a consumer that had read in order got an error that its position is out of range or that the log was
 * truncated, although its position had to stay in the log.
 *
 *   process 1: assign, from the beginning → ok; poll → 17 at offset 5; poll → fail (OFFSET_OUT_OF_RANGE)
 *
 * The positions of our consumers come from the log itself. The history does not say which partition the error was about, so
 * any of the consumer's partitions may excuse it: with a power loss, or with a deletion beyond the last record that it has read.
 */

import type { Removals } from '../checker/removals.ts'
import type { Key, Operation } from '../history/operation.ts'
import type { OracleFinding } from './oracle-anomalies.ts'

/** Errors of polls that mean a lost position. */
export const lostPositionErrors: ReadonlySet<string> = new Set(['OFFSET_OUT_OF_RANGE', 'LOG_TRUNCATED'])

export function positionsLost(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  /** By process and assigned partition, the lowest position that the consumer may have. */
  const assigned = new Map<number, Map<Key, number>>()
  const findings: OracleFinding[] = []
  for (const operation of operations) {
    const { process, type, timeUs, error = '', index } = operation
    if (operation.f === 'assign' && type !== 'invoke')
      assigned.set(process, new Map(operation.value.map((key) => [key, 0])))
    if (operation.f !== 'poll') continue
    const positions = assigned.get(process) ?? new Map<Key, number>()
    if (type === 'ok') for (const { key, offset } of operation.value) positions.set(key, offset + 1)
    if (type !== 'fail' || !lostPositionErrors.has(error)) continue
    const keys = [...positions.keys()]
    if (removals.losses.some((loss) => positions.has(loss.key) && loss.atTimeUs <= timeUs)) continue
    const isDeleted = (key: Key) => positions.get(key)! < removals.deletedBelow(key, timeUs)
    if (error === 'OFFSET_OUT_OF_RANGE' && keys.some(isDeleted)) continue
    findings.push({
      anomaly: 'position-lost',
      key: keys[0] ?? '',
      message: `Process ${process}, which reads ${keys.join(', ')}, got ${error}, although no records at its positions were lost or deleted.`,
      operations: [index],
      values: [],
      offsets: [],
    })
  }
  return findings
}
