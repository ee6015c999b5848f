/** `files/descriptors.json` holds what protoc 35.1 made of the `.proto` files beside it. */

import { readFileSync } from 'node:fs'
import descriptor from 'protobufjs/ext/descriptor.js'
import { expect, test } from 'vitest'
import { InMemoryRegistry } from '../in-memory.ts'

const sourceOf = (name: string) => readFileSync(new URL(`files/${name}`, import.meta.url), 'utf8')
const descriptors = JSON.parse(sourceOf('descriptors.json')) as Record<string, string>
const proto = (schema: string | undefined, references: object[] = []) => ({
  schemaType: 'PROTOBUF',
  schema,
  references,
})
const proto3 = (body: string) => `syntax = "proto3"; ${body}`
const referenceTo = (name: string) => ({ name, subject: name, version: 1 })
const schemaIn = (body: unknown) => (body as { schema: string }).schema
const encoded = (file: object) => Buffer.from(descriptor.FileDescriptorProto.encode(file).finish()).toString('base64')
const decoded = (base64 = '') =>
  descriptor.FileDescriptorProto.toObject(descriptor.FileDescriptorProto.decode(Buffer.from(base64, 'base64')))

function withRules(): InMemoryRegistry {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/rules.proto/versions', proto(descriptors['rules.proto']))
  return registry
}

test.each([
  ['rules.proto', []],
  ['order.proto', [referenceTo('rules.proto')]],
  ['parcel.proto', []],
  ['label.proto', []],
])('every form of %s has the same id', (name, references) => {
  const registry = withRules()
  const { id } = registry.ok('POST /subjects/a/versions', proto(sourceOf(name), references)) as { id: number }
  const forms = [
    descriptors[name],
    descriptors[name]?.replace(/.{76}/g, '$&\n'),
    `\ufeff${sourceOf(name).replaceAll('\n', '\r\n')}`,
    sourceOf(name).replaceAll('\n', '\r'),
    schemaIn(registry.ok(`GET /schemas/ids/${id}`)),
    schemaIn(registry.ok(`GET /schemas/ids/${id}?format=serialized`)),
  ]
  for (const [index, form] of forms.entries()) {
    expect(registry.ok('POST /subjects/a', proto(form, references))).toMatchObject({ id, version: 1 })
    expect(registry.ok(`POST /subjects/other-${index}/versions`, proto(form, references))).toEqual({ id })
  }
})

test.each([
  ['order.proto', [referenceTo('rules.proto')]],
  ['label.proto', []],
])('the descriptor of %s is that of protoc', (name, references) => {
  const registry = withRules()
  registry.ok('POST /subjects/a/versions', proto(sourceOf(name), references))
  const served = schemaIn(registry.ok('GET /subjects/a/versions/1?format=serialized'))
  expect(decoded(served)).toEqual({ ...decoded(descriptors[name]), name: 'default' })
  expect(schemaIn(registry.ok('POST /subjects/a?format=serialized', proto(served, references)))).toBe(served)
})

test('a descriptor is returned as source, with its custom options and its messages in their order', () => {
  const registry = withRules()
  registry.ok('POST /subjects/a/versions', proto(descriptors['order.proto'], [referenceTo('rules.proto')]))
  const text = registry.ok('GET /schemas/ids/2/schema')
  expect(text).toContain('import public "rules.proto";')
  expect(text).toContain('}\n  map<string, .shop.orders.Order.Line> lines_by_sku = 7;\n  message Item {')
  expect(text).toContain('string id = 1 [json_name = "ID", (shop.rules.level) = SECRET];')
  expect(text).toContain('{ max: 18446744073709551615 age: { seconds: 16 } inner: { allowed: "a" } }')
  expect(text).toContain('(shop.rules.labels) = "größer // \\"as\\" it was"')
  expect(registry.refused('POST /schemas/ids/2/validate', { message: '' })).toMatch(/^42205/)
  expect(registry.refused('GET /schemas/ids/2?format=yaml')).toMatch(/^400 .*not converted/)
})

test('tags survive both forms, and an undeclared option stays in source', () => {
  const registry = new InMemoryRegistry()
  const schema = proto3('message A { string ssn = 1 [(own) = 1, (confluent.field_meta).tags = "PII"]; }')
  registry.ok('POST /subjects/a/versions', proto(schema))
  registry.ok('POST /subjects/b/versions', proto(schemaIn(registry.ok('GET /schemas/ids/1?format=serialized'))))
  expect(registry.ok('GET /schemas/ids/1/schema')).toContain('[(confluent.field_meta) = { tags: "PII" }, (own) = 1]')
  expect(registry.ok('GET /schemas/ids/2/schema')).toContain('[(confluent.field_meta) = { tags: "PII" }]')
})

test('a map is the same whether or not its entry is written out', () => {
  const registry = new InMemoryRegistry()
  const entry = 'message SizesEntry { option map_entry = true; string key = 1; int32 value = 2; }'
  for (const body of ['map<string, int32> sizes = 1;', `repeated SizesEntry sizes = 1; ${entry}`])
    expect(registry.ok('POST /subjects/a/versions', proto(proto3(`message A { ${body} }`)))).toEqual({ id: 1 })
})

test('normalising sorts fields, values, imports and references, but not messages', () => {
  const registry = new InMemoryRegistry()
  for (const name of ['x', 'y']) registry.ok(`POST /subjects/${name}/versions`, proto(proto3(`package ${name};`)))
  const x = referenceTo('x')
  const y = referenceTo('y')
  const one = 'import "x"; import "y"; message A { int32 a = 1; int32 b = 2; } enum E { Z = 0; M = -1; P = 1; }'
  const other = 'import "y"; import "x"; enum E { Z = 0; P = 1; M = -1; } message A { int32 b = 2; int32 a = 1; }'
  const register = (path: string, body: string, references: object[]) =>
    registry.ok(`POST /subjects/${path}`, proto(proto3(body), references))
  expect(register('a/versions?normalize=true', `${one} message B {}`, [x, y])).toEqual({ id: 3 })
  expect(register('b/versions?normalize=true', `${other} message B {}`, [y, x])).toEqual({ id: 3 })
  expect(register('a', `${one} message B {}`, [y, x])).toMatchObject({ id: 3 })
  expect(register('c/versions', `${other} message B {}`, [x, y])).toEqual({ id: 4 })
  expect(register('d/versions?normalize=true', one.replace('message', 'message B {} message'), [x, y])).toEqual({
    id: 5,
  })
})

test('schemas that the topic holds in other spellings keep their ids, and are served in both forms', () => {
  const registry = new InMemoryRegistry()
  const unchecked = proto3('enum E { ONE = 1; }')
  for (const [index, schema] of [sourceOf('parcel.proto'), descriptors['label.proto'], unchecked].entries()) {
    const key = JSON.stringify({ keytype: 'SCHEMA', subject: `s${index + 1}`, version: 1 })
    registry.write({ key, value: JSON.stringify({ id: index + 1, ...proto(schema) }) })
    expect(registry.ok(`POST /subjects/copy-${index}/versions`, proto(schema))).toEqual({ id: index + 1 })
  }
  expect(registry.ok('POST /subjects/s1/versions', proto(descriptors['parcel.proto']))).toEqual({ id: 1 })
  expect(registry.ok('POST /subjects/s2/versions', proto(sourceOf('label.proto')))).toEqual({ id: 2 })
  expect(registry.ok('GET /schemas/ids/1/schema')).toBe(sourceOf('parcel.proto'))
  expect(decoded(schemaIn(registry.ok('GET /schemas/ids/1?format=serialized')))).toHaveProperty(
    'messageType.0.name',
    'Parcel',
  )
  expect(registry.ok('GET /schemas/ids/2/schema')).toContain('message Label {')
  expect(registry.ok('GET /schemas/ids/2/schema?format=serialized')).toBe(descriptors['label.proto'])
})

test('built-in files need no reference', () => {
  const imports = ['google/protobuf/struct', 'google/type/month', 'confluent/type/decimal']
  const fields = 'google.protobuf.Struct a = 1; google.type.Month b = 2; confluent.type.Decimal c = 3;'
  const registry = new InMemoryRegistry()
  const schema = proto3(`${imports.map((name) => `import "${name}.proto";`).join('')} message A { ${fields} }`)
  registry.ok('POST /subjects/a/versions', proto(schema))
  expect(decoded(schemaIn(registry.ok('GET /schemas/ids/1?format=serialized')))).toMatchObject({
    messageType: [{ field: [{ type: 11 }, { type: 14, typeName: '.google.type.Month' }, { type: 11 }] }],
  })
})

const nested = (depth: number): object => ({ name: 'A', nestedType: depth === 0 ? [] : [nested(depth - 1)] })
const withFields = (...field: object[]) => encoded({ messageType: [{ name: 'A', field }] })

test.each([
  ['empty', ''],
  ['neither .proto source nor', 'hello'],
  ['FileDescriptorSet', encoded({ name: 'a.proto' })],
  ['line 3', proto3('option a = {\n}; /*\n*/ message A { int32 a }')],
  ['a string does not end (line 1)', proto3('import "a;')],
  ['ends within a statement', proto3('message A { int32 a = 1 [deprecated = true')],
  ['use proto2 or proto3', 'syntax = "proto4";'],
  ['duplicate id', proto3('message A { int32 a = 1; int32 b = 1; }')],
  ['duplicate id', withFields({ name: 'a', number: 1, type: 5 }, { name: 'b', number: 1, type: 5 })],
  ['invalid name', withFields({ name: 'a = 2; optional int32 b', number: 1, type: 5 })],
  ['reserved', proto3('message A { int32 a = 1; reserved 1; }')],
  ['A.a has the number 19000', proto3('message A { int32 a = 19000; }')],
  ['A.a uses Missing', proto3('message A { Missing a = 1; }')],
  ['A.a uses google.protobuf.Timestamp', proto3('message A { google.protobuf.Timestamp a = 1; }')],
  ['A.c uses B.C', proto3('message B { message C {} } message A { message B {} B.C c = 1; }')],
  ['imports b.proto', proto3('import "b.proto";')],
  ['the key of A.MEntry is float', proto3('message A { map<float, string> m = 1; }')],
  ['must be 0 in proto3', proto3('enum E { ONE = 1; }')],
  ['A.a has a default', proto3('message A { int32 a = 1 [default = 1]; }')],
  ['the default or the JSON name of A.a', 'message A { optional int32 a = 1 [default = "x"]; }'],
  ['an option of A.a', proto3('message A { int32 a = 1 [(confluent.field_meta).tag = "PII"]; }')],
  ['depth', encoded({ messageType: [nested(40)] })],
  ['more than 512 characters', proto3(`package ${'a'.repeat(600)};`)],
])('an invalid schema is refused: %s', (reason, schema) => {
  const { body } = new InMemoryRegistry().ask('POST /subjects/a/versions', proto(schema))
  expect(body).toEqual({ error_code: 42201, message: expect.stringContaining(reason) })
})
