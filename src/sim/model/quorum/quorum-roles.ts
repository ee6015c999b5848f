/** Each node's role in the quorum, and the election state that it has persisted. */

import type { QuorumRole } from '../../../broker/observe/events.ts'
import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { VoterSets } from './voter-sets.ts'

type Needs = Pick<Cluster, 'nowUs' | 'voters' | 'node'> & { readonly voterSets: VoterSets }

export interface QuorumPart {
  readonly role: QuorumRole
  readonly epoch: number
  /** −1 if the node knows no leader. */
  readonly leaderId: number
}

export interface PersistedVote {
  readonly epoch: number
  /** −1 if the node has not voted in this epoch. */
  readonly votedFor: number
}

/** How far a voter has flushed the metadata log. */
interface Flushed {
  readonly flushedEnd: number
  /** The epoch of the last flushed record, or −1. */
  readonly epoch: number
}

export class QuorumRoles {
  /** The highest one that any node has reached. `Model.metadata` may lag, because records are delivered in slices. */
  highWatermark = 0
  /** The voters that have not been ready since they lost their disks, each with the high watermark at that time. */
  readonly wipedVoters = new Map<number, number>()
  readonly #parts = new Map<number, QuorumPart>()
  readonly #votes = new Map<number, PersistedVote>()
  /** By epoch. */
  readonly #leaders = new Map<number, number>()
  readonly #persistingSinceUs = new Map<number, number>()
  /** What each node had flushed when its last process before a wipe ended. */
  readonly #flushedAtEnd = new Map<number, Flushed>()
  /** The same, as of its last wipe. */
  readonly #lost = new Map<number, Flushed | undefined>()
  readonly #model: Needs

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    bus.addPart({
      BrokerStarting: ({ node }) => this.#parts.delete(node),
      StateEntered: ({ node, state }) => state === 'persisting-vote' && this.#persistingSinceUs.set(node, model.nowUs),
      VotePersisted: ({ node, epoch, votedFor }) => {
        this.#votes.set(node, { epoch, votedFor })
        this.#persistingSinceUs.delete(node)
      },
      QuorumHighWatermarkMoved: ({ highWatermark }) => {
        this.highWatermark = Math.max(this.highWatermark, highWatermark)
      },
      DiskReplaced: ({ node }) => {
        this.#votes.delete(node)
        this.#lost.set(node, this.#flushedAtEnd.get(node))
        if (model.voters.includes(node) && model.voters.length > 1) this.wipedVoters.set(node, this.highWatermark)
      },
      ProcessEnded: ({ node }) => this.wipedVoters.has(node) || this.#flushedAtEnd.set(node, this.#flushedBy(node)),
      ProcessReady: ({ node }) => this.wipedVoters.delete(node),
      QuorumRoleChanged: ({ node, role, epoch, leaderId }) => {
        this.#parts.set(node, { role, epoch, leaderId })
        if (role === 'leader') this.#leaders.set(epoch, node)
      },
    })
  }

  /** What a wiped voter had acknowledged before. The leader may count that until a static voter fetches again, or a dynamic one is removed. */
  lostBy(voter: number): Flushed | undefined {
    return this.wipedVoters.has(voter) || this.#model.voterSets.isDynamic ? this.#lost.get(voter) : undefined
  }

  /** The latest epoch of which a voter may have acknowledged a record. */
  flushedEpochOf(voter: number): number {
    return Math.max(this.#flushedBy(voter).epoch, this.lostBy(voter)?.epoch ?? -1)
  }

  #flushedBy(node: number): Flushed {
    const log = this.#model.node(node).metadataLog
    return { flushedEnd: log.flushedEnd, epoch: log.batchAt(log.flushedEnd - 1)?.header.leaderEpoch ?? -1 }
  }

  /** The leader of the highest epoch that had one. */
  get lastLeader(): number | undefined {
    return this.#leaders.get(Math.max(...this.#leaders.keys()))
  }

  /** The node that became the leader of an epoch, whether or not it still leads. */
  leaderOf(epoch: number): number | undefined {
    return this.#leaders.get(epoch)
  }

  /** Whether the node has been the leader of this epoch or of a later one. */
  hasLedSince(node: number, epoch: number): boolean {
    return [...this.#leaders].some(([each, leader]) => each >= epoch && leader === node)
  }

  /** Undefined until the node's current process has taken a role. */
  partOf(node: number): QuorumPart | undefined {
    return this.#parts.get(node)
  }

  leads(node: number, epoch: number): boolean {
    const part = this.#parts.get(node)
    return part?.role === 'leader' && part.epoch === epoch
  }

  /** Whether the node has already left its role, and will report the next one when that is durable. Only a disturbance makes that slow. */
  isChangingRole(node: number): boolean {
    const sinceUs = this.#persistingSinceUs.get(node) ?? -1
    return sinceUs >= this.#model.node(node).previousEndUs && !this.#model.node(node).hasHadTime(sinceUs)
  }

  /** It survives restarts. */
  voteOf(node: number): PersistedVote | undefined {
    return this.#votes.get(node)
  }
}
