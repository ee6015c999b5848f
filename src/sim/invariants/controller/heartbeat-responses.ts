import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../../protocol/messages/62-broker-registration.ts'
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '../../../protocol/messages/63-broker-heartbeat.ts'
import { exchangeOf } from '../../model/controller/controllers.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { protocolRule } from '../invariant.ts'
import { candidatesOf, described, isReady } from './partition-changes.ts'

type Responded = FactOf<'ControllerResponded'>

export const heartbeatResponses = protocolRule('S21 heartbeats get their due', {
  statement:
    'A broker is unfenced as soon as it asks and has applied its registration. It may stop as soon as all active brokers know that it leads nothing, and not before.',
  source: 'KIP-631',
  on: {
    ControllerResponded: (_, fact) => {
      const [heartbeat, registration] = [
        exchangeOf(fact, apis.brokerHeartbeat),
        exchangeOf(fact, apis.brokerRegistration),
      ]
      if (registration !== undefined) return checkRegistration(fact, registration.asked, registration.answer)
      if (heartbeat?.answer.errorCode !== errorCode.NONE) return undefined
      const { asked, answer } = heartbeat
      const problem =
        fencingProblem(fact, asked, answer) ?? shutdownProblem(fact, asked, answer) ?? vacancyProblem(fact, asked)
      return problem === undefined || `controller ${fact.node} tells broker ${asked.brokerId} that ${problem}`
    },
  },
})

function checkRegistration(
  { node, term, request, states, committed }: Responded,
  asked: BrokerRegistrationRequest,
  answer: BrokerRegistrationResponse,
) {
  const { brokerId: id, incarnationId } = asked
  if (answer.errorCode === errorCode.NONE) {
    const isCommitted = committed.some(
      ({ brokers }) =>
        brokers.get(id)?.brokerEpoch === answer.brokerEpoch && brokers.get(id)?.incarnationId === incarnationId,
    )
    return (
      isCommitted ||
      `controller ${node} gives broker ${id} the epoch ${answer.brokerEpoch}, but no such registration is committed`
    )
  }
  if (answer.errorCode !== errorCode.DUPLICATE_BROKER_REGISTRATION) return undefined
  const session = request.sessions.get(id)
  // A heartbeat that had to wait renews its session only when it is handled.
  const waits = term.history.at(session?.metadataOffset ?? 0) !== states.at(-1)
  const isAlive =
    session !== undefined &&
    session.metadataOffset >= 0 &&
    (waits || !term.node.hasWaited(session.contactUs, term.sessionUs + term.node.slackUs))
  const isOther = states.some(({ brokers }) => brokers.has(id) && brokers.get(id)?.incarnationId !== incarnationId)
  return (
    (isAlive && isOther) || `controller ${node} refuses broker ${id} as a duplicate, but no other process has a session`
  )
}

function fencingProblem(
  { term, states, committed }: Responded,
  asked: BrokerHeartbeatRequest,
  answer: BrokerHeartbeatResponse,
) {
  const { brokerId: id, brokerEpoch, currentMetadataOffset: offset, wantFence, wantShutDown } = asked
  const standing = `it is ${answer.isFenced ? 'fenced' : 'unfenced'}`
  const isAsAnswered = ({ brokers }: PastState): boolean => (brokers.get(id)?.isFenced ?? true) === answer.isFenced
  if (!committed.some(isAsAnswered)) return `${standing}, but that is not committed`
  if (answer.isCaughtUp && offset < brokerEpoch) return `it has caught up at offset ${offset}, below its registration`
  if (states.some(({ brokers }) => brokers.get(id)?.isShuttingDown) || wantShutDown) return undefined
  if (wantFence) return answer.isFenced ? undefined : `${standing}, although it wants to be fenced`
  const hasApplied = ({ brokers }: PastState) =>
    offset >= Math.max(brokers.get(id)?.registeredAt ?? Infinity, term.snapshotOffset)
  const isDue = states.every(hasApplied) && (answer.isFenced || !answer.isCaughtUp)
  return isDue ? `it is fenced or behind, although it has applied its registration and wants to be unfenced` : undefined
}

function shutdownProblem(
  { term, request, states }: Responded,
  asked: BrokerHeartbeatRequest,
  answer: BrokerHeartbeatResponse,
) {
  const { brokerId: id, wantShutDown, wantFence } = asked
  const dueOffset = request.sessions.get(id)?.shutdownOffset ?? -1
  const lagging = (state: PastState, sessions = request.sessions): number | undefined =>
    [...state.brokers.keys()].find(
      (other) => state.isActive(other) && (sessions.get(other)?.metadataOffset ?? -1) < dueOffset,
    )
  const leads = ({ partitions }: PastState): boolean => [...partitions.values()].some(({ leader }) => leader === id)
  if (!answer.shouldShutDown) {
    const isStopping = states.some(({ brokers }) => brokers.get(id)?.isShuttingDown)
    const mustWait =
      states.some((state) => leads(state) || lagging(state) !== undefined) || (isStopping && dueOffset < 0)
    return wantShutDown && !mustWait ? 'it must not stop yet, although no broker takes it for a leader' : undefined
  }
  if (!answer.isFenced) return 'it may stop, but not that it is fenced'
  if (!wantShutDown && dueOffset < 0) return 'it must stop, although it has not asked for that'
  // A fenced broker may stop at once. The last state counts only if something else can have caused the fencing.
  const found = states.length === 1 || request.fenceable.includes(id) ? states : states.slice(0, -1)
  if (wantFence || found.some(({ brokers }) => brokers.get(id)?.isFenced ?? true)) return undefined
  if (states.slice(0, -1).every(leads))
    return 'it may stop, although other brokers have had no time to learn of its successors'
  // A heartbeat that has to wait may be decided after those that arrived later.
  const behind = states.flatMap((state) => [lagging(state), lagging(state, term.sessions)])
  return behind.includes(undefined)
    ? undefined
    : `it may stop, although broker ${behind[0]} has not applied offset ${dueOffset}`
}

/** When the heartbeat that unfenced a broker gets its response, the broker must lead the partitions that waited for it. */
function vacancyProblem({ term, states }: Responded, { brokerId: id }: BrokerHeartbeatRequest): string | undefined {
  const state = states.at(-1)!
  if (states[0]!.isActive(id) || term.heartbeats(state, id).length > 0) return undefined
  for (const each of state.partitions.values()) {
    if (each.leader >= 0 || !candidatesOf(each).includes(id) || !isReady(term, state, each, id)) continue
    return `it is unfenced, but leaves ${state.nameOf(each)} as ${described(each)}`
  }
  return undefined
}
