/**
 * SaslHandshake (key 17), versions 0 to 1, and SaslAuthenticate (key 36), versions 0 to 2, where no authentication is due: on a
 * listener without SASL, or on a session that cannot be renewed now. `connections/sasl-gate.ts` serves them otherwise.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { type Handler, handler } from './services.ts'

const needs = { openBecause: 'it authenticates the client' } as const

export const saslHandlers: readonly Handler[] = [
  handler(apis.saslHandshake, needs, (_services, _context, _request, answer) =>
    answer({ errorCode: errorCode.ILLEGAL_SASL_STATE, mechanisms: [] }),
  ),
  handler(apis.saslAuthenticate, needs, (_services, _context, _request, answer) =>
    answer({
      errorCode: errorCode.ILLEGAL_SASL_STATE,
      errorMessage: 'SaslAuthenticate request received after successful authentication',
      authBytes: new Uint8Array(0),
    }),
  ),
]
