/**
 * What each leader of the quorum knows about the replicas of the metadata log, from the fetches that have reached it. A fetch is
 * _certain_ to count if the leader is active and the logs match. Any other fetch in its epoch may count.
 */

import { apis } from '../../../protocol/apis.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import { METADATA_TOPIC_ID, type Uuid } from '../../../protocol/uuid.ts'
import type { Cluster } from '../cluster.ts'
import type { Controllers } from '../controller/controllers.ts'
import { DefaultMap } from '../default-map.ts'
import type { FactBus } from '../fact-bus.ts'
import type { QuorumRoles } from './quorum-roles.ts'
import type { VoterSets } from './voter-sets.ts'

type Needs = Pick<Cluster, 'nowUs' | 'node'> & {
  readonly quorum: QuorumRoles
  readonly voterSets: VoterSets
  readonly controllers: Controllers
}

interface FetcherState {
  readonly id: number
  directoryId: Uuid
  /** The bounds of its log end, as the leader sees it. A held fetch counts again, even after a later one. −1 is unknown. */
  leastEnd: number
  mostEnd: number
  /** When its last fetch arrived. */
  heardUs: number
  /** When its first and its last certain fetch arrived, and the last of those at the leader's log end. */
  firstFetchUs?: number
  lastFetchUs?: number
  caughtUpUs?: number
  mayHaveCaughtUp: boolean
}

export type Fetcher = Readonly<FetcherState>

export class QuorumFetchers {
  readonly #model: Needs
  /** By the node that was asked, and by the epoch of the fetch. */
  readonly #fetchers = new DefaultMap<number, DefaultMap<number, FetcherState[]>>(() => new DefaultMap(() => []))

  constructor(model: Needs, bus: FactBus) {
    this.#model = model
    bus.addPart({
      RequestStarted: ({ node, api, request }) =>
        api === apis.fetch.key && request !== undefined && this.#applyFetch(node, request.body as FetchRequest),
    })
  }

  /** The replicas that have fetched from a node in its current epoch. */
  at(leader: number): readonly Fetcher[] {
    return this.#fetchers.of(leader).of(this.#model.quorum.partOf(leader)?.epoch ?? -1)
  }

  /** A static quorum knows a replica by its id alone, and so does a query without a directory. */
  find(leader: number, id: number, directoryId: Uuid | undefined): Fetcher | undefined {
    return this.#findIn(this.at(leader), id, directoryId)
  }

  #findIn<Each extends Fetcher>(fetchers: readonly Each[], id: number, directoryId: Uuid | undefined) {
    const wanted = this.#model.voterSets.isDynamic ? directoryId : undefined
    return fetchers.find((each) => each.id === id && (wanted ?? each.directoryId) === each.directoryId)
  }

  #applyFetch(node: number, { topics, replicaId, replicaState }: FetchRequest): void {
    const fetch = topics[0]?.topicId === METADATA_TOPIC_ID ? topics[0].partitions[0] : undefined
    if (fetch === undefined) return
    const id = Math.max(replicaId, replicaState.replicaId)
    if (id < 0 || id === node) return
    const { currentLeaderEpoch: epoch, fetchOffset: offset, lastFetchedEpoch, replicaDirectoryId: directoryId } = fetch
    const { nowUs, quorum, controllers } = this.#model
    const fetchers = this.#fetchers.of(node).of(epoch)
    let fetcher = this.#findIn(fetchers, id, directoryId)
    if (fetcher === undefined) {
      fetcher = { id, directoryId, leastEnd: -1, mostEnd: -1, heardUs: nowUs, mayHaveCaughtUp: false }
      fetchers.push(fetcher)
    }
    const log = this.#model.node(node).metadataLog
    const isActive = controllers.termAt(node)?.epoch === epoch && !quorum.isChangingRole(node)
    const isCertain =
      isActive && offset > log.startOffset && log.batchAt(offset - 1)?.header.leaderEpoch === lastFetchedEpoch
    fetcher.directoryId = directoryId
    fetcher.heardUs = nowUs
    fetcher.leastEnd = isCertain ? offset : Math.min(fetcher.leastEnd, offset)
    fetcher.mostEnd = Math.max(fetcher.mostEnd, offset)
    fetcher.mayHaveCaughtUp ||= offset >= log.endOffset
    if (!isCertain) return
    fetcher.firstFetchUs ??= nowUs
    fetcher.lastFetchUs = nowUs
    if (offset === log.endOffset) fetcher.caughtUpUs = nowUs
  }
}
