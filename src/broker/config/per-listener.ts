/**
 * The names of settings that apply to one listener: `listener.name.LISTENER.SETTING`, and for some SASL settings
 * `listener.name.LISTENER.MECHANISM.SETTING` (KIP-103, KIP-226). The listener and the mechanism are in lower case.
 */

import { brokerSettings } from './broker-setting-table.ts'
import type { Setting } from './setting.ts'

const PREFIXED = /^listener\.name\.[^.]+\.(.+)$/

/** The prefix of a per-listener setting, such as `listener.name.internal.ssl.keystore.location`, with that of a mechanism. */
export const OF_LISTENER = /^listener\.name\.[^.]+\.((plain|scram-sha-\d+|oauthbearer|gssapi)\.)?/

/** The name without the prefixes of a listener and a mechanism. */
export function generalName(name: string): string {
  return name.replace(OF_LISTENER, '')
}

/** The name of a setting for one listener, or for one SASL mechanism of it. */
export function perListenerName(listener: string, name: string, mechanism?: string): string {
  const prefix = mechanism === undefined ? listener : `${listener}.${mechanism}`
  return `listener.name.${prefix.toLowerCase()}.${name}`
}

/** The definition for a prefixed name. Undefined if the name has no prefix, or the setting does not take it. */
export function perListenerSetting(name: string): Setting | undefined {
  const rest = PREFIXED.exec(name)?.[1]
  if (rest === undefined) return undefined
  const direct = definitionOf(rest)
  if (direct?.perListener !== undefined) return { ...direct, name }
  const ofMechanism = definitionOf(rest.slice(rest.indexOf('.') + 1))
  return ofMechanism?.perListener === 'mechanism' ? { ...ofMechanism, name } : undefined
}

function definitionOf(name: string): Omit<Setting, 'name'> | undefined {
  const table: Readonly<Record<string, Omit<Setting, 'name'>>> = brokerSettings
  return Object.hasOwn(table, name) ? table[name] : undefined
}
