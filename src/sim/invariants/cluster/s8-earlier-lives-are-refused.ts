/**
 * S8, of broker epochs: a controller refuses a request from an earlier life of a broker. Such a request was on its way while
 * the broker restarted, and would keep the new life's session alive, shut it down, or change its ISRs.
 *
 * It is judged by what the controller knew to be committed when the request arrived. Sources: KIP-380, KAFKA-7235, KIP-631.
 */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { ClusterInvariant } from './cluster-invariant.ts'

const ofBrokers: ReadonlySet<number> = new Set([
  apis.brokerHeartbeat.key,
  apis.alterPartition.key,
  apis.allocateProducerIds.key,
])

/** Whether requests of this API key say which registration of a broker they come from. */
export function namesBrokerEpoch(apiKey: number): boolean {
  return ofBrokers.has(apiKey)
}

export function earlierLivesAreRefused(): ClusterInvariant {
  /** Up to where the receiver knew the metadata when a request arrived, by receiver, client id and correlation id. */
  const knownAtArrival = new Map<string, number>()
  return {
    name: 'S8 earlier lives are refused',
    source: 'KIP-380; KAFKA-7235; KIP-631',
    onEvent(judged, node, event) {
      if (event.type !== 'RequestStarted') return
      knownAtArrival.set(`${node}/${event.clientId}/${event.correlationId}`, judged.committed.comparedTo(node))
    },
    onResponse(judged, { request, body }) {
      if (!namesBrokerEpoch(request.api.key)) return
      const key = `${request.server}/${request.clientId}/${request.correlationId}`
      const knownTo = knownAtArrival.get(key) ?? 0
      knownAtArrival.delete(key)
      if ((body as { readonly errorCode: number }).errorCode !== errorCode.NONE) return
      const { brokerId, brokerEpoch } = request.body as { readonly brokerId: number; readonly brokerEpoch: number }
      // A broker's epoch is the offset of its registration.
      const registered = judged.state.brokers.get(brokerId)?.brokerEpoch ?? -1
      if (brokerEpoch >= registered || registered >= knownTo) return
      judged.broken(
        `node ${request.server} accepted ${request.api.name} from broker ${brokerId} in epoch ${brokerEpoch}; that broker has restarted, and is registered with epoch ${registered}`,
      )
    },
  }
}
