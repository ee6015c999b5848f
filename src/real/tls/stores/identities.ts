/**
 * Pairs the keys of a store with their certificates, and chooses one for each side of a connection.
 *
 * Java chooses among a store's aliases during each handshake. Node needs the key before, so the choice is made from the
 * certificates alone.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { nativeWallMs } from '../../native-timers.ts'
import { DerValue, Tag } from '../der.ts'
import { unsupportedKey } from '../weaknesses.ts'
import { decrypt } from './password-ciphers.ts'
import { type StoreContents, type StoredKey, StoreError } from './store-contents.ts'

export interface KeyEntry {
  readonly key: KeyObject
  /** The key's own certificate, and then its issuers. */
  readonly chain: readonly [X509Certificate, ...X509Certificate[]]
}

/** Returns the keys that the password opens and that have a certificate. @throws {StoreError | DerError} if there is none. */
export function entriesIn({ keys, certificates }: StoreContents, password: string | undefined): readonly KeyEntry[] {
  const problems: unknown[] = []
  const entries = keys.flatMap(({ encoded, chain = certificates }) => {
    try {
      return entryOf(decryptedKey(encoded, password), parseCertificates(chain))
    } catch (error) {
      problems.push(error)
      return []
    }
  })
  if (entries.length === 0) throw problems[0] ?? new StoreError('has no private key')
  return entries
}

/** @throws {StoreError} if there are none, or one is damaged. */
export function parseCertificates(certificates: readonly Buffer[]): readonly X509Certificate[] {
  if (certificates.length === 0) throw new StoreError('has no certificate')
  try {
    return certificates.map((bytes) => new X509Certificate(bytes))
  } catch {
    throw new StoreError('has a damaged certificate; export or copy it again')
  }
}

const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' }

/** The entry that a peer is most likely to accept. Of equally good ones, it is the first. */
export function bestEntry(
  entries: readonly KeyEntry[],
  side: 'server' | 'client',
  trusted: readonly X509Certificate[],
): KeyEntry | undefined {
  const preferences: readonly ((entry: KeyEntry) => boolean)[] = [
    ({ key }) => unsupportedKey(key) === undefined,
    ({ chain: [own] }) => isValidNow(own),
    ({ chain: [own] }) => isMeantFor(own, side),
    ({ chain: [own] }) => !isIssuedBy(own, own),
    // A cluster usually has one authority for its brokers and their clients.
    ({ chain }) => side === 'server' || chain.some((each) => trusted.some((issuer) => isIssuedBy(each, issuer))),
  ]
  return preferences.reduce(
    (rest, holds) => (rest.length > 1 && rest.some(holds) ? rest.filter(holds) : rest),
    entries,
  )[0]
}

export function isValidNow({ validFrom, validTo }: X509Certificate): boolean {
  const nowMs = nativeWallMs()
  return Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo)
}

export function isMeantFor({ keyUsage }: X509Certificate, side: 'server' | 'client'): boolean {
  return keyUsage?.includes(PURPOSES[side]) ?? true
}

/** OpenSSL knows modern schemes that `decrypt` does not, so it has the first try. */
function decryptedKey(encoded: StoredKey['encoded'], password: string | undefined): KeyObject {
  const key = parsedKey(encoded, password) ?? (typeof encoded === 'string' ? undefined : legacyKey(encoded, password))
  if (key !== undefined) return key
  const why = password === undefined ? 'is encrypted but has no password set' : 'has another password'
  throw new StoreError(`has a private key that ${why}, or is damaged; check ssl.key.password`)
}

function parsedKey(key: StoredKey['encoded'], password = ''): KeyObject | undefined {
  try {
    // Without a passphrase, OpenSSL could ask for one on the terminal.
    return createPrivateKey({
      key,
      format: typeof key === 'string' ? 'pem' : 'der',
      type: 'pkcs8',
      passphrase: password,
    })
  } catch {
    return undefined
  }
}

function legacyKey(encoded: Buffer, password = ''): KeyObject | undefined {
  const [algorithm, encrypted] = new DerValue(encoded, 'BER').children()
  const plain =
    algorithm?.tag === Tag.sequence ? encrypted && decrypt(algorithm, encrypted.octets(), password) : undefined
  return plain && parsedKey(plain.encoded)
}

/** A store has its certificates in any order, and may have unrelated ones. */
function entryOf(key: KeyObject, all: readonly X509Certificate[]): KeyEntry {
  const own = all.find((certificate) => certificate.checkPrivateKey(key))
  if (own === undefined) throw new StoreError('has no certificate that belongs to the private key')
  const chain: [X509Certificate, ...X509Certificate[]] = [own]
  for (const last of chain) {
    const issuer = all.find((each) => !chain.some(({ raw }) => raw.equals(each.raw)) && isIssuedBy(last, each))
    if (issuer !== undefined) chain.push(issuer)
  }
  return { key, chain }
}

export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return issuer.subject === certificate.issuer && certificate.verify(issuer.publicKey)
  } catch {
    // OpenSSL cannot decode the issuer's key.
    return false
  }
}
