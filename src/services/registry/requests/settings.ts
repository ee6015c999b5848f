/**
 * Requests for compatibility levels and modes. Each can be set for one subject, or globally for subjects without their
 * own.
 */

import { isLevelName, levels } from '../compatibility.ts'
import { formatOf } from '../read-stored.ts'
import type { RegistryState } from '../registry-state.ts'
import type { StoredSettings } from '../topic/topic-records.ts'
import { type Answer, answer, type Change, type Parameters, Refusal } from './answers.ts'
import { bodyOf, refuseOtherFields } from './body.ts'
import { flagOf, subjectOf } from './parameters.ts'

const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const
export type Mode = (typeof modes)[number]

/** The mode that applies to a subject. A global `READONLY_OVERRIDE` takes precedence over the subject's own mode. */
export function modeOf(state: RegistryState, subject: string | null): Mode {
  const general = state.mode(null)?.['mode']
  const own = general === 'READONLY_OVERRIDE' ? undefined : state.mode(subject)?.['mode']
  return modes.find((mode) => mode === (own ?? general)) ?? 'READWRITE'
}

/** @throws {Refusal} if the mode is read-only. */
export function checkWritable(state: RegistryState, subject: string | null): void {
  const mode = modeOf(state, subject)
  if (mode === 'READWRITE' || mode === 'IMPORT') return
  throw new Refusal('notPermitted', `the mode of ${subject ?? 'all subjects'} is ${mode}; nothing can be changed`)
}

/** GET /config and /config/:subject */
export function showConfig(state: RegistryState, request: Parameters): Answer {
  const subject = scopeOf(request)
  const own = state.config(subject)
  if (subject !== null && own === undefined && !flagOf(request, 'defaultToGlobal')) {
    throw new Refusal(
      'subjectHasNoLevel',
      `${subject} has no level of its own; defaultToGlobal=true returns the global one`,
    )
  }
  return answer(shownConfig({ ...state.config(null), ...own }))
}

/** PUT /config and /config/:subject */
export function changeConfig(state: RegistryState, request: Parameters): Change {
  const subject = scopeOf(request)
  const { compatibility: level, normalize, ...others } = bodyOf(request)
  const compatibility = typeof level === 'string' ? level.toUpperCase() : level
  const unserved = Object.keys(others).find((name) => others[name] !== null)
  if (unserved !== undefined)
    throw new Refusal('invalidLevel', `${unserved} is not supported; set compatibility or normalize`)
  if (typeof (normalize ?? false) !== 'boolean') throw new Refusal('invalidLevel', '"normalize" must be true or false')
  if (typeof (compatibility ?? normalize) !== 'string' && typeof normalize !== 'boolean') {
    throw new Refusal('invalidLevel', 'the request has no "compatibility"')
  }
  if ((compatibility ?? null) !== null && !isLevelName(compatibility)) {
    const names = Object.keys(levels).join(', ')
    throw new Refusal('invalidLevel', `there is no level ${JSON.stringify(compatibility)}; the levels are ${names}`)
  }
  checkWritable(state, subject)
  if (subject !== null && isLevelName(compatibility) && compatibility !== 'NONE')
    checkComparable(state, request, subject)
  const changes = {
    ...(isLevelName(compatibility) ? { compatibilityLevel: compatibility } : {}),
    ...(typeof normalize === 'boolean' ? { normalize } : {}),
  }
  const echoed = { ...(isLevelName(compatibility) ? { compatibility } : {}), ...pick(changes, 'normalize') }
  return {
    records: [{ kind: 'config', subject, value: { ...state.config(subject), ...changes } }],
    answer: answer(echoed),
  }
}

/** DELETE /config and /config/:subject: returns the deleted setting. */
export function deleteConfig(state: RegistryState, request: Parameters): Change {
  const subject = scopeOf(request)
  const own = state.config(subject)
  if (own === undefined && subject !== null) throw new Refusal('subjectNotFound', `${subject} has no level of its own`)
  checkWritable(state, subject)
  // The global key exists with and without `"subject":null`. After compaction, a tombstone for one would revive the other.
  const value = subject === null ? shownConfig({}) : null
  return { records: [{ kind: 'config', subject, value }], answer: answer(shownConfig(own ?? {})) }
}

/** GET /mode and /mode/:subject */
export function showMode(state: RegistryState, request: Parameters): Answer {
  const subject = scopeOf(request)
  if (subject !== null && state.mode(subject) === undefined && !flagOf(request, 'defaultToGlobal')) {
    throw new Refusal(
      'subjectHasNoMode',
      `${subject} has no mode of its own; defaultToGlobal=true returns the global one`,
    )
  }
  return answer({ mode: modeOf(state, subject) })
}

/** PUT /mode and /mode/:subject. IMPORT needs an empty scope, or `force=true`. */
export function changeMode(state: RegistryState, request: Parameters): Change {
  const subject = scopeOf(request)
  const { mode } = bodyOf(request)
  if (!modes.some((each) => each === mode)) {
    throw new Refusal('invalidMode', `there is no mode ${JSON.stringify(mode)}; the modes are ${modes.join(', ')}`)
  }
  refuseOtherFields(bodyOf(request), ['mode'])
  const isEmpty = (subject === null ? state.subjects('existing') : state.versions(subject, 'existing')).length === 0
  if (mode === 'IMPORT' && !isEmpty && !flagOf(request, 'force')) {
    const where = subject === null ? 'there are schemas' : `${subject} has schemas`
    throw new Refusal('notPermitted', `${where} already, whose ids could clash; force=true sets the mode anyway`)
  }
  return { records: [{ kind: 'mode', subject, value: { mode } }], answer: answer({ mode }) }
}

/** DELETE /mode/:subject: returns the deleted setting. */
export function deleteMode(state: RegistryState, request: Parameters): Change {
  const subject = subjectOf(request)
  const own = state.mode(subject)
  if (own === undefined) throw new Refusal('subjectNotFound', `${subject} has no mode of its own`)
  return { records: [{ kind: 'mode', subject, value: null }], answer: answer(own) }
}

/**
 * Protobuf subjects accept a level although it is not checked, because kafkajs sets one after every first registration.
 * @throws {Refusal} for a subject with XML schemas.
 */
function checkComparable(state: RegistryState, { formats }: Parameters, subject: string): void {
  if (state.versions(subject, 'existing').at(-1)?.type !== 'XML') return
  throw new Refusal(
    'invalidLevel',
    `the only level for ${subject} is NONE: ${formatOf(formats, 'XML').whyIncomparable}`,
  )
}

/** The subject in the path, or null for the global scope. */
function scopeOf(request: Parameters): string | null {
  return request.path['subject'] === undefined ? null : subjectOf(request)
}

function shownConfig(config: StoredSettings): StoredSettings {
  const { compatibilityLevel = 'BACKWARD' } = config
  return { compatibilityLevel, ...pick(config, 'normalize') }
}

function pick(settings: StoredSettings, name: string): StoredSettings {
  return settings[name] === undefined ? {} : { [name]: settings[name] }
}
