/**
 * The oracle of *metrics and logs*: the archive of a partition, joined over all runs, is a prefix of its final log. If
 * a power loss may have removed records, only the part below the loss is compared. A record that may be deleted or compacted
 * may be missing from either.
 */

import { ascending } from '../checker/anomalies.ts'
import type { Removals } from '../checker/removals.ts'
import type { Operation, PolledRecord } from '../history/operation.ts'
import { finalLogsOf } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

/** At most one finding per partition. */
export function archiveDifferences(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const archived = operations.flatMap((each) =>
    each.f === 'process' && each.type === 'ok' ? each.value.map((line) => ({ ...line, index: each.index })) : [],
  )
  return [...finalLogsOf(operations)].flatMap(([key, read]): OracleFinding[] => {
    const lostFrom = Math.min(...removals.losses.filter((loss) => loss.key === key).map(({ fromOffset }) => fromOffset))
    const lines = archived.filter((line) => line.key === key && line.offset < lostFrom)
    const isExpectedIn = (others: readonly PolledRecord[]) => (record: PolledRecord) =>
      !removals.mayLack(key, record) || others.some(({ offset }) => offset === record.offset)
    const archive = lines.filter(isExpectedIn(read))
    const log = read.filter(isExpectedIn(lines))
    const at = archive.findIndex(({ value }, place) => value !== log[place]?.value)
    if (at < 0) return []
    const { value, offset, index } = archive[at]!
    const message = `Line ${at + 1} of the archive of ${key} is ${value}, but the log has ${log[at]?.value ?? 'nothing'} there.`
    return [
      {
        anomaly: 'archive-differs',
        key,
        message,
        operations: [index],
        values: [value],
        offsets: ascending([at, offset]),
      },
    ]
  })
}
