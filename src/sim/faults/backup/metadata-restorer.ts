/** Starts a backup of a node's metadata as a sole controller on the spare machine, whose node id has no replicas. */

import { Broker } from '../../../broker/broker.ts'
import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { encodeMetaProperties, parseMetaProperties } from '../../../broker/log/directory/meta-properties.ts'
import type { World } from '../../../world/world.ts'
import type { SimDisk } from '../../devices/sim-disk/sim-disk.ts'
import { type Defect, takeBackup } from './backup.ts'
import { metadataDefects } from './metadata-defects.ts'
import { SPARE, type SpareMachine, type SpareOutcome } from './spare-machine.ts'
import { textDefects } from './text-defects.ts'

export const defects = { ...textDefects, ...metadataDefects }

export type DefectName = keyof typeof defects

/** How the start on a backup ended. */
export interface Restoration {
  /** The node that the backup was taken from. */
  readonly node: number
  readonly defect: Pick<Defect, 'summary' | 'refusal'>
  /** The backup has all metadata records below this offset. */
  readonly completeTo: number
  /** The end of the metadata that the started node has applied. */
  readonly outcome: SpareOutcome<{ readonly appliedEnd: number }>
}

export class MetadataRestorer {
  readonly #spare: SpareMachine
  readonly #onEnded: (restoration: Restoration) => void

  constructor(spare: SpareMachine, onEnded: (restoration: Restoration) => void) {
    this.#spare = spare
    this.#onEnded = onEnded
  }

  /** Does nothing while the spare machine is in use. `appliedEnd` is the end of the metadata that the node has applied. */
  restore(node: number, disk: SimDisk, appliedEnd: number, defect: Defect, at: number): void {
    const backup = this.#spare.isIdle ? takeBackup(disk) : undefined
    const properties = backup === undefined ? 'missing' : parseMetaProperties(backup.get(META_PROPERTIES)!)
    if (backup === undefined || typeof properties === 'string') return
    backup.set(META_PROPERTIES, encodeMetaProperties({ ...properties, nodeId: SPARE.id }))
    defect.apply(backup, at)
    const completeTo = defect.losesRecords === true ? 0 : appliedEnd
    this.#spare.run(
      backup,
      (world) => start(world, properties.clusterId),
      (outcome) => this.#onEnded({ node, defect, completeTo, outcome }),
    )
  }
}

async function start(world: World, clusterId: string): Promise<{ readonly appliedEnd: number }> {
  const settings = { 'node.id': String(SPARE.id), 'process.roles': 'controller', 'internal.disk.reserve.bytes': '4096' }
  const { image } = await Broker.start(world, { listen: { host: SPARE.hostName, port: 0 }, clusterId, settings })
  return { appliedEnd: image.endOffset }
}
