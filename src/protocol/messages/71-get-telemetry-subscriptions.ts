/**
 * GetTelemetrySubscriptions (key 71): which of its metrics a client should push, and how often (KIP-714).
 *
 * Version 0; flexible from 0.
 */

import { array, bool, int16, int32, message, uuid } from '../schema.ts'

/** The request's schema. A client that has no id yet sends the zero id. */
export const getTelemetrySubscriptionsRequest = message(
  { name: 'GetTelemetrySubscriptionsRequest', apiKey: 71, versions: '0', flexible: '0+' },
  {
    clientInstanceId: uuid({ versions: '0+' }),
  },
)

/** The response's schema. `requestedMetrics` has prefixes of names, or only `*` for all. */
export const getTelemetrySubscriptionsResponse = message(
  { name: 'GetTelemetrySubscriptionsResponse', apiKey: 71, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    clientInstanceId: uuid({ versions: '0+' }),
    subscriptionId: int32({ versions: '0+' }),
    acceptedCompressionTypes: array('int8', { versions: '0+' }),
    pushIntervalMs: int32({ versions: '0+' }),
    telemetryMaxBytes: int32({ versions: '0+' }),
    deltaTemporality: bool({ versions: '0+' }),
    requestedMetrics: array('string', { versions: '0+' }),
  },
)
