import { apis } from '../../../protocol/apis.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import { DefaultMap } from '../../model/default-map.ts'
import { listed } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { isStatic } from '../../model/quorum/voter-sets.ts'
import { checkEach, innerCheck, type Outcome, protocolRule } from '../invariant.ts'
import { atOffset, FETCH_WAIT_US, isMajorityOf } from './metadata-batches.ts'

/** A voter gives its update a second, and then waits for another. The first attempt may have failed just before the calm. */
const UPDATE_US = 3_000_000

/** The state holds when each node last changed its role or its voters. */
export const voterChangesComplete = protocolRule('L3 changes of the voters complete', {
  statement:
    'A voter set is committed if a majority of it follows the leader, and a removed leader leads until then. A voter updates its entry exactly if it has moved.',
  source: 'Raft thesis §4.2.2; KIP-853',
  initial: () => new DefaultMap<number, number>(() => 0),
  VotersAdopted: (changedUs, { node }, { nowUs }) => void changedUs.set(node, nowUs),
  QuorumRoleChanged(changedUs, { node: id, role }, model) {
    const sinceUs = changedUs.of(id)
    changedUs.set(id, model.nowUs)
    const node = model.node(id)
    const set = model.voterSets.at(id)
    if (role !== 'resigned' || model.quorum.partOf(id)?.role !== 'leader' || set.ids.includes(id)) return undefined
    if (set.offset < node.deliveredEnd || node.mayHaveWaited(sinceUs, fetchTimeoutUs(node))) return true
    if (!model.calm.hasLasted({ machines: [id] }, model.nowUs - fetchTimeoutUs(node))) return undefined
    return atOffset(set.offset, `node ${id} resigns before its removal from the voters is committed`)
  },
  UpdateRaftVoterRequest(_, { request: { client }, body, isFromClient }, { voterSets }) {
    if (isFromClient) return undefined
    const port = body.listeners[0]?.port
    if (!voterSets.hasMoved(client)) return `node ${client} asks to update its entry, although it has never moved`
    const isOwn = body.voterId === client && body.voterDirectoryId === voterSets.directoryOf(client)
    const what = `node ${client} reports voter ${body.voterId} (${body.voterDirectoryId}) at port ${port}, which is not itself`
    return (isOwn && port === voterSets.portOf(client)) || what
  },
  NodeTick(changedUs, { node: id }, model) {
    const { voterSets, quorum } = model
    if (!voterSets.isDynamic || quorum.partOf(id)?.role !== 'leader') return undefined
    const node = model.node(id)
    const set = voterSets.at(id)
    const { epoch } = quorum.partOf(id)!
    const follows = (each: number) => quorum.partOf(each)?.epoch === epoch && quorum.partOf(each)?.leaderId === id
    const isOverdue = (voter: number, allowedUs: number) =>
      node.isOverdue(Math.max(changedUs.of(id), changedUs.of(voter)), allowedUs + model.node(voter).slackUs, [voter])
    const following = voterSets.presentIn(set).filter(follows)
    if (set.offset >= node.deliveredEnd) {
      // After a disturbance, a follower may wait for a lost response.
      const idle = following.filter((voter) => isOverdue(voter, fetchTimeoutUs(node)))
      const what = `node ${id} does not commit the voters ${listed(set.ids)}, although nodes ${listed(idle)} follow it`
      return !isMajorityOf(set, idle) || atOffset(set.offset, what)
    }
    const hasMoved = (voter: number) => !isStatic(set) && set.ports.get(voter) !== voterSets.portOf(voter)
    return checkEach(following.filter(hasMoved), (voter): Outcome => {
      const what = `node ${voter} listens on port ${voterSets.portOf(voter)}, but its entry still has port ${set.ports.get(voter)}`
      // The leader's connection to the new address may hang for its whole timeout, long after a disturbance.
      const probeUs = voter === id ? 0 : node.reconnectionUs
      return !isOverdue(voter, UPDATE_US + fetchTimeoutUs(node) + probeUs) || atOffset(set.offset, what)
    })
  },
})

/** The state holds the pending additions whose new voter has not been asked for its levels. */
export const newVotersAreAsked = innerCheck('L3 a new voter is asked at once', {
  statement: 'A controller that does not refuse the addition of a voter at once asks that voter for its levels.',
  source: 'KIP-853',
  initial: () => new Map<object, { readonly node: number; readonly voter: number; readonly arrivedUs: number }>(),
  ControllerRequestStarted(pending, { node, api, request }, { nowUs, voters, voterSets }) {
    if (api !== apis.addRaftVoter.key) return
    const { voterId: voter, listeners } = request as Decoded<typeof apis.addRaftVoter.request>
    if (voters.includes(voter) && listeners[0]?.port === voterSets.portOf(voter))
      pending.set(request, { node, voter, arrivedUs: nowUs })
  },
  ControllerRequestAnswered: (pending, { request }) => pending.delete(request) || undefined,
  ApiVersionsRequest(pending, { node, request: { client } }) {
    for (const [request, each] of pending) if (each.node === client && each.voter === node) pending.delete(request)
  },
  ProcessEnded(pending, { node }) {
    for (const [request, each] of pending) if (each.node === node) pending.delete(request)
  },
  Tick: (pending, _, model) =>
    checkEach(pending.values(), ({ node, voter, arrivedUs }) => {
      const other = model.node(voter)
      // A connection may hang for its whole timeout, long after a disturbance.
      const mayHang = other.incarnation > 1 || other.quietSinceUs(['network']) > 0
      const isLate = model.node(node).isOverdue(arrivedUs, mayHang ? model.node(node).reconnectionUs : 0, [voter])
      return !isLate || `controller ${node} neither refuses the new voter ${voter} nor asks it`
    }),
})

/** The state holds when a node last changed its role or its voters, and when it last called each voter. */
export const silentVotersAreCalled = innerCheck('L3 a leader calls silent voters', {
  statement: 'The leader of a dynamic quorum repeats its announcement to the voters that do not fetch.',
  source: 'KIP-853',
  scope: 'process',
  initial: () => ({ sinceUs: 0, calledUs: new Map<number, number>() }),
  QuorumRoleChanged: (state, _, { nowUs }) => void Object.assign(state, { sinceUs: nowUs }),
  VotersAdopted: (state, _, { nowUs }) => void Object.assign(state, { sinceUs: nowUs }),
  VoterCalled: ({ calledUs }, { voterId }, { nowUs }) => void calledUs.set(voterId, nowUs),
  NodeTick({ sinceUs, calledUs }, { node: id }, model) {
    const term = model.voterSets.isDynamic ? model.controllers.termAt(id) : undefined
    if (term === undefined) return undefined
    const { node } = term
    const set = model.voterSets.at(id)
    if (isStatic(set) || set.offset >= node.deliveredEnd) return undefined
    const allowedUs = fetchTimeoutUs(node) + FETCH_WAIT_US + node.setting('controller.quorum.request.timeout.ms') * 1000
    return checkEach(set.ids, (voter) => {
      if (voter === id) return undefined
      const lastUs = Math.max(
        sinceUs,
        term.startedUs,
        calledUs.get(voter) ?? 0,
        fetcherOf(model, id, voter)?.heardUs ?? 0,
      )
      return !node.isOverdue(lastUs, allowedUs) || `it does not call voter ${voter}, which has stopped fetching`
    })
  },
})

function fetcherOf({ quorumFetchers, voterSets }: Model, leader: number, voter: number) {
  return quorumFetchers.find(leader, voter, voterSets.at(leader).directories.get(voter))
}

function fetchTimeoutUs(node: Node): number {
  return node.setting('controller.quorum.fetch.timeout.ms') * 1000
}
