/** An operator restores a backup of the node's metadata on a spare machine. The backup may have a defect. */

import { integer, oneOf } from '../../../checks/checks.ts'
import { type DefectName, defects } from '../../backup/metadata-restorer.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface RestoredBackup {
  readonly kind: 'restored-backup'
  readonly defect: DefectName
  /** Selects among the variants of the defect. */
  readonly at: number
}

const names = Object.keys(defects) as readonly DefectName[]

export const restoredBackup: FaultKind<RestoredBackup> = {
  kind: 'restored-backup',
  summary: 'a backup is started on a spare machine',
  fields: { defect: oneOf(...names), at: integer(0) },
  weight: 0,
  draw: (choose) => ({ defect: choose.pick('defect', names), at: choose.between('at', 0, 4095) }),
  inject: ({ defect, at }, target) =>
    target.metadataRestorer?.restore(
      target.node,
      target.machines.node(target.node).disk,
      target.victim().appliedEnd,
      defects[defect],
      at,
    ),
  describe: ({ defect }, victim) => `an operator starts a backup${victim.of} ${defects[defect].summary}`,
}
