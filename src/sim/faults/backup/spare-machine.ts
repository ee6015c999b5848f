/**
 * A machine on which an operator restores the backup of a node and starts it as a sole controller. It has no listeners, and its
 * node id has no replicas, so it never contacts the cluster. This is how a run covers damage that the cluster could not survive.
 */

import { Broker } from '../../../broker/broker.ts'
import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { encodeMetaProperties, parseMetaProperties } from '../../../broker/log/directory/meta-properties.ts'
import { silentTrace } from '../../../world/trace.ts'
import type { World } from '../../../world/world.ts'
import type { SimNode } from '../../devices/sim-node.ts'
import type { SimulatedMachines } from '../../devices/simulated-machines.ts'
import { type Backup, type Defect, META_PROPERTIES, takeBackup } from './backup.ts'
import { metadataDefects } from './metadata-defects.ts'
import { textDefects } from './text-defects.ts'

export const SPARE = { id: 998, hostName: 'spare' } as const

export const defects = { ...textDefects, ...metadataDefects }

export type DefectName = keyof typeof defects

/** No fault slows this machine, and a start takes a few syncs. */
const START_US = 5_000_000

/** How the start on a backup ended. */
export interface Restoration {
  /** The node that the backup was taken from. */
  readonly node: number
  readonly defect: Pick<Defect, 'summary' | 'refusal'>
  /** The backup has all metadata records below this offset. */
  readonly completeTo: number
  /** The end of the metadata that the started node has applied, or the name and message of its error. */
  readonly outcome: { readonly appliedEnd: number } | { readonly error: string }
}

export class SpareMachine {
  readonly #machines: SimulatedMachines
  readonly #onEnded: (restoration: Restoration) => void
  #machine: SimNode | undefined

  constructor(machines: SimulatedMachines, onEnded: (restoration: Restoration) => void) {
    this.#machines = machines
    this.#onEnded = onEnded
  }

  /** Does nothing while another start is in progress. `appliedEnd` is the end of the metadata that the node has applied. */
  restore(node: number, appliedEnd: number, defect: Defect, at: number): void {
    this.#machine ??= this.#machines.addNode(SPARE)
    const machine = this.#machine
    const backup = machine.incarnation === undefined ? takeBackup(this.#machines.node(node).disk) : undefined
    const properties = backup === undefined ? 'missing' : parseMetaProperties(backup.get(META_PROPERTIES)!)
    if (backup === undefined || typeof properties === 'string') return
    backup.set(META_PROPERTIES, encodeMetaProperties({ ...properties, nodeId: SPARE.id }))
    defect.apply(backup, at)
    machine.disk.wipe()
    const process = machine.startProcess()
    const end = (outcome: Restoration['outcome']): void => {
      if (!process.alive) return
      machine.kill()
      this.#onEnded({ node, defect, completeTo: defect.losesRecords === true ? 0 : appliedEnd, outcome })
    }
    const fail = (error: unknown): void => end({ error: String(error) })
    const world = { ...process, trace: silentTrace, halt: fail }
    write(world, backup)
    world.clock.setTimer(START_US, () => fail('it neither starts nor fails'))
    // Faults are injected between events, where no promise may be settled.
    world.clock.setTimer(0, () => {
      const started = start(world, properties.clusterId)
      world.promises.whenSettled(started, ({ image }) => end({ appliedEnd: image.endOffset }), fail)
    })
  }
}

function write({ disk }: World, backup: Backup): void {
  if ([...backup.keys()].some((path) => path.startsWith(METADATA_DIRECTORY))) disk.makeDirectory(METADATA_DIRECTORY)
  for (const [path, bytes] of backup) {
    const file = disk.open(path, { create: true })
    if (bytes.length > 0) file.append([bytes])
    file.close()
  }
}

function start(world: World, clusterId: string): Promise<Broker> {
  const settings = { 'node.id': String(SPARE.id), 'process.roles': 'controller', 'internal.disk.reserve.bytes': '4096' }
  return Broker.start(world, { listen: { host: SPARE.hostName, port: 0 }, clusterId, settings })
}
