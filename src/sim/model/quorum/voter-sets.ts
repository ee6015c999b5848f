/** The voter sets in the nodes' metadata logs (KIP-853). A static quorum has one, of all controllers. */

import { META_PROPERTIES } from '../../../broker/log/directory/file-names.ts'
import { type MetaProperties, parseMetaProperties } from '../../../broker/log/directory/meta-properties.ts'
import type { TracedVoter } from '../../../broker/observe/events.ts'
import { decodeQuorumControlRecord } from '../../../protocol/quorum-control-records.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { CONTROLLER_PORT } from '../../devices/ports.ts'
import type { Batch } from '../../facts/batch.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'

type Needs = Pick<Cluster, 'voters' | 'node' | 'metadata'>

interface Start {
  readonly initialVoters?: VoterSet['directories'] | undefined
  readonly upgradesQuorum?: boolean | undefined
}

export interface VoterSet {
  /** −1 for the first one. */
  readonly offset: number
  readonly ids: readonly number[]
  /** Both are empty if the voters are static. */
  readonly directories: ReadonlyMap<number, Uuid>
  readonly ports: ReadonlyMap<number, number | undefined>
}

export class VoterSets {
  /** Whether the quorum is dynamic, or may be upgraded. */
  readonly isDynamic: boolean
  /** The voters with which the quorum has started. */
  readonly first: VoterSet
  readonly #model: Needs
  readonly #committed: VoterSet[]
  readonly #byBatch = new Map<Batch, VoterSet | undefined>()
  readonly #movedTo = new Map<number, number>()

  constructor(model: Needs, bus: FactBus, { initialVoters, upgradesQuorum = false }: Start) {
    const members = [...(initialVoters ?? [])].map(([id, directoryId]) => voterOf(id, directoryId, CONTROLLER_PORT))
    this.#model = model
    this.isDynamic = initialVoters !== undefined || upgradesQuorum
    this.first = { ...setOf(members), ...(initialVoters === undefined && { ids: model.voters }) }
    this.#committed = [this.first]
    bus.addPart({
      MetadataBatchCommitted: ({ batch }) => this.in(batch) && this.#committed.push(this.in(batch)!),
      ControllerMoved: ({ node, port }) => this.#movedTo.set(node, port),
    })
  }

  get committed(): VoterSet {
    return this.#committed.at(-1)!
  }

  /** The sets that a leader may have used while its high watermark was this. */
  around(highWatermark: number): readonly VoterSet[] {
    // The model learns of a commit when it is delivered, which may take several events.
    const knownEnd = Math.min(highWatermark, this.#model.metadata.endOffset)
    const appended = [...this.#byBatch.values()].flatMap((set) => (set && set.offset >= knownEnd ? [set] : []))
    return [this.committedBelow(highWatermark), ...appended]
  }

  /** The last set in a node's log, committed or not. With `endOffset`, the last one below that. */
  at(node: number, endOffset = Infinity): VoterSet {
    if (!this.isDynamic) return this.committed
    const { batches, startOffset } = this.#model.node(node).metadataLog
    const last = batches.findLast((batch) => this.in(batch) && batch.header.lastOffset < endOffset)
    return last === undefined ? this.committedBelow(Math.min(startOffset, endOffset)) : this.in(last)!
  }

  in(batch: Batch): VoterSet | undefined {
    if (!this.isDynamic || !batch.header.isControl) return undefined
    if (!this.#byBatch.has(batch)) this.#byBatch.set(batch, decodeSet(batch.bytes))
    return this.#byBatch.get(batch)
  }

  committedBelow(endOffset: number): VoterSet {
    return this.#committed.findLast(({ offset }) => offset < endOffset) ?? this.first
  }

  /** The voters that still have the directory with which the set lists them. */
  presentIn(set: VoterSet): readonly number[] {
    return isStatic(set) ? set.ids : set.ids.filter((id) => set.directories.get(id) === this.directoryOf(id))
  }

  /** Undefined while the node's disk is empty. */
  directoryOf(node: number): Uuid | undefined {
    return this.identityOf(node)?.directoryId
  }

  /** Undefined while the node's disk is empty. */
  identityOf(node: number): MetaProperties | undefined {
    const bytes = this.#model.node(node).disk().read('', META_PROPERTIES)
    const properties = bytes && parseMetaProperties(bytes)
    return typeof properties === 'object' ? properties : undefined
  }

  /** Where a controller listens, whatever the voter sets say. */
  portOf(node: number): number {
    return this.#movedTo.get(node) ?? CONTROLLER_PORT
  }

  hasMoved(node: number): boolean {
    return this.#movedTo.has(node)
  }
}

export function isStatic({ directories }: VoterSet): boolean {
  return directories.size === 0
}

/** The voter set in the last record of the first batch, which must be a control batch. */
export function decodeSet(bytes: Uint8Array): VoterSet | undefined {
  const { offset, key, value } = decodeRecords(bytes, 0).at(-1)!
  const record = decodeQuorumControlRecord(key, value)
  return record?.type === 'KRAFT_VOTERS' ? setOf(record.voters, offset) : undefined
}

export function setOf(members: readonly TracedVoter[], offset = -1): VoterSet {
  return {
    offset,
    ids: members.map(({ voterId }) => voterId),
    directories: new Map(members.map(({ voterId, voterDirectoryId }) => [voterId, voterDirectoryId])),
    ports: new Map(members.map(({ voterId, endpoints }) => [voterId, endpoints[0]?.port])),
  }
}

export function membersOf({ directories, ports }: VoterSet): readonly TracedVoter[] {
  return [...directories].map(([id, directoryId]) => voterOf(id, directoryId, ports.get(id) ?? -1))
}

export function voterOf(voterId: number, voterDirectoryId: Uuid, port: number): TracedVoter {
  return { voterId, voterDirectoryId, endpoints: [{ port }] }
}

/** Equal texts mean equal voters. */
export function describeVoters(set: VoterSet): string {
  const describe = (id: number) =>
    isStatic(set) ? id : `${id} (${set.directories.get(id)}, port ${set.ports.get(id)})`
  return (
    set.ids
      .toSorted((a, b) => a - b)
      .map(describe)
      .join(', ') || 'none'
  )
}
