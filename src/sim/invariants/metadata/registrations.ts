import { CLEAN_SHUTDOWN_MARKER } from '../../../broker/log/directory/file-names.ts'
import { apiByKey, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { BrokerRegistrationRequest } from '../../../protocol/messages/62-broker-registration.ts'
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '../../../protocol/messages/63-broker-heartbeat.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { EVERYTHING } from '../../model/clock.ts'
import type { Model } from '../../model/model.ts'
import { protocolRule } from '../invariant.ts'

/**
 * A process may get another epoch if it was unregistered, or if a delayed request of an earlier one registered in between. The state
 * holds the epoch that the current process of each node has received.
 */
export const registrationAnswers = protocolRule<Map<number, number>>('S21 registration answers', {
  statement: 'A broker receives the epoch of a committed registration, and keeps it while that registration lasts.',
  source: 'KIP-631; KAFKA-16952',
  initial: () => new Map(),
  BrokerStarting: (epochs, { node }) => void epochs.delete(node),
  BrokerRegistered: (epochs, { node, brokerId, brokerEpoch }, { metadataHistory }) => {
    const before = epochs.get(node) ?? brokerEpoch
    epochs.set(node, brokerEpoch)
    const received = `broker ${brokerId} receives a registration response with epoch ${brokerEpoch}`
    const holders = metadataHistory.since(0).map(({ brokers }) => brokers.get(brokerId))
    const at = (epoch: number): number => holders.findIndex((broker) => broker?.brokerEpoch === epoch)
    if (at(brokerEpoch) < 0) return `${received}, but no such registration is committed`
    const since = holders.slice(at(before))
    if (before === brokerEpoch || since.some((broker) => broker?.incarnationId !== since[0]?.incarnationId)) return true
    return `${received}, but the same incarnation already has epoch ${before}, which is still valid`
  },
})

const withBrokerEpoch = [apis.brokerHeartbeat, apis.alterPartition, apis.allocateProducerIds]

/**
 * A delayed request of an earlier incarnation would keep the new one's session alive, shut it down, or change its ISRs. The state holds
 * the broker epoch that the controller knew to be committed when each request arrived.
 */
export const earlierIncarnationsAreRefused = protocolRule<WeakMap<object, number>>('S8 earlier lives are refused', {
  statement: 'The controller refuses a request with the broker epoch of an earlier registration.',
  source: 'KIP-380; KAFKA-7235; KIP-631',
  initial: () => new WeakMap(),
  ControllerRequestStarted: (epochs, { node, api, request }, model) => {
    if (!withBrokerEpoch.some(({ key }) => key === api)) return undefined
    const { brokers } = model.metadataHistory.at(model.node(node).deliveredEnd)
    return void epochs.set(request, brokers.get((request as BrokerHeartbeatRequest).brokerId)?.brokerEpoch ?? -1)
  },
  ControllerRequestAnswered: (epochs, { node, api, request, response }) => {
    const registered = epochs.get(request)
    const { brokerId, brokerEpoch } = request as BrokerHeartbeatRequest
    if (registered === undefined || brokerEpoch >= registered) return undefined
    if ((response as BrokerHeartbeatResponse).errorCode !== errorCode.NONE) return true
    const accepted = `node ${node} accepted ${apiByKey(api)?.name} from broker ${brokerId} in epoch ${brokerEpoch}`
    return `${accepted}; that broker has restarted, and is registered with epoch ${registered}`
  },
})

class Membership {
  /** The broker epoch of the node's current process, and that of the last process if it stopped cleanly. */
  epoch = -1
  cleanEpoch = -1
  incarnationId: Uuid | undefined
  /** 0 until it begins to stop. */
  stoppingUs = 0
  /** For each heartbeat that was accepted since then, whether it asked for a controlled shutdown. */
  readonly askedToStop: boolean[] = []
  /**
   * The controller has told it to stop, or has refused its epoch, so it has no leaderships to hand over. The metadata may not show
   * that: the unregistration may be uncommitted, and an older heartbeat that arrives late unfences the broker again.
   */
  mayStop = false
  /** The controller has refused `epoch`, or `cleanEpoch`. The process may have given it up, even if the reason was never committed. */
  wasRefused = false
  wasCleanEpochRefused = false
  /** The current process has read `cleanEpoch` from a marker with a flipped bit. */
  hasRottenMarker = false
}

export const membership = protocolRule<Map<number, Membership>>('S21 nodes join and leave in order', {
  statement:
    'A broker reports its last clean shutdown and its metadata offset truthfully, and a node hands over its leaderships before it stops.',
  source: 'KIP-631; KIP-966; KIP-595',
  initial: () => new Map(),
  BrokerStarting: (nodes, { node, clean }, model) => {
    const cleanEpoch = clean ? (nodes.get(node)?.epoch ?? -1) : -1
    const wasCleanEpochRefused = nodes.get(node)?.wasRefused === true
    const hasRottenMarker = model.node(node).rot.isNewIn(CLEAN_SHUTDOWN_MARKER)
    nodes.set(node, Object.assign(new Membership(), { cleanEpoch, wasCleanEpochRefused, hasRottenMarker }))
  },
  BrokerRegistering: (nodes, { node, incarnationId }) => void Object.assign(nodes.get(node) ?? {}, { incarnationId }),
  BrokerRegistered: (nodes, { node, brokerEpoch: epoch }) =>
    void Object.assign(nodes.get(node) ?? {}, { epoch, mayStop: false, wasRefused: false }),
  BrokerStopping: (nodes, { node }, { nowUs }) => void Object.assign(nodes.get(node) ?? {}, { stoppingUs: nowUs }),
  ControllerRequestStarted: (nodes, { api, request }, model) => {
    if (api === apis.brokerRegistration.key)
      return checkRegistration(nodes, request as BrokerRegistrationRequest, model)
    if (api !== apis.brokerHeartbeat.key) return undefined
    const { brokerId: id, brokerEpoch, currentMetadataOffset: offset } = request as BrokerHeartbeatRequest
    if (nodes.get(id)?.epoch !== brokerEpoch) return undefined
    const { imageEnd } = model.node(id)
    if (offset < imageEnd) return true
    return `broker ${id} reports the metadata offset ${offset}, but has applied only those below ${imageEnd}`
  },
  ControllerRequestAnswered: (nodes, { api, request, response }) => {
    if (api !== apis.brokerHeartbeat.key) return
    const { brokerId, brokerEpoch, wantShutDown } = request as BrokerHeartbeatRequest
    const own = nodes.get(brokerId)
    const answer = response as BrokerHeartbeatResponse | undefined
    if (own?.epoch !== brokerEpoch) return
    if (own.stoppingUs > 0 && answer?.errorCode === errorCode.NONE) own.askedToStop.push(wantShutDown)
    own.wasRefused ||= answer?.errorCode === errorCode.STALE_BROKER_EPOCH
    own.mayStop ||= own.wasRefused || answer?.shouldShutDown === true
  },
  LogsClosing: (nodes, { node: id }, model) => {
    const own = nodes.get(id)
    const node = model.node(id)
    const registered = model.metadata.brokers.get(id)
    if (model.voterSets.at(id).ids.length > 1 && model.quorum.partOf(id)?.role === 'leader')
      return `node ${id} stops without resigning from the quorum`
    if (!node.isEnabled('controlled.shutdown.enable'))
      return !own?.askedToStop.includes(true) || `${node.name} asks for a controlled shutdown, which is disabled`
    if (own === undefined || registered?.brokerEpoch !== own.epoch || own.mayStop) return undefined
    // One heartbeat may have been sent before, and a disturbance may make the broker repeat it.
    const isSilent = own.askedToStop.length > 1 && !own.askedToStop.includes(true)
    if (isSilent && model.nodes.every((each) => each.quietSinceUs(EVERYTHING) < own.stoppingUs))
      return `${node.name} stops without asking for a controlled shutdown`
    const hasTimedOut = node.mayHaveWaited(own.stoppingUs, node.setting('broker.session.timeout.ms') * 1000)
    if (registered.isFenced || hasTimedOut) return true
    return `${node.name} stops before its controlled shutdown has finished or timed out`
  },
})

function checkRegistration(nodes: Map<number, Membership>, request: BrokerRegistrationRequest, model: Model) {
  const { metadata } = model
  const { brokerId: id, incarnationId, previousBrokerEpoch } = request
  const own = nodes.get(id)
  // A process whose registration had ended when it stopped has no epoch to report.
  if (own?.incarnationId !== incarnationId || metadata.brokers.get(id)?.brokerEpoch !== own.cleanEpoch) return undefined
  if (own.wasCleanEpochRefused && previousBrokerEpoch === -1) return undefined
  if (previousBrokerEpoch !== own.cleanEpoch && model.isExcused('files with a flipped bit', own.hasRottenMarker))
    return undefined
  const reported = `broker ${id} reports a clean shutdown in epoch ${previousBrokerEpoch}`
  return previousBrokerEpoch === own.cleanEpoch || `${reported}, but it was in epoch ${own.cleanEpoch}`
}
