/**
 * Handles settings that the broker does not apply. Each is either accepted without effect and logged, or rejected with
 * the reason.
 */

import { nearestName } from '../../world/nearest-name.ts'
import { whyForeign } from './foreign-settings.ts'
import { generalName, OF_LISTENER } from './per-listener.ts'
import { refusedSettings } from './refused-settings.ts'
import {
  parseSetting,
  type Setting,
  type SettingProblem,
  type UnservedSetting,
  type UnservedSettings,
} from './setting.ts'
import { settingAliases } from './setting-aliases.ts'
import { settingsWithoutEffect } from './settings-without-effect.ts'
import { topicSetting } from './topic-settings.ts'

/**
 * Decides about a setting that the broker does not apply. Returns the reason why it has no effect, or the problem for which it is
 * rejected, or undefined if its value asks for what the broker does anyway.
 */
export function judgeUnserved(
  name: string,
  text: string,
  served: readonly string[],
): string | SettingProblem | undefined {
  const ignored = found(settingsWithoutEffect, generalName(name))
  if (ignored !== undefined) {
    const { default: value, ...setting } = ignored.setting
    const parsed = parseSetting({ ...setting, name, default: value ?? '', doc: '' }, text)
    if (parsed.ok || text.trim() === '') return ignored.because
    return { kind: 'invalid', setting: name, message: parsed.problem }
  }
  const refusal = whyRefused(name, text)
  if (refusal !== undefined) return { kind: 'unsupported', setting: name, message: refusal }
  if (found(refusedSettings, generalName(name)) !== undefined) return undefined
  const because = whyForeign(name)
  if (because !== undefined) return because
  const meant = nearestSetting(name, served)
  const message = `unknown setting ${name}${meant === undefined ? '' : `; did you mean ${meant}?`}`
  return { kind: 'invalid', setting: name, message }
}

/** Returns a message if the value asks for a missing feature. */
export function whyRefused(name: string, text: string): string | undefined {
  const refused = found(refusedSettings, generalName(name))
  if (refused === undefined || asksForNothing(refused.setting, text)) return undefined
  return `${name} cannot be set: ${refused.because}. Remove it`
}

/** Whether the name is a Kafka setting that is not applied, or a known setting of a plugin or an earlier version. */
export function isKnownUnserved(name: string): boolean {
  return unservedSetting(name) !== undefined || whyForeign(name) !== undefined
}

/** Kafka's type and default of a setting that is not applied. */
export function unservedSetting(name: string): UnservedSetting | undefined {
  return found([...settingsWithoutEffect, ...refusedSettings], generalName(name))?.setting
}

/** The log line that lists the settings without effect, grouped by the reason. */
export function sayWithoutEffect(names: ReadonlyMap<string, readonly string[]>): string {
  const parts = [...names].map(([because, some]) => `${some.join(', ')} (${because})`)
  return `settings without effect here: ${parts.join('; ')}`
}

/** The setting that an unknown name probably means. For a topic setting, that is its broker synonym. */
export function nearestSetting(name: string, served: readonly string[]): string | undefined {
  const known = [
    ...[...served, ...settingAliases.map((alias) => alias.name)],
    ...[...settingsWithoutEffect, ...refusedSettings].flatMap(({ settings }) => Object.keys(settings)),
  ]
  const prefix = OF_LISTENER.exec(name)?.[0]
  if (prefix === undefined) return topicSetting(name)?.synonym ?? nearestName(name, known)
  const rest = name.slice(prefix.length)
  const nearest = nearestName(rest, known)
  if (nearest !== undefined) return nearest === rest ? rest : prefix + nearest
  // In a variable, the underscore of a listener such as SASL_SSL becomes a dot unless it is doubled.
  const joined = `${prefix.slice(0, -1)}_${rest}`
  return known.includes(generalName(joined)) ? joined : undefined
}

function found(table: readonly UnservedSettings[], name: string) {
  const group = table.find(({ settings }) => Object.hasOwn(settings, name))
  return group && { because: group.because, setting: group.settings[name]! }
}

/** Whether the value is Kafka's default. */
function asksForNothing({ type, default: value }: UnservedSetting, text: string): boolean {
  return comparable(type, String(value ?? '')) === comparable(type, text)
}

/** Normalises a value, so that equivalent values compare equal. */
function comparable(type: Setting['type'], text: string): string {
  if (type === 'list') {
    const words = text.split(',').map((word) => word.trim())
    return words.sort().join(',')
  }
  const word = text.trim()
  if (type === 'string' || type === 'class') return word
  return type === 'boolean' || word === '' ? word.toLowerCase() : String(Number(word))
}
