/**
 * Deletion has two steps. After a soft deletion, a version cannot be found by its subject, but still by its id, which
 * messages carry. A second deletion with `permanent=true` removes it.
 */

import type { RegistryState, WhichVersions } from '../registry-state.ts'
import type { StoredSchema } from '../stored-schema.ts'
import type { RegistryRecord } from '../topic/topic-records.ts'
import { answer, type Change, type Parameters, Refusal } from './answers.ts'
import { asksForLatest, flagOf, subjectOf, versionOf, versionsOf } from './parameters.ts'
import { checkWritable } from './settings.ts'

/** DELETE /subjects/:subject: returns the numbers of the deleted versions. */
export function deleteSubject(state: RegistryState, request: Parameters): Change {
  const subject = subjectOf(request)
  checkWritable(state, subject)
  const all = versionsOf(state, subject, 'all')
  const existing = state.versions(subject, 'existing')
  if (flagOf(request, 'permanent')) {
    if (existing.length > 0) {
      throw new Refusal('subjectIsNotDeleted', `delete ${subject} first without permanent=true, then with it`)
    }
    checkUnreferenced(state, all, 'all')
    return changed([...highestId(state, request), ...all.map(tombstone)], versionNumbers(all))
  }
  if (existing.length === 0) {
    throw new Refusal('subjectIsDeleted', `${subject} is already deleted; permanent=true deletes it permanently`)
  }
  checkUnreferenced(state, existing, 'existing')
  return changed(
    [{ kind: 'delete-subject', subject, version: all.at(-1)!.version }, ...settingsOf(state, subject)],
    versionNumbers(existing),
  )
}

/** DELETE /subjects/:subject/versions/:version: returns the number of the deleted version. */
export function deleteVersion(state: RegistryState, request: Parameters): Change {
  const subject = subjectOf(request)
  checkWritable(state, subject)
  const isPermanent = flagOf(request, 'permanent')
  const schema = versionOf(state, request, asksForLatest(request) && !isPermanent ? 'existing' : 'all')
  const { version } = schema
  if (isPermanent && !schema.isDeleted) {
    const first = `delete version ${version} of ${subject} first without permanent=true, then with it`
    throw new Refusal('versionIsNotDeleted', first)
  }
  if (isPermanent) {
    checkUnreferenced(state, [schema], 'all')
    return changed([...highestId(state, request), tombstone(schema)], version)
  }
  if (schema.isDeleted) {
    const already = `version ${version} of ${subject} is already deleted; permanent=true deletes it permanently`
    throw new Refusal('versionIsDeleted', already)
  }
  checkUnreferenced(state, [schema], 'existing')
  const isLast = state.versions(subject, 'existing').length === 1
  return changed(
    [
      { kind: 'schema', subject, version, value: { ...schema, isDeleted: true } },
      ...(isLast ? settingsOf(state, subject) : []),
    ],
    version,
  )
}

function changed(records: readonly RegistryRecord[], body: unknown): Change {
  return { records, answer: answer(body) }
}

/** Compaction will remove the deleted schemas; this record keeps their ids from being assigned again. */
function highestId(state: RegistryState, { rules }: Parameters): readonly RegistryRecord[] {
  return rules.recordsHighestId ? [{ kind: 'highest-id', id: state.maxId }] : []
}

/** The record that deletes a version permanently. */
export function tombstone({ subject, version }: StoredSchema): RegistryRecord {
  return { kind: 'schema', subject, version, value: null }
}

function versionNumbers(schemas: readonly StoredSchema[]): readonly number[] {
  return schemas.map(({ version }) => version)
}

/** Deleting a subject also deletes its compatibility level and its mode. */
function settingsOf(state: RegistryState, subject: string): readonly RegistryRecord[] {
  return [
    ...(state.mode(subject) === undefined ? [] : [{ kind: 'mode', subject, value: null } as const]),
    ...(state.config(subject) === undefined ? [] : [{ kind: 'config', subject, value: null } as const]),
  ]
}

/**
 * Refuses to delete versions that others refer to. A soft-deleted schema is still served by id, so it protects its references
 * from permanent deletion. References among the versions themselves do not count.
 */
function checkUnreferenced(state: RegistryState, schemas: readonly StoredSchema[], referrers: WhichVersions): void {
  const deleted = new Set(schemas)
  for (const schema of schemas) {
    const user = state.referencesTo(schema, referrers).find((each) => !deleted.has(each))
    if (user === undefined) continue
    const what = `version ${schema.version} of ${schema.subject} is used by version ${user.version} of ${user.subject}`
    throw new Refusal('isReferenced', `${what}; delete that ${referrers === 'all' ? 'permanently ' : ''}first`)
  }
}
