import { apis } from '../../../protocol/apis.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import { METADATA_TOPIC_ID } from '../../../protocol/uuid.ts'
import type { FactOf } from '../../model/facts.ts'
import { protocolRule } from '../invariant.ts'

/** A fetch counts again when the leader stops holding it. */
const FETCH_WAIT_US = 500_000

/** The state holds when the node last changed its role, and when each replica last fetched from it. */
export const isolatedLeadersResign = protocolRule('L3 isolated leaders resign', {
  statement: 'A quorum leader resigns if a majority of the voters has not fetched from it for 1.5 fetch timeouts.',
  source: 'KIP-595; KAFKA-15489',
  scope: 'node',
  initial: (): { sinceUs: number; readonly fetchedUs: Map<number, number> } => ({ sinceUs: 0, fetchedUs: new Map() }),
  on: {
    QuorumRoleChanged(state, _, { nowUs }) {
      state.sinceUs = nowUs
    },
    RequestStarted({ fetchedUs }, fact, { nowUs }) {
      const replica = fetcherOf(fact)
      if (replica !== undefined) fetchedUs.set(replica, nowUs)
    },
    NodeTick({ sinceUs, fetchedUs }, { node: id }, model) {
      const { voters, quorum } = model
      if (voters.length < 2 || quorum.partOf(id)?.role !== 'leader' || quorum.isChangingRole(id)) return undefined
      const node = model.node(id)
      const needed = voters.length >> 1
      const times = voters.flatMap((voter) => (voter === id ? [] : (fetchedUs.get(voter) ?? 0))).sort((a, b) => b - a)
      const heardUs = Math.max(sinceUs, times[needed - 1]!)
      // If several followers are needed, the fetch of one may count for a whole period before that of another arrives.
      const limitUs = (needed > 1 ? 3 : 1.5) * node.setting('controller.quorum.fetch.timeout.ms') * 1000
      if (!node.hasWaited(Math.max(heardUs, node.quietSinceUs()), limitUs + FETCH_WAIT_US + node.slackUs)) return true
      return `it still leads the quorum, although no majority has fetched for ${Math.round((model.nowUs - heardUs) / 1000)} ms`
    },
  },
})

/** The replica that fetches metadata or a snapshot with this request, if it does. */
function fetcherOf({ api, request }: FactOf<'RequestStarted'>): number | undefined {
  if (api === apis.fetchSnapshot.key) return (request?.body as { replicaId: number } | undefined)?.replicaId
  const fetch = api === apis.fetch.key ? (request?.body as FetchRequest | undefined) : undefined
  return fetch?.topics[0]?.topicId === METADATA_TOPIC_ID
    ? Math.max(fetch.replicaId, fetch.replicaState.replicaId)
    : undefined
}
