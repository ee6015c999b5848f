/**
 * ControllerRegistration (key 70): a controller registers its endpoints and features with the active controller.
 *
 * Version 0; flexible. Only controllers serve it.
 * - 0: the registration (KIP-919).
 */

import { bool, type Decoded, type Encodable, int16, int32, message, string, uuid } from '../schema.ts'
import { registeredListeners, supportedFeatures } from './62-broker-registration.ts'

/** The request's schema. `zkMigrationReady` is obsolete, and false from Kafka 4.0 on. */
export const controllerRegistrationRequest = message(
  { name: 'ControllerRegistrationRequest', apiKey: 70, versions: '0', flexible: '0+' },
  {
    controllerId: int32({ versions: '0+' }),
    incarnationId: uuid({ versions: '0+' }),
    zkMigrationReady: bool({ versions: '0+' }),
    listeners: registeredListeners,
    features: supportedFeatures,
  },
)

/** The response's schema. */
export const controllerRegistrationResponse = message(
  { name: 'ControllerRegistrationResponse', apiKey: 70, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+' }),
  },
)

/** A ControllerRegistration request as decoded. */
export type ControllerRegistrationRequest = Decoded<typeof controllerRegistrationRequest>
/** A ControllerRegistration request to encode. */
export type ControllerRegistrationRequestInput = Encodable<typeof controllerRegistrationRequest>
