/**
 * Runs the invariants over several nodes, and keeps what they share: what each node told of the quorum, the one committed
 * metadata log, and what its records amount to.
 *
 * Each event is first shown to the invariants, then taken note of; what it commits for the first time is shown last.
 */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import type { BrokerEvent } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { METADATA_TOPIC_ID } from '../../../protocol/uuid.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import { ClusterState } from '../../model/metadata/cluster-state.ts'
import { CommittedLog } from '../../model/metadata/committed-log.ts'
import { QuorumGhost } from '../../model/quorum/quorum-ghost.ts'
import type { ClusterInvariant, ClusterJudged } from './cluster-invariant.ts'
import { highestEpoch, leaderOutside, leaderProblem } from './l3-leadership.ts'
import { type Convergence, convergenceProblem } from './l4-convergence.ts'
import { namesBrokerEpoch } from './s8-earlier-lives-are-refused.ts'
import { newClusterInvariants } from './table.ts'

export type ClusterWatchOptions = Pick<ClusterJudged, 'voters' | 'ghostOf' | 'disk' | 'nowUs'> & {
  readonly broken: (name: string) => ClusterJudged['broken']
  /** Records count now, and the state has taken note. Default: nobody is told. */
  readonly onRecords?: (records: readonly MetadataRecord[]) => void
}

interface Watched {
  readonly invariant: ClusterInvariant
  readonly judged: ClusterJudged
}

export class ClusterWatch {
  readonly #options: ClusterWatchOptions
  readonly #committed = new CommittedLog()
  /** What the committed metadata amounts to. */
  readonly state = new ClusterState()
  readonly #quorum = new QuorumGhost()
  readonly #watched: readonly Watched[]
  /** Answers of the present event. */
  readonly #answered: SeenResponse[] = []

  constructor(options: ClusterWatchOptions) {
    const shared = { committed: this.#committed, state: this.state, quorum: this.#quorum }
    this.#options = options
    this.#watched = newClusterInvariants().map((invariant) => ({
      invariant,
      judged: { ...options, ...shared, broken: options.broken(invariant.name) },
    }))
  }

  /** The node that leads the quorum, or did last; undefined before there was one. */
  get leader(): number | undefined {
    return this.#quorum.lastLeader
  }

  onEvent(node: number, event: BrokerEvent): void {
    if (!isOfTheCluster(event)) return
    for (const { invariant, judged } of this.#watched) invariant.onEvent?.(judged, node, event)
    this.#quorum.observe(node, event)
    if (event.type === 'BrokerStarting') this.#committed.begin(node)
    if (event.type === 'MetadataCommitted') this.#learn(node, event.endOffset)
  }

  /** A node starts on an empty disk. An observer may forget its epoch; a voter may not. */
  onDiskWiped(node: number): void {
    if (!this.#options.voters.includes(node)) this.#quorum.forgetVote(node)
  }

  onResponse(response: SeenResponse): void {
    // Most answers are about records of clients.
    const { api, body } = response.request
    if (api === apis.produce || (api === apis.fetch && !isOfMetadata(body as FetchRequest))) return
    this.#answered.push(response)
  }

  /** Between two events: an answer and the commit that it waited for may be told in either order within one. */
  afterEvent(): void {
    if (this.#answered.length === 0) return
    for (const response of this.#answered.splice(0)) {
      for (const { invariant, judged } of this.#watched) invariant.onResponse?.(judged, response)
    }
  }

  /** L3: see `l3-leadership.ts`. */
  leaderProblem(core: readonly number[]): string | undefined {
    return leaderProblem(this.#quorum, core)
  }

  /** L3, of nodes that run and are cut off from the core. */
  leaderOutside(outside: readonly number[]): number | undefined {
    return leaderOutside(this.#quorum, outside)
  }

  /** Up to where metadata was told committed by anybody. */
  get committedEnd(): number {
    return this.#committed.endOffset
  }

  /** The highest epoch that a node of the core is in. */
  epochOf(core: readonly number[]): number {
    return highestEpoch(this.#quorum, core)
  }

  /** L4: see `l4-convergence.ts`. */
  convergenceProblem(of: Convergence): string | undefined {
    return convergenceProblem({ quorum: this.#quorum, state: this.state }, of)
  }

  #learn(node: number, endOffset: number): void {
    for (const batch of this.#committed.learn(
      node,
      this.#options.ghostOf(node).partition(METADATA_DIRECTORY).batches,
      endOffset,
    )) {
      const records = this.state.apply(batch)
      for (const { invariant, judged } of this.#watched) invariant.onCommitted?.(judged, node, batch, records)
      this.#options.onRecords?.(records)
    }
  }
}

function isOfMetadata({ topics }: FetchRequest): boolean {
  return topics[0]?.topicId === METADATA_TOPIC_ID
}

/** Logs of partitions and most requests, of which most events tell, are for others. */
function isOfTheCluster(event: BrokerEvent): boolean {
  if ('partition' in event) return event.partition === METADATA_DIRECTORY || event.type === 'IsrChangeAsked'
  return event.type === 'RequestStarted' ? namesBrokerEpoch(event.api) : event.type !== 'RequestAnswered'
}
