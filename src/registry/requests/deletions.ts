/**
 * Deletions, in two steps: what is deleted cannot be found by its subject any more, but still by its id, which stands in
 * messages; what is deleted a second time, with `permanent=true`, is gone.
 */

import type { RegistryState } from '../registry-state.ts'
import type { StoredSchema } from '../stored-schema.ts'
import type { RegistryRecord } from '../topic/topic-records.ts'
import { answer, type Change, type Parameters, Refusal } from './answers.ts'
import { asksForLatest, flagOf, subjectOf, versionOf, versionsOf } from './parameters.ts'
import { checkWritable } from './settings.ts'

/** DELETE /subjects/:subject: answers the versions that were deleted. */
export function deleteSubject(state: RegistryState, request: Parameters): Change {
  const subject = subjectOf(request)
  checkWritable(state, subject)
  const all = versionsOf(state, subject, 'all')
  const existing = state.versions(subject, 'existing')
  if (flagOf(request, 'permanent')) {
    if (existing.length > 0) {
      throw new Refusal('subjectIsNotDeleted', `delete ${subject} first without permanent=true, then with it`)
    }
    return changed([...highestId(state, request), ...all.map(tombstone)], versionNumbers(all))
  }
  if (existing.length === 0) {
    throw new Refusal('subjectIsDeleted', `${subject} is deleted already; permanent=true deletes it permanently`)
  }
  for (const schema of existing) checkUnused(state, schema)
  return changed(
    [{ kind: 'delete-subject', subject, version: all.at(-1)!.version }, ...settingsOf(state, subject)],
    versionNumbers(existing),
  )
}

/** DELETE /subjects/:subject/versions/:version: answers the version. */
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
  if (isPermanent) return changed([...highestId(state, request), tombstone(schema)], version)
  if (schema.isDeleted) {
    const already = `version ${version} of ${subject} is deleted already; permanent=true deletes it permanently`
    throw new Refusal('versionIsDeleted', already)
  }
  checkUnused(state, schema)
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

function tombstone({ subject, version }: StoredSchema): RegistryRecord {
  return { kind: 'schema', subject, version, value: null }
}

function versionNumbers(schemas: readonly StoredSchema[]): readonly number[] {
  return schemas.map(({ version }) => version)
}

/** A subject takes its level and its mode with it. */
function settingsOf(state: RegistryState, subject: string): readonly RegistryRecord[] {
  return [
    ...(state.mode(subject) === undefined ? [] : [{ kind: 'mode', subject, value: null } as const]),
    ...(state.config(subject) === undefined ? [] : [{ kind: 'config', subject, value: null } as const]),
  ]
}

function checkUnused(state: RegistryState, schema: StoredSchema): void {
  const [user] = state.referencesTo(schema)
  if (user === undefined) return
  const what = `version ${schema.version} of ${schema.subject}`
  throw new Refusal('isReferenced', `${what} is used by version ${user.version} of ${user.subject}; delete that first`)
}
