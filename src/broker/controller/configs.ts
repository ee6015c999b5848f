/**
 * Alters the configs of topics, groups, one broker or all brokers. Each resource changes atomically and has its own
 * outcome. All changes go into one batch.
 *
 * IncrementalAlterConfigs (KIP-339) sets and deletes values, and appends to or subtracts from lists. AlterConfigs also
 * deletes every config that it does not list. Codes and messages match Kafka's `ConfigurationControlManager` and
 * `ConfigAdminManager`. Broker loggers, client metrics and policies are not supported.
 */

import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { parseSetting } from '../config/setting.ts'
import type { ConfigChange, ConfigResource } from './config-change.ts'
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

export interface ConfigOutcome extends ConfigResource {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

/** A resource of a request. */
interface Requested extends ConfigResource {
  /** Set if the sender may not alter it. */
  readonly denial?: Pick<Refusal, 'errorCode' | 'errorMessage'> | undefined
}

interface Alteration extends Requested {
  readonly changes: readonly ConfigChange[]
}

/** Alters individual settings. `done` gets one outcome per resource after the commit. */
export function incrementalAlterConfigs(
  controller: Controller,
  alterations: readonly Alteration[],
  validateOnly: boolean,
  done: (outcomes: readonly ConfigOutcome[]) => void,
): void {
  const plan = (alteration: Alteration) => recordsOf(controller, alteration)
  controller.perform(() => alter(controller, alterations, validateOnly, plan, done))
}

/** Replaces all overrides of each resource. */
export function alterConfigs(
  controller: Controller,
  resources: readonly (Requested & { readonly configs: readonly { name: string; value: string | null }[] })[],
  validateOnly: boolean,
  done: (outcomes: readonly ConfigOutcome[]) => void,
): void {
  const alterations = resources.map(({ configs, ...resource }) => ({
    ...resource,
    changes: configs.map(({ name, value }) => ({ name, value, operation: CONFIG_OPERATION.set })),
  }))
  const whole = (alteration: Alteration) => recordsOf(controller, withDeletions(controller, alteration))
  controller.perform(() => alter(controller, alterations, validateOnly, whole, done))
}

function alter(
  controller: Controller,
  alterations: readonly Alteration[],
  validateOnly: boolean,
  plan: (alteration: Alteration) => readonly MetadataRecord[] | Refusal,
  done: (outcomes: readonly ConfigOutcome[]) => void,
): void {
  const isRepeated = new Map<string, boolean>()
  for (const key of alterations.map(resourceKey)) isRepeated.set(key, isRepeated.has(key))
  const records: MetadataRecord[] = []
  const outcomes = alterations.map((alteration): ConfigOutcome => {
    if (!controller.isActive) return outcomeOf(alteration, notController())
    const isOnce = !isRepeated.get(resourceKey(alteration))
    const planned = isOnce
      ? (denialOf(alteration) ?? plan(alteration))
      : invalid('Each resource must appear at most once.')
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

/** Kafka's brokers validate the form of the changes, and the values of broker configs, before its controller checks the permission. */
function denialOf(alteration: Alteration): Refusal | undefined {
  const { denial, resourceType, changes } = alteration
  if (denial === undefined) return undefined
  const denied = new Refusal(denial.errorCode, denial.errorMessage)
  if (resourceType !== CONFIG_RESOURCE.broker) return problemOfNames(changes) ?? denied
  // The current values are left out, so that the error reveals nothing of them.
  const wanted = valuesOf(new Map(), alteration)
  if (wanted instanceof Refusal) return wanted
  const problems = [...wanted].map(([name, value]) => problemOfValue(resourceType, name, value))
  return problems.find((problem) => problem?.errorCode === errorCode.INVALID_REQUEST) ?? denied
}

function resourceKey({ resourceType, resourceName }: ConfigResource): string {
  return `${resourceType}/${resourceName}`
}

/** Adds a deletion for every existing override that the alteration does not list. */
function withDeletions({ state }: Controller, alteration: Alteration): Alteration {
  const named = new Set(alteration.changes.map(({ name }) => name))
  const others = [...state.configs(alteration.resourceType, alteration.resourceName).keys()]
  const deletions = others
    .filter((name) => !named.has(name))
    .map((name) => ({ name, operation: CONFIG_OPERATION.delete, value: null }))
  return { ...alteration, changes: [...alteration.changes, ...deletions] }
}

function recordsOf(controller: Controller, alteration: Alteration): readonly MetadataRecord[] | Refusal {
  const { resourceType, resourceName, changes } = alteration
  const current = controller.state.configs(resourceType, resourceName)
  const wanted = valuesOf(current, alteration)
  if (wanted instanceof Refusal) return wanted
  const problem = problemOfName(alteration)
  if (problem !== undefined) return problem
  const records: MetadataRecord[] = []
  for (const { name } of changes) {
    const now = current.get(name) ?? null
    const next = wanted.get(name)!
    const bad =
      problemOfValue(resourceType, name, next) ??
      problemOfCordon(controller.state, alteration, name, next) ??
      problemOfMinInSync(controller.state, resourceType, resourceName, name, next)
    if (bad !== undefined) return bad
    // An unchanged broker config is written again, because the broker may have to reload the file that it names.
    if (next === now && (resourceType !== CONFIG_RESOURCE.broker || next === null)) continue
    records.push(configRecord(resourceType, resourceName, name, next))
  }
  const settings = withChanges(current, wanted)
  const conflict = problemOfConflict(controller.options.settings, resourceType, settings)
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

/** The new value of each listed setting, or null if it is deleted. */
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
  return wanted
}

/** The value after a change, or null if it is deleted. */
function changed(resourceType: number, now: string | null, change: ConfigChange): string | null | Refusal {
  const { name, operation, value } = change
  if (operation === CONFIG_OPERATION.delete) return null
  if (value === null) return invalid(`Null value not supported for :${name}`)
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
  return parsed.ok ? String(parsed.value) : joined.join(',')
}

/** Trailing empty parts are dropped, as in Kafka. A text without commas always has one part. */
function partsOf(value: string): readonly string[] {
  const parts = value.split(',')
  return parts.length === 1 ? parts : parts.slice(0, parts.findLastIndex((part) => part !== '') + 1)
}

function outcomeOf({ resourceType, resourceName }: ConfigResource, refusal: Refusal | undefined): ConfigOutcome {
  return {
    resourceType,
    resourceName,
    errorCode: refusal?.errorCode ?? errorCode.NONE,
    errorMessage: refusal?.errorMessage ?? null,
  }
}
