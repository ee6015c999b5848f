/** UnregisterController (key 94), version 0: removes the registration of a decommissioned controller. */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { unregisterController } from '../controller/brokers.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:Alter'] } as const

export const handleUnregisterController = handler(
  apis.unregisterController,
  needs,
  ({ controller }, _context, request, answer) => {
    unregisterController(controller, request.controllerId, (refusal) =>
      answer({ errorCode: refusal?.errorCode ?? errorCode.NONE, errorMessage: refusal?.errorMessage ?? null }),
    )
  },
)
