/**
 * UnregisterController (key 94): removes the registration of a decommissioned controller.
 *
 * Version 0; flexible. Brokers forward it to the active controller.
 * - 0: the controller.
 */

import { int16, int32, message, string } from '../schema.ts'

/** The request's schema. */
export const unregisterControllerRequest = message(
  { name: 'UnregisterControllerRequest', apiKey: 94, versions: '0', flexible: '0+' },
  {
    controllerId: int32({ versions: '0+' }),
  },
)

/** The response's schema. */
export const unregisterControllerResponse = message(
  { name: 'UnregisterControllerResponse', apiKey: 94, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+' }),
  },
)
