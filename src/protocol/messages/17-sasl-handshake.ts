/**
 * SaslHandshake (key 17): a client chooses the SASL mechanism with which it authenticates.
 *
 * Versions 0 to 1; not flexible.
 * - 0: the mechanism's messages follow as bare frames, without headers (KIP-43).
 * - 1: they follow in SaslAuthenticate requests (KIP-152).
 */

import { array, int16, message, string } from '../schema.ts'

/** The request's schema. */
export const saslHandshakeRequest = message(
  { name: 'SaslHandshakeRequest', apiKey: 17, versions: '0-1', flexible: 'none' },
  {
    mechanism: string({ versions: '0+' }),
  },
)

/** The response's schema. `mechanisms` are those that the listener offers. */
export const saslHandshakeResponse = message(
  { name: 'SaslHandshakeResponse', apiKey: 17, versions: '0-1', flexible: 'none' },
  {
    errorCode: int16({ versions: '0+' }),
    mechanisms: array('string', { versions: '0+' }),
  },
)
