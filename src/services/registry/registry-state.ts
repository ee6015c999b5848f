/**
 * The state of a registry, built by applying the records of its topic in order. Only records change it, so all
 * instances that have read the same topic have the same state.
 *
 * A subject has versions, and each version has an id. The same content has the same id in all subjects. A deleted
 * version remains readable by id until a tombstone removes it.
 */

import type { SchemaContent, StoredSchema } from './stored-schema.ts'
import type { RegistryRecord, StoredSettings } from './topic/topic-records.ts'

export type WhichVersions = 'existing' | 'deleted' | 'all'

export class RegistryState {
  /** Versions by number, in ascending order. */
  readonly #subjects = new Map<string, Map<number, StoredSchema>>()
  readonly #byId = new Map<number, Set<StoredSchema>>()
  readonly #idOfContent = new Map<string, number>()
  /** The versions that have a reference, by `placeKey` of what it points to. */
  readonly #referrers = new Map<string, Set<StoredSchema>>()
  /** The highest version that each subject has had since it was last empty. */
  readonly #highestVersions = new Map<string, number>()
  readonly #configs = new Map<string | null, StoredSettings>()
  readonly #modes = new Map<string | null, StoredSettings>()
  readonly #claims = new Set<number>()
  #maxId = 0
  /** Other spellings of stored schemas, which `read-stored.ts` computes once. */
  readonly spellings = new WeakMap<StoredSchema, Map<string, string>>()

  /** Returns the reason if the record is ignored. */
  apply(record: RegistryRecord): string | undefined {
    switch (record.kind) {
      case 'schema':
        return this.#applySchema(record)
      case 'highest-id':
        this.#maxId = Math.max(this.#maxId, record.id)
        return record.problem
      case 'config':
      case 'mode':
        set(record.kind === 'config' ? this.#configs : this.#modes, record.subject, record.value)
        break
      case 'delete-subject':
        for (const schema of this.versions(record.subject, 'existing')) {
          if (schema.version <= record.version) this.#put({ ...schema, isDeleted: true })
        }
        break
      case 'clear-subject':
        for (const schema of this.versions(record.subject, 'deleted')) this.#remove(schema)
        break
      case 'claim':
        this.#claims.delete(record.producerId)
        if (record.isHeld) this.#claims.add(record.producerId)
    }
    return undefined
  }

  /** The producer ids of writers that may not be fenced yet, in the order of the topic. */
  get claims(): readonly number[] {
    return [...this.#claims]
  }

  /** In alphabetical order. */
  subjects(which: WhichVersions): readonly string[] {
    return [...this.#subjects.keys()].filter((subject) => this.versions(subject, which).length > 0).sort()
  }

  /** In ascending order. Empty if the subject does not exist. */
  versions(subject: string, which: WhichVersions): readonly StoredSchema[] {
    return selected(this.#subjects.get(subject)?.values() ?? [], which)
  }

  /** Also finds a deleted version. */
  find(subject: string, version: number): StoredSchema | undefined {
    return this.#subjects.get(subject)?.get(version)
  }

  /** Every version of every subject with this id, deleted ones too. */
  withId(id: number): readonly StoredSchema[] {
    return [...(this.#byId.get(id) ?? [])]
  }

  idOf(content: SchemaContent): number | undefined {
    return this.#idOfContent.get(contentKey(content))
  }

  /** The highest id that was ever assigned. */
  get maxId(): number {
    return this.#maxId
  }

  /** The versions that have a reference to this one. */
  referencesTo(place: Pick<StoredSchema, 'subject' | 'version'>, which: WhichVersions): readonly StoredSchema[] {
    return selected(this.#referrers.get(placeKey(place)) ?? [], which)
  }

  /** The subject's own configuration. The subject null has the global one. */
  config(subject: string | null): StoredSettings | undefined {
    return this.#configs.get(subject)
  }

  /** The subject's own mode. The subject null has the global one. */
  mode(subject: string | null): StoredSettings | undefined {
    return this.#modes.get(subject)
  }

  #applySchema({ subject, version, value }: RegistryRecord & { kind: 'schema' }): string | undefined {
    const before = this.find(subject, version)
    if (value === null) {
      if (before !== undefined) this.#remove(before)
      return undefined
    }
    const [other] = this.#byId.get(value.id) ?? []
    if (other !== undefined && other !== before && other.schema !== value.schema) {
      return `its id ${value.id} belongs to version ${other.version} of ${other.subject} already, which is another schema`
    }
    this.#put(value)
    return undefined
  }

  #put(schema: StoredSchema): void {
    const { subject, version, id } = schema
    const before = this.find(subject, version)
    if (before !== undefined) this.#forget(before)
    const versions = this.#subjects.get(subject) ?? new Map<number, StoredSchema>()
    const highest = this.#highestVersions.get(subject) ?? 0
    const isLast = before !== undefined || version > highest
    this.#highestVersions.set(subject, Math.max(highest, version))
    versions.set(version, schema)
    this.#subjects.set(subject, isLast ? versions : new Map([...versions].sort(([a], [b]) => a - b)))
    this.#byId.set(id, (this.#byId.get(id) ?? new Set()).add(schema))
    for (const key of schema.references.map(placeKey))
      this.#referrers.set(key, (this.#referrers.get(key) ?? new Set()).add(schema))
    this.#idOfContent.set(contentKey(schema), id)
    this.#maxId = Math.max(this.#maxId, id)
  }

  #remove(schema: StoredSchema): void {
    this.#forget(schema)
    const versions = this.#subjects.get(schema.subject)
    versions?.delete(schema.version)
    if (versions?.size !== 0) return
    this.#subjects.delete(schema.subject)
    this.#highestVersions.delete(schema.subject)
  }

  #forget(schema: StoredSchema): void {
    for (const key of schema.references.map(placeKey)) {
      this.#referrers.get(key)?.delete(schema)
      if (this.#referrers.get(key)?.size === 0) this.#referrers.delete(key)
    }
    const others = this.#byId.get(schema.id)
    others?.delete(schema)
    if (others?.size !== 0) return
    this.#byId.delete(schema.id)
    // An import may have given the same content a second id.
    if (this.idOf(schema) === schema.id) this.#idOfContent.delete(contentKey(schema))
  }
}

function selected(schemas: Iterable<StoredSchema>, which: WhichVersions): readonly StoredSchema[] {
  return [...schemas].filter(({ isDeleted }) => which === 'all' || isDeleted === (which === 'deleted'))
}

function set(settings: Map<string | null, StoredSettings>, subject: string | null, value: StoredSettings | null): void {
  if (value === null) settings.delete(subject)
  else settings.set(subject, value)
}

function placeKey({ subject, version }: Pick<StoredSchema, 'subject' | 'version'>): string {
  return `${version}/${subject}`
}

function contentKey({ type, references, metadata = null, ruleSet = null, schema }: SchemaContent): string {
  return JSON.stringify([type, references, metadata, ruleSet, schema])
}
