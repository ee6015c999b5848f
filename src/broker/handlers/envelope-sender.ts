/** The client's identity in an envelope, in the format of Kafka's `DefaultKafkaPrincipalBuilder` (KIP-590). */

import { decodeMessage, encodeMessage } from '../../protocol/codec.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { defaultPrincipalData, type EnvelopeRequest } from '../../protocol/messages/58-envelope.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { unlessThrown } from '../../world/caught.ts'
import type { Identity } from '../authorization/authorizer.ts'
import { addressBytes, addressText } from '../metadata/ip-address.ts'

type SenderFields = Pick<EnvelopeRequest, 'requestPrincipal' | 'clientHostAddress'>

/** A principal is `[version i16][defaultPrincipalData]`, and 0 is the only version. */
const VERSION_BYTES = 2

export function encodeSender({ principal, clientHost }: Identity): SenderFields {
  const colon = principal.indexOf(':')
  const fields = { type: principal.slice(0, colon), name: principal.slice(colon + 1), tokenAuthenticated: false }
  const data = encodeMessage(defaultPrincipalData, 0, fields)
  const requestPrincipal = new Uint8Array(VERSION_BYTES + data.length)
  requestPrincipal.set(data, VERSION_BYTES)
  // Only the hosts of a simulated network have names instead of addresses.
  return { requestPrincipal, clientHostAddress: addressBytes(clientHost) ?? Uint8Array.of(127, 0, 0, 1) }
}

export function decodeSender({ requestPrincipal, clientHostAddress }: SenderFields): Identity | ErrorCode {
  const principal = requestPrincipal === null ? undefined : decodePrincipal(requestPrincipal)
  if (principal === undefined) return errorCode.PRINCIPAL_DESERIALIZATION_FAILURE
  const clientHost = addressText(clientHostAddress)
  return clientHost === undefined ? errorCode.INVALID_REQUEST : { principal, clientHost }
}

function decodePrincipal(bytes: Uint8Array): string | undefined {
  if (bytes[0] !== 0 || bytes[1] !== 0) return undefined
  const principal = unlessThrown(ProtocolError, () =>
    decodeMessage(defaultPrincipalData, 0, bytes.subarray(VERSION_BYTES)),
  )
  return principal && `${principal.type}:${principal.name}`
}
