/** Requests that read schemas, by subject and by id. */

import type { RegistryState } from '../registry-state.ts'
import { type StoredSchema, schemaTypes } from '../stored-schema.ts'
import { type Answer, answer, type Parameters, Refusal } from './answers.ts'
import { propertiesOf } from './data-contract.ts'
import { asSource, inFormat } from './in-format.ts'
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
  return answer(described(inFormat(state, request, versionOf(state, request, whichOf(request)))))
}

/** GET /subjects/:subject/metadata?key=K&value=V: the latest version whose metadata has all these properties. */
export function showVersionWithMetadata(state: RegistryState, request: Parameters): Answer {
  const valuesOf = (name: string) => request.queryPairs.filter(([key]) => key === name).map(([, value]) => value)
  const keys = valuesOf('key')
  const values = valuesOf('value')
  if (keys.length !== values.length)
    throw new Refusal('badRequest', 'each "key" parameter needs a "value" parameter, as in ?key=owner&value=billing')
  const subject = subjectOf(request)
  const found = versionsOf(state, subject, whichOf(request)).findLast(({ metadata }) => {
    const properties = propertiesOf(metadata)
    const hasPair = (key: string, at: number) =>
      typeof properties[key] !== 'object' && Object.hasOwn(properties, key) && String(properties[key]) === values[at]
    return metadata !== undefined && keys.every(hasPair)
  })
  if (found === undefined) throw new Refusal('schemaNotFound', `no version of ${subject} has this metadata`)
  return answer(described(inFormat(state, request, found)))
}

/** GET /subjects/:subject/versions/:version/schema: the schema alone. */
export function showVersionText(state: RegistryState, request: Parameters): Answer {
  return rawSchema(inFormat(state, request, versionOf(state, request, whichOf(request))))
}

/** GET /subjects/:subject/versions/:version/referencedby: ids of the schemas that use it. */
export function listReferences(state: RegistryState, request: Parameters): Answer {
  const users = state.referencesTo(versionOf(state, request, 'all'), 'existing')
  return answer([...new Set(users.map(({ id }) => id))].sort((a, b) => a - b))
}

/** GET /schemas/ids/:id: the request of deserializers. It also returns deleted schemas. */
export function showId(state: RegistryState, request: Parameters): Answer {
  const {
    subject: _subject,
    version: _version,
    id: _id,
    ...schema
  } = described(inFormat(state, request, withId(state, request)[0]!))
  return answer(flagOf(request, 'fetchMaxId') ? { ...schema, maxId: state.maxId } : schema)
}

/** GET /schemas/ids/:id/schema: the schema alone. */
export function showIdText(state: RegistryState, request: Parameters): Answer {
  return rawSchema(inFormat(state, request, withId(state, request)[0]!))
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
  return answer(paged(request, found).map((each) => described(asSource(state, request, each))))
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

function prefixOf({ query }: Parameters): string {
  const prefix = query.get('subjectPrefix') ?? ''
  // The default context, and all contexts.
  return prefix.replace(/^:[.*]:/, '')
}

/** Returns everything if `limit` is missing or −1. */
function paged<T>(request: Parameters, all: readonly T[]): readonly T[] {
  const from = countOf(request, 'offset', 0)
  return all.slice(from, from + countOf(request, 'limit', all.length))
}
