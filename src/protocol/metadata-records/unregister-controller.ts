/**
 * UnregisterControllerRecord (type 29): removes a controller's registration.
 *
 * Version 0 only.
 */

import { int32, message } from '../schema.ts'

/** The record's schema. */
export const unregisterControllerRecord = message(
  { name: 'UnregisterControllerRecord', apiKey: 29, versions: '0', flexible: '0+' },
  {
    controllerId: int32({ versions: '0+' }),
  },
)
