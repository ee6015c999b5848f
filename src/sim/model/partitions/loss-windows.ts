/**
 * The loss budget of partitions: whose replicas may have lost what they vouched for, and whose may lose it now.
 *
 * A window opens for a partition when the power of a broker with a replica fails, or its disk is lost; whoever is struck
 * while it is open is its victim too. It closes when every victim has registered again and is in the committed ISR with
 * everything that is committed. With a factor of 2 or more, `min(min.insync.replicas, factor) − 1` replicas may be victims at
 * a time: one more, and acknowledged records could be gone with all that had them. Without eligible leader replicas
 * (KIP-966) the last replica in sync leads again whatever it lost, so that nobody may be a victim.
 *
 * Whose process was killed has lost nothing, and may not lead either before it has caught up, for nobody can tell it from a
 * victim (KIP-966). While there are victims somebody else must be left who may lead and has everything; else the last known
 * leader leads, with what it has.
 *
 * A partition with one replica has no budget: a power loss may always take what it had not flushed, and nothing else may
 * be lost. A topic that answers only what is flushed loses nothing with the power. All of this follows from the committed
 * metadata and the ghost state; what brokers believe of their ISR counts for nothing. Source: the durability contract.
 */

import type { Uuid } from '../../../protocol/uuid.ts'
import type { ClusterState, CommittedPartition } from '../metadata/cluster-state.ts'

/**
 * What ends a life uncleanly: the power, which takes records that were not flushed; the disk, which takes all; or the end of
 * its process alone, which takes none.
 */
export type Taker = 'power' | 'disk' | 'process'

interface Struck {
  /** Of its broker's registration then. */
  readonly epoch: number
  /** Of the node's processes until then. A registration of one of them may be committed later, and says nothing of the loss. */
  readonly incarnationIds: readonly Uuid[]
  readonly mayLack: boolean
}

export interface LossWindowsOptions {
  readonly state: ClusterState
  /** Whether nothing of a topic is answered before it is flushed. */
  readonly isFlushedBeforeAnswer: (topic: string) => boolean
  /** `min.insync.replicas` of a topic. */
  readonly minInSync: (topic: string) => number
  /** Whether a partition has records. Uncommitted ones count: a leader may yet commit them on the word of a dead follower. */
  readonly hasRecords: (partition: CommittedPartition) => boolean
  /** Whether the log of a node's replica has everything that is committed. */
  readonly hasEverything: (node: number, partition: CommittedPartition) => boolean
}

export class LossWindows {
  readonly #options: LossWindowsOptions
  /** Who was struck and is not back, by topic id and index: `id/0`. */
  readonly #struck = new Map<string, Map<number, Struck>>()
  readonly #incarnationIds = new Map<number, readonly Uuid[]>()

  constructor(options: LossWindowsOptions) {
    this.#options = options
  }

  /** Whether all of these nodes may lose that at one moment. */
  allows(nodes: readonly number[], taker: Taker): boolean {
    this.close()
    for (const [key, partition] of this.#options.state.partitions) {
      const here = nodes.filter((node) => isHere(partition, node))
      if (here.length > 0 && taker === 'disk' && factorOf(partition) === 1) return false
      if (here.length === 0 || !this.#concerns(partition)) continue
      const struck = new Set([...(this.#struck.get(key)?.keys() ?? []), ...here])
      const victims = new Set([...this.#victims(key), ...(this.#takes(taker, partition) ? here : [])])
      if (victims.size > 0 && !this.#outlives(partition, struck, victims.size)) return false
    }
    return true
  }

  /** A process of the node begins to register. */
  registering(node: number, incarnationId: Uuid): void {
    this.#incarnationIds.set(node, [...(this.#incarnationIds.get(node) ?? []), incarnationId])
  }

  /** The node has lost that. */
  struck(node: number, taker: Taker): void {
    this.close()
    for (const [key, partition] of this.#options.state.partitions) {
      if (!isHere(partition, node) || !this.#concerns(partition)) continue
      const struck = this.#struck.get(key) ?? new Map<number, Struck>()
      const mayLack = this.#takes(taker, partition) || struck.get(node)?.mayLack === true
      const incarnationIds = this.#incarnationIds.get(node) ?? []
      this.#struck.set(key, struck.set(node, { epoch: this.#epochOf(node), incarnationIds, mayLack }))
    }
  }

  /** How many replicas of a partition may lack what is committed. */
  count(key: string): number {
    return this.#victims(key).length
  }

  /** Whether a replica may lack it, and the controller has not registered a new life of its broker since. */
  isUnknown(key: string, node: number): boolean {
    return this.#struck.get(key)?.get(node)?.mayLack === true && !this.#isRegisteredAgain(key, node)
  }

  /** Closes the windows whose victims are all back. To be called when an ISR has changed; `allows` and `struck` do it. */
  close(): void {
    const { state, hasEverything } = this.#options
    for (const [key, struck] of this.#struck) {
      const partition = state.partitions.get(key)
      // What a broker lost shows when it comes back: until then it is in the ISR, and its log as it was last seen.
      const isBack = (node: number) =>
        partition?.isr.includes(node) === true && this.#isRegisteredAgain(key, node) && hasEverything(node, partition)
      if (partition === undefined || [...struck.keys()].every(isBack)) this.#struck.delete(key)
    }
  }

  #victims(key: string): readonly number[] {
    return [...(this.#struck.get(key) ?? [])].filter(([, { mayLack }]) => mayLack).map(([node]) => node)
  }

  /** Whether so many victims are within the budget, and somebody is left to lead who was not struck. */
  #outlives(partition: CommittedPartition, struck: ReadonlySet<number>, victims: number): boolean {
    const isSafe = (node: number) => !struck.has(node) && this.#options.hasEverything(node, partition)
    return victims <= this.#budgetOf(partition) && [...partition.isr, ...partition.elr].some(isSafe)
  }

  #isRegisteredAgain(key: string, node: number): boolean {
    const struck = this.#struck.get(key)?.get(node)
    const registered = this.#options.state.brokers.get(node)
    if (registered !== undefined && struck?.incarnationIds.includes(registered.incarnationId) === true) return false
    return struck?.epoch !== this.#epochOf(node)
  }

  #concerns(partition: CommittedPartition): boolean {
    return factorOf(partition) > 1 && this.#options.hasRecords(partition)
  }

  #takes(taker: Taker, partition: CommittedPartition): boolean {
    if (taker === 'power') return !this.#options.isFlushedBeforeAnswer(this.#topicOf(partition))
    return taker === 'disk'
  }

  #budgetOf(partition: CommittedPartition): number {
    const { state, minInSync } = this.#options
    if (!state.tracksEligibleLeaders) return 0
    return Math.min(minInSync(this.#topicOf(partition)), factorOf(partition)) - 1
  }

  #epochOf(node: number): number {
    return this.#options.state.brokers.get(node)?.brokerEpoch ?? -1
  }

  #topicOf({ topicId }: CommittedPartition): string {
    return this.#options.state.topics.get(topicId) ?? ''
  }
}

/** How many replicas a partition is to have; those that a reassignment is adding do not count yet. */
export function factorOf({ replicas, adding }: Pick<CommittedPartition, 'replicas' | 'adding'>): number {
  return Math.max(1, replicas.length - adding.length)
}

function isHere({ replicas }: CommittedPartition, node: number): boolean {
  return replicas.includes(node)
}
