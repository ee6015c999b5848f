import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { Responded } from '../../model/controller/controllers.ts'
import type { RecordOf } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Finding } from '../findings.ts'
import { checkEach, protocolRule } from '../invariant.ts'
import { byController, candidatesOf, type Decision, describePartition, isReady, ofResponses } from './listeners.ts'

export const brokerChanges = protocolRule('S21 brokers are fenced and unfenced for a reason', {
  statement:
    'A registration changes only on request or when its session has expired. A broker that leaves keeps no leadership, and no place in an ISR that others can hold.',
  source: 'KIP-631; KIP-841',
  ControllerDecided: (_, decision) =>
    checkEach(decision.records, (record) => {
      if (!('brokerId' in record) || record.type === 'ProducerIdsRecord') return undefined
      return byController(decision, causeProblem(decision, record) || departureProblem(decision, record.brokerId))
    }),
})

function causeProblem(decision: Decision, record: MetadataRecord & { readonly brokerId: number }): Finding {
  const { term, before } = decision
  const id = record.brokerId
  if (record.type === 'RegisterBrokerRecord') return registrationProblem(decision, record)
  if (record.type !== 'BrokerRegistrationChangeRecord') {
    const isRequested = term.pending(apis.unregisterBroker).some(({ body }) => body.brokerId === id)
    return isRequested ? undefined : `unregisters broker ${id} without a request`
  }
  const heartbeats = term.heartbeats(before, id)
  if (record.fenced < 0) {
    const willing = heartbeats.filter(({ wantFence, wantShutDown }) => !wantFence && !wantShutDown)
    const isDue = willing.some(({ currentMetadataOffset, brokerEpoch }) => currentMetadataOffset >= brokerEpoch)
    return isDue ? undefined : `unfences broker ${id}, which has not asked for that after applying its registration`
  }
  if (heartbeats.some(({ wantShutDown }) => wantShutDown)) return undefined
  if (record.fenced === 0) return `shuts down broker ${id}, which has not asked for that`
  const { isFenced, isShuttingDown } = before.brokers.get(id) ?? {}
  if (isFenced || term.mayFence(id) || heartbeats.some(({ wantFence }) => wantFence || isShuttingDown)) return false
  return `fences broker ${id}, although its session of ${term.sessionUs / 1000} ms has not expired`
}

function registrationProblem({ term, before, offset }: Decision, record: RecordOf<'RegisterBrokerRecord'>): Finding {
  const { brokerId: id, incarnationId, brokerEpoch, fenced, inControlledShutdown } = record
  const registers = `registers broker ${id}`
  const old = before.brokers.get(id)
  const requests = term.pending(apis.brokerRegistration)
  const request = requests.find(({ body }) => body.brokerId === id && body.incarnationId === incarnationId)
  if (request === undefined || request.body.rack !== record.rack) return `${registers} without such a request`
  if (old?.incarnationId === incarnationId) {
    const isKept =
      brokerEpoch === old.brokerEpoch && fenced === old.isFenced && inControlledShutdown === old.isShuttingDown
    return isKept ? undefined : `${registers} again for the same process, and changes its epoch or its state`
  }
  if (brokerEpoch !== offset) return `${registers} at offset ${offset} with epoch ${brokerEpoch}`
  if (!fenced || inControlledShutdown) return `${registers}, which does not start fenced`
  const then = request.sessions.get(id)
  const now = term.sessions.get(id)
  const isAlive = now !== undefined && then?.brokerEpoch === now.brokerEpoch && then.metadataOffset >= 0
  if (!isAlive || now.isUncertain || term.node.mayHaveWaited(then.contactUs, term.sessionUs)) return undefined
  return `${registers} for a new process, although the session of the old one has not expired`
}

/** Without an ELR, the last member of an ISR stays in it. It may also have stayed there before the ELR was enabled. */
function departureProblem({ before, after }: Decision, id: number): Finding {
  if (after.isActive(id)) return false
  const wasOut = !before.isActive(id) && before.brokers.get(id)?.brokerEpoch === after.brokers.get(id)?.brokerEpoch
  for (const partition of after.partitions.values()) {
    const { leader, isr } = partition
    if (!isr.includes(id) || (leader < 0 && isr.length === 1 && (wasOut || !before.tracksEligibleLeaders))) continue
    return `takes broker ${id} out of service, but leaves ${after.nameOf(partition)} as ${describePartition(partition)}`
  }
  return false
}

export const heartbeatResponses = protocolRule('S21 heartbeats get their due', {
  statement:
    'A broker is unfenced as soon as it asks and has applied its registration. It may stop as soon as all active brokers know that it leads nothing, and not before.',
  source: 'KIP-631',
  ControllerResponded: ofResponses({
    BrokerRegistration: (fact, { nowUs }) => byController(fact, epochProblem(fact, nowUs)),
    BrokerHeartbeat(fact) {
      if (fact.response.errorCode !== errorCode.NONE) return undefined
      const problem = fencingProblem(fact) || shutdownProblem(fact) || vacancyProblem(fact)
      return !problem || `controller ${fact.node} tells broker ${fact.request.body.brokerId} that ${problem}`
    },
  }),
})

function epochProblem(
  { term, request, response, states, committed }: Responded<'BrokerRegistration'>,
  nowUs: number,
): Finding {
  const { brokerId: id, incarnationId } = request.body
  const { errorCode: code, brokerEpoch } = response
  if (code === errorCode.NONE) {
    const known = committed.map(({ brokers }) => brokers.get(id))
    const isCommitted = known.some((one) => one?.brokerEpoch === brokerEpoch && one.incarnationId === incarnationId)
    return !isCommitted && `gives broker ${id} the epoch ${brokerEpoch}, but no such registration is committed`
  }
  if (code !== errorCode.DUPLICATE_BROKER_REGISTRATION) return undefined
  const { metadataOffset = -1, contactUs = 0 } = request.sessions.get(id) ?? {}
  const isCalling = term.heartbeats(states.at(-1)!, id).length > 0
  const renewedUs = Math.max(contactUs, term.answeredUs.get(id) ?? 0)
  // The refusal may have been decided when the request arrived.
  const hadExpired = term.node.hasHadTime(renewedUs, term.sessionUs + nowUs - request.arrivedUs)
  const isAlive = isCalling || (metadataOffset >= 0 && !hadExpired)
  const isOther = states.some(({ brokers }) => brokers.has(id) && brokers.get(id)?.incarnationId !== incarnationId)
  return !(isAlive && isOther) && `refuses broker ${id} as a duplicate, but no other process has a session`
}

function fencingProblem({ term, request, response, states, committed }: Responded<'BrokerHeartbeat'>): Finding {
  const { brokerId: id, brokerEpoch, currentMetadataOffset: offset, wantFence, wantShutDown } = request.body
  const standing = `it is ${response.isFenced ? 'fenced' : 'unfenced'}`
  const isAsAnswered = ({ brokers }: PastState): boolean => (brokers.get(id)?.isFenced ?? true) === response.isFenced
  if (!committed.some(isAsAnswered)) return `${standing}, but that is not committed`
  if (response.isCaughtUp && offset < brokerEpoch) return `it has caught up at offset ${offset}, below its registration`
  if (states.some(({ brokers }) => brokers.get(id)?.isShuttingDown) || wantShutDown) return undefined
  if (wantFence) return response.isFenced ? undefined : `${standing}, although it wants to be fenced`
  const hasApplied = ({ brokers }: PastState) =>
    offset >= Math.max(brokers.get(id)?.registeredAt ?? Infinity, term.snapshotOffset)
  const isDue = states.every(hasApplied) && (response.isFenced || !response.isCaughtUp)
  return isDue ? `it is fenced or behind, although it has applied its registration and wants to be unfenced` : undefined
}

function shutdownProblem({ term, request, response, states }: Responded<'BrokerHeartbeat'>): Finding {
  const { brokerId: id, wantShutDown, wantFence } = request.body
  if (!wantShutDown && !response.shouldShutDown) return false
  const dueOffset = request.sessions.get(id)?.shutdownOffset ?? -1
  const lagging = (state: PastState, sessions = request.sessions): number | undefined =>
    [...state.brokers.keys()].find(
      (one) => state.isActive(one) && (sessions.get(one)?.metadataOffset ?? -1) < dueOffset,
    )
  const leads = ({ partitions }: PastState): boolean => [...partitions.values()].some(({ leader }) => leader === id)
  if (!response.shouldShutDown) {
    const isStopping = states.some(({ brokers }) => brokers.get(id)?.isShuttingDown)
    const mustWait =
      states.some((state) => leads(state) || lagging(state) !== undefined) || (isStopping && dueOffset < 0)
    return !mustWait && 'it must not stop yet, although no broker takes it for a leader'
  }
  if (!response.isFenced) return 'it may stop, but not that it is fenced'
  if (!wantShutDown && dueOffset < 0) return 'it must stop, although it has not asked for that'
  // A fenced broker may stop at once. The last state counts only if something else can have caused the fencing.
  const found = states.length === 1 || request.fenceable.includes(id) ? states : states.slice(0, -1)
  if (wantFence || found.some(({ brokers }) => brokers.get(id)?.isFenced ?? true)) return undefined
  if (states.slice(0, -1).every(leads))
    return 'it may stop, although other brokers have had no time to learn of its successors'
  // A heartbeat that has to wait may be decided after those that arrived later.
  const behind = states.flatMap((state) => [lagging(state), lagging(state, term.sessions)])
  return !behind.includes(undefined) && `it may stop, although broker ${behind[0]} has not applied offset ${dueOffset}`
}

/** When the heartbeat that unfenced a broker gets its response, the broker must lead the partitions that waited for it. */
function vacancyProblem({ term, states, request }: Responded<'BrokerHeartbeat'>): Finding {
  const state = states.at(-1)!
  const id = request.body.brokerId
  if (states[0]!.isActive(id) || request.fenceable.includes(id) || term.heartbeats(state, id).length > 0) return false
  const vacant = [...state.partitions.values()].filter(({ leader }) => leader < 0)
  const due = vacant.find((each) => candidatesOf(each).includes(id) && isReady(term, state, each, id))
  return due && `it is unfenced, but leaves ${state.nameOf(due)} as ${describePartition(due)}`
}
