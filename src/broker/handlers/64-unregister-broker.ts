/** UnregisterBroker (key 64), version 0: removes the registration of a decommissioned broker (KIP-631). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { unregisterBroker } from '../controller/brokers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleUnregisterBroker = handler(
  apis.unregisterBroker,
  needs,
  ({ controller }, _context, request, answer) => {
    unregisterBroker(controller, request.brokerId, (refusal) =>
      answer({ errorCode: refusal?.errorCode ?? errorCode.NONE, errorMessage: refusal?.errorMessage ?? null }),
    )
  },
)
