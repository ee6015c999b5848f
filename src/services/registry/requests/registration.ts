/** Requests that carry a schema: registration, look-up and compatibility tests. */

import { type EarlierVersion, evolutionProblems, isLevelName, type LevelName } from '../compatibility.ts'
import type { ReadableSchema } from '../formats/format.ts'
import { formatOf, readStored } from '../read-stored.ts'
import type { RegistryState } from '../registry-state.ts'
import type { SchemaContent, StoredSchema } from '../stored-schema.ts'
import { type Answer, answer, type Change, type Parameters, Refusal, refusal } from './answers.ts'
import { inherited } from './data-contract.ts'
import { tombstone } from './deletions.ts'
import { inFormat } from './in-format.ts'
import { asksForLatest, flagOf, subjectOf, versionOf, versionsOf } from './parameters.ts'
import { type GivenSchema, givenSchema, isSameSchema, sameAs } from './schema-request.ts'
import { described } from './schemas.ts'
import { modeOf } from './settings.ts'

/** POST /subjects/:subject/versions. If the subject already has the schema, it returns the existing id. */
export function register(state: RegistryState, request: Parameters): Answer | Change {
  const subject = subjectOf(request)
  const given = givenSchema(state, request, subject)
  const existing = state.versions(subject, 'existing')
  const same = sameAs(state, given, existing, request.formats)
  if (same !== undefined && (given.id ?? same.id) === same.id) return answer({ id: same.id })
  const isImport = checkMode(state, subject, given)
  const level = levelOf(state, subject)
  const problems = isImport ? [] : problemsWith(state, request, given, existing)
  if (problems.length > 0) {
    return refusal(
      'incompatible',
      `the schema is incompatible with ${subject}, whose level is ${level}: ${problems.join('; ')}`,
    )
  }
  const version = versionFor(state, request, given, isImport)
  const content = { ...given.content, ...(isImport ? {} : inherited(given.content, existing.at(-1), version)) }
  const schema: StoredSchema = { subject, version, id: idFor(state, given.id, content), ...content, isDeleted: false }
  return {
    records: [{ kind: 'schema', subject, version, value: schema }, ...supersededBy(state, schema).map(tombstone)],
    answer: answer({ id: schema.id }),
  }
}

/** Deleted versions with the same id are no longer needed to find the schema by id, unless a reference points to them. */
function supersededBy(state: RegistryState, { subject, id, version }: StoredSchema): readonly StoredSchema[] {
  return state
    .versions(subject, 'deleted')
    .filter((each) => each.id === id && each.version < version && state.referencesTo(each, 'all').length === 0)
}

/** POST /subjects/:subject: returns the version and id under which a schema is registered. */
export function lookUp(state: RegistryState, request: Parameters): Answer {
  const subject = subjectOf(request)
  const versions = versionsOf(state, subject, flagOf(request, 'deleted') ? 'all' : 'existing')
  const same = sameAs(state, givenSchema(state, request, subject), versions, request.formats)
  return same === undefined
    ? refusal('schemaNotFound', `the subject ${subject} has no such schema`)
    : answer(described(inFormat(state, request, same)))
}

/** POST /compatibility/subjects/:subject/versions: runs the same check as `register`. */
export function testAll(state: RegistryState, request: Parameters): Answer {
  return tested(state, request, state.versions(subjectOf(request), 'existing'))
}

/** POST /compatibility/subjects/:subject/versions/:version: compares with that version only, at the subject's level. */
export function testOne(state: RegistryState, request: Parameters): Answer {
  // Build tools test against `latest` before the first version exists.
  if (asksForLatest(request)) return tested(state, request, state.versions(subjectOf(request), 'existing').slice(-1))
  return tested(state, request, [versionOf(state, request, 'existing')])
}

function tested(state: RegistryState, request: Parameters, earlier: readonly StoredSchema[]): Answer {
  const subject = subjectOf(request)
  const messages = problemsWith(state, request, givenSchema(state, request, subject), earlier)
  const verdict = { is_compatible: messages.length === 0 }
  return answer(flagOf(request, 'verbose') ? { ...verdict, messages } : verdict)
}

function levelOf(state: RegistryState, subject: string): LevelName {
  const own = state.config(subject)?.['compatibilityLevel']
  const name = isLevelName(own) ? own : state.config(null)?.['compatibilityLevel']
  return isLevelName(name) ? name : 'BACKWARD'
}

function problemsWith(
  state: RegistryState,
  request: Parameters,
  { content, readable }: GivenSchema,
  versions: readonly StoredSchema[],
): readonly string[] {
  refuseDeletedReferences(state, content)
  const earlier = versions.map((stored): EarlierVersion => {
    const { version, type } = stored
    return {
      version,
      type,
      isIdentical: isSameSchema(stored, content),
      read: () => readStored(state, stored, request.formats) ?? unreadable(stored),
    }
  })
  return evolutionProblems(
    levelOf(state, subjectOf(request)),
    { type: content.type, format: formatOf(request.formats, content.type), schema: readable },
    earlier,
    request.rules,
  )
}

/** An import may have such references, because it copies deleted versions too. */
function refuseDeletedReferences(state: RegistryState, { references }: SchemaContent): void {
  const deleted = references.find(({ subject, version }) => state.find(subject, version)?.isDeleted)
  if (deleted === undefined) return
  const what = `version ${deleted.version} of ${deleted.subject}`
  throw new Refusal(
    'invalidSchema',
    `the schema refers to ${what}, which is deleted; register it again and refer to the new version`,
  )
}

/** Another registry may have accepted a schema that is invalid here. */
function unreadable({ subject, version }: StoredSchema): ReadableSchema {
  throw new Refusal(
    'invalidSchema',
    `version ${version} of ${subject} is invalid, so the new schema cannot be compared with it; delete it, or set the level to NONE`,
  )
}

/** Returns whether the request is an import, which brings its own id. @throws {Refusal} if the mode does not allow it. */
function checkMode(state: RegistryState, subject: string, { id }: GivenSchema): boolean {
  const mode = modeOf(state, subject)
  if (mode === 'READWRITE' && id === undefined) return false
  if (mode === 'IMPORT' && id !== undefined) return true
  const wanted = id === undefined ? 'READWRITE' : 'IMPORT, in which schemas come with their ids'
  throw new Refusal('notPermitted', `the mode of ${subject} is ${mode}; this registration needs the mode ${wanted}`)
}

function versionFor(
  state: RegistryState,
  request: Parameters,
  { version, id }: GivenSchema,
  isImport: boolean,
): number {
  const subject = subjectOf(request)
  const taken = isImport && version !== undefined ? state.find(subject, version) : undefined
  if (taken !== undefined && taken.id !== id) {
    throw new Refusal(
      'notPermitted',
      `version ${version} of ${subject} has the id ${taken.id}; delete it permanently first`,
    )
  }
  const next = request.rules.nextVersion(state.versions(subject, 'all'))
  if (version === undefined || version === next || isImport) return version ?? next
  throw new Refusal('invalidSchema', `the next version of ${subject} is ${next}, not ${version}; leave it out`)
}

/** Messages carry the id as a signed 32-bit integer. */
function nextId({ maxId }: RegistryState): number {
  if (maxId < 2 ** 31 - 1) return maxId + 1
  throw new Refusal('notPermitted', `the highest possible id, ${maxId}, is taken; import the schema with a free id`)
}

/** The same content has the same id everywhere. */
function idFor(state: RegistryState, id: number | undefined, content: SchemaContent): number {
  if (id === undefined) return state.idOf(content) ?? nextId(state)
  const other = state.withId(id).find((each) => !isSameSchema(each, content))
  if (other === undefined) return id
  throw new Refusal(
    'notPermitted',
    `the id ${id} belongs to another schema: version ${other.version} of ${other.subject}`,
  )
}
