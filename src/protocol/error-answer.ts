/**
 * Builds the response to a request that failed, as a whole or for one partition.
 * The error code is set wherever the response's version has a
 * field for one: at the top level, and for each topic and partition in the request. Kafka writes
 * `AbstractRequest.getErrorResponse` by hand for each API; this derives it from the schemas.
 *
 * Each response array is filled from the request array with the same name, or else from the first one. Names, ids and
 * partition numbers are copied. All other fields have their defaults, and unknown counts and offsets are -1. If the
 * request lists nothing (Metadata for all topics, an incremental fetch), only the top level has the code.
 */

import { assert } from '../world/assert.ts'
import type { Api } from './apis.ts'
import type { ErrorCode } from './errors.ts'
import type { Field, Fields } from './field.ts'
import { type Decoded, type Encodable, hasVersion, type Message } from './schema.ts'
import { implicitDefault } from './schema-defaults.ts'
import type { Uuid } from './uuid.ts'

type Values = Readonly<Record<string, unknown>>

interface Failure {
  readonly version: number
  readonly code: ErrorCode
  readonly message: string | null
}

/** The field names that Kafka uses for a partition number. */
const PARTITION_NUMBERS: readonly string[] = ['partitionIndex', 'partition', 'index', 'partitionId']
/** The field names of error codes. AddPartitionsToTxn has the second, and ShareFetch also has the third. */
const ERROR_CODES: readonly string[] = ['errorCode', 'partitionErrorCode', 'acknowledgeErrorCode']
/** Besides names, ids and partition numbers, these fields identify an element. */
const KEYS: readonly string[] = ['resourceType', 'producerId', 'entity']
/** The elements of these request arrays have no key. Their results are in the same order. */
const POSITIONAL: readonly string[] = ['creations', 'filters']
/** Fields that use -1 for "unknown", although their schemas have no default. */
const UNKNOWN_IS_NEGATIVE: readonly string[] = ['leaderId', 'nodeId', 'producerEpoch', 'generationId']

/** Builds the error response. `request` was decoded at `version`. `message` is the error message, or null for none. */
export function errorAnswer<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  version: number,
  request: Decoded<Request>,
  code: ErrorCode,
  message: string | null = null,
): Encodable<Response> {
  const failure = { version, code, message }
  // The cast is safe, because the value is built from the schema that defines the type.
  return failed(api.response.fields, api.request.fields, request as Values, {}, failure) as Encodable<Response>
}

/** A partition under both names of its topic, because a version has only one of them. */
export interface NamedPartition {
  readonly topic: string
  readonly topicId: Uuid | undefined
  readonly partition: number
}

/** Whether an element of the topics of a request or response is the topic of this partition. */
export function isTopicOf({ topic, topicId }: NamedPartition, element: Values): boolean {
  const name = element['name'] || element['topic']
  return name ? name === topic : element['topicId'] === topicId
}

/** The number in an element of the partitions of a request or response. */
export function partitionNumberOf(element: Values): unknown {
  return PARTITION_NUMBERS.map((name) => element[name]).find((number) => number !== undefined)
}

/**
 * Copies a response whose schema has these `fields`, and fails one partition in it. The partition is added if the response
 * does not list it.
 */
export function withFailedPartition(
  fields: Fields,
  response: Values,
  target: NamedPartition,
  failure: Failure,
): Values {
  const [name, of] = listWithErrors(fields, failure.version)
  const elements = (response[name] ?? []) as readonly Values[]
  const about = { name: target.topic, topic: target.topic, topicId: target.topicId, partition: target.partition }
  const added = failed(of, {}, {}, carriedFields(of, about, failure.version), failure)
  if (partitionNumberOf(added) !== undefined) {
    return { ...response, [name]: [...elements.filter((each) => partitionNumberOf(each) !== target.partition), added] }
  }
  // OffsetFetch lists its topics inside groups.
  const leadsThere = (each: Values): boolean => 'groupId' in each || isTopicOf(target, each)
  const all = elements.some(leadsThere) ? elements : [...elements, added]
  return {
    ...response,
    [name]: all.map((each) => (leadsThere(each) ? withFailedPartition(of, each, target, failure) : each)),
  }
}

/** The name of the array that has error codes, and the fields of its elements. */
function listWithErrors(fields: Fields, version: number): readonly [string, Fields] {
  const found = Object.entries(fields).find(
    ([, field]) => hasVersion(field.versions, version) && carriesErrors(field, version),
  )
  assert(found !== undefined, 'the response has an error code for each partition')
  return [found[0], elementFields(found[1])!]
}

/**
 * Builds one structure of the response. `asked` is the matching part of the request, and `carried` the values copied
 * from it.
 */
function failed(fields: Fields, askedFields: Fields, asked: Values, carried: Values, failure: Failure): Values {
  const { version, code, message } = failure
  const answer: Record<string, unknown> = {}
  for (const [name, field] of Object.entries(fields)) {
    if (!hasVersion(field.versions, version)) continue
    if (ERROR_CODES.includes(name)) answer[name] = code
    else if (name === 'errorMessage') answer[name] = message ?? (hasVersion(field.nullable, version) ? null : '')
    else if (Object.hasOwn(carried, name)) answer[name] = carried[name]
    else if (field.type.kind === 'array' && carriesErrors(field, version)) {
      answer[name] = failedElements(name, field, askedFields, asked, failure)
    } else answer[name] = unknownValue(name, field)
  }
  return answer
}

function failedElements(name: string, field: Field, askedFields: Fields, asked: Values, failure: Failure): Values[] {
  const source = sourceOf(name, askedFields, failure.version)
  const elements = source === undefined ? null : asked[source]
  if (source === undefined || !Array.isArray(elements)) return []
  const fields = elementFields(field) ?? {}
  const of = elementFields(askedFields[source]!)
  return elements.flatMap((element: unknown) => {
    const about = of === undefined ? {} : (element as Values)
    const carried = of === undefined ? carriedPrimitive(fields, element) : carriedFields(fields, about, failure.version)
    const isSameThing = Object.keys(carried).length > 0 || POSITIONAL.includes(source)
    return isSameThing ? [failed(fields, of ?? {}, about, carried, failure)] : []
  })
}

/** The name of the request array that corresponds to the response array `name`. */
function sourceOf(name: string, askedFields: Fields, version: number): string | undefined {
  const arrays = Object.entries(askedFields).filter(
    ([, { type, versions }]) => type.kind === 'array' && hasVersion(versions, version),
  )
  return (arrays.find(([each]) => each === name) ?? arrays[0])?.[0]
}

function carriedFields(fields: Fields, about: Values, version: number): Values {
  const carried: Record<string, unknown> = {}
  for (const [name, field] of Object.entries(fields)) {
    const { type, versions, nullable } = field
    if (!hasVersion(versions, version)) continue
    const isNumber = PARTITION_NUMBERS.includes(name)
    const from = isNumber ? PARTITION_NUMBERS.find((each) => Object.hasOwn(about, each)) : name
    const isName = type.kind === 'primitive' && (type.primitive === 'string' || type.primitive === 'uuid')
    const isKey = (isNumber && type.kind === 'primitive') || isName || KEYS.includes(name)
    if (from === undefined || !isKey || !Object.hasOwn(about, from)) continue
    // The request may have only a topic id, while the response requires a name.
    carried[name] = about[from] ?? (hasVersion(nullable, version) ? null : implicitDefault(type, false))
  }
  return carried
}

/** For a primitive request element, copies it as the topic name or partition number. */
function carriedPrimitive(fields: Fields, element: unknown): Values {
  const wanted = typeof element === 'string' ? 'string' : 'int32'
  const place = Object.entries(fields).find(([, { type }]) => type.kind === 'primitive' && type.primitive === wanted)
  return place === undefined ? {} : { [place[0]]: element }
}

function carriesErrors(field: Field, version: number): boolean {
  return Object.entries(elementFields(field) ?? {}).some(
    ([name, inner]) =>
      hasVersion(inner.versions, version) && (ERROR_CODES.includes(name) || carriesErrors(inner, version)),
  )
}

function elementFields({ type }: Field): Fields | undefined {
  return type.kind === 'array' && typeof type.of !== 'string' ? type.of : undefined
}

function unknownValue(name: string, field: Field): unknown {
  const { type } = field
  if (type.kind === 'primitive') {
    // Use empty records, because librdkafka treats null as a protocol error.
    if (type.primitive === 'records') return implicitDefault(type, false)
    const isUnknown = type.primitive === 'int64' || UNKNOWN_IS_NEGATIVE.includes(name)
    if (!field.optional && isUnknown) return -1
  }
  return field.default
}
