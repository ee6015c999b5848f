/**
 * RegisterControllerRecord (type 27): registers a controller's incarnation and its endpoints (KIP-919).
 *
 * Version 0 only. A later registration of the same id replaces it.
 */

import { registeredListeners, supportedFeatures } from '../messages/62-broker-registration.ts'
import { bool, int32, message, uuid } from '../schema.ts'

/** The record's schema. `zkMigrationReady` is obsolete, and false from Kafka 4.0 on. */
export const registerControllerRecord = message(
  { name: 'RegisterControllerRecord', apiKey: 27, versions: '0', flexible: '0+' },
  {
    controllerId: int32({ versions: '0+' }),
    incarnationId: uuid({ versions: '0+' }),
    zkMigrationReady: bool({ versions: '0+' }),
    endPoints: registeredListeners,
    features: supportedFeatures,
  },
)
