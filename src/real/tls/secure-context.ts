/** Turns TLS options into Node's secure context: stores, protocol versions and cipher suites. */

import type { X509Certificate } from 'node:crypto'
import { createSecureContext, getCiphers, type SecureContext, type SecureContextOptions } from 'node:tls'
import { messageOf } from '../../world/message-of.ts'
import type { TlsOptions } from '../../world/tls.ts'
import { shown } from './failures.ts'
import { bestEntry, type KeyEntry } from './stores/identities.ts'
import { keySourceOf, loadKeys, loadTrusted, unusable } from './stores/stores.ts'
import { NEW_KEY, NEW_SIGNATURE, unsupportedKey, weakKey, weakSignature } from './weaknesses.ts'

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const

/** Many configurations still list these. Java has disabled them too. */
const OBSOLETE_VERSIONS = ['SSLv2Hello', 'SSLv2', 'SSLv3', 'TLSv1', 'TLSv1.1']

type Side = 'server' | 'client'

interface Prepared {
  readonly entry: KeyEntry | undefined
  readonly trusted: readonly X509Certificate[] | undefined
  readonly given: SecureContextOptions
  readonly context: SecureContext
}

/** Opening a store takes milliseconds, so all connections with the same options share one context. */
const loaded = new WeakMap<TlsOptions, Readonly<Record<Side, Prepared>>>()

/** Reads the files on the first call for an options object. @throws {NetworkError} `TLS_UNUSABLE` */
export function secureContextOf(options: TlsOptions, side: Side): SecureContext {
  return preparedFor(options, side).context
}

/** The options as Node's servers or clients take them. @throws {NetworkError} `TLS_UNUSABLE` */
export function secureContextOptions(options: TlsOptions, side: Side = 'server'): SecureContextOptions {
  return preparedFor(options, side).given
}

/** A side's own certificates and the trusted ones, as they were first read. @throws {NetworkError} `TLS_UNUSABLE` */
export function certificatesOf(options: TlsOptions, side: Side) {
  const { entry, trusted } = preparedFor(options, side)
  return { chain: entry?.chain, trusted }
}

function preparedFor(options: TlsOptions, side: Side): Prepared {
  const sides = loaded.getOrInsertComputed(options, () => load(options))
  if (side === 'client') return sides.client
  const { entry, given } = sides.server
  if (entry === undefined) throw unusable('a TLS listener needs a private key and a certificate')
  // A DSA key works if the cipher suites for it are named.
  const problem = given.ciphers?.includes('DHE-DSS') ? undefined : unsupportedKey(entry.key)
  if (problem !== undefined) throw unusable(`${keySourceOf(options)} ${problem}`)
  return sides.server
}

function load(options: TlsOptions): Readonly<Record<Side, Prepared>> {
  const entries = loadKeys(options)
  const trusted = loadTrusted(options)
  const prepare = (entry: KeyEntry | undefined): Prepared => {
    const given = {
      ...(entry && { key: entry.key.export({ type: 'pkcs8', format: 'pem' }), cert: entry.chain.join('') }),
      ...negotiable(options),
      // As in Java, every certificate of a trust store is trusted, even if it is not a root.
      ...(trusted && { ca: trusted.map(String), allowPartialTrustChain: true }),
      honorCipherOrder: true,
      // Without this, a client that resumes a session is refused by a listener that asks for certificates.
      sessionIdContext: 'samsa',
    }
    try {
      return { entry, trusted, given, context: createSecureContext(given) }
    } catch (error) {
      throw unusable(explained(error, options, entry), error)
    }
  }
  const server = prepare(bestEntry(entries, 'server', trusted ?? []))
  const ofClient = bestEntry(entries, 'client', trusted ?? [])
  return { server, client: ofClient === server.entry ? server : prepare(ofClient) }
}

function explained(error: unknown, options: TlsOptions, entry: KeyEntry | undefined): string {
  const { code = '', reason = messageOf(error) } = error as { code?: string; reason?: string }
  if (entry === undefined || /NO_CIPHER_MATCH|INVALID_COMMAND/.test(code)) {
    return `none of the cipher suites ${options.cipherSuites?.join(', ')} is available: ${reason}`
  }
  const [weaknessOf, remedy] = code.includes('MD_TOO_WEAK') ? [weakSignature, NEW_SIGNATURE] : [weakKey, NEW_KEY]
  const weak = entry.chain.find(weaknessOf)
  const problem = weak === undefined ? `OpenSSL refuses (${reason}); ${remedy}` : weaknessOf(weak)
  return `${keySourceOf(options)} has a certificate (${shown((weak ?? entry.chain[0]).subject)}) that ${problem}`
}

function negotiable({ protocols = VERSIONS, cipherSuites = [] }: TlsOptions): SecureContextOptions {
  const unknown = protocols.find((name) => ![...VERSIONS, ...OBSOLETE_VERSIONS].includes(name))
  const enabled = VERSIONS.filter((version) => protocols.includes(version))
  if (unknown !== undefined || enabled.length === 0) {
    throw unusable(`the TLS protocols are ${protocols.join(', ')}; use ${VERSIONS.join(', ')} or both`)
  }
  if (cipherSuites.length === 0) return { minVersion: enabled[0]!, maxVersion: enabled.at(-1)! }
  // librdkafka takes a cipher list of OpenSSL, such as HIGH:!aNULL. It does not apply to TLS 1.3.
  if (!cipherSuites.some((name) => /^(TLS|SSL)_/i.test(name))) {
    const ciphers = cipherSuites.map((name) => opensslName(name) ?? name).join(':')
    return { minVersion: enabled[0]!, maxVersion: enabled.at(-1)!, ciphers, dhparam: 'auto' }
  }
  const ciphers = cipherSuites.flatMap((name) => opensslName(name) ?? [])
  const usable = enabled.filter((version) =>
    ciphers.some((name) => name.startsWith('TLS_') === (version === 'TLSv1.3')),
  )
  if (usable.length === 0) {
    throw unusable(`none of the cipher suites ${cipherSuites.join(', ')} is available for ${enabled.join(' or ')}`)
  }
  const groups = ciphers.some((name) => name.startsWith('DHE-')) ? { dhparam: 'auto' } : {}
  return { minVersion: usable[0]!, maxVersion: usable.at(-1)!, ciphers: ciphers.join(':'), ...groups }
}

/**
 * Converts a standard name, which Java uses, to OpenSSL's: `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` is
 * `ECDHE-RSA-AES128-GCM-SHA256`. The names for TLS 1.3 are the same. Returns undefined if OpenSSL lacks the suite.
 */
function opensslName(suite: string): string | undefined {
  const [, exchange, cipher] = /^TLS_(\w+)_WITH_(\w+)$/.exec(suite) ?? []
  const short = cipher?.replace('AES_', 'AES').replace('_CBC', '').replace('POLY1305_SHA256', 'POLY1305')
  const name = short === undefined ? suite : (exchange === 'RSA' ? short : `${exchange}_${short}`).replaceAll('_', '-')
  return getCiphers().includes(name.toLowerCase()) ? name.toUpperCase() : undefined
}
