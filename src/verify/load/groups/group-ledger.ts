/**
 * Judges one consumer group while it runs, in bounded memory. Every commit has the next number as its offset, so the
 * numbers also order assignments and commits without a clock.
 *
 * - A member provably owns a partition from its assignment until it sends the last commit that is acknowledged. Two such
 *   tenures must not overlap. A member that was expelled and does not know it has its commits refused, so it proves nothing.
 * - A read must return at least the highest offset that was acknowledged before it, or that of a commit with an unknown
 *   outcome, which may arrive late. A deposed coordinator may miss the commits of its successor, but not its own.
 * - A group that its coordinator calls stable must have an owner for every partition.
 *
 * The workloads' checker of commits is not used, because it needs a whole history and the simulator's view of the wire.
 */

/** Times are in ms since the start of the run. */
export type GroupDamage = { readonly atMs: number; readonly partition: number } & (
  | {
      readonly kind: 'commit-went-back' | 'commit-vanished'
      readonly acknowledged: number
      readonly read: number | null
      readonly broker: number
    }
  | { readonly kind: 'two-owners'; readonly members: readonly [number, number] }
  | { readonly kind: 'no-owner' }
)

/** One member's ownership of one partition, in commit numbers. Both bounds are inclusive. */
export interface Tenure {
  readonly member: number
  readonly partition: number
  readonly from: number
  provenUntil: number
  isHeld: boolean
}

/** For each partition, the highest offset that each broker has acknowledged. */
type Floors = readonly ReadonlyMap<number, number>[]

interface PartitionState {
  /** The held tenures and the most recent others. */
  tenures: Tenure[]
  /** Replaced on every change, so that a read can keep the one from its start. */
  floors: ReadonlyMap<number, number>
  unownedSinceMs: number | undefined
  /** Since when every description of the group was stable and lacked the partition. */
  unassignedSinceMs: number | undefined
}

/** Enough for the leader of a classic group, or for a coordinator, to learn of a topic and to assign it. */
export const UNASSIGNED_MS_MAX = 20_000
const TENURES_MAX = 8
const UNKNOWN_MAX = 10_000
const DAMAGE_MAX = 200

export class GroupLedger {
  /** The first anomalies. */
  readonly damage: GroupDamage[] = []
  readonly counts = { acknowledged: 0, refused: 0, unknown: 0, reads: 0, staleReads: 0, handovers: 0 }
  readonly #nowMs: () => number
  readonly #partitions: readonly PartitionState[]
  /** The commits that are in flight or have an unknown outcome. */
  readonly #open = new Set<number>()
  readonly #reported = new Set<string>()
  #next = 1
  #longestUnownedMs = 0

  constructor(partitions: number, nowMs: () => number) {
    this.#nowMs = nowMs
    this.#partitions = Array.from({ length: partitions }, () => ({
      tenures: [],
      floors: new Map(),
      unownedSinceMs: undefined,
      unassignedSinceMs: undefined,
    }))
  }

  get nextOffset(): number {
    return this.#next
  }

  get floors(): Floors {
    return this.#partitions.map(({ floors }) => floors)
  }

  /** The longest time between two owners of a partition, as the members saw it. */
  get longestUnownedMs(): number {
    const nowMs = this.#nowMs()
    return Math.max(
      this.#longestUnownedMs,
      ...this.#partitions.map(({ unownedSinceMs = nowMs }) => nowMs - unownedSinceMs),
    )
  }

  /** The partitions that have no owner with an acknowledged commit of at least this offset. */
  unprovenSince(offset: number): readonly number[] {
    return this.#partitions.flatMap(({ tenures }, partition) =>
      tenures.some(({ isHeld, provenUntil }) => isHeld && provenUntil >= offset) ? [] : [partition],
    )
  }

  take(member: number, partition: number): Tenure {
    const state = this.#partitions[partition]!
    const tenure = { member, partition, from: this.#next, provenUntil: 0, isHeld: true }
    if ((state.tenures.at(-1)?.member ?? member) !== member) this.counts.handovers++
    state.tenures = [...state.tenures, tenure].filter(({ isHeld }, at, all) => isHeld || at >= all.length - TENURES_MAX)
    this.#longestUnownedMs = this.longestUnownedMs
    state.unownedSinceMs = state.unassignedSinceMs = undefined
    return tenure
  }

  release(tenure: Tenure): void {
    const state = this.#partitions[tenure.partition]!
    tenure.isHeld = false
    if (!state.tenures.some(({ isHeld }) => isHeld)) state.unownedSinceMs ??= this.#nowMs()
  }

  /** Returns the offset to commit, which must be sent only once. */
  beginCommit(): number {
    if (this.#open.size === UNKNOWN_MAX) this.#open.delete(this.#open.values().next().value!)
    this.#open.add(this.#next)
    return this.#next++
  }

  failCommit(offset: number, outcome: 'refused' | 'unknown'): void {
    this.counts[outcome]++
    if (outcome === 'refused') this.#open.delete(offset)
  }

  acknowledgeCommit(offset: number, tenures: readonly Tenure[], broker: number): void {
    this.counts.acknowledged++
    this.#open.delete(offset)
    for (const tenure of tenures) {
      const { member, partition, from } = tenure
      const state = this.#partitions[partition]!
      state.floors = new Map(state.floors).set(broker, Math.max(offset, state.floors.get(broker) ?? 0))
      tenure.provenUntil = offset
      const rival = state.tenures.find(
        (other) => other.member !== member && other.from <= offset && from <= other.provenUntil,
      )
      if (rival === undefined) continue
      const members = [Math.min(rival.member, member), Math.max(rival.member, member)] as const
      this.#report({ kind: 'two-owners', atMs: this.#nowMs(), partition, members }, Math.max(from, rival.from))
    }
  }

  /**
   * Judges the offsets that a broker has returned, by partition. `floors` are from before the request. `isCoordinator`
   * says whether the broker has proven that it was not deposed.
   */
  judgeRead(offsets: ReadonlyMap<number, number>, floors: Floors, broker: number, isCoordinator: boolean): void {
    let isStale = false
    for (const [partition, byBroker] of floors.entries()) {
      const acknowledged = Math.max(0, ...byBroker.values())
      const read = offsets.get(partition) ?? null
      if ((read ?? 0) >= acknowledged || (read !== null && this.#open.has(read))) continue
      if (isCoordinator || (read ?? 0) < (byBroker.get(broker) ?? 0)) {
        const kind = read === null ? 'commit-vanished' : 'commit-went-back'
        this.#report({ kind, atMs: this.#nowMs(), partition, acknowledged, read, broker }, acknowledged)
      } else isStale = true
    }
    this.counts.reads++
    if (isStale) this.counts.staleReads++
  }

  /** `assigned` has the partitions of a stable group. It is undefined if the group rebalances or was not described. */
  judgeDescription(assigned: ReadonlySet<number> | undefined): void {
    const nowMs = this.#nowMs()
    for (const [partition, state] of this.#partitions.entries()) {
      const isMissing = assigned?.has(partition) === false && !state.tenures.some(({ isHeld }) => isHeld)
      const atMs = isMissing ? (state.unassignedSinceMs ?? nowMs) : undefined
      state.unassignedSinceMs = atMs
      if (atMs !== undefined && nowMs - atMs >= UNASSIGNED_MS_MAX)
        this.#report({ kind: 'no-owner', atMs, partition }, atMs)
    }
  }

  /** An anomaly is observed many times. `occasion` tells it from the next one of its kind. */
  #report(damage: GroupDamage, occasion: number): void {
    const key = `${damage.kind} ${damage.partition} ${occasion}`
    if (this.#reported.has(key) || this.damage.length === DAMAGE_MAX) return
    this.#reported.add(key)
    this.damage.push(damage)
  }
}
