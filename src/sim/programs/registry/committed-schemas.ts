/**
 * Checks each version when its record is committed to `_schemas`. Users see a wrong one only if they happen to list it, and most runs end
 * before the final check. A write must follow from the records before it, whichever instance has made it.
 */

import { decodeUtf8 } from '../../../protocol/utf8.ts'
import { recordsIn } from '../../facts/batch.ts'
import { checkEach, guarantee, type Outcome } from '../../invariants/invariant.ts'
import { DefaultMap } from '../../model/default-map.ts'
import { CONSECUTIVE_VERSIONS, type ListedVersion, ONE_SCHEMA_PER_ID, ONLY_COMPATIBLE } from './invariants.ts'
import { mayFollow, schemaWords, subjects } from './schemas.ts'
import { SCHEMA_TOPIC } from './writers-are-fenced.ts'

interface StoredVersion extends ListedVersion {
  readonly deleted: boolean
}

class Stored {
  /** By subject and number. A version stays until it is deleted permanently. */
  readonly versions = new DefaultMap<string, Map<number, StoredVersion>>(() => new Map())
  /** By id, the first version that has had it. */
  readonly ids = new Map<number, StoredVersion>()
}

export const oneSchemaPerId = ofNewVersions(
  ONE_SCHEMA_PER_ID,
  'A schema id stands for one schema, on every registry instance and forever.',
  ({ ids }, { id, schema }) => {
    const first = ids.get(id)
    if (first === undefined || first.schema === schema) return true
    return `id ${id} meant ${schemaWords(first.schema)} in ${first.subject} and now means ${schemaWords(schema)}`
  },
)

export const onlyCompatible = ofNewVersions(
  ONLY_COMPATIBLE,
  'Every version of a subject satisfies its compatibility level.',
  ({ versions }, { subject, version, schema }) =>
    checkEach(subjects.includes(subject) ? versions.of(subject).values() : [], (earlier) => {
      if (earlier.version >= version || mayFollow(subject, earlier.schema, schema, version - earlier.version))
        return true
      const pair = `${schemaWords(schema)} as version ${version} after ${schemaWords(earlier.schema)} as version ${earlier.version}`
      return `a subject with the level ${subject} accepted ${pair}`
    }),
)

export const consecutiveVersions = ofNewVersions(
  CONSECUTIVE_VERSIONS,
  'Each new schema of a subject gets the next version. A soft deletion frees no number.',
  ({ versions }, { subject, version, schema }) => {
    const next = Math.max(0, ...versions.of(subject).keys()) + 1
    return version === next || `${schemaWords(schema)} becomes version ${version} of ${subject}; expected ${next}`
  },
)

function ofNewVersions(name: string, statement: string, check: (before: Stored, added: StoredVersion) => Outcome) {
  return guarantee(name, {
    statement,
    source: 'docs/running/registry.md',
    initial: () => new Stored(),
    BatchesCommitted(stored, { log, fromOffset }) {
      if (log.name !== `${SCHEMA_TOPIC}-0`) return undefined
      const records = log.batchesFrom(fromOffset).flatMap(({ bytes }) => recordsIn(bytes))
      return checkEach(records, (record) => {
        const { keytype, subject, version } = JSON.parse(decodeUtf8(record.key!)!)
        if (keytype !== 'SCHEMA') return undefined
        const own = stored.versions.of(subject)
        if (record.value === null) return void own.delete(version)
        const added: StoredVersion = JSON.parse(decodeUtf8(record.value)!)
        // A broker that has forgotten the writer stores its retry again.
        const isRetry = log.expiredEnds.size > 0 && stored.ids.get(added.id)?.schema === added.schema
        const outcome = added.deleted || isRetry ? undefined : check(stored, added)
        own.set(version, added)
        if (!stored.ids.has(added.id)) stored.ids.set(added.id, added)
        return typeof outcome === 'string' ? { message: outcome, offset: record.offset } : outcome
      })
    },
  })
}
