/**
 * UnfenceBrokerRecord (type 8): unfences a broker (KIP-631).
 *
 * Version 0 only. BrokerRegistrationChangeRecord has replaced it.
 */

import { int32, int64, message } from '../schema.ts'

/** The record's schema. `epoch` is the broker's. */
export const unfenceBrokerRecord = message(
  { name: 'UnfenceBrokerRecord', apiKey: 8, versions: '0', flexible: '0+' },
  {
    id: int32({ versions: '0+' }),
    epoch: int64({ versions: '0+' }),
  },
)
