import { apiByKey, apis } from '../../../protocol/apis.ts'
import { UPGRADE_TYPE } from '../../../protocol/constants.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { LOCAL } from '../../model/clock.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { Model } from '../../model/model.ts'
import type { Fetcher } from '../../model/quorum/quorum-fetchers.ts'
import { describeVoters, isStatic, membersOf, setOf, type VoterSet, voterOf } from '../../model/quorum/voter-sets.ts'
import type { Finding } from '../findings.ts'
import { protocolRule } from '../invariant.ts'
import { atOffset, FETCH_WAIT_US } from './metadata-batches.ts'

/** A replica counts as caught up for this long after a fetch at the log end. */
const CAUGHT_UP_MS = 10_000

type Addition = Decoded<typeof apis.addRaftVoter.request>
type Update = Decoded<typeof apis.updateRaftVoter.request>
type Upgrade = Decoded<typeof apis.updateFeatures.request>

type Asked =
  | { readonly kind: 'addition'; readonly body: Addition }
  | { readonly kind: 'removal'; readonly body: Decoded<typeof apis.removeRaftVoter.request> }
  | { readonly kind: 'update'; readonly body: Update }
  | { readonly kind: 'upgrade'; readonly body: Upgrade }

/** A request that a controller has not responded to. */
type Call = Asked & {
  readonly node: number
  readonly arrivedUs: number
  readonly arrivedEvent: number
  /** The end of the controller's log when it arrived. */
  readonly arrivedEnd: number
  /** Whether the voter has sent its levels from the address in the request since. */
  wasProbed: boolean
  /** The set that was appended for it, and the calls that asked for the same and are not refused. */
  change?: { readonly set: VoterSet; readonly calls: Set<Call> }
}

export const voterCalls = protocolRule('S6 voters change as requested', {
  statement:
    'Each voter set is exactly what a valid request has asked for, a new voter has caught up, and a new address has responded. A request succeeds only with its effect. A refusal has its cause, tells nothing of an uncommitted voter set, and changes nothing.',
  source: 'KIP-853; KIP-1186; KAFKA-20661',
  initial: () => new Map<object, Call>(),
  ControllerRequestStarted(calls, { node, api, request }, model) {
    const asked = askedBy(api, request)
    if (asked === undefined) return
    const arrived = {
      arrivedUs: model.nowUs,
      arrivedEvent: model.eventNumber,
      arrivedEnd: model.node(node).metadataLog.endOffset,
    }
    calls.set(request, { ...asked, ...arrived, node, wasProbed: false })
  },
  ProcessEnded(calls, { node }) {
    for (const [request, call] of calls) if (call.node === node) calls.delete(request)
  },
  ApiVersionsResponse(calls, { node, request }, { voterSets }) {
    for (const call of calls.values()) {
      if (call.kind !== 'addition' && call.kind !== 'update') continue
      if (call.node !== request.client || call.body.voterId !== node) continue
      call.wasProbed ||= call.body.listeners[0]?.port === voterSets.portOf(node)
    }
  },
  BatchAppended(calls, { node, replica, batch }, model) {
    const set = replica.isMetadata ? model.voterSets.in(batch) : undefined
    if (set === undefined || !model.quorum.leads(node, batch.header.leaderEpoch)) return undefined
    const voters = describeVoters(set)
    // The first leader copies the first voters to the log.
    if (replica.endOffset === 0 && voters === describeVoters(model.voterSets.first)) return true
    const asking = [...calls.values()].filter((call) => call.node === node && outcomeOf(call, model) === voters)
    const problems = asking.map((call) => obstacleTo(call, model))
    const change = { set, calls: new Set(asking.filter((_, at) => !problems[at])) }
    for (const call of change.calls) call.change = change
    const why = problems[0] ?? 'no request asks for that'
    return change.calls.size > 0 || atOffset(set.offset, `node ${node} appends the voters ${voters}, although ${why}`)
  },
  ControllerRequestAnswered(calls, { node, api, request, response }, model) {
    const call = calls.get(request)
    if (call === undefined) return undefined
    calls.delete(request)
    const { errorCode: code } = response as { readonly errorCode: number }
    const problem =
      (code === errorCode.NONE ? successProblem(call, model) : refusalProblem(call, code, model)) ||
      (call.kind === 'update' && leaderProblem(node, response as Decoded<typeof apis.updateRaftVoter.response>, model))
    if (!problem) return true
    const subject =
      call.kind === 'upgrade' ? 'kraft.version' : `voter ${call.body.voterId} (${call.body.voterDirectoryId})`
    const set = model.voterSets.at(node)
    const responds = `controller ${node} responds to ${apiByKey(api)?.name} for ${subject} with ${errorName(code)}`
    return atOffset(set.offset, `${responds}, although ${problem}; its voters are ${describeVoters(set)}`)
  },
})

/** Of the updates of features, only a plain upgrade of the quorum is followed. */
function askedBy(api: number, body: object): Asked | undefined {
  if (api === apis.addRaftVoter.key) return { kind: 'addition', body } as Asked
  if (api === apis.removeRaftVoter.key) return { kind: 'removal', body } as Asked
  if (api === apis.updateRaftVoter.key) return { kind: 'update', body } as Asked
  const [first, second] = api === apis.updateFeatures.key ? (body as Upgrade).featureUpdates : []
  const isUpgrade = first?.feature === 'kraft.version' && first.maxVersionLevel === 1 && second === undefined
  const isPlain = first?.upgradeType === UPGRADE_TYPE.upgrade && !first.allowDowngrade
  return isUpgrade && isPlain ? ({ kind: 'upgrade', body } as Asked) : undefined
}

/** The voters if the call were applied now. */
function outcomeOf(call: Call, { voterSets }: Model): string {
  const last = voterSets.at(call.node)
  if (call.kind === 'upgrade')
    return describeVoters(setOf(last.ids.map((id) => voterOf(id, voterSets.directoryOf(id)!, voterSets.portOf(id)))))
  const { voterId, voterDirectoryId } = call.body
  const others = membersOf(last).filter((each) => each.voterId !== voterId)
  const own = call.kind === 'removal' ? [] : [{ voterId, voterDirectoryId, endpoints: call.body.listeners }]
  return describeVoters(setOf([...others, ...own]))
}

/** Why a call must not change the voters now. `S6 voters change one at a time` checks the previous change. */
function obstacleTo(call: Call, model: Model): Finding {
  const last = model.voterSets.at(call.node)
  const [flaw] = flawsOf(call, model)
  if (flaw !== undefined) return `the request must get ${errorName(flaw)}`
  if (!last.ids.includes(call.node)) return 'it has been removed'
  if (call.kind === 'upgrade' && call.body.validateOnly) return 'the request only validates'
  const probed = voterToProbe(call, model)
  if (probed !== undefined && !call.wasProbed) return `node ${probed} has not responded`
  if (outcomeOf(call, model) === describeVoters(last)) return 'nothing changes'
  const leader = model.node(call.node)
  const caughtUpUs = (model.sizes.caughtUpMs ?? CAUGHT_UP_MS) * 1000 + FETCH_WAIT_US
  const mayBeCaughtUp = ({ mostEnd, mayHaveCaughtUp, heardUs }: Fetcher) =>
    mostEnd >= leader.deliveredEnd || (mayHaveCaughtUp && !leader.isOverdue(heardUs, caughtUpUs))
  const behind = joinersOf(call, model).find(({ fetcher }) => fetcher === undefined || !mayBeCaughtUp(fetcher))
  return behind !== undefined && `node ${behind.id} has not caught up`
}

/** The node that must respond at the address in a call. A leader knows where it listens itself. */
function voterToProbe(call: Call, { voterSets }: Model): number | undefined {
  if (call.kind !== 'addition' && call.kind !== 'update') return undefined
  const { voterId, listeners } = call.body
  const known = [voterSets.at(call.node).ports.get(voterId), voterId === call.node && voterSets.portOf(voterId)]
  return call.kind === 'update' && known.includes(listeners[0]?.port) ? undefined : voterId
}

/** The other nodes that must have caught up for a call. */
function joinersOf(call: Call, { voters, quorumFetchers }: Model) {
  const ids = call.kind === 'upgrade' ? voters : call.kind === 'addition' ? [call.body.voterId] : []
  const directoryId = call.kind === 'addition' ? call.body.voterDirectoryId : undefined
  return ids.flatMap((id) =>
    id === call.node ? [] : [{ id, fetcher: quorumFetchers.find(call.node, id, directoryId) }],
  )
}

/** The errors that apply to a call now, any of which it may get. */
function flawsOf(call: Call, { voterSets, quorum }: Model): readonly number[] {
  if (call.kind === 'upgrade') return []
  const { kind, node, body } = call
  const last = voterSets.at(node)
  const { role, epoch = 0 } = quorum.partOf(node) ?? {}
  // A static quorum accepts an update without looking at the voter.
  const isExamined = kind !== 'update' || !isStatic(last)
  const lacksListener = kind !== 'removal' && !body.listeners.some(({ name }) => name.toUpperCase() === 'CONTROLLER')
  const { minSupportedVersion: min = 0, maxSupportedVersion: max = 1 } =
    kind === 'update' ? body.kRaftVersionFeature : {}
  const isListed = last.directories.get(body.voterId) === body.voterDirectoryId
  return codesIf({
    INCONSISTENT_CLUSTER_ID: body.clusterId !== null && body.clusterId !== voterSets.identityOf(node)?.clusterId,
    NOT_LEADER_OR_FOLLOWER: role !== 'leader',
    INVALID_REQUEST:
      body.voterId < 0 ||
      body.voterDirectoryId === ZERO_UUID ||
      (isExamined && (lacksListener || min < 0 || min > 1 || max < 1)),
    FENCED_LEADER_EPOCH: kind === 'update' && body.currentLeaderEpoch < epoch,
    UNKNOWN_LEADER_EPOCH: kind === 'update' && body.currentLeaderEpoch > epoch,
    UNSUPPORTED_VERSION: isExamined && isStatic(last),
    DUPLICATE_VOTER: kind === 'addition' && last.directories.has(body.voterId),
    VOTER_NOT_FOUND:
      kind !== 'addition' && !isStatic(last) && (!isListed || (kind === 'removal' && last.ids.length === 1)),
  })
}

function successProblem(call: Call, model: Model): Finding {
  const { node, change } = call
  const { deliveredEnd } = model.node(node)
  const last = model.voterSets.at(node)
  if (call.kind === 'upgrade')
    return !call.body.validateOnly && isStatic(model.voterSets.at(node, deliveredEnd)) && 'no voter set is committed'
  const waits = call.kind === 'removal' || (call.kind === 'addition' && call.body.ackWhenCommitted)
  if (change !== undefined) return waits && change.set.offset >= deliveredEnd && 'the change is not committed'
  const [flaw] = flawsOf(call, model)
  if (flaw !== undefined) return `the request must get ${errorName(flaw)}`
  const isInEffect = isStatic(last) || outcomeOf(call, model) === describeVoters(last)
  return !(call.kind === 'update' && isInEffect) && 'it has not appended the change'
}

function refusalProblem(call: Call, code: number, model: Model): Finding {
  const { node, change } = call
  const isActive = model.controllers.termAt(node) !== undefined && !model.quorum.isChangingRole(node)
  const isUpgrade = call.kind === 'upgrade'
  // A change may be committed after its leader has resigned.
  if (code === (isUpgrade ? errorCode.NOT_CONTROLLER : errorCode.NOT_LEADER_OR_FOLLOWER))
    return isActive && 'it is the active controller'
  change?.calls.delete(call)
  if (change?.calls.size === 0) return 'it has appended the change'
  if (code === errorCode.KAFKA_STORAGE_ERROR) return !model.node(node).mayBlameDisk(call.arrivedUs) && 'its disk works'
  const notYet = isUpgrade ? errorCode.INVALID_UPDATE_VERSION : errorCode.REQUEST_TIMED_OUT
  if (code === notYet) return isActive && !mayHaveToWait(call, model) && 'nothing delays the change'
  const tellsOfVoters = code === errorCode.DUPLICATE_VOTER || code === errorCode.VOTER_NOT_FOUND
  if (tellsOfVoters && model.voterSets.at(node).offset >= model.quorum.highWatermark)
    return 'its voter set is not committed'
  const flaws = flawsOf(call, model)
  return (
    !flaws.includes(code) &&
    (flaws.length === 0 ? 'the request is valid' : `the request must get ${errorName(flaws[0]!)}`)
  )
}

function mayHaveToWait(call: Call, model: Model): boolean {
  const { node, arrivedUs, arrivedEvent, wasProbed } = call
  const { deliveredEnd } = model.node(node)
  const last = model.voterSets.at(node)
  if (joinersOf(call, model).some(({ fetcher }) => (fetcher?.leastEnd ?? -1) < deliveredEnd)) return true
  // An unregistration counts before it is committed.
  const states = [model.metadata, model.controllers.termAt(node)?.history.current ?? model.metadata]
  if (call.kind === 'upgrade')
    return states.some(({ controllers }) => model.voters.some((id) => !controllers.includes(id)))
  if (last.offset >= deliveredEnd || !last.ids.includes(node)) return true
  if (call.kind === 'removal' || model.eventNumber === arrivedEvent) return false
  // A copy of the call may have stored the address meanwhile.
  if (voterToProbe(call, model) === undefined && model.voterSets.at(node, call.arrivedEnd) === last) return false
  return (
    !wasProbed || model.calm.sinceUs({ machines: [node, call.body.voterId], needs: LOCAL, recoveryUs: 0 }) >= arrivedUs
  )
}

function leaderProblem(
  node: number,
  { currentLeader }: Decoded<typeof apis.updateRaftVoter.response>,
  model: Model,
): Finding {
  const { leaderId, leaderEpoch, port } = currentLeader
  const part = model.quorum.partOf(node)
  if (part?.role !== 'leader' || !model.isCluster) return undefined
  const isOwn = leaderId === node && leaderEpoch === part.epoch && port === model.voterSets.portOf(node)
  return !isOwn && `it names node ${leaderId} at port ${port} as the leader of epoch ${leaderEpoch}`
}
