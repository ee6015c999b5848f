/** Converts Kafka's `ssl.*` settings, which brokers and clients share, to the world's TLS options. */

import type { TlsListenerOptions, TlsOptions, TlsStore } from '../../world/tls.ts'
import type { BrokerSettings } from './broker-settings.ts'
import type { SecurityProtocol } from './listener-parsing.ts'
import { perListenerName } from './per-listener.ts'
import { parseMappingRules } from './principal-mapping.ts'
import type { ReportProblem } from './setting.ts'
import type { tlsSettings } from './tls-settings.ts'

export type TlsSettingName = Exclude<keyof typeof tlsSettings, `ssl.allow.${string}`>

export function hasTls(protocol: SecurityProtocol): boolean {
  return protocol === 'SSL' || protocol === 'SASL_SSL'
}

/** `read` returns a setting's value or its default. An empty value counts as not set. */
export function tlsOptionsOf(read: (name: TlsSettingName) => string): TlsOptions {
  const given = (name: TlsSettingName): string | undefined => read(name) || undefined
  const list = (name: TlsSettingName) => given(name)?.split(/\s*,\s*/)
  const store = (kind: 'keystore' | 'truststore'): TlsStore | undefined => {
    const location = given(`ssl.${kind}.location`)
    const password = given(`ssl.${kind}.password`)
    return location === undefined ? undefined : { location, ...(password === undefined ? {} : { password }) }
  }
  const options = {
    keyStore: store('keystore'),
    key: given('ssl.keystore.key'),
    cert: given('ssl.keystore.certificate.chain'),
    keyPassword: given('ssl.key.password'),
    trustStore: store('truststore'),
    ca: given('ssl.truststore.certificates'),
    protocols: list('ssl.enabled.protocols'),
    cipherSuites: list('ssl.cipher.suites'),
    verifiesHostName: given('ssl.endpoint.identification.algorithm') !== undefined,
  } satisfies { [Name in keyof TlsOptions]: TlsOptions[Name] | undefined }
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined))
}

/** Returns undefined for a listener without TLS. */
export function listenerTls(
  settings: BrokerSettings,
  listener: string,
  protocol: SecurityProtocol,
): TlsListenerOptions | undefined {
  if (!hasTls(protocol)) return undefined
  // KIP-684: the general setting was ignored for SASL_SSL before, so it still is.
  const mayAsk = protocol === 'SSL' || settings.isSetForListener(listener, 'ssl.client.auth')
  const clientAuth = mayAsk ? settings.ofListener(listener, 'ssl.client.auth') : 'none'
  const options = tlsOptionsOf((name) => settings.ofListener(listener, name))
  return { ...options, clientAuth: clientAuth as 'none' | 'requested' | 'required' }
}

/** Reports what is wrong with the TLS settings of a listener of this node, as far as that shows without reading files. */
export function checkListenerTls(
  settings: BrokerSettings,
  { name, protocol }: { readonly name: string; readonly protocol: SecurityProtocol },
  report: ReportProblem,
): void {
  const tls = listenerTls(settings, name, protocol)
  if (tls === undefined) return
  if (tls.keyStore === undefined && (tls.key === undefined || tls.cert === undefined)) {
    const message = `listener ${name} uses ${protocol}, so it needs ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain`
    report({ kind: 'conflict', message })
  }
  const general = 'ssl.principal.mapping.rules'
  const setting = settings.isSetForListener(name, general) ? perListenerName(name, general) : general
  const mapping = parseMappingRules(settings.ofListener(name, general))
  if (typeof mapping === 'string') report({ kind: 'invalid', setting, message: `${setting}: ${mapping}` })
}
