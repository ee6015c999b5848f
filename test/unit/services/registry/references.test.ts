import { expect, test } from 'vitest'
import { InMemoryRegistry } from './in-memory.ts'

const address = { type: 'record', name: 'Address', namespace: 'shop', fields: [{ name: 'city', type: 'string' }] }
const user = (type: unknown) => ({ type: 'record', name: 'User', namespace: 'shop', fields: [{ name: 'home', type }] })
const references = [{ name: 'shop.Address', subject: 'address', version: 1 }]
const inlined = user({ ...address, namespace: undefined })

/** The address has the id 1, and the user that refers to it the id 2. */
function withReference(): InMemoryRegistry {
  const registry = new InMemoryRegistry()
  registry.register('address', address)
  registry.register('user', user('shop.Address'), { references })
  return registry
}

test('a deleted version that a deleted schema refers to survives when its schema is registered again', () => {
  const registry = withReference()
  for (const subject of ['user', 'address']) registry.ok(`DELETE /subjects/${subject}`)
  expect(registry.register('address', address)).toEqual({ id: 1 })
  registry.restart()
  expect(registry.ok('GET /subjects/address/versions?deleted=true')).toEqual([1, 2])
  expect(registry.ok('GET /schemas/ids/2/schema?format=resolved')).toBe(JSON.stringify(inlined))
})

test.each(['address', 'address/versions/1'])('%s is deleted permanently only after what refers to it', (path) => {
  const registry = withReference()
  for (const subject of ['user', 'address']) registry.ok(`DELETE /subjects/${subject}`)
  expect(registry.refused(`DELETE /subjects/${path}?permanent=true`)).toMatch(
    /^42206 .*of user; delete that permanently/,
  )
  registry.ok('DELETE /subjects/user?permanent=true')
  registry.ok(`DELETE /subjects/${path}?permanent=true`)
  expect(registry.ok('GET /subjects?deleted=true')).toEqual([])
})

test('a new schema cannot refer to a deleted version, unless it is imported', () => {
  const registry = new InMemoryRegistry()
  registry.register('address', address)
  registry.ok('DELETE /subjects/address')
  const body = { schema: JSON.stringify(user('shop.Address')), references }
  for (const path of ['/subjects/user/versions', '/compatibility/subjects/user/versions'])
    expect(registry.refused(`POST ${path}`, body)).toMatch(/^42201 .*version 1 of address, which is deleted/)
  registry.ok('PUT /mode/user', { mode: 'IMPORT' })
  expect(registry.ok('POST /subjects/user/versions', { ...body, id: 9 })).toEqual({ id: 9 })
  expect(registry.refused('DELETE /subjects/address?permanent=true')).toMatch(/^42206/)
})

test('a subject whose versions refer only to one another can be deleted', () => {
  const registry = new InMemoryRegistry()
  registry.ok('PUT /config', { compatibility: 'NONE' })
  registry.register('address', address)
  registry.register('address', user('shop.Address'), { references })
  expect(registry.refused('DELETE /subjects/address/versions/1')).toMatch(/^42206/)
  expect(registry.ok('DELETE /subjects/address')).toEqual([1, 2])
  expect(registry.ok('DELETE /subjects/address?permanent=true')).toEqual([1, 2])
})

test.each(['', '?normalize=true'])(
  'a schema is found by its inlined form, which generated classes send %s',
  (query) => {
    const registry = withReference()
    const body = { schema: JSON.stringify(user(address)) }
    expect(registry.ok(`POST /subjects/user${query}`, body)).toMatchObject({ id: 2, version: 1, references })
    expect(registry.ok(`POST /subjects/user/versions${query}`, body)).toEqual({ id: 2 })
    const other = { schema: JSON.stringify(user({ ...address, fields: [] })) }
    expect(registry.refused(`POST /subjects/user${query}`, other)).toMatch(/^40403/)
  },
)

test('format=resolved writes out the references of Avro schemas, and leaves other types as they are', () => {
  const registry = withReference()
  const schema = JSON.stringify(inlined)
  for (const path of ['/schemas/ids/2', '/subjects/user/versions/latest'])
    expect(registry.ok(`GET ${path}?format=resolved`)).toMatchObject({ schema })
  expect(registry.ok('GET /subjects/user/versions/1/schema?format=resolved')).toBe(schema)
  expect(registry.ok('POST /subjects/user?format=resolved', { schema })).toMatchObject({ schema })
  registry.register('json', { type: 'string' }, { schemaType: 'JSON' })
  expect(registry.ok('GET /schemas/ids/3/schema?format=resolved')).toBe('{"type":"string"}')
})
