import { apis } from '../../../protocol/apis.ts'
import type { FetchRequest } from '../../../protocol/messages/01-fetch.ts'
import { LOCAL } from '../../model/clock.ts'
import type { FactOf } from '../../model/facts.ts'
import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { guarantee, innerCheck, protocolRule } from '../invariant.ts'
import { FETCH_WAIT_US, metadataFetchOf } from './metadata-batches.ts'

/** A healed quorum may need one more election, because a timeout can still be running. */
const EPOCH_CHANGES_MAX = 1

export const quorumHasLeader = guarantee('L3 the quorum has a leader and keeps it', {
  statement:
    'Once the faults are healed, the reachable nodes follow one leader and keep it. A leader that stays cut off resigns.',
  source: 'Raft §5.2; KIP-996; KAFKA-15489',
  QuorumLeaderDue: (_, { core }, model) => leaderProblem(model, core) ?? true,
  QuorumObserved: (_, { core, outside, fromEpoch, forUs }, model) => {
    const stale = outside.find((node) => model.quorum.partOf(node)?.role === 'leader')
    if (stale !== undefined)
      return `node ${stale} still acts as the leader, although it lost contact with the majority long ago`
    const changes = highestEpoch(model, core) - fromEpoch
    const rose = `the epoch rose from ${fromEpoch} by ${changes} in ${forUs / 1_000_000} s although all faults are healed`
    return changes <= EPOCH_CHANGES_MAX || rose
  },
})

/** Undefined if one of these nodes leads and the others follow it. A run waits for that, or until its time is up. */
export function leaderProblem({ quorum, voterSets }: Model, core: readonly number[]): string | undefined {
  const leaders = core.filter((node) => quorum.partOf(node)?.role === 'leader')
  const [leader] = leaders
  if (leader === undefined) return `none of the nodes ${listed(core)} leads the quorum`
  if (leaders.length > 1) return `nodes ${leaders.join(' and ')} both act as the leader`
  if (!voterSets.at(leader).ids.includes(leader)) return `node ${leader} still leads after its removal from the voters`
  const { epoch } = quorum.partOf(leader)!
  const others = core.filter((node) => quorum.partOf(node)?.epoch !== epoch || quorum.partOf(node)?.leaderId !== leader)
  if (others.length === 0) return undefined
  return `node ${leader} leads in epoch ${epoch}, but nodes ${listed(others)} do not follow it`
}

export function highestEpoch({ quorum }: Model, nodes: readonly number[]): number {
  return Math.max(-1, ...nodes.map((node) => quorum.partOf(node)?.epoch ?? -1))
}

/** A timeout in a healthy cluster shows a lost wake-up, a dropped message or a wrong deadline, which the next election would hide. */
export const noNeedlessFailover = innerCheck('L3 no failover without a disturbance', {
  statement: 'While no controller is disturbed, no undisturbed node gives up the quorum leader or is fenced.',
  source: 'KIP-595; KIP-631',
  QuorumRoleChanged: (_, { node: id, role }, model) => {
    const node = model.node(id)
    const before = model.quorum.partOf(id)
    const timesOut =
      before?.role === 'leader' ? role === 'resigned' : before?.role === 'follower' && role === 'prospective'
    if (before === undefined || !timesOut) return undefined
    const timeoutUs = node.setting('controller.quorum.fetch.timeout.ms') * 1000
    const requestUs = node.setting('controller.quorum.request.timeout.ms') * 1000
    if (!model.quorum.leads(before.leaderId, before.epoch)) return true
    if (!model.voterSets.at(before.leaderId).ids.includes(before.leaderId)) return true
    if (Math.min(timeoutUs, requestUs) < FETCH_WAIT_US + roundTripsUs(model)) return undefined
    const what = role === 'resigned' ? 'resigns' : `gives up on its leader, node ${before.leaderId},`
    if (!isCalmFor(model, id, 3 * timeoutUs + requestUs)) return true
    return `node ${id} ${what} in epoch ${before.epoch}, although nothing has been disturbed`
  },
  ControllerDecided: (_, { node, term, before, after }, model) => {
    const id = [...before.brokers.keys()].find(
      (each) => before.isActive(each) && after.brokers.get(each)?.isFenced && term.mayHaveExpired(each),
    )
    if (id === undefined) return undefined
    // The broker's partitions are moved first, in slices, so its session may have expired long before this record.
    const expiredUs = term.sessions.get(id)?.fencingUs ?? model.nowUs
    if (term.sessionUs < term.node.setting('broker.heartbeat.interval.ms') * 1000 + 2 * roundTripsUs(model))
      return undefined
    const attemptUs = term.node.setting('internal.controller.attempt.timeout.ms') * 1000
    const calmUs = 2 * term.sessionUs + attemptUs + (model.nowUs - expiredUs)
    if (!term.node.hasWaited(term.startedUs, calmUs) || !isCalmFor(model, id, calmUs)) return true
    return `controller ${node} fences broker ${id} for its silence, although nothing has been disturbed`
  },
})

/** How long a few exchanges and syncs can take without any fault. */
function roundTripsUs({ nodes, latencyUs }: Model): number {
  return 40 * latencyUs + Math.max(...nodes.map(({ momentUs, options }) => momentUs + 20 * options.syncUs))
}

/** The duration includes the timeouts. A clock that is set must cause no failover. */
function isCalmFor({ calm, voters, nowUs }: Model, concerned: number, durationUs: number): boolean {
  const machines = [...new Set([concerned, ...voters])]
  return calm.hasLasted({ machines, needs: [...LOCAL, 'network'], recoveryUs: 0 }, nowUs - durationUs)
}

/** The state holds when the node last changed its role or its voters, and when each replica last fetched from it. */
export const isolatedLeadersResign = protocolRule('L3 isolated leaders resign', {
  statement: 'A quorum leader resigns if a majority of the voters has not fetched from it for 1.5 fetch timeouts.',
  source: 'KIP-595; KAFKA-15489',
  scope: 'node',
  initial: () => ({ sinceUs: 0, fetchedUs: new Map<number, number>() }),
  QuorumRoleChanged(state, _, { nowUs }) {
    state.sinceUs = nowUs
  },
  BatchAppended(state, { replica, batch }, { voterSets, nowUs }) {
    if (replica.isMetadata && voterSets.in(batch)) state.sinceUs = nowUs
  },
  RequestStarted({ fetchedUs }, fact, { nowUs }) {
    const replica = fetcherOf(fact)
    if (replica !== undefined) fetchedUs.set(replica, nowUs)
  },
  NodeTick({ sinceUs, fetchedUs }, { node: id }, model) {
    const { voterSets, quorum } = model
    if (quorum.partOf(id)?.role !== 'leader') return undefined
    const node = model.node(id)
    const voters = voterSets.at(id).ids
    const needed = (voters.length >> 1) + Number(!voters.includes(id))
    if (needed === 0) return undefined
    const times = voters.flatMap((voter) => (voter === id ? [] : (fetchedUs.get(voter) ?? 0))).sort((a, b) => b - a)
    const heardUs = Math.max(sinceUs, times[needed - 1]!)
    // If several followers are needed, the fetch of one may count for a whole period before that of another arrives.
    const limitUs = (needed > 1 ? 3 : 1.5) * node.setting('controller.quorum.fetch.timeout.ms') * 1000
    // A fetch counts again when the leader stops holding it.
    if (!node.isOverdue(heardUs, limitUs + FETCH_WAIT_US)) return true
    if (model.isExcused('a quorum leader that has stopped acting', quorum.isChangingRole(id))) return undefined
    return `it still leads the quorum, although no majority has fetched for ${Math.round((model.nowUs - heardUs) / 1000)} ms`
  },
})

/** The replica that fetches metadata or a snapshot with this request, if it does. */
function fetcherOf({ api, request }: FactOf<'RequestStarted'>): number | undefined {
  if (api === apis.fetchSnapshot.key) return (request?.body as { replicaId: number } | undefined)?.replicaId
  const fetch = api === apis.fetch.key ? (request?.body as FetchRequest | undefined) : undefined
  return fetch && metadataFetchOf(fetch) && Math.max(fetch.replicaId, fetch.replicaState.replicaId)
}
