/**
 * A certificate authority for tests. It makes P-256 keys and X.509 certificates (RFC 5280) in about a millisecond each,
 * with the extensions that the strict verifiers of Java, Go and OpenSSL expect. Its own key never leaves the process.
 */

import { createHash, generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import { isIP } from 'node:net'
import { der, derOid, Tag } from './der.ts'
import { pemOf } from './stores/pem.ts'

/** A private key and its certificate, in PEM form. */
export interface Identity {
  readonly key: string
  readonly cert: string
}

export interface CertificateRequest {
  readonly commonName: string
  /** The host names and IP addresses of a server. Default: none. */
  readonly hosts?: readonly string[]
  /** Default: the end of the year 9999, so that a test may move its clock. */
  readonly expiresAt?: Date
}

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2'
const NOT_BEFORE = '19700101000000Z'
const NEVER = '99991231235959Z'
const TRUE = Buffer.from([Tag.boolean, 1, 0xff])

export class CertificateAuthority {
  /** The certificate to trust, in PEM form. */
  readonly certificate: string
  readonly #name: Buffer
  readonly #keys = newKeys()

  constructor(commonName: string) {
    this.#name = nameOf(commonName)
    this.certificate = this.#signed(this.#name, this.#keys.publicKey, NEVER, [
      extension('2.5.29.19', der(Tag.sequence, TRUE), TRUE),
      // The key may sign certificates and revocation lists.
      extension('2.5.29.15', der(Tag.bits, Buffer.from([1, 0x06])), TRUE),
    ])
  }

  /** Makes a key, and a certificate that servers and clients can use. */
  issue({ commonName, hosts = [], expiresAt }: CertificateRequest): Identity {
    const { publicKey, privateKey } = newKeys()
    const notAfter = expiresAt?.toISOString().replace(/[-:T]|\.\d+/g, '') ?? NEVER
    const cert = this.#signed(nameOf(commonName), publicKey, notAfter, [
      extension('2.5.29.15', der(Tag.bits, Buffer.from([7, 0x80])), TRUE),
      extension('2.5.29.37', der(Tag.sequence, derOid('1.3.6.1.5.5.7.3.1'), derOid('1.3.6.1.5.5.7.3.2'))),
      ...(hosts.length === 0 ? [] : [extension('2.5.29.17', der(Tag.sequence, ...hosts.map(alternativeName)))]),
    ])
    return { key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), cert }
  }

  #signed(subject: Buffer, publicKey: KeyObject, notAfter: string, extensions: readonly Buffer[]): string {
    const algorithm = der(Tag.sequence, derOid(ECDSA_WITH_SHA256))
    const identifiers = [
      extension('2.5.29.14', der(Tag.octets, identifierOf(publicKey))),
      extension('2.5.29.35', der(Tag.sequence, der(Tag.implicit, identifierOf(this.#keys.publicKey)))),
    ]
    const content = der(
      Tag.sequence,
      der(Tag.explicit, der(Tag.integer, Buffer.from([2]))),
      // The first byte keeps the serial number positive and minimal.
      der(Tag.integer, Buffer.from([1]), randomBytes(15)),
      algorithm,
      this.#name,
      der(Tag.sequence, timeOf(NOT_BEFORE), timeOf(notAfter)),
      subject,
      publicKey.export({ type: 'spki', format: 'der' }),
      der(Tag.explicit + 3, der(Tag.sequence, ...extensions, ...identifiers)),
    )
    const signature = der(Tag.bits, Buffer.from([0]), sign('sha256', content, this.#keys.privateKey))
    return pemOf('CERTIFICATE', der(Tag.sequence, content, algorithm, signature))
  }
}

function newKeys() {
  return generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
}

function nameOf(commonName: string): Buffer {
  return der(Tag.sequence, der(Tag.set, der(Tag.sequence, derOid('2.5.4.3'), der(Tag.utf8, Buffer.from(commonName)))))
}

function extension(oid: string, value: Buffer, ...critical: readonly Buffer[]): Buffer {
  return der(Tag.sequence, derOid(oid), ...critical, der(Tag.octets, value))
}

function identifierOf(publicKey: KeyObject): Buffer {
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest()
    .subarray(0, 20)
}

/** Years before 2050 must be written with two digits. */
function timeOf(time: string): Buffer {
  return time < '2050' ? der(Tag.utcTime, Buffer.from(time.slice(2))) : der(Tag.generalizedTime, Buffer.from(time))
}

function alternativeName(host: string): Buffer {
  const family = isIP(host)
  if (family === 0) return der(Tag.implicit + 2, Buffer.from(host))
  return der(Tag.implicit + 7, family === 4 ? Buffer.from(host.split('.').map(Number)) : ipv6Bytes(host))
}

function ipv6Bytes(address: string): Buffer {
  // A URL has only hexadecimal groups, even if the address ends in dotted form.
  const plain = new URL(`http://[${address.replace(/%.*/, '')}]`).hostname.slice(1, -1)
  const [head = '', tail = ''] = plain
    .split('::')
    .map((half) => half.replace(/(\w+):?/g, (_, group) => group.padStart(4, '0')))
  return Buffer.from(head.padEnd(32 - tail.length, '0') + tail, 'hex')
}
