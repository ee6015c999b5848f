/**
 * Records what each broker did for the topic, and judges whether the cluster is as whole as at the start. It sends no requests.
 *
 * A broker that is cut off keeps serving old metadata, and a dead one stays in an ISR until its session ends. So a replica is in
 * sync only if its broker responds, and every responding leader of the topic lists the broker and has it in the ISR.
 */

import type { PartitionMetadata } from '../../client/metadata.ts'

/** One broker's metadata. */
export interface BrokerView {
  readonly askedMs: number
  readonly listed: ReadonlySet<number>
  readonly partitions: readonly PartitionMetadata[]
}

/** Replicas are those of the run's first topic. */
export interface BrokerResult {
  readonly id: number
  /** Whether the cluster first listed it during the run. */
  readonly hasJoined: boolean
  /** The number of partitions of which it was a replica at any time. */
  readonly replicasHeld: number
  /** How often it was unreachable, how often of those as a replica, and for how long in all. */
  readonly outages: number
  readonly outagesAsReplica: number
  readonly awayMs: number
  readonly hasLeftIsr: boolean
  /** Whether it has led a partition since its last outage, or at all if it had none. */
  readonly hasLedSince: boolean
  readonly replicasAtEnd: number
  readonly inSyncAtEnd: number
  /**
   * `in-sync`: it is up, and so are its replicas, if any. `unlisted`: its address responds, but it is fenced or unregistered.
   * `replaced`: it is gone, its replicas were moved, and another broker has joined. `never-reached`: it did not respond in this run.
   */
  readonly end: 'in-sync' | 'lagging' | 'unreachable' | 'unlisted' | 'replaced' | 'never-reached'
  /** Whether its end makes the run inconclusive. */
  readonly isMissing: boolean
}

export interface Recovery {
  readonly isComplete: boolean
  readonly brokers: readonly BrokerResult[]
  /** The partitions with fewer replicas in sync than at the start. Brokers that may be removed do not count. */
  readonly shrunkPartitions: readonly number[]
  /** Those of them that a reassignment has left with too few replicas, so that no wait helps. */
  readonly reassignedPartitions: readonly number[]
  /** How long the run waited for this state. */
  readonly waitedMs: number
}

interface BrokerState {
  readonly held: Set<number>
  view?: BrokerView
  downSinceMs: number | undefined
  outages: number
  outagesAsReplica: number
  awayMs: number
  hasJoined: boolean
  hasLeftIsr: boolean
  hasLedSince: boolean
}

export class BrokerLedger {
  readonly #brokers = new Map<number, BrokerState>()
  readonly #atStart: readonly PartitionMetadata[]
  readonly #partitions: PartitionMetadata[] = []
  readonly #removable: ReadonlySet<number>

  constructor(atStart: readonly PartitionMetadata[], removable: readonly number[]) {
    this.#atStart = atStart
    this.#removable = new Set(removable)
    for (const partition of atStart) this.setPartition(partition)
  }

  /** The newest known state of each. */
  get partitions(): readonly PartitionMetadata[] {
    return this.#partitions
  }

  setPartition(fresh: PartitionMetadata): void {
    const { partition, replicas, isr } = fresh
    for (const id of replicas) this.#stateOf(id).held.add(partition)
    for (const id of this.#partitions[partition]?.isr ?? []) if (!isr.includes(id)) this.#stateOf(id).hasLeftIsr = true
    this.#partitions[partition] = fresh
  }

  addBroker(id: number, { hasJoined }: { readonly hasJoined: boolean }): void {
    this.#stateOf(id).hasJoined ||= hasJoined
  }

  setView(id: number, view: BrokerView): void {
    const state = this.#stateOf(id)
    state.view = view
    state.hasLedSince ||= this.#partitions.some(
      ({ partition, leader }) => leader === id && view.partitions[partition]?.leader === id,
    )
  }

  /** Returns true if that is a change. */
  setDown(id: number, isDown: boolean, nowMs: number): boolean {
    const state = this.#stateOf(id)
    if ((state.downSinceMs !== undefined) === isDown) return false
    state.awayMs += nowMs - (state.downSinceMs ?? nowMs)
    state.downSinceMs = isDown ? nowMs : undefined
    if (isDown) state.outages++
    if (isDown) state.hasLedSince = false
    if (isDown && this.#replicasOn(id) > 0) state.outagesAsReplica++
    return true
  }

  /** Whether the broker is down, or has responded to a request from that time on. */
  isKnownSince(id: number, sinceMs: number): boolean {
    return this.#stateOf(id).downSinceMs !== undefined || this.#viewOf(id, sinceMs) !== undefined
  }

  /** Believes only the responses to requests from `sinceMs` on. */
  judge(sinceMs: number, nowMs: number): Recovery {
    const ids = [...this.#brokers.keys()].sort((left, right) => left - right)
    const responding = ids.filter((id) => this.#viewOf(id, sinceMs) !== undefined)
    const leaders = responding.filter((id) => this.#partitions.some(({ leader }) => leader === id))
    const views = (leaders.length > 0 ? leaders : responding).map((id) => this.#viewOf(id, sinceMs)!)
    const up = new Set(responding.filter((id) => views.every(({ listed }) => listed.has(id))))
    const inSync = this.#partitions.map(({ partition, replicas }) =>
      replicas.filter((id) => up.has(id) && views.every(({ partitions }) => isInSync(id, partitions[partition]))),
    )
    let successors = [...up].filter((id) => this.#stateOf(id).hasJoined && this.#replicasOn(id) > 0).length
    const brokers = ids.map((id): BrokerResult => {
      const { held, view, downSinceMs = nowMs, awayMs, ...history } = this.#stateOf(id)
      const replicasAtEnd = this.#replicasOn(id)
      const inSyncAtEnd = inSync.filter((isr) => isr.includes(id)).length
      let end: BrokerResult['end'] = responding.includes(id) ? 'unlisted' : 'unreachable'
      if (up.has(id)) end = inSyncAtEnd < replicasAtEnd ? 'lagging' : 'in-sync'
      else if (view === undefined && !history.hasJoined) end = 'never-reached'
      else if (held.size > 0 && replicasAtEnd === 0 && successors-- > 0) end = 'replaced'
      const isMissing = ['lagging', 'unreachable', 'unlisted'].includes(end) && !this.#removable.has(id)
      const counts = { awayMs: awayMs + nowMs - downSinceMs, replicasHeld: held.size, replicasAtEnd, inSyncAtEnd }
      return { id, ...history, ...counts, end, isMissing }
    })
    const shrunkPartitions = this.#atStart
      .filter(({ partition, isr }) => this.#countRequired(inSync[partition]!) < this.#countRequired(isr))
      .map(({ partition }) => partition)
    const reassignedPartitions = shrunkPartitions.filter(
      (partition) =>
        this.#partitions[partition]!.replicas.filter((id) => !this.#removable.has(id)).length <
        this.#countRequired(this.#atStart[partition]!.isr),
    )
    const isComplete = shrunkPartitions.length === 0 && !brokers.some(({ isMissing }) => isMissing)
    return { isComplete, brokers, shrunkPartitions, reassignedPartitions, waitedMs: nowMs - sinceMs }
  }

  /** A broker that died just before the run can be in the first ISR. */
  #countRequired(isr: readonly number[]): number {
    return isr.filter((id) => !this.#removable.has(id) && this.#stateOf(id).view !== undefined).length
  }

  #viewOf(id: number, sinceMs: number): BrokerView | undefined {
    const { view, downSinceMs } = this.#stateOf(id)
    return downSinceMs === undefined && view !== undefined && view.askedMs >= sinceMs ? view : undefined
  }

  #replicasOn(id: number): number {
    return this.#partitions.filter(({ replicas }) => replicas.includes(id)).length
  }

  #stateOf(id: number): BrokerState {
    if (!this.#brokers.has(id)) {
      const counts = { outages: 0, outagesAsReplica: 0, awayMs: 0 }
      this.#brokers.set(id, {
        held: new Set(),
        downSinceMs: undefined,
        hasJoined: false,
        hasLeftIsr: false,
        hasLedSince: false,
        ...counts,
      })
    }
    return this.#brokers.get(id)!
  }
}

function isInSync(id: number, partition: PartitionMetadata | undefined): boolean {
  if (partition === undefined || partition.leader < 0) return false
  return partition.isr.includes(id) && !partition.offlineReplicas.includes(id)
}
