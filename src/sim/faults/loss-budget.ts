/**
 * What faults may destroy without leaving the durability contract. A fault that would exceed the budget is declined.
 *
 * A quorum survives the permanent loss of a minority of its voters (Raft §5). Whether a partition survives a
 * loss depends on its current ISR, so the run answers that with `mayLose`.
 *
 * Once a controller has lost a disk, a majority of all controllers must remain voters. They are then a majority of every voter set.
 */

/** What a node loses: its unflushed data, its whole disk, or only its process. */
export type LossCause = 'power' | 'disk' | 'process'

type Role = 'controller' | 'broker'

export interface LossBudgetOptions {
  readonly plan: {
    readonly profile: 'default' | 'beyond-the-promise'
    readonly nodes: readonly { readonly id: number; readonly roles: readonly Role[] }[]
    readonly initialVoters?: number
    readonly upgradesQuorum?: boolean
  }
  /** Whether the plan's clients rely on the records in partitions. */
  readonly reliesOnRecords: boolean
  /** Whether every partition, or the named one, survives this loss on these nodes. */
  readonly mayLose: (nodes: readonly number[], cause: LossCause, partition?: string) => boolean
  /** Whether the replicas of this partition lack no committed record, apart from damaged batches. Default: false. */
  readonly hasOnlyRot?: (partition: string) => boolean
  /** The controllers that may be unable to vote, because of an empty disk or a change of the voters. Default: none. */
  readonly nonVoters?: () => Iterable<number>
}

export class LossBudget {
  readonly #options: LossBudgetOptions
  readonly #lost = new Set<number>()
  readonly #moved = new Set<number>()
  #hasLostController = false
  /** The one node on which any bit may flip, or `batches` if several have damaged batches. */
  #rotten: number | 'batches' | undefined

  constructor(options: LossBudgetOptions) {
    this.#options = options
  }

  /** Whether the plan allows damage that the contract does not cover. */
  get allowsDamage(): boolean {
    return this.#options.plan.profile !== 'default'
  }

  /** Whether no client relies on the records in partitions. */
  get allowsLossOfRecords(): boolean {
    return !this.#options.reliesOnRecords
  }

  /** Whether a partition can move to another broker. */
  get hasSeveralBrokers(): boolean {
    return this.#nodesIn('broker').length > 1
  }

  get hasDynamicQuorum(): boolean {
    const { initialVoters, upgradesQuorum = false, nodes } = this.#options.plan
    return (initialVoters !== undefined || upgradesQuorum) && nodes.length > 1
  }

  allowsVoterAddition(node: number): boolean {
    return this.hasDynamicQuorum && this.#nodesIn('controller').includes(node)
  }

  allowsVoterRemoval(node: number): boolean {
    return this.allowsVoterAddition(node) && (!this.#hasLostController || this.#canLoseAnother('controller'))
  }

  /**
   * Whether a voter may move, and if so counts it as moved. It cannot be called until the voter set has its address. A node that was
   * away finds the quorum only if every majority has a member at its first address.
   */
  takeAddress(node: number): boolean {
    const moved = new Set([...this.#moved, node])
    if (!this.#isVoter(node) || moved.size > (this.#nodesIn('controller').length - 1) >> 1) return false
    if (!this.#canLoseAnother('controller') || !this.allowsCrash(node)) return false
    this.#moved.add(node)
    this.#hasLostController = true
    return true
  }

  /** Only a voter is called by the leader, which is how a node that lists no other finds its quorum again. */
  allowsLossOfLogs(node: number): boolean {
    return this.#isVoter(node) && this.allowsEmptyDisk(node)
  }

  /** Whether the node's process may end without a clean shutdown. */
  allowsCrash(node: number): boolean {
    return this.allowsDamage || this.#options.mayLose([node], 'process')
  }

  /** Whether the nodes may lose what they have not flushed. */
  allowsPowerLoss(nodes: readonly number[]): boolean {
    return this.allowsDamage || this.#options.mayLose(nodes, 'power')
  }

  /** Whether the node may return with an empty disk. A voter counts as lost until it has caught up. */
  allowsEmptyDisk(node: number): boolean {
    const isController = this.#nodesIn('controller').includes(node)
    const isAllowed = (!isController || this.#canLoseAnother('controller')) && this.#options.mayLose([node], 'disk')
    this.#hasLostController ||= isAllowed && isController
    return isAllowed
  }

  /** Whether bits may flip on the node's disk. If so, they may on no other from then on. */
  takeRot(node: number): boolean {
    if (this.allowsDamage) return true
    if (this.#lost.size > 0 || this.#nodesIn('broker').length < 2) return false
    this.#rotten ??= node
    return this.#rotten === node
  }

  /** Whether batches may be damaged on any node. If so, no other bits may flip from then on. */
  takeDamagedBatches(): boolean {
    if (this.allowsDamage) return true
    if (this.#lost.size === 0) this.#rotten ??= 'batches'
    return this.#rotten === 'batches'
  }

  /** Whether a batch of this partition may be damaged, provided that the other replicas have it. */
  allowsDamagedBatch(partition: string): boolean {
    return this.allowsDamage || this.#options.hasOnlyRot?.(partition) === true
  }

  /** Whether a bit may flip in a partition's directory, or elsewhere. The node may then refuse its disk, and get an empty one. */
  allowsRot(node: number, partition: string | undefined): boolean {
    if (this.allowsDamage) return true
    return partition === undefined ? this.allowsEmptyDisk(node) : this.#options.mayLose([node], 'disk', partition)
  }

  /** Whether the node may be lost permanently, in addition to those lost before. If so, it is counted as lost. */
  takeDisk(node: number): boolean {
    const planned = this.#options.plan.nodes.find(({ id }) => id === node)
    if (planned === undefined || this.#lost.has(node)) return false
    const isAllowed = planned.roles.every((role) => this.#canLoseAnother(role))
    if (isAllowed) this.#lost.add(node)
    this.#hasLostController ||= isAllowed && planned.roles.includes('controller')
    return isAllowed
  }

  #isVoter(node: number): boolean {
    return (
      this.allowsVoterAddition(node) &&
      !this.#lost.has(node) &&
      ![...(this.#options.nonVoters?.() ?? [])].includes(node)
    )
  }

  #canLoseAnother(role: Role): boolean {
    // The upgrade of a static quorum might record a directory or an address that has just been lost.
    if (role === 'controller' && this.#options.plan.upgradesQuorum) return false
    const all = this.#nodesIn(role)
    const lost = all.filter((id) => this.#lost.has(id)).length + 1
    const others = [...(this.#options.nonVoters?.() ?? [])].length
    if (role === 'controller') return lost + others <= (all.length - 1) >> 1
    return !this.#options.reliesOnRecords && lost < all.length
  }

  #nodesIn(role: Role): readonly number[] {
    return this.#options.plan.nodes.filter(({ roles }) => roles.includes(role)).map(({ id }) => id)
  }
}
