/** Reads a client's TLS settings, under the names of Java's client or of librdkafka, and opens the stores. */

import { existsSync } from 'node:fs'
import { tlsOptionsOf } from '../../../broker/config/tls-options.ts'
import type { TlsOptions } from '../../../world/tls.ts'
import { checkTls } from '../../broker/listener-checks.ts'
import { sayLogLine } from '../../process/log-lines.ts'
import { readTextFile } from '../../text-file.ts'
import { javaProperty } from '../java-options.ts'
import type { ClientProperties } from './client-properties.ts'

const IDENTIFICATION = 'ssl.endpoint.identification.algorithm'

/** The authorities of Debian, Red Hat, SUSE, and macOS or Alpine. */
const SYSTEM_AUTHORITIES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
]

/** @throws {CommandError} */
export function tlsOptionsIn(file: ClientProperties, side: 'server' | 'client' = 'client'): TlsOptions {
  const pemFiles = new Set<string>()
  const readPemFile = (name: string): string | undefined => {
    const path = file.take(name)
    if (!path) return undefined
    pemFiles.add(path)
    return readTextFile(path, `it is the ${name} of ${file.path}`, { otherwise: 'latin1' })
  }
  const values: Readonly<Record<string, string | undefined>> = {
    ...trustIn(file, side),
    'ssl.keystore.key': file.take('ssl.keystore.key', 'ssl.key.pem') || readPemFile('ssl.key.location'),
    'ssl.keystore.certificate.chain':
      file.take('ssl.keystore.certificate.chain', 'ssl.certificate.pem') || readPemFile('ssl.certificate.location'),
    'ssl.cipher.suites': file.take('ssl.cipher.suites')?.replaceAll(':', ','),
    [IDENTIFICATION]: identificationIn(file),
  }
  const options = {
    ...tlsOptionsOf((name) => values[name] ?? file.take(name) ?? ''),
    ...(file.takeFlag('enable.ssl.certificate.verification') === false && { verifiesCertificate: false }),
  }
  for (const name of ['ssl.keystore.type', 'ssl.truststore.type']) {
    if (!/^(PKCS11|Windows-|Keychain)/i.test(file.take(name) ?? '')) continue
    sayLogLine('warn', `${file.path}: ignoring ${name}, because only files are read; export that store to a file`)
  }
  checkTls(pemFiles.size === 0 ? file.path : `${file.path}, with ${[...pemFiles].join(' and ')}`, options, side)
  return options
}

function trustIn(file: ClientProperties, side: 'server' | 'client'): Readonly<Record<string, string | undefined>> {
  const location = file.take('ssl.truststore.location', 'ssl.ca.location')
  const certificates = file.take('ssl.truststore.certificates', 'ssl.ca.pem')
  if (!location && !certificates && side === 'client') {
    return {
      'ssl.truststore.location': javaProperty(file.variables, 'javax.net.ssl.trustStore'),
      'ssl.truststore.password': javaProperty(file.variables, 'javax.net.ssl.trustStorePassword'),
    }
  }
  // `probe` is librdkafka's word for the system's authorities.
  const probed = (): string => (certificates ? '' : (SYSTEM_AUTHORITIES.find(existsSync) ?? ''))
  return {
    'ssl.truststore.location': location === 'probe' ? probed() : location,
    'ssl.truststore.certificates': certificates,
  }
}

function identificationIn(file: ClientProperties): string {
  const value = file.take(IDENTIFICATION)?.toLowerCase() ?? 'https'
  if (!['https', 'none', ''].includes(value)) throw file.invalid(IDENTIFICATION, 'https, or empty')
  return value === 'https' ? value : ''
}
