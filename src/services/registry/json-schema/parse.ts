/**
 * Builds the graph of a JSON Schema. It rejects only what has no meaning: references to nothing, and references that loop without
 * descending into the value. The check against the meta-schema is a validator's job. Keywords beside `$ref` apply in every draft.
 */

import type { Dependency } from '../formats/format.ts'
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  jsonText,
  parseJson,
  SchemaError,
  sortedJson,
} from '../json.ts'
import { type Draft, inside, type Place, References } from './references.ts'
import {
  ANYTHING,
  type Applicator,
  type Assertions,
  children,
  inPlaceKeywords,
  kindOf,
  NOTHING,
  type NumericKeyword,
  numericKeywords,
  type Schema,
  valueKinds,
} from './schema.ts'

const IN_PLACE_STEPS_MAX = 200

type Subschema = readonly [keyword: Applicator, name: string, json: Json]

/** The first draft with each keyword. In earlier drafts it is an annotation. */
const since: ReadonlyMap<string, Draft> = new Map([
  ...['const', 'contains', 'propertyNames', 'if', 'then', 'else'].map((name) => [name, 7] as const),
  ...['dependentRequired', 'dependentSchemas', 'minContains', 'maxContains'].map((name) => [name, 2019] as const),
  ...['unevaluatedProperties', 'unevaluatedItems', '$recursiveRef', '$dynamicRef'].map((name) => [name, 2019] as const),
  ['prefixItems', 2020],
])

const singles = [
  'not',
  'if',
  'then',
  'else',
  'additionalProperties',
  'propertyNames',
  'unevaluatedProperties',
  'items',
  'additionalItems',
  'contains',
  'unevaluatedItems',
] as const
const collections = [
  'allOf',
  'anyOf',
  'oneOf',
  'prefixItems',
  'properties',
  'patternProperties',
  'dependentSchemas',
] as const

/** @throws {SchemaError} */
export function parseJsonSchema(document: Json, dependencies: readonly Dependency[]): Schema {
  const references = new References()
  for (const { name, schema } of dependencies) references.add(name, parseJson(schema))
  const everything = JSON.stringify([jsonText(document), dependencies])
  const found = new Map<
    Json,
    {
      place: Place
      keywords: JsonObject
      schema: { assertions: Assertions; children: Map<Applicator, Map<string, Schema>> }
    }
  >()
  const schemaAt = (place: Place): Schema => {
    const { json, draft } = place
    if (typeof json === 'boolean') return json ? ANYTHING : NOTHING
    if (!isObject(json))
      throw new SchemaError(`a schema is an object, true or false, not ${jsonText(json).slice(0, 40)}`)
    if (!found.has(json)) {
      const keywords = modernised(json, draft)
      found.set(json, {
        place,
        keywords,
        schema: { assertions: assertionsOf(keywords, everything), children: new Map() },
      })
    }
    return found.get(json)!.schema
  }
  const root = schemaAt(references.add('', document))
  // The map grows while it is walked, so a long chain of references needs no stack.
  for (const { place, keywords, schema } of found.values()) {
    const link = (keyword: Applicator, name: string, to: Schema): void => {
      schema.children.set(keyword, (schema.children.get(keyword) ?? new Map<string, Schema>()).set(name, to))
    }
    for (const [keyword, name, json] of subschemasOf(keywords)) link(keyword, name, schemaAt(inside(place, json)))
    const reference = keywords.get('$ref')
    if (typeof reference !== 'string') continue
    const target = references.resolve(place, reference)
    link('allOf', '$ref', target === 'meta-schema' ? metaSchema(reference) : schemaAt(target))
  }
  const checked = new Set<Schema>()
  for (const { schema } of found.values()) checkNoLoop(schema, checked, 0)
  return root
}

/** The text of a meta-schema is not available here, so only the same reference is known to satisfy it. */
function metaSchema(target: string): Schema {
  const opaque = { keyword: 'a $ref to a meta-schema', target, documents: '' }
  return { assertions: { kinds: valueKinds, opaque }, children: new Map() }
}

function checkNoLoop(schema: Schema, checked: Set<Schema>, depth: number): void {
  if (checked.has(schema)) return
  if (depth > IN_PLACE_STEPS_MAX) {
    throw new SchemaError(
      `$ref loops, or takes more than ${IN_PLACE_STEPS_MAX} steps, without entering a property or an item`,
    )
  }
  for (const keyword of inPlaceKeywords)
    for (const each of children(schema, keyword)) checkNoLoop(each, checked, depth + 1)
  checked.add(schema)
}

/** The keywords of the draft, under their names in 2020-12. */
function modernised(json: JsonObject, draft: Draft): JsonObject {
  const keywords = new Map([...json].filter(([name]) => (since.get(name) ?? 0) <= draft))
  const rename = (from: string, to: string): void => {
    if (keywords.has(from)) keywords.set(to, keywords.get(from)!).delete(from)
  }
  if (isArray(keywords.get('items'))) {
    rename('items', 'prefixItems')
    rename('additionalItems', 'items')
  }
  if (keywords.get('exclusiveMinimum') === true) rename('minimum', 'exclusiveMinimum')
  if (keywords.get('exclusiveMaximum') === true) rename('maximum', 'exclusiveMaximum')
  const evaluating = [...inPlaceKeywords, '$ref', '$dynamicRef', '$recursiveRef', 'dependencies', 'contains']
  if (!evaluating.some((name) => keywords.has(name))) {
    if (!keywords.has('additionalProperties')) rename('unevaluatedProperties', 'additionalProperties')
    if (!keywords.has('items')) rename('unevaluatedItems', 'items')
  }
  return keywords
}

function subschemasOf(keywords: JsonObject): readonly Subschema[] {
  return [
    ...singles
      .filter((keyword) => keywords.has(keyword))
      .map((keyword): Subschema => [keyword, '', keywords.get(keyword)!]),
    ...collections.flatMap((keyword) =>
      entriesOf(keywords.get(keyword)).map((entry): Subschema => [keyword, ...entry]),
    ),
    ...entriesOf(keywords.get('dependencies'))
      .filter(([, json]) => !isArray(json))
      .map(([name, json]): Subschema => {
        const modern = keywords.get('dependentSchemas')
        const other = isObject(modern) ? modern.get(name) : undefined
        return ['dependentSchemas', name, other === undefined ? json : new Map([['allOf', [json, other]]])]
      }),
  ]
}

function assertionsOf(keywords: JsonObject, everything: string): Assertions {
  const numbers: Partial<Record<NumericKeyword, number>> = {}
  for (const keyword of numericKeywords) {
    const value = keywords.get(keyword)
    if (value instanceof JsonNumber) numbers[keyword] = Number(value.text)
  }
  const type = keywords.get('type')
  // OpenAPI's `nullable` is in no draft, but common validators honour it.
  const types = [...(isArray(type) ? type : [type]), ...(keywords.get('nullable') === true ? ['null'] : [])]
  const allowed = types.flatMap((each) => (each === 'number' ? ['integer', 'fraction'] : [each]))
  const pattern = keywords.get('pattern')
  const dependent = [...entriesOf(keywords.get('dependencies')), ...entriesOf(keywords.get('dependentRequired'))]
  const opaque = ['$dynamicRef', '$recursiveRef', 'unevaluatedProperties', 'unevaluatedItems'].find((name) =>
    keywords.has(name),
  )
  const values = valuesOf(keywords)
  return {
    ...numbers,
    kinds: valueKinds.filter(
      (kind) =>
        (type === undefined || allowed.includes(kind)) && (values?.some((value) => kindOf(value) === kind) ?? true),
    ),
    values,
    pattern: typeof pattern === 'string' ? pattern : undefined,
    uniqueItems: keywords.get('uniqueItems') === true,
    required: stringsOf(keywords.get('required')),
    dependentRequired: dependent.flatMap(([name, others]) => stringsOf(others).map((other) => [name, other] as const)),
    // A dynamic reference may lead anywhere in the documents.
    opaque:
      opaque === undefined
        ? undefined
        : opaque.startsWith('$')
          ? { keyword: opaque, target: jsonText(keywords.get(opaque)!), documents: everything }
          : { keyword: opaque, target: '', documents: '' },
  }
}

function valuesOf(keywords: JsonObject): readonly string[] | undefined {
  const canonical = (json: Json): string => jsonText(sortedJson(json))
  const listed = keywords.get('enum')
  const values = isArray(listed) ? [...new Set(listed.map(canonical))].sort() : undefined
  if (!keywords.has('const')) return values
  return [canonical(keywords.get('const')!)].filter((value) => values?.includes(value) ?? true)
}

function entriesOf(json: Json | undefined): readonly (readonly [string, Json])[] {
  if (isArray(json)) return json.map((each, index) => [`${index}`, each])
  return isObject(json) ? [...json] : []
}

function stringsOf(json: Json | undefined): readonly string[] {
  return isArray(json) ? json.filter((each) => typeof each === 'string').sort() : []
}
