/**
 * RegisterBrokerRecord (type 0): registers a broker's incarnation and its endpoints.
 *
 * Versions 0 to 4. Its offset in the log is the broker's epoch; a later registration of the same id replaces it.
 * - 0: incarnation, endpoints, features, rack (KIP-631).
 * - 1: whether it is shutting down (KIP-841).
 * - 2: whether it is migrating from ZooKeeper (KIP-866).
 * - 3: its log directories (KIP-858).
 * - 4: its cordoned log directories, or null if it has not reported any (KIP-1066).
 */

import { registeredListeners, supportedFeatures } from '../messages/62-broker-registration.ts'
import { array, bool, int32, int64, message, string, uuid } from '../schema.ts'

/** The record's schema. A broker that is `fenced` leads nothing and is in no ISR. */
export const registerBrokerRecord = message(
  { name: 'RegisterBrokerRecord', apiKey: 0, versions: '0-4', flexible: '0+' },
  {
    brokerId: int32({ versions: '0+' }),
    isMigratingZkBroker: bool({ versions: '2+', default: false }),
    incarnationId: uuid({ versions: '0+' }),
    brokerEpoch: int64({ versions: '0+' }),
    endPoints: registeredListeners,
    features: supportedFeatures,
    rack: string({ versions: '0+', nullable: '0+' }),
    fenced: bool({ versions: '0+', default: true }),
    inControlledShutdown: bool({ versions: '1+', default: false }),
    logDirs: array('uuid', { versions: '3+', tagged: '3+', tag: 0 }),
    cordonedLogDirs: array('uuid', { versions: '4+', nullable: '4+', tagged: '4+', tag: 1, default: null }),
  },
)
