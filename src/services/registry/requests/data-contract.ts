/**
 * The `metadata` and `ruleSet` of a version, which Confluent calls a data contract. The registry stores them, and serializers
 * act on them. A new version inherits each from the previous version unless the request has its own, so that a rule which
 * encrypts a field does not end just because a producer registers a new schema.
 */

import type { SchemaContent } from '../stored-schema.ts'
import { Refusal } from './answers.ts'
import { type Fields, isPlainObject } from './body.ts'

export type DataContract = Pick<SchemaContent, 'metadata' | 'ruleSet'>

const PARTS = ['metadata', 'ruleSet'] as const
/** A property that holds the number of its own version. */
const VERSION_PROPERTY = 'confluent:version'

/** The parts that the request has. @throws {Refusal} if one cannot be stored as it was sent. */
export function contractIn(fields: Fields): DataContract {
  const given = PARTS.filter((name) => fields[name] !== undefined && fields[name] !== null)
  for (const name of given) {
    if (!isPlainObject(fields[name])) throw new Refusal('invalidSchema', `"${name}" must be a JSON object`)
    if (hasInexactNumber(fields[name]))
      throw new Refusal(
        'invalidSchema',
        `"${name}" has a number that is too large to keep exactly; write it as a string`,
      )
  }
  return Object.fromEntries(given.map((name) => [name, fields[name]]))
}

/** The contract of a new version with this number. */
export function inherited(given: DataContract, previous: DataContract | undefined, version: number): DataContract {
  const metadata = given.metadata ?? previous?.metadata
  const ruleSet = given.ruleSet ?? previous?.ruleSet
  const properties = propertiesOf(metadata)
  const numbered = VERSION_PROPERTY in properties && {
    ...(metadata as Fields),
    properties: { ...properties, [VERSION_PROPERTY]: String(version) },
  }
  return {
    ...(metadata === undefined ? {} : { metadata: numbered || metadata }),
    ...(ruleSet === undefined ? {} : { ruleSet }),
  }
}

/** Whether the stored contract has every part that the request has. The order of keys and `confluent:version` do not count. */
export function hasContract(stored: DataContract, given: DataContract): boolean {
  return PARTS.every((name) => given[name] === undefined || comparable(stored[name]) === comparable(given[name]))
}

/** The `properties` of metadata; empty if it has none. */
export function propertiesOf(metadata: unknown): Fields {
  const properties = isPlainObject(metadata) ? metadata['properties'] : undefined
  return isPlainObject(properties) ? properties : {}
}

function comparable(part: unknown): string | undefined {
  return JSON.stringify(part, (key, value: unknown) => {
    if (key === VERSION_PROPERTY) return undefined
    return isPlainObject(value)
      ? Object.fromEntries(
          Object.keys(value)
            .sort()
            .map((each) => [each, value[each]]),
        )
      : value
  })
}

function hasInexactNumber(value: unknown): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER
  return typeof value === 'object' && value !== null && Object.values(value).some(hasInexactNumber)
}
