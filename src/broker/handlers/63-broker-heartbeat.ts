/**
 * BrokerHeartbeat (key 63), versions 0 to 2: a broker renews its session with the active controller, and learns whether
 * it is fenced and whether it may shut down (KIP-631). The response is sent once any resulting change is committed.
 * Version 1 adds offline log directories (KIP-858), and version 2 cordoned ones (KIP-1066).
 */

import { apis } from '../../protocol/apis.ts'
import { heartbeat } from '../controller/heartbeats.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'] } as const

export const handleBrokerHeartbeat = handler(
  apis.brokerHeartbeat,
  needs,
  ({ controller }, _context, request, answer) => {
    heartbeat(controller, request, answer)
  },
)
