/** An operator loads copies of one of the node's partitions on a spare machine. Each copy has one defect. */

import { integer, listOf, oneOf } from '../../../checks/checks.ts'
import { type LogDefectName, logDefects } from '../../backup/log-defects.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface RestoredLog {
  readonly kind: 'restored-log'
  readonly defects: readonly LogDefectName[]
  /** Selects the partition, and among the variants of the defects. */
  readonly at: number
}

const names = Object.keys(logDefects) as LogDefectName[]

export const restoredLog: FaultKind<RestoredLog> = {
  kind: 'restored-log',
  summary: 'damaged copies of a partition are loaded on a spare machine',
  fields: { defects: listOf(oneOf(...names), names.length), at: integer(0) },
  weight: 0,
  draw: (choose) => ({ defects: choose.shuffled('defects', names).slice(0, 5), at: choose.between('at', 0, 65_535) }),
  inject: ({ defects, at }, { logRestorer, machines, node }) =>
    logRestorer?.restore(
      node,
      machines.node(node).disk,
      defects.map((name) => logDefects[name]),
      at,
    ),
  simpler: (strike) =>
    strike.defects.length < 2 ? [] : strike.defects.map((defect) => ({ ...strike, defects: [defect] })),
  describe: ({ defects }, victim) => `an operator loads copies of a partition${victim.of}: ${defects.join(', ')}`,
}
