import { expect, test } from 'vitest'
import { InMemoryRegistry, order } from './in-memory.ts'

/** As Confluent's registry writes them. */
const foreign = [
  ['{"keytype":"NOOP","magic":0}', null],
  ['{"keytype":"CONFIG","subject":null,"magic":0}', '{"compatibilityLevel":"FULL"}'],
  [
    '{"keytype":"SCHEMA","subject":"orders","version":1,"magic":1}',
    '{"subject":"orders","version":1,"id":7,"schema":"\\"string\\"","deleted":false}',
  ],
  [
    '{"keytype":"SCHEMA","subject":"orders","version":2,"magic":1}',
    '{"subject":"orders","version":2,"id":8,"schemaType":"JSON","references":[],"metadata":null,"schema":"{}","deleted":false}',
  ],
  ['{"keytype":"MODE","subject":"orders","magic":0}', '{"subject":"orders","mode":"READONLY"}'],
  ['{"keytype":"CONTEXT","tenant":"default","context":".x","magic":0}', '{"tenant":"default","context":".x"}'],
] as const

test('the registry takes over a topic of Confluent’s', () => {
  const registry = new InMemoryRegistry()
  for (const [key, value] of foreign) expect(registry.write({ key, value })).toBeUndefined()
  expect(registry.ok('GET /config')).toEqual({ compatibilityLevel: 'FULL' })
  expect(registry.ok('GET /mode/orders')).toEqual({ mode: 'READONLY' })
  expect(registry.ok('GET /subjects/orders/versions/1')).toEqual({
    subject: 'orders',
    version: 1,
    id: 7,
    schema: '"string"',
  })
  expect(registry.ok('GET /schemas/ids/8')).toEqual({ schema: '{}', schemaType: 'JSON' })
  expect(registry.register('others', 'int')).toEqual({ id: 9 })
  registry.write({
    key: '{"keytype":"DELETE_SUBJECT","subject":"orders","magic":0}',
    value: '{"subject":"orders","version":1}',
  })
  expect(registry.ok('GET /subjects/orders/versions')).toEqual([2])
  registry.write({ key: '{"keytype":"CLEAR_SUBJECT","subject":"orders","magic":0}', value: '{"subject":"orders"}' })
  expect(registry.ok('GET /subjects/orders/versions?deleted=true')).toEqual([2])
})

test('records have the keys and fields of Confluent’s registry', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', 'string')
  registry.ok('PUT /config/orders', { compatibility: 'NONE' })
  const references = [{ name: 'a', subject: 'orders', version: 1 }]
  registry.ok('POST /subjects/orders/versions', { schema: '{ }', schemaType: 'JSON', references })
  registry.ok('DELETE /subjects/orders/versions/2')
  registry.ok('DELETE /subjects/orders')
  const schema = '{"keytype":"SCHEMA","subject":"orders","version":'
  const second =
    '{"subject":"orders","version":2,"id":2,"schemaType":"JSON","references":[{"name":"a","subject":"orders","version":1}],"schema":"{}","deleted":'
  expect(registry.records.map(({ key, value }) => [key, value])).toEqual([
    [`${schema}1,"magic":1}`, '{"subject":"orders","version":1,"id":1,"schema":"\\"string\\"","deleted":false}'],
    ['{"keytype":"CONFIG","subject":"orders","magic":0}', '{"compatibilityLevel":"NONE"}'],
    [`${schema}2,"magic":1}`, `${second}false}`],
    [`${schema}2,"magic":1}`, `${second}true}`],
    ['{"keytype":"DELETE_SUBJECT","subject":"orders","magic":0}', '{"subject":"orders","version":2}'],
    ['{"keytype":"CONFIG","subject":"orders","magic":0}', null],
  ])
})

test('a registry has the same state after the topic was compacted', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', order(['id']), { metadata: { properties: { owner: 'shop' } } })
  registry.register('orders', order(['id'], ['amount']))
  registry.register('returns', order(['id']))
  registry.ok('DELETE /subjects/orders')
  registry.register('orders', order([]))
  registry.ok('DELETE /subjects/returns')
  registry.ok('DELETE /subjects/returns?permanent=true')
  const questions = ['/subjects?deleted=true', '/schemas?deleted=true', '/schemas/ids/1', '/config'].map(
    (each) => `GET ${each}`,
  )
  const before = questions.map((question) => registry.ok(question))
  registry.restart()
  expect(questions.map((question) => registry.ok(question))).toEqual(before)
})

test('a record that gives an id twice is ignored', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', 'string')
  const key = '{"keytype":"SCHEMA","subject":"others","version":1,"magic":1}'
  const value = '{"subject":"others","version":1,"id":1,"schema":"\\"int\\"","deleted":false}'
  expect(registry.write({ key, value })).toContain('its id 1 belongs to version 1 of orders already')
  expect(registry.ok('GET /subjects')).toEqual(['orders'])
})

test.each([
  ['hello', null, 'its key is not a JSON object'],
  ['{"keytype":"SCHEMA","magic":1}', '{}', 'its key names no subject and version'],
  ['{"keytype":"SCHEMA","subject":"a","version":1}', '[]', 'its value is not a JSON object'],
  ['{"keytype":"SCHEMA","subject":"a","version":1}', '{}', 'its schema has no id'],
  ['{"keytype":"SCHEMA","subject":"a","version":1}', '{"id":1}', 'its schema has no text'],
  ['{"keytype":"SCHEMA","subject":"a","version":1}', '{"id":1,"schemaType":"X"}', 'the unknown type X'],
  ['{"keytype":"DELETE_SUBJECT","subject":"a"}', '{}', 'it names no version'],
])('a malformed record is reported: %s %s', (key, value, problem) => {
  expect(new InMemoryRegistry().write({ key, value })).toContain(problem)
})

test.each(['/subjects/b', '/subjects/b/versions/1'])(
  'an id is not reused after %s is deleted and compacted away',
  (path) => {
    const registry = new InMemoryRegistry()
    registry.register('a', 'int')
    registry.register('b', 'long')
    registry.ok(`DELETE ${path}`)
    registry.ok(`DELETE ${path}?permanent=true`)
    registry.restart()
    expect(registry.register('c', 'string')).toEqual({ id: 3 })
  },
)

test('a schema in a context does not hide the schema with the same id outside it', () => {
  const registry = new InMemoryRegistry()
  for (const [subject, schema] of [
    [':.other:a', '"int"'],
    ['a', '"long"'],
  ]) {
    const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 })
    expect(registry.write({ key, value: JSON.stringify({ id: 1, schema }) })).toBeUndefined()
  }
  expect(registry.ok('GET /subjects')).toEqual(['a'])
  expect(registry.ok('GET /schemas/ids/1')).toEqual({ schema: '"long"' })
})

test('the id of a schema of an unknown type is not reused', () => {
  const registry = new InMemoryRegistry()
  registry.write({ key: '{"keytype":"SCHEMA","subject":"a","version":1}', value: '{"id":5,"schemaType":"X"}' })
  expect(registry.register('b', 'int')).toEqual({ id: 6 })
})

test('a global level that was deleted stays deleted, whichever form its key had', () => {
  const registry = new InMemoryRegistry()
  registry.write({ key: '{"keytype":"CONFIG","magic":0}', value: '{"compatibilityLevel":"NONE"}' })
  registry.ok('DELETE /config')
  registry.restart()
  expect(registry.ok('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
})
