/**
 * Alters the configs of topics, groups, client metrics, one broker or all brokers. Each resource changes atomically and has its own
 * outcome. All changes go into one batch.
 *
 * IncrementalAlterConfigs (KIP-339) sets and deletes values, and appends to or subtracts from lists. AlterConfigs also
 * deletes every config that it does not list. Codes and messages match Kafka's `ConfigurationControlManager` and
 * `ConfigAdminManager`. Policies are not supported.
 */

import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import { parseSetting } from '../config/setting.ts'
import type { Alteration, ConfigChange, ConfigResource } from './config-change.ts'
import {
  problemOfAbsence,
  problemOfConflict,
  problemOfCordon,
  problemOfName,
  problemOfNames,
  problemOfType,
  problemOfValue,
  settingOf,
} from './config-validation.ts'
import type { Controller } from './controller.ts'
import { afterChangedSettings, problemOfMinInSync } from './eligible-replicas-settings.ts'
import { configRecord } from './records.ts'
import { invalid, notController, Refusal } from './refusal.ts'
import { problemOfSubscription } from './subscription-validation.ts'

/** A broker also takes unknown names, so the tables do not bound its settings. */
const SETTINGS_MAX = 1000
/** A record holds no longer string. Neither does a request, so only APPEND can exceed it. */
const VALUE_BYTES_MAX = 0x7fff

export interface ConfigOutcome extends ConfigResource {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

/** `done` gets one outcome per resource after the commit. */
export function alterConfigs(
  controller: Controller,
  alterations: readonly Alteration[],
  validateOnly: boolean,
  done: (outcomes: readonly ConfigOutcome[]) => void,
): void {
  controller.perform(() => alter(controller, alterations, validateOnly, done))
}

function alter(
  controller: Controller,
  alterations: readonly Alteration[],
  validateOnly: boolean,
  done: (outcomes: readonly ConfigOutcome[]) => void,
): void {
  const repetition = repetitionsIn(alterations)
  const records: MetadataRecord[] = []
  const outcomes = alterations.map((alteration): ConfigOutcome => {
    if (!controller.isActive) return outcomeOf(alteration, notController())
    const planned = repetition(alteration) ?? denialOf(alteration) ?? recordsOf(controller, alteration)
    if (planned instanceof Refusal) return outcomeOf(alteration, planned)
    for (const record of planned) records.push(record)
    return outcomeOf(alteration, undefined)
  })
  if (!controller.isActive) return done(outcomes)
  const all = [...records, ...afterChangedSettings(controller.state, records)]
  controller.decide(validateOnly ? [] : all, (refusal) => {
    if (refusal === undefined) return done(outcomes)
    done(outcomes.map((outcome) => outcomeOf(outcome, refusal)))
  })
}

/** Returns a check that refuses the resources which appear more than once. */
export function repetitionsIn(resources: readonly ConfigResource[]): (resource: ConfigResource) => Refusal | undefined {
  const isRepeated = new Map<string, boolean>()
  for (const key of resources.map(resourceKey)) isRepeated.set(key, isRepeated.has(key))
  return (resource) =>
    isRepeated.get(resourceKey(resource)) ? invalid('Each resource must appear at most once.') : undefined
}

/** Kafka validates the form of the changes before it checks the permission. */
function denialOf({ denial, changes }: Alteration): Refusal | undefined {
  return denial && (problemOfNames(changes) ?? new Refusal(denial.errorCode, denial.errorMessage))
}

export function resourceKey({ resourceType, resourceName }: ConfigResource): string {
  return `${resourceType}/${resourceName}`
}

/** The dynamic settings of a resource after an alteration. The values are not validated. */
export function alteredSettings(
  current: ReadonlyMap<string, string>,
  alteration: Alteration,
): ReadonlyMap<string, string> | Refusal {
  const wanted = valuesOf(current, alteration)
  return wanted instanceof Refusal ? wanted : withChanges(current, wanted)
}

function recordsOf(controller: Controller, alteration: Alteration): readonly MetadataRecord[] | Refusal {
  const { resourceType, resourceName } = alteration
  const current = controller.state.configs(resourceType, resourceName)
  const wanted = valuesOf(current, alteration)
  if (wanted instanceof Refusal) return wanted
  const problem = problemOfName(alteration)
  if (problem !== undefined) return problem
  const records: MetadataRecord[] = []
  for (const [name, next] of wanted) {
    const now = current.get(name) ?? null
    const bad =
      problemOfValue(alteration, name, next) ??
      problemOfCordon(controller.state, name, next) ??
      problemOfMinInSync(controller.state, resourceType, resourceName, name, next)
    if (bad !== undefined) return bad
    // An unchanged broker config is written again, because the broker may have to reload the file that it names.
    if (next === now && (resourceType !== CONFIG_RESOURCE.broker || next === null)) continue
    records.push(configRecord(resourceType, resourceName, name, next))
  }
  const settings = withChanges(current, wanted)
  if (settings.size > Math.max(SETTINGS_MAX, current.size))
    return invalid(`A resource can have at most ${SETTINGS_MAX} dynamic settings. Delete some first.`)
  const conflict =
    resourceType === CONFIG_RESOURCE.clientMetrics
      ? problemOfSubscription(settings, controller.options.world.patterns)
      : problemOfConflict(controller.options.settings, resourceType, settings)
  return conflict ?? problemOfAbsence(controller.state, alteration) ?? records
}

/** The settings after the changes. Null deletes one. */
function withChanges(
  current: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | null>,
): ReadonlyMap<string, string> {
  const settings = new Map(current)
  for (const [name, value] of changes) {
    if (value === null) settings.delete(name)
    else settings.set(name, value)
  }
  return settings
}

/** The new value of each affected setting, or null if it is deleted. */
function valuesOf(
  current: ReadonlyMap<string, string>,
  alteration: Alteration,
): ReadonlyMap<string, string | null> | Refusal {
  const { resourceType, changes } = alteration
  const problem = problemOfType(alteration) ?? problemOfNames(changes)
  if (problem !== undefined) return problem
  const wanted = new Map<string, string | null>()
  for (const change of changes) {
    const value = changed(resourceType, current.get(change.name) ?? null, change)
    if (value instanceof Refusal) return value
    wanted.set(change.name, value)
  }
  if (alteration.replacesAll) for (const name of current.keys()) if (!wanted.has(name)) wanted.set(name, null)
  return wanted
}

/** The value after a change, or null if it is deleted. */
function changed(resourceType: number, now: string | null, change: ConfigChange): string | null | Refusal {
  const { name, operation, value } = change
  if (operation === CONFIG_OPERATION.delete) return null
  if (value === null) return invalid(`Null value not supported for : ${name}`)
  if (operation === CONFIG_OPERATION.set) return value
  const setting = settingOf(resourceType, name)
  if (setting?.type !== 'list') {
    const verb = operation === CONFIG_OPERATION.append ? 'APPEND' : 'SUBTRACT'
    const why = `Can't ${verb} to key ${name} because its type is not LIST.`
    return new Refusal(errorCode.INVALID_CONFIG, why)
  }
  const parts = (now ?? String(setting.default)).split(',').filter((part) => part !== '')
  const asked = new Set(partsOf(value))
  if (operation === CONFIG_OPERATION.subtract) return parts.filter((part) => !asked.has(part)).join(',')
  for (const part of parts) asked.delete(part)
  const joined = [...parts, ...asked]
  const parsed = parseSetting(setting, joined.join(','))
  const list = parsed.ok ? String(parsed.value) : joined.join(',')
  if (encodeUtf8(list).length <= VALUE_BYTES_MAX) return list
  const why = `${name} would be longer than ${VALUE_BYTES_MAX} bytes. Subtract some elements first.`
  return new Refusal(errorCode.INVALID_CONFIG, why)
}

/** Trailing empty parts are dropped, as in Kafka. A text without commas always has one part. */
function partsOf(value: string): readonly string[] {
  const parts = value.split(',')
  return parts.length === 1 ? parts : parts.slice(0, parts.findLastIndex((part) => part !== '') + 1)
}

export function outcomeOf({ resourceType, resourceName }: ConfigResource, refusal: Refusal | undefined): ConfigOutcome {
  return {
    resourceType,
    resourceName,
    errorCode: refusal?.errorCode ?? errorCode.NONE,
    errorMessage: refusal?.errorMessage ?? null,
  }
}
