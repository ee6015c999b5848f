/**
 * BrokerRegistrationChangeRecord (type 17): changes a broker's fencing, shutdown state or log directories.
 *
 * Versions 0 to 3.
 * - 0: fenced or not (KIP-746).
 * - 1: in controlled shutdown (KIP-841).
 * - 2: log directories (KIP-858).
 * - 3: cordoned log directories, or null if they are unchanged (KIP-1066).
 */

import { array, int8, int32, int64, message } from '../schema.ts'

/** The record's schema. `fenced` is 1 for fenced and -1 for unfenced. A 0 or an empty `logDirs` means unchanged. */
export const brokerRegistrationChangeRecord = message(
  { name: 'BrokerRegistrationChangeRecord', apiKey: 17, versions: '0-3', flexible: '0+' },
  {
    brokerId: int32({ versions: '0+' }),
    brokerEpoch: int64({ versions: '0+' }),
    fenced: int8({ versions: '0+', tagged: '0+', tag: 0 }),
    inControlledShutdown: int8({ versions: '1+', tagged: '1+', tag: 1 }),
    logDirs: array('uuid', { versions: '2+', tagged: '2+', tag: 2 }),
    cordonedLogDirs: array('uuid', { versions: '3+', nullable: '3+', tagged: '3+', tag: 3, default: null }),
  },
)
