/** A type may be declared twice if both declarations are equal. As in Apache Avro's `Schema.equals`, docs and aliases do not count. */

import { type JsonObject, jsonText, SchemaError, sortedJson } from '../json.ts'
import { type AvroType, fullName, isNamed, type NamedType } from './schema.ts'

/** @throws {SchemaError} if the definitions differ. */
export function checkSameDefinition(first: NamedType, again: NamedType): void {
  if (definitionOf(first) !== definitionOf(again))
    throw new SchemaError(`the type ${fullName(first)} is declared twice, with different definitions`)
}

/** Named types inside it appear by name, because their own declarations are compared separately. */
function definitionOf(type: NamedType): string {
  const head = [type.kind, canonicalJson(type.properties)]
  if (type.kind === 'fixed') return JSON.stringify([head, type.size])
  if (type.kind === 'enum') return JSON.stringify([head, [...type.symbols]])
  const fields = [...type.fields.values()].map((field) => [
    ...[field.name, field.order, shapeOf(field.type), canonicalJson(field.properties)],
    field.default === undefined ? null : jsonText(sortedJson(field.default)),
  ])
  return JSON.stringify([head, fields])
}

function shapeOf(type: AvroType): unknown {
  if (isNamed(type)) return fullName(type)
  if (type.kind === 'union') return type.branches.map(shapeOf)
  const inner = type.kind === 'array' ? type.items : type.kind === 'map' ? type.values : undefined
  return { kind: type.kind, properties: canonicalJson(type.properties), inner: inner && shapeOf(inner) }
}

function canonicalJson(properties: JsonObject): string {
  return jsonText(sortedJson(properties))
}
