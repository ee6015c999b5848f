/**
 * Builds the TLS alerts that Node does not send.
 *
 * Node lets OpenSSL complete a handshake with any certificate, and verifies it afterwards. The refused peer then sees only
 * a closed connection, and Kafka's clients retry that until they time out. With an alert, they fail at once and name the
 * cause. An alert is the last record of a connection: the socket must be destroyed right after it.
 *
 *     record = [type u8][version u16][length u16][content]        alert = [level u8][description u8]
 *
 * Source: RFC 8446, sections 5.2, 6 and 7.3.
 */

import { type CipherGCMTypes, createCipheriv, createHmac } from 'node:crypto'

export const Alert = {
  unexpectedMessage: 10,
  badCertificate: 42,
  unsupportedCertificate: 43,
  certificateExpired: 45,
  unknownCa: 48,
} as const

const ALERT = 21
const APPLICATION_DATA = 23
const FATAL = 2
const IV_BYTES = 12
const TAG_BYTES = 16

const SUITES: Readonly<Record<string, { readonly cipher: string; readonly keyBytes: number; readonly hash: string }>> =
  {
    TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' },
    TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' },
    TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', keyBytes: 32, hash: 'sha256' },
  }

/** An alert for a peer that does not expect encrypted records yet. */
export function plainAlert(description: number): Buffer {
  return Buffer.from([ALERT, 3, 3, 0, 2, FATAL, description])
}

/** An alert as the first record under a traffic secret of TLS 1.3. Returns undefined for other cipher suites. */
export function encryptedAlert(description: number, suite: string, secret: Buffer): Buffer | undefined {
  if (!Object.hasOwn(SUITES, suite)) return undefined
  const { cipher: algorithm, keyBytes, hash } = SUITES[suite]!
  const expanded = (name: string, length: number): Buffer => {
    const label = Buffer.from(`tls13 ${name}`)
    const info = Buffer.from([0, length, label.length, ...label, 0, 1])
    return createHmac(hash, secret).update(info).digest().subarray(0, length)
  }
  const content = Buffer.from([FATAL, description, ALERT])
  const header = Buffer.from([APPLICATION_DATA, 3, 3, 0, content.length + TAG_BYTES])
  const key = expanded('key', keyBytes)
  const iv = expanded('iv', IV_BYTES)
  const cipher = createCipheriv(algorithm as CipherGCMTypes, key, iv, { authTagLength: TAG_BYTES }).setAAD(header)
  return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()])
}
