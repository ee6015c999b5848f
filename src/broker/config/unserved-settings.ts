/**
 * What becomes of a setting that is not served: it is taken without effect, or refused with the reason. Never is anything
 * taken silently, nor refused with a list of all that there is.
 */

import { whyForeign } from './foreign-settings.ts'
import { nearestName } from './nearest-name.ts'
import { refusedSettings } from './refused-settings.ts'
import { parseSetting, type Setting, type SettingProblem, type SettingValue } from './setting.ts'
import { settingAliases } from './setting-aliases.ts'
import { settingsWithoutEffect } from './settings-without-effect.ts'
import { topicSetting } from './topic-settings.ts'

/** Kafka's, null where it has none. */
export type UnservedSetting = Pick<Setting, 'type' | 'min' | 'max'> & {
  readonly default: SettingValue | null
  /** Other values that ask for what there is. */
  readonly alsoTaken?: readonly string[]
}

/** Several settings that are not served for one reason. */
export interface UnservedSettings {
  readonly because: string
  readonly settings: Readonly<Record<string, UnservedSetting>>
}

/** Of a single listener, such as `listener.name.internal.ssl.keystore.location`. */
const OF_LISTENER = /^listener\.name\.[^.]+\./

/**
 * Decides about a setting that the broker does not apply. Returns the reason why it has no effect, or the problem for which it is
 * rejected, or undefined if its value asks for what the broker does anyway.
 */
export function judgeUnserved(
  name: string,
  text: string,
  served: readonly string[],
): string | SettingProblem | undefined {
  const ignored = found(settingsWithoutEffect, name)
  if (ignored !== undefined) {
    const { default: value, ...setting } = ignored.setting
    const parsed = parseSetting({ ...setting, name, default: value ?? '', doc: '' }, text)
    if (parsed.ok || text.trim() === '') return ignored.because
    return { kind: 'invalid', setting: name, message: parsed.problem }
  }
  const unsupported = (why: string): SettingProblem => ({
    kind: 'unsupported',
    setting: name,
    message: `${name} cannot be set: ${why}`,
  })
  const refused = found(refusedSettings, name.replace(OF_LISTENER, ''))
  if (refused !== undefined) {
    return asksForNothing(refused.setting, text) ? undefined : unsupported(`${refused.because}. Remove it`)
  }
  if (OF_LISTENER.test(name)) return unsupported('per-listener settings are not supported. Set it for all listeners')
  const because = whyForeign(name)
  if (because !== undefined) return because
  const meant = nearestSetting(name, served)
  const message = `unknown setting ${name}${meant === undefined ? '' : `; did you mean ${meant}?`}`
  return { kind: 'invalid', setting: name, message }
}

/** Whether it is a setting of Kafka's that is not served, or one of others that is passed over. */
export function isKnownUnserved(name: string): boolean {
  const known = [...settingsWithoutEffect, ...refusedSettings].some(({ settings }) => Object.hasOwn(settings, name))
  return known || OF_LISTENER.test(name) || whyForeign(name) !== undefined
}

/** One line for all that have no effect, given by the reason. */
export function sayWithoutEffect(names: ReadonlyMap<string, readonly string[]>): string {
  const parts = [...names].map(([because, some]) => `${some.join(', ')} (${because})`)
  return `settings without effect here: ${parts.join('; ')}`
}

/** Which setting was probably meant by an unknown name; a topic's name stands for the broker's default of it. */
export function nearestSetting(name: string, served: readonly string[]): string | undefined {
  const known = [
    ...[...served, ...settingAliases.map((alias) => alias.name)],
    ...[...settingsWithoutEffect, ...refusedSettings].flatMap(({ settings }) => Object.keys(settings)),
  ]
  return topicSetting(name)?.synonym ?? nearestName(name, known)
}

function found(table: readonly UnservedSettings[], name: string) {
  const group = table.find(({ settings }) => Object.hasOwn(settings, name))
  return group && { because: group.because, setting: group.settings[name]! }
}

/** Whether the value is Kafka's default, or asks for what there is. */
function asksForNothing({ type, default: value, alsoTaken = [] }: UnservedSetting, text: string): boolean {
  return [String(value ?? ''), ...alsoTaken].some((taken) => comparable(type, taken) === comparable(type, text))
}

/** The same text for values that mean the same. */
function comparable(type: Setting['type'], text: string): string {
  if (type === 'list') {
    const words = text.split(',').map((word) => word.trim())
    return words.sort().join(',')
  }
  const word = text.trim()
  if (type === 'string') return word
  return type === 'boolean' || word === '' ? word.toLowerCase() : String(Number(word))
}
