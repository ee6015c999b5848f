/**
 * Damage that the durability contract does not cover, and which violations it excuses (`docs/internals/excuses.md`). Only a leader
 * passes its corrupt data on, so until it has led, the safety invariants that depend on one node alone still hold at all other nodes.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Basis } from '../basis.ts'
import type { Copy, PartitionLogState } from '../partitions/partition-log.ts'
import type { View } from '../view.ts'
import type { Host, ReplicaState } from './replica.ts'

type Needs = Pick<Basis, 'isCluster' | 'voters'>

type PartitionLog = View<PartitionLogState<Copy>>

interface DamagedNode {
  readonly id: number
  readonly damage: Damage
  readonly replicas: ReadonlyMap<string, Pick<ReplicaState<Host>, 'log' | 'role'>>
  readonly metadataLog: { readonly endOffset: number }
}

/** What a violation is about. */
export interface Subject {
  /** The name of the partition's directory. */
  readonly partition: string | undefined
  /** The node at which it was observed. */
  readonly node: number | undefined
  /** Whether the invariant depends on that node alone. */
  readonly isLocal: boolean
  readonly isLiveness: boolean
}

/** Whether damage on any node may have caused a violation. */
export function isExcused(
  { nodes, isCluster }: Needs & { readonly nodes: readonly DamagedNode[] },
  { partition, node, isLocal, isLiveness }: Subject,
): boolean {
  return nodes.some(({ id, damage }) => {
    if (id === node && damage.affects(partition)) return true
    // A single broker on a new disk is a new cluster, which must be correct in itself.
    if (isLocal && !isCluster && !isLiveness) return false
    if (damage.harmsQuorum) return true
    if (partition === undefined) return isLiveness && damage.mayHoldUp(node)
    return damage.affectsReplicasOf(partition) && !(isLocal && !isLiveness && damage.isConfined(partition))
  })
}

export class Damage {
  /** Something was damaged in this run. */
  hasOccurred = false
  /** The node may have forgotten its vote, or metadata that it acknowledged. A static voter keeps its id on an empty disk. */
  harmsQuorum = false
  readonly #model: Needs
  readonly #node: DamagedNode
  /** The damaged directories of the current disk, each with its partition if that is known. */
  readonly #directories = new Map<string, PartitionLog | undefined>()
  /** The partitions whose committed records may have changed because of this node. */
  readonly #logs = new Set<PartitionLog>()
  /** Those of them that are only corrupt here, and that this node has not led since. */
  readonly #confined = new Set<PartitionLog>()

  constructor(model: Needs, node: DamagedNode) {
    this.#model = model
    this.#node = node
  }

  /** Whether this node's replica of a partition may be damaged. Without a partition, whether everything here may be. */
  affects(partition: string | undefined): boolean {
    if (this.#directories.has(METADATA_PARTITION)) return true
    if (partition === undefined || !this.#directories.has(partition)) return false
    const log = this.#directories.get(partition)
    return log === undefined || isInUse(log)
  }

  /** Whether the damage may have reached the other replicas of a partition, which copy from this one if it leads. */
  affectsReplicasOf(partition: string): boolean {
    if (partition === METADATA_PARTITION) return this.#directories.has(partition)
    return [...this.#logs].some((log) => log.name === partition && isInUse(log))
  }

  /** Whether no other replica of a partition can have copied the damage yet. */
  isConfined(partition: string): boolean {
    const logs = [...this.#logs].filter((log) => log.name === partition && isInUse(log))
    return logs.length > 0 && logs.every((log) => this.#confined.has(log))
  }

  /** Whether the damage may delay the work of a node, or without one, the convergence of the metadata. */
  mayHoldUp(node: number | undefined): boolean {
    if (node === undefined) return this.#directories.has(METADATA_PARTITION)
    return [...this.#logs].some((log) => log.replicaAt(node) !== undefined)
  }

  applyCorruption(path: string): void {
    const directory = path.slice(0, Math.max(0, path.indexOf('/')))
    const { log, role } = this.#node.replicas.get(directory) ?? {}
    if (log !== undefined && role !== 'leader' && !this.#logs.has(log)) this.#confined.add(log)
    this.#directories.set(directory, log)
    if (log !== undefined) this.#logs.add(log)
    this.hasOccurred = true
    this.harmsQuorum ||= directory === METADATA_PARTITION && this.#isVoter
  }

  applyLeadership(partition: string): void {
    for (const log of this.#confined) if (log.name === partition) this.#confined.delete(log)
  }

  applyExcessLoss(log: PartitionLog): void {
    this.#confined.delete(log)
    this.#directories.set(log.name, log)
    this.#logs.add(log)
    this.hasOccurred = true
  }

  /** The loss windows decide for replicated partitions whether the wipe has exceeded their budget. */
  applyWipe(hadVoted: boolean): void {
    const { metadataLog, replicas } = this.#node
    const hadPromised = metadataLog.endOffset > 0 || hadVoted
    this.#directories.clear()
    this.#confined.clear()
    this.harmsQuorum ||= this.#isVoter && (hadPromised || !this.#model.isCluster)
    for (const { log } of replicas.values()) if (log?.replicationFactor === 1) this.#logs.add(log)
    this.hasOccurred ||= this.harmsQuorum || this.#logs.size > 0
  }

  get #isVoter(): boolean {
    return this.#model.voters.includes(this.#node.id)
  }
}

function isInUse(log: PartitionLog): boolean {
  return log.partition !== undefined || log.replicas.length > 0
}
