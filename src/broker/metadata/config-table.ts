/**
 * The dynamic settings of topics, brokers, the cluster (a broker with an empty name), groups and client metrics. A
 * resource without settings has no entry. Each resource has an immutable map that is replaced on every change.
 */

import type { MetadataRecordInput } from '../../protocol/metadata-records/table.ts'
import type { UndoLog } from '../timeline/undo-log.ts'
import type { Digest } from './digest.ts'

/** The owner of a set of settings. */
export interface ConfigResource {
  /** One of `CONFIG_RESOURCE`. */
  readonly type: number
  /** Empty for the default of all brokers. */
  readonly name: string
}

/** A resource and its settings, as strings by name. */
export interface ResourceSettings extends ConfigResource {
  readonly settings: ReadonlyMap<string, string>
}

export class ConfigTable {
  readonly #byKey = new Map<string, ResourceSettings>()
  readonly #noSettings: ReadonlyMap<string, string> = new Map()
  readonly #digest: Digest
  readonly #undo: UndoLog | undefined

  /** Changes are recorded in `undo`, if it is given. */
  constructor(digest: Digest, undo: UndoLog | undefined) {
    this.#digest = digest
    this.#undo = undo
  }

  /** Every resource that has settings. */
  values(): IterableIterator<ResourceSettings> {
    return this.#byKey.values()
  }

  /** The settings of a resource, which may be empty. */
  get(type: number, name: string): ReadonlyMap<string, string> {
    return this.#byKey.get(resourceKey(type, name))?.settings ?? this.#noSettings
  }

  /** Sets a value, or removes the setting if `value` is null. */
  set(type: number, name: string, setting: string, value: string | null): void {
    const before = this.get(type, name)
    const settings = new Map(before)
    const old = before.get(setting)
    this.#undo?.note(() => this.set(type, name, setting, old ?? null))
    if (old !== undefined) this.#digest.removeRecord(recordOf(type, name, setting, old))
    if (value === null) settings.delete(setting)
    else {
      this.#digest.addRecord(recordOf(type, name, setting, value))
      settings.set(setting, value)
    }
    if (settings.size === 0) this.#byKey.delete(resourceKey(type, name))
    else this.#byKey.set(resourceKey(type, name), { type, name, settings })
  }

  /** Removes all settings of a resource. */
  remove(type: number, name: string): void {
    for (const setting of this.get(type, name).keys()) this.set(type, name, setting, null)
  }
}

/** The snapshot records for a resource's settings. */
export function* recordsOfResource({ type, name, settings }: ResourceSettings): Generator<MetadataRecordInput> {
  for (const [setting, value] of settings) yield recordOf(type, name, setting, value)
}

function recordOf(type: number, name: string, setting: string, value: string): MetadataRecordInput {
  return { type: 'ConfigRecord', version: 0, resourceType: type, resourceName: name, name: setting, value }
}

function resourceKey(type: number, name: string): string {
  return `${type}/${name}`
}
