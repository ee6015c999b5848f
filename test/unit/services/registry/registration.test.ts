import { expect, test } from 'vitest'
import { InMemoryRegistry, order } from './in-memory.ts'

test('a schema has one id, however it is written and whatever subject it is in', () => {
  const registry = new InMemoryRegistry()
  expect(registry.register('orders-value', order(['id']))).toEqual({ id: 1 })
  const { fields, ...head } = order(['id']) as { fields: unknown }
  const rewritten = JSON.stringify({ fields, namespace: '', ...head }, null, 2)
  expect(registry.ok('POST /subjects/orders-value/versions', { schema: rewritten })).toEqual({ id: 1 })
  expect(registry.register('copies-value', order(['id']))).toEqual({ id: 1 })
  expect(registry.register('copies-value', order(['id'], ['amount']))).toEqual({ id: 2 })
  expect(registry.ok('GET /subjects/copies-value/versions')).toEqual([1, 2])
  expect(registry.ok('GET /schemas/ids/1/versions')).toEqual([
    { subject: 'orders-value', version: 1 },
    { subject: 'copies-value', version: 1 },
  ])
})

test.each([
  [
    'BACKWARD',
    order(['id', 'new']),
    "the new schema cannot read data of version 2: new: the reader's field has no default",
  ],
  ['FORWARD', order(['new']), "version 2 cannot read data of the new schema: id: the reader's field has no default"],
  ['FULL', order(['id', 'new']), 'the new schema cannot read data of version 2: new:'],
  ['BACKWARD_TRANSITIVE', order(['id', 'second']), 'the new schema cannot read data of version 1: second:'],
])('an incompatible schema is refused with the reason: %s', (level, schema, reason) => {
  const registry = new InMemoryRegistry()
  registry.ok('PUT /config', { compatibility: level === 'BACKWARD_TRANSITIVE' ? 'FORWARD' : level })
  registry.register('orders', order(['id']))
  registry.register('orders', order(['id'], ['second']))
  registry.ok('PUT /config/orders', { compatibility: level })
  const request = { schema: JSON.stringify(schema) }
  expect(registry.refused('POST /subjects/orders/versions', request)).toMatch(
    /^409 the schema is incompatible with orders/,
  )
  expect(registry.refused('POST /subjects/orders/versions', request)).toContain(reason)
  const tested = registry.ok('POST /compatibility/subjects/orders/versions?verbose=true', request)
  expect(tested).toMatchObject({ is_compatible: false, messages: [expect.stringContaining(reason)] })
  registry.ok('PUT /config/orders', { compatibility: 'NONE' })
  expect(registry.ok('POST /subjects/orders/versions', request)).toEqual({ id: 3 })
})

test('a level that is not transitive checks only the last version', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', order([]))
  registry.register('orders', order([], ['a']))
  expect(registry.register('orders', order(['a']))).toEqual({ id: 3 })
  const request = { schema: JSON.stringify(order(['a'])) }
  const against = (version: number) => `POST /compatibility/subjects/orders/versions/${version}`
  expect(registry.ok(against(1), request)).toEqual({ is_compatible: false })
  expect(registry.ok(against(2), request)).toEqual({ is_compatible: true })
})

test('a schema is found under its subject, with its version and id', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', order(['id']))
  const request = { schema: JSON.stringify(order(['id'])) }
  const found = { subject: 'orders', version: 1, id: 1, schema: JSON.stringify(order(['id'])) }
  expect(registry.ok('POST /subjects/orders', request)).toEqual(found)
  expect(registry.refused('POST /subjects/nobody', request)).toMatch(/^40401 /)
  expect(registry.refused('POST /subjects/orders', { schema: '"int"' })).toMatch(/^40403 /)
})

test('a schema uses the types of others by reference, and those then cannot be deleted', () => {
  const registry = new InMemoryRegistry()
  registry.register('customer', { type: 'record', name: 'shop.Customer', fields: [] })
  const references = [{ name: 'shop.Customer', subject: 'customer', version: 1 }]
  const invoice = { type: 'record', name: 'Invoice', fields: [{ name: 'to', type: 'shop.Customer' }] }
  expect(registry.refused('POST /subjects/invoice/versions', { schema: JSON.stringify(invoice) })).toMatch(
    /^42201 .*the type shop.Customer is unknown/,
  )
  expect(registry.register('invoice', invoice, { references })).toEqual({ id: 2 })
  expect(registry.ok('GET /schemas/ids/2')).toEqual({ schema: JSON.stringify(invoice), references })
  expect(registry.ok('GET /subjects/customer/versions/1/referencedby')).toEqual([2])
  expect(registry.refused('DELETE /subjects/customer')).toMatch(/^42206 .*used by version 1 of invoice/)
  const missing = { schema: '"int"', references: [{ name: 'x', subject: 'nobody', version: 7 }] }
  expect(registry.refused('POST /subjects/invoice/versions', missing)).toMatch(/^42201 .*version 7 of nobody/)
})

test('with normalize, schemas that differ only in the order of their properties are the same', () => {
  const registry = new InMemoryRegistry()
  const one = { type: 'string', b: 1, a: { d: 1, c: 2 } }
  const other = { type: 'string', a: { c: 2, d: 1 }, b: 1 }
  const register = (subject: string, schema: object) =>
    registry.ok(`POST /subjects/${subject}/versions?normalize=true`, { schema: JSON.stringify(schema) })
  expect([register('a', one), register('b', other)]).toEqual([{ id: 1 }, { id: 1 }])
  expect(registry.register('c', one)).toEqual({ id: 2 })
})

test('XML schemas are stored, and evolve only at the level NONE', () => {
  const schemaType = 'XML'
  const schema = '<schema xmlns="http://www.w3.org/2001/XMLSchema"/>'
  const next = '<schema xmlns="http://www.w3.org/2001/XMLSchema" version="2"/>'
  const registry = new InMemoryRegistry()
  const path = 'POST /subjects/orders/versions'
  expect(registry.ok(path, { schema, schemaType })).toEqual({ id: 1 })
  expect(registry.ok('GET /schemas/ids/1')).toMatchObject({ schemaType })
  expect(registry.refused(path, { schema: next, schemaType })).toMatch(/^409 .*set the level of the subject to NONE/)
  registry.ok('PUT /config/orders', { compatibility: 'NONE' })
  expect(registry.ok(path, { schema: next, schemaType })).toEqual({ id: 2 })
})

test.each([
  [{}, '42201 the request has no "schema"'],
  [{ schema: '{' }, '42201 the schema is not valid AVRO: invalid JSON in line 1'],
  [{ schema: '{"type":"record","name":"R","fields":[{"name":"a","type":"integer"}]}' }, '42201 '],
  [{ schema: '"int"', schemaType: 'THRIFT' }, '42201 the schemaType is "THRIFT", but must be one of AVRO, JSON'],
  [{ schema: '"int"', references: [{}] }, '42201 "references" must be a list of objects'],
  [{ schema: ' ', schemaType: 'XML' }, '42201 the schema is not valid XML: line 1: Start tag expected'],
  [[], '400 the body of the request must be a JSON object'],
  [undefined, '400 '],
  [{ schema: '"int"', schematype: 'JSON' }, '400 the field "schematype" is not supported'],
  [{ schema: '"int"', schemaTagsToAdd: [{ tags: ['PII'] }] }, '400 the field "schemaTagsToAdd" is not supported'],
  [{ schema: '"int"', id: 'seven' }, '400 "id" must be an integer'],
  [{ schema: '"int"', version: 1.5 }, '400 "version" must be an integer'],
  [{ schema: '"int"', metadata: 'PII' }, '42201 "metadata" must be a JSON object'],
  [{ schema: '"int"', metadata: { properties: { n: 2 ** 60 } } }, '42201 "metadata" has a number that is too large'],
  [{ metadata: {} }, '42201 the request has no "schema"'],
])('an invalid request is refused: %j', (body, message) => {
  expect(new InMemoryRegistry().refused('POST /subjects/orders/versions', body)).toContain(message)
})

test('schemas are copied from another registry with their ids', () => {
  const registry = new InMemoryRegistry()
  const path = 'POST /subjects/orders/versions'
  const copied = { schema: JSON.stringify(order(['id'])), id: 70, version: 7 }
  expect(registry.refused(path, copied)).toMatch(/^42205 the mode of orders is READWRITE/)
  registry.ok('PUT /mode/orders', { mode: 'IMPORT' })
  expect(registry.ok(path, copied)).toEqual({ id: 70 })
  expect(registry.refused(path, { schema: '"int"', id: 70 })).toMatch(/^42205 the id 70 belongs to another schema/)
  expect(registry.refused(path, { schema: '"int"' })).toMatch(/^42205 the mode of orders is IMPORT/)
  registry.ok('DELETE /mode/orders')
  expect(registry.register('orders', order([]))).toEqual({ id: 71 })
  expect(registry.ok('GET /subjects/orders/versions')).toEqual([7, 8])
})

test('a reference to the latest version is stored with that version’s number', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', order(['id']))
  registry.register(
    'lists',
    { type: 'array', items: 'Order' },
    { references: [{ name: 'Order', subject: 'orders', version: -1 }] },
  )
  expect(registry.ok('GET /schemas/ids/2')).toMatchObject({ references: [{ version: 1 }] })
  expect(registry.refused('DELETE /subjects/orders')).toMatch(/^42206/)
})

test('a read-only subject still returns the id of a registered schema', () => {
  const registry = new InMemoryRegistry()
  registry.register('a', 'int')
  registry.ok('PUT /mode', { mode: 'READONLY' })
  expect(registry.register('a', 'int')).toEqual({ id: 1 })
})

test('every schema is compatible with the latest version of a new subject', () => {
  const verdict = new InMemoryRegistry().ok('POST /compatibility/subjects/a/versions/latest', { schema: '"int"' })
  expect(verdict).toEqual({ is_compatible: true })
})

test('an import overwrites no version, and ids end at 2^31 − 1', () => {
  const registry = new InMemoryRegistry()
  registry.ok('PUT /mode/a', { mode: 'IMPORT' })
  registry.register('a', 'int', { id: 2 ** 31 - 1, version: 1 })
  expect(registry.refused('POST /subjects/a/versions', { schema: '"long"', id: 2, version: 1 })).toMatch(
    /^42205 version 1/,
  )
  expect(registry.refused('POST /subjects/b/versions', { schema: '"long"' })).toMatch(/^42205 the highest/)
})

test('deleting the latest version twice deletes two versions', () => {
  const registry = new InMemoryRegistry()
  for (const type of ['int', 'long']) registry.register('a', type)
  expect([1, 2].map(() => registry.ok('DELETE /subjects/a/versions/latest'))).toEqual([2, 1])
})

test('a response can be sent back to copy its schema, and unused fields may be null', () => {
  const registry = new InMemoryRegistry()
  registry.register('a', 'int')
  const { id: _, ...response } = registry.ok('GET /subjects/a/versions/1') as { id: number }
  const body = { ...response, guid: 'x', propagateSchemaTags: false, schemaTagsToAdd: [], other: null }
  expect(registry.ok('POST /subjects/b/versions', body)).toEqual({ id: 1 })
})
