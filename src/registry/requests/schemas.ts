/** Requests that read schemas, by subject and by id. */

import { isSerializedDescriptor } from '../formats/protobuf-descriptor.ts'
import type { RegistryState } from '../registry-state.ts'
import { type StoredSchema, schemaTypes } from '../stored-schema.ts'
import { type Answer, answer, type Parameters, Refusal } from './answers.ts'
import { countOf, flagOf, subjectOf, versionOf, versionsOf, whichOf } from './parameters.ts'

/** GET /subjects */
export function listSubjects(state: RegistryState, request: Parameters): Answer {
  const prefix = prefixOf(request)
  return answer(
    paged(
      request,
      state.subjects(whichOf(request)).filter((subject) => subject.startsWith(prefix)),
    ),
  )
}

/** GET /subjects/:subject/versions */
export function listVersions(state: RegistryState, request: Parameters): Answer {
  const versions = versionsOf(state, subjectOf(request), whichOf(request))
  return answer(
    paged(
      request,
      versions.map(({ version }) => version),
    ),
  )
}

/** GET /subjects/:subject/versions/:version */
export function showVersion(state: RegistryState, request: Parameters): Answer {
  return answer(described(inFormat(request, versionOf(state, request, whichOf(request)))))
}

/** GET /subjects/:subject/versions/:version/schema: the schema alone. */
export function showVersionText(state: RegistryState, request: Parameters): Answer {
  return rawSchema(versionOf(state, request, whichOf(request)))
}

/** GET /subjects/:subject/versions/:version/referencedby: ids of the schemas that use it. */
export function listReferences(state: RegistryState, request: Parameters): Answer {
  const users = state.referencesTo(versionOf(state, request, 'all'))
  return answer([...new Set(users.map(({ id }) => id))].sort((a, b) => a - b))
}

/** GET /schemas/ids/:id: what a deserialiser asks for. Deleted schemas are answered, too. */
export function showId(state: RegistryState, request: Parameters): Answer {
  const {
    subject: _subject,
    version: _version,
    id: _id,
    ...schema
  } = described(inFormat(request, withId(state, request)[0]!))
  return answer(flagOf(request, 'fetchMaxId') ? { ...schema, maxId: state.maxId } : schema)
}

/** GET /schemas/ids/:id/schema: the schema alone. */
export function showIdText(state: RegistryState, request: Parameters): Answer {
  return rawSchema(withId(state, request)[0]!)
}

/** GET /schemas/ids/:id/subjects */
export function listSubjectsOfId(state: RegistryState, request: Parameters): Answer {
  return answer([...new Set(usesOfId(state, request).map(({ subject }) => subject))])
}

/** GET /schemas/ids/:id/versions */
export function listVersionsOfId(state: RegistryState, request: Parameters): Answer {
  return answer(usesOfId(state, request).map(({ subject, version }) => ({ subject, version })))
}

/** GET /schemas */
export function listSchemas(state: RegistryState, request: Parameters): Answer {
  const prefix = prefixOf(request)
  const which = whichOf(request)
  const subjects = state.subjects(which).filter((subject) => subject.startsWith(prefix))
  const isLatestOnly = flagOf(request, 'latestOnly')
  const found = subjects.flatMap((subject) => state.versions(subject, which).slice(isLatestOnly ? -1 : 0))
  return answer(paged(request, found).map(described))
}

/** GET /schemas/types */
export function listTypes(_: RegistryState, { formats }: Parameters): Answer {
  return answer(schemaTypes.filter((type) => typeof formats[type] !== 'string'))
}

/** As clients receive it: the type AVRO and empty fields are left out. */
export function described({ type, references, metadata, ruleSet, isDeleted: _, ...schema }: StoredSchema) {
  return {
    ...schema,
    ...(type === 'AVRO' ? {} : { schemaType: type }),
    ...(references.length === 0 ? {} : { references }),
    ...(metadata === undefined ? {} : { metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
  }
}

function rawSchema({ schema }: StoredSchema): Answer {
  return { ...answer(schema), isVerbatim: true }
}

/** Every version with the id of the path. @throws {Refusal} if there is none. */
export function withId(state: RegistryState, { path }: Parameters): readonly StoredSchema[] {
  const { id = '' } = path
  const found = /^\d{1,10}$/.test(id) ? state.withId(Number(id)) : []
  if (found.length === 0) throw new Refusal('schemaNotFound', `there is no schema with the id ${id}`)
  return found
}

function usesOfId(state: RegistryState, request: Parameters): readonly StoredSchema[] {
  const wantsDeleted = flagOf(request, 'deleted')
  return withId(state, request).filter(({ isDeleted }) => wantsDeleted || !isDeleted)
}

/** Schemas are never converted. `serialized` concerns only Protobuf, and is served if the schema was registered in that form. */
function inFormat({ query }: Parameters, stored: StoredSchema): StoredSchema {
  const format = query.get('format') ?? ''
  const isSerialized = stored.type !== 'PROTOBUF' || isSerializedDescriptor(stored.schema)
  if (format === '' || (format === 'serialized' && isSerialized)) return stored
  throw new Refusal(
    'badRequest',
    `schemas are not converted to the format ${format}; leave it out, or register the schema in it`,
  )
}

function prefixOf({ query }: Parameters): string {
  const prefix = query.get('subjectPrefix') ?? ''
  return prefix.startsWith(':.:') ? prefix.slice(3) : prefix === ':*:' ? '' : prefix
}

/** Without `limit`, or with −1, all. */
function paged<T>(request: Parameters, all: readonly T[]): readonly T[] {
  const from = countOf(request, 'offset', 0)
  return all.slice(from, from + countOf(request, 'limit', all.length))
}
