/** Every request that the registry serves, by path and method. This is Confluent's REST API. */

import type { RegistryState } from '../registry-state.ts'
import { type Answer, answer, type Handler, type Parameters } from './answers.ts'
import { deleteSubject, deleteVersion } from './deletions.ts'
import { lookUp, register, testAll, testOne } from './registration.ts'
import {
  listReferences,
  listSchemas,
  listSubjects,
  listSubjectsOfId,
  listTypes,
  listVersions,
  listVersionsOfId,
  showId,
  showIdText,
  showVersion,
  showVersionText,
  showVersionWithMetadata,
} from './schemas.ts'
import { changeConfig, changeMode, deleteConfig, deleteMode, showConfig, showMode } from './settings.ts'
import { validateMessage } from './validation.ts'

export const methods = ['GET', 'POST', 'PUT', 'DELETE'] as const
export type Method = (typeof methods)[number]

/** The handlers that may write; only the writer runs them. */
export const changeHandlers: ReadonlySet<Handler> = new Set([
  register,
  deleteSubject,
  deleteVersion,
  changeConfig,
  deleteConfig,
  changeMode,
  deleteMode,
])

/** A path segment that begins with a colon is a named parameter. */
export const table: Readonly<Record<string, Partial<Readonly<Record<Method, Handler>>>>> = {
  '/': { GET: () => answer({}), POST: () => answer({}) },
  '/subjects': { GET: listSubjects },
  '/subjects/:subject': { POST: lookUp, DELETE: deleteSubject },
  '/subjects/:subject/metadata': { GET: showVersionWithMetadata },
  '/subjects/:subject/versions': { GET: listVersions, POST: register },
  '/subjects/:subject/versions/:version': { GET: showVersion, DELETE: deleteVersion },
  '/subjects/:subject/versions/:version/schema': { GET: showVersionText },
  '/subjects/:subject/versions/:version/referencedby': { GET: listReferences },
  '/schemas': { GET: listSchemas },
  '/schemas/types': { GET: listTypes },
  '/schemas/ids/:id': { GET: showId },
  '/schemas/ids/:id/schema': { GET: showIdText },
  '/schemas/ids/:id/validate': { POST: validateMessage },
  '/schemas/ids/:id/subjects': { GET: listSubjectsOfId },
  '/schemas/ids/:id/versions': { GET: listVersionsOfId },
  '/compatibility/subjects/:subject/versions': { POST: testAll },
  '/compatibility/subjects/:subject/versions/:version': { POST: testOne },
  '/config': { GET: showConfig, PUT: changeConfig, DELETE: deleteConfig },
  '/config/:subject': { GET: showConfig, PUT: changeConfig, DELETE: deleteConfig },
  '/mode': { GET: showMode, PUT: changeMode },
  '/mode/:subject': { GET: showMode, PUT: changeMode, DELETE: deleteMode },
  '/contexts': { GET: () => answer(['.']) },
  '/v1/metadata/id': { GET: showClusterIds },
  '/v1/metadata/version': { GET: (_, { identity }) => answer({ version: identity.version, commitId: 'unknown' }) },
}

/** As in Confluent's registry, the group is the id of the registry's own cluster. */
function showClusterIds(_: RegistryState, { identity, group }: Parameters): Answer {
  const clusters = { 'kafka-cluster': identity.kafkaClusterId, 'schema-registry-cluster': group }
  return answer({ scope: { path: [], clusters }, id: '' })
}
