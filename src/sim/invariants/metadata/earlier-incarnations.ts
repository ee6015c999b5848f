/** A delayed request of an earlier incarnation would keep the new one's session alive, shut it down, or change its ISRs. */

import { apiByKey, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { BrokerHeartbeatRequest, BrokerHeartbeatResponse } from '../../../protocol/messages/63-broker-heartbeat.ts'
import { protocolRule } from '../invariant.ts'

const withBrokerEpoch: readonly number[] = [
  apis.brokerHeartbeat.key,
  apis.alterPartition.key,
  apis.allocateProducerIds.key,
]

/** The state holds the broker epoch that the controller knew to be committed when each request arrived. */
export const earlierIncarnationsAreRefused = protocolRule<WeakMap<object, number>>('S8 earlier lives are refused', {
  statement: 'The controller refuses a request with the broker epoch of an earlier registration.',
  source: 'KIP-380; KAFKA-7235; KIP-631',
  initial: () => new WeakMap(),
  on: {
    ControllerRequestStarted: (epochs, { node, api, request }, model) => {
      if (!withBrokerEpoch.includes(api)) return undefined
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
  },
})
