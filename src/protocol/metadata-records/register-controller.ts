/**
 * RegisterControllerRecord (type 27): registers a controller's incarnation and its endpoints (KIP-919).
 *
 * Version 0 only. A later registration of the same id replaces it.
 */

import { array, bool, int16, int32, message, string, uint16, uuid } from '../schema.ts'

/** The record's schema. `zkMigrationReady` is obsolete, and false from Kafka 4.0 on. */
export const registerControllerRecord = message(
  { name: 'RegisterControllerRecord', apiKey: 27, versions: '0', flexible: '0+' },
  {
    controllerId: int32({ versions: '0+' }),
    incarnationId: uuid({ versions: '0+' }),
    zkMigrationReady: bool({ versions: '0+' }),
    endPoints: array(
      {
        name: string({ versions: '0+', mapKey: true }),
        host: string({ versions: '0+' }),
        port: uint16({ versions: '0+' }),
        securityProtocol: int16({ versions: '0+' }),
      },
      { versions: '0+' },
    ),
    features: array(
      {
        name: string({ versions: '0+', mapKey: true }),
        minSupportedVersion: int16({ versions: '0+' }),
        maxSupportedVersion: int16({ versions: '0+' }),
      },
      { versions: '0+' },
    ),
  },
)
