/**
 * BrokerRegistration (key 62), versions 0 to 4: a broker process registers with the active controller (KIP-631). The
 * response is sent once the registration is committed. Version 2 adds log directories (KIP-858). Version 3 adds the
 * previous broker epoch, by which the controller recognises a clean shutdown (KIP-966).
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { registerBroker } from '../controller/brokers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'] } as const

export const handleBrokerRegistration = handler(
  apis.brokerRegistration,
  needs,
  ({ controller }, _context, request, answer) => {
    registerBroker(controller, request, (refusal, brokerEpoch) =>
      answer(
        refusal === undefined
          ? { errorCode: errorCode.NONE, brokerEpoch }
          : { errorCode: refusal.errorCode, brokerEpoch: -1 },
      ),
    )
  },
)
