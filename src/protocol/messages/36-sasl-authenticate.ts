/**
 * SaslAuthenticate (key 36): one message of a SASL mechanism in each direction.
 *
 * Versions 0 to 2; flexible from 2.
 * - 0: the messages, and an error with a text (KIP-152).
 * - 1: the session's lifetime (KIP-368).
 */

import { bytes, int16, int64, message, string } from '../schema.ts'

/** The request's schema. */
export const saslAuthenticateRequest = message(
  { name: 'SaslAuthenticateRequest', apiKey: 36, versions: '0-2', flexible: '2+' },
  {
    authBytes: bytes({ versions: '0+' }),
  },
)

/** The response's schema. A `sessionLifetimeMs` of 0 means that the session does not expire. */
export const saslAuthenticateResponse = message(
  { name: 'SaslAuthenticateResponse', apiKey: 36, versions: '0-2', flexible: '2+' },
  {
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+' }),
    authBytes: bytes({ versions: '0+' }),
    sessionLifetimeMs: int64({ versions: '1+', default: 0, ignorable: true }),
  },
)
