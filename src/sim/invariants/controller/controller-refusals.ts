import { apiByKey, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { BrokerHeartbeatRequest } from '../../../protocol/messages/63-broker-heartbeat.ts'
import { undecidedCodes } from '../../../protocol/response-outcome.ts'
import { protocolRule } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'

/** The requests that only brokers send. The brokers of the cluster always register with valid fields. */
const ofBrokers: readonly number[] = [
  ...[apis.brokerRegistration.key, apis.brokerHeartbeat.key, apis.alterPartition.key],
  ...[apis.allocateProducerIds.key, apis.assignReplicasToDirs.key],
]

export const controllerRefusals = protocolRule('S21 the controller refuses only for a reason', {
  statement:
    "An active controller refuses a broker's request only for an outdated epoch, a duplicate id or a failed append. No request times out before its timeout.",
  source: 'KIP-631',
  on: {
    ControllerResponded: (_, { node, term, request, response, states }, { quorum, nodes }) => {
      const isOfBroker = ofBrokers.includes(request.api)
      const { errorCode: overall = errorCode.NONE } = response as { readonly errorCode?: number }
      const code = isOfBroker ? overall : (undecidedCodes.find((each) => hasCode(response, each)) ?? overall)
      const refuses = `controller ${node} responds to ${apiByKey(request.api)?.name} with ${errorName(code)}`
      if (code === errorCode.NOT_CONTROLLER) {
        const isSteppingDown = quorum.isChangingRole(node) || !quorum.leads(node, term.epoch)
        return isSteppingDown || `${refuses}, although it is active in epoch ${term.epoch}`
      }
      if (code === errorCode.KAFKA_STORAGE_ERROR)
        return term.node.hasDiskFailed || `${refuses}, although its disk works`
      if (code === errorCode.REQUEST_TIMED_OUT) {
        const { timeoutMs = Infinity } = request.body as { readonly timeoutMs?: number }
        const isDue = term.node.mayHaveWaited(request.arrivedUs, timeoutMs * 1000)
        return isDue || `${refuses} before its timeout of ${timeoutMs} ms`
      }
      if (!isOfBroker) return undefined
      if (code === errorCode.NONE || code === errorCode.DUPLICATE_BROKER_REGISTRATION) return true
      const { brokerId, brokerEpoch } = request.body as BrokerHeartbeatRequest
      if (!nodes.some(({ id }) => id === brokerId)) return undefined
      const isStale =
        code === errorCode.STALE_BROKER_EPOCH &&
        states.some(({ brokers }) => brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return isStale || `${refuses}, although the request of broker ${brokerId} is valid`
    },
  },
})
