/**
 * SaslHandshake (key 17), version 1, which lists the SASL mechanisms of a listener. Only the doctor sends it, because
 * samsa's broker and client have no authentication.
 */

import type { Api } from '../../protocol/apis.ts'
import { ANY_LATER, array, int16, message, string } from '../../protocol/schema.ts'

const request = message(
  { name: 'SaslHandshakeRequest', apiKey: 17, versions: '0-1', flexible: 'none' },
  { mechanism: string({ versions: '0+' }) },
)

const response = message(
  { name: 'SaslHandshakeResponse', apiKey: 17, versions: '0-1', flexible: 'none' },
  { errorCode: int16({ versions: '0+' }), mechanisms: array('string', { versions: '0+' }) },
)

const versions = request.versions

export const saslHandshake: Api<typeof request, typeof response> = {
  key: 17,
  name: 'SaslHandshake',
  request,
  response,
  versions,
  advertised: versions,
  flexibleFrom: ANY_LATER + 1,
}
