/** Explains why a handshake failed, in words that name the side to correct. */

import type { X509Certificate } from 'node:crypto'
import { NetworkError } from '../../world/network.ts'
import { networkError } from '../system-errors.ts'
import { Alert } from './alerts.ts'

/** The other side of a connection. */
export type PeerRole = 'client' | 'server'

/** Why this side refuses the peer's certificate, and the alert that tells the peer. */
export interface Refusal {
  readonly error: NetworkError
  readonly alert: number
}

const UNKNOWN_ISSUER = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF|CERT_SIGNATURE_FAILURE/

/** `code` is Node's name for the result of the verification. */
export function refusalOf(code: string, peer: PeerRole, certificate: X509Certificate | undefined): Refusal {
  const refusal = (alert: number, why: string): Refusal => {
    const subject = certificate === undefined ? '' : ` (${shown(certificate.subject)})`
    return { alert, error: failed(`the ${peer}'s certificate${subject} ${why}`) }
  }
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') {
    const what = code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet'
    const period = `it is valid from ${certificate?.validFrom} to ${certificate?.validTo}`
    return refusal(Alert.certificateExpired, `or that of its issuer ${what}; ${period}`)
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = shown(certificate?.subjectAltName ?? 'its common name')
    const advice = 'connect by one of those, or set ssl.endpoint.identification.algorithm to nothing'
    return refusal(Alert.badCertificate, `is for another host (${names}); ${advice}`)
  }
  if (code === 'INVALID_PURPOSE') return refusal(Alert.unsupportedCertificate, `may not be used by a ${peer}`)
  if (!UNKNOWN_ISSUER.test(code)) return refusal(Alert.badCertificate, `is not valid: ${code}`)
  return refusal(Alert.unknownCa, `is not trusted; add its issuer (${shown(certificate?.issuer)}) to the trust store`)
}

/** What the peer did, by a part of OpenSSL's error code. The first match counts. */
const REASONS: readonly (readonly [RegExp, string])[] = [
  [/ALERT_CERTIFICATE_REQUIRED/, 'requires a certificate, and this side has no key store'],
  [/ALERT_CERTIFICATE_EXPIRED/, "refused this side's certificate, because it has expired or is not valid yet"],
  [/ALERT_UNKNOWN_CA/, "refused this side's certificate, because it does not trust the issuer"],
  [/ALERT_\w*CERTIFICATE/, "refused this side's certificate"],
  [/ALERT_PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/, 'has no TLS version in common with this side'],
  [/ALERT_HANDSHAKE_FAILURE/, 'has no cipher suite in common with this side, or requires a certificate'],
  [/NO_SHARED_CIPHER|NO_SUITABLE_SIGNATURE/, 'has no cipher suite in common with this side'],
  [/PEER_DID_NOT_RETURN_A_CERTIFICATE/, 'sent no certificate from a trusted issuer, but this listener requires one'],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/, 'does not speak TLS; check security.protocol and the port'],
]

/** Converts an error of a TLS socket. In TLS 1.3, a client learns of a refusal only after its own handshake is complete. */
export function tlsError(cause: Error, peer: PeerRole, isEstablished: boolean): NetworkError {
  const { code = '', reason = cause.message } = cause as { code?: string; reason?: string; message: string }
  if (!code.startsWith('ERR_SSL_')) return networkError(cause)
  if (isEstablished && !code.includes('CERTIFICATE') && !code.includes('UNKNOWN_CA')) {
    return new NetworkError('OTHER', `TLS failed: ${reason}`, { cause })
  }
  const why = REASONS.find(([pattern]) => pattern.test(code))?.[1]
  return failed(why === undefined ? `the TLS handshake failed: ${reason}` : `the ${peer} ${why}`, cause)
}

export function failed(message: string, cause?: unknown): NetworkError {
  return new NetworkError('TLS_FAILED', message, { cause })
}

const SHOWN_LENGTH_MAX = 200

/** The peer chooses these names, so they get one line of limited length. Node has escaped other control characters. */
function shown(name = ''): string {
  return name.split('\n').reverse().join(',').slice(0, SHOWN_LENGTH_MAX)
}
