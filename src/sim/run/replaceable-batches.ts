/** Finds the batches that the fault `damaged-batch` may hit without destroying the last intact copy of a record. */

import { RECOVERY_POINTS } from '../../broker/log/directory/file-names.ts'
import { offsetFileName } from '../../broker/log/files.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import { DiskView } from '../facts/disk-view.ts'
import { identityOf, intactBatchesOn, offsetCheckpointOn, partitionsOn, segmentsOn } from '../facts/log-files.ts'
import type { ReplaceableBatch } from '../faults/target.ts'

/** A load reads the end of each segment, so damage to so many last batches is usually found at once. */
const END_BATCHES = 3

/** The batches below a node's recovery points that every other replica has intact. A replica with damage has none. */
export function replaceableBatches(
  machines: SimulatedMachines,
  nodes: readonly number[],
  node: number,
): readonly ReplaceableBatch[] {
  const own = new DiskView(machines.node(node).disk)
  const others = nodes.filter((id) => id !== node).map((id) => new DiskView(machines.node(id).disk))
  const isDamaged = (disk: DiskView, name: string) =>
    segmentsOn(disk, name).some(({ garbageBytes }) => garbageBytes > 0)
  return partitionsOn(own).flatMap((name) => {
    const replicas = others.filter((disk) => partitionsOn(disk).includes(name))
    if (replicas.length === 0 || isDamaged(own, name)) return []
    const flushedEnd = offsetCheckpointOn(own, RECOVERY_POINTS).get(name) ?? 0
    const copies = replicas.map((disk) => intactBatchesOn(disk, name, 'log'))
    const isDamagedElsewhere = replicas.some((disk) => isDamaged(disk, name))
    return segmentsOn(own, name).flatMap(({ baseOffset, batches }) => {
      const file = `${name}/${offsetFileName(baseOffset, 'log')}`
      return batches
        .map(({ header, position }, at) => ({
          header,
          position,
          file,
          isDamagedElsewhere,
          isNearEnd: at >= batches.length - END_BATCHES,
        }))
        .filter(
          (batch) => batch.header.lastOffset < flushedEnd && copies.every((intact) => intact.has(identityOf(batch))),
        )
    })
  })
}
