/**
 * A bit flips in a metadata snapshot that is being downloaded, before the node reads it back. The durability contract covers
 * this, because the node has not relied on the file yet. On any other file the fault does nothing.
 */

import { integer } from '../../../checks/checks.ts'
import type { FaultKind } from '../../fault-kind.ts'

export interface DamagedDownload {
  readonly kind: 'damaged-download'
  /** Selects the bit. */
  readonly at: number
}

/** The ending of the path of a download. */
export const DOWNLOAD = '-download.checkpoint.part'

/** The first batch's base offset, length, magic, checksum and record count. Nothing protects its leader epoch. */
const positions = [7, 11, 16, 18, 60]

export const damagedDownload: FaultKind<DamagedDownload> = {
  kind: 'damaged-download',
  summary: 'a downloaded snapshot is damaged',
  fields: { at: integer(0) },
  needs: 'several-nodes',
  operations: ['read'],
  weight: 0,
  draw: (choose) => ({ at: choose.between('at', 0, 39) }),
  onDisk: ({ at }, { machines, node }, { path }) => {
    if (path.endsWith(DOWNLOAD)) {
      machines.node(node).disk.rot(path, positions[at % positions.length]!, at % 8)
      machines.loop.onDisturbance?.({ node, resource: 'disk', untilUs: machines.loop.nowUs, isFailure: true })
    }
    return { kind: 'delay', us: 0 }
  },
  describe: (_strike, victim) => `a bit flips in a snapshot that ${victim.name} has downloaded`,
}
