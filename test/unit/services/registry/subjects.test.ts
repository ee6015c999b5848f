import { expect, test } from 'vitest'
import { InMemoryRegistry, order } from './in-memory.ts'

function withTwoVersions(): InMemoryRegistry {
  const registry = new InMemoryRegistry()
  registry.register('orders', order(['id']))
  registry.register('orders', order(['id'], ['amount']))
  return registry
}

test('a deleted subject is gone, but its schemas can be fetched by their ids', () => {
  const registry = withTwoVersions()
  registry.ok('PUT /config/orders', { compatibility: 'FULL' })
  expect(registry.ok('DELETE /subjects/orders')).toEqual([1, 2])
  expect(registry.ok('GET /subjects')).toEqual([])
  expect(registry.ok('GET /subjects?deleted=true')).toEqual(['orders'])
  expect(registry.ok('GET /schemas/ids/2')).toHaveProperty('schema')
  expect(registry.refused('GET /config/orders')).toMatch(/^40408 /)
  expect(registry.refused('GET /subjects/orders/versions')).toMatch(/^40401 /)
  expect(registry.refused('DELETE /subjects/orders')).toMatch(/^40404 /)
  expect(registry.ok('DELETE /subjects/orders?permanent=true')).toEqual([1, 2])
  expect(registry.refused('GET /schemas/ids/2')).toMatch(/^40403 /)
  expect(registry.refused('DELETE /subjects/orders?permanent=true')).toMatch(/^40401 /)
})

test('a version is deleted in two steps', () => {
  const registry = withTwoVersions()
  expect(registry.refused('DELETE /subjects/orders/versions/1?permanent=true')).toMatch(/^40407 /)
  expect(registry.ok('DELETE /subjects/orders/versions/1')).toBe(1)
  expect(registry.refused('DELETE /subjects/orders/versions/1')).toMatch(/^40406 /)
  expect(registry.refused('GET /subjects/orders/versions/1')).toMatch(/^40402 /)
  expect(registry.ok('GET /subjects/orders/versions/1?deleted=true')).toMatchObject({ version: 1 })
  expect(registry.refused('DELETE /subjects/orders?permanent=true')).toMatch(/^40405 /)
  expect(registry.ok('DELETE /subjects/orders/versions/1?permanent=true')).toBe(1)
  expect(registry.ok('GET /subjects/orders/versions?deleted=true')).toEqual([2])
})

test('a deleted schema that is registered again has its id and a new version', () => {
  const registry = withTwoVersions()
  registry.ok('DELETE /subjects/orders')
  expect(registry.register('orders', order(['id']))).toEqual({ id: 1 })
  expect(registry.ok('GET /subjects/orders/versions')).toEqual([3])
  expect(registry.ok('GET /subjects/orders/versions?deleted=true')).toEqual([2, 3])
})

test.each([
  ['0', 42202],
  ['x', 42202],
  ['-2', 42202],
  ['3', 40402],
])('a request for version %s gets the error %i', (version, code) => {
  expect(withTwoVersions().refused(`GET /subjects/orders/versions/${version}`)).toMatch(new RegExp(`^${code} `))
})

test('latest and -1 are the last version', () => {
  const registry = withTwoVersions()
  for (const version of ['latest', '-1']) {
    expect(registry.ok(`GET /subjects/orders/versions/${version}`)).toMatchObject({ version: 2, id: 2 })
  }
})

test('subjects and schemas are listed, by prefix and in pages', () => {
  const registry = withTwoVersions()
  registry.register('a/b c', 'string')
  expect(registry.ok('GET /subjects')).toEqual(['a/b c', 'orders'])
  expect(registry.ok('GET /subjects/a%2Fb%20c/versions')).toEqual([1])
  expect(registry.ok('GET /subjects?subjectPrefix=ord')).toEqual(['orders'])
  expect(registry.ok('GET /subjects?offset=1&limit=1')).toEqual(['orders'])
  expect(registry.ok('GET /schemas?latestOnly=true')).toMatchObject([{ id: 3 }, { id: 2 }])
  expect(registry.ok('GET /schemas')).toHaveLength(3)
  expect(registry.ok('GET /subjects/a%2Fb%20c/versions/1/schema')).toBe('"string"')
  expect(registry.ok('GET /schemas/ids/3?fetchMaxId=true')).toEqual({ schema: '"string"', maxId: 3 })
})

test('contexts are refused, except for the default context', () => {
  const registry = withTwoVersions()
  expect(registry.ok('GET /subjects/:.:orders/versions')).toEqual([1, 2])
  expect(registry.refused('GET /subjects/:.other:orders/versions')).toMatch(/^42208 .*contexts are not supported/)
})

test('the level and mode of a subject override the global ones', () => {
  const registry = withTwoVersions()
  expect(registry.ok('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
  expect(registry.ok('PUT /config', { compatibility: 'FULL' })).toEqual({ compatibility: 'FULL' })
  expect(registry.ok('GET /config/orders?defaultToGlobal=true')).toEqual({ compatibilityLevel: 'FULL' })
  registry.ok('PUT /config/orders', { compatibility: 'NONE' })
  expect(registry.ok('GET /config/orders')).toEqual({ compatibilityLevel: 'NONE' })
  expect(registry.ok('DELETE /config/orders')).toEqual({ compatibilityLevel: 'NONE' })
  expect(registry.refused('DELETE /config/orders')).toMatch(/^40401 /)
  expect(registry.refused('PUT /config', { compatibility: 'SOME' })).toMatch(/^42203 .*BACKWARD_TRANSITIVE/)
  expect(registry.refused('PUT /config', { alias: 'other' })).toMatch(/^42203 alias is not supported/)
  registry.ok('PUT /mode', { mode: 'READONLY' })
  expect(registry.refused('DELETE /subjects/orders')).toMatch(/^42205 /)
  expect(registry.refused('POST /subjects/orders/versions', { schema: '"int"' })).toMatch(/^42205 /)
  registry.ok('PUT /mode/orders', { mode: 'READWRITE' })
  expect(registry.ok('DELETE /subjects/orders')).toEqual([1, 2])
  expect(registry.refused('PUT /mode', { mode: 'SLOW' })).toMatch(/^42204 /)
  expect(registry.refused('GET /mode/orders')).toMatch(/^40409 /)
})

test('IMPORT is refused if there are schemas, unless it is forced', () => {
  const registry = withTwoVersions()
  expect(registry.refused('PUT /mode/orders', { mode: 'IMPORT' })).toMatch(/^42205 .*force=true/)
  expect(registry.ok('PUT /mode/orders?force=true', { mode: 'IMPORT' })).toEqual({ mode: 'IMPORT' })
})

test('an unknown path and a wrong method get different errors', () => {
  const registry = new InMemoryRegistry()
  expect(registry.refused('GET /topics')).toMatch(/^404 /)
  expect(registry.refused('PATCH /subjects')).toBe('405 /subjects takes GET, not PATCH')
})

test.each([
  ['DELETE /subjects/orders?permanent=1', undefined, '400 the parameter permanent must be true or false'],
  ['GET /subjects?limit=ten', undefined, '400 the parameter limit must be an integer'],
  ['PUT /config', { compatibility: 'FULL', normalize: 'true' }, '42203 "normalize" must be true or false'],
  ['PUT /mode', { mode: 'READONLY', force: true }, '400 the field "force" is not supported'],
])('%s %j is refused instead of being half understood', (request, body, message) => {
  expect(withTwoVersions().refused(request, body)).toContain(message)
})

test('the requests by which tools probe a registry are served', () => {
  const registry = withTwoVersions()
  expect(registry.ok('HEAD /subjects/orders/versions')).toEqual([1, 2])
  expect(registry.ask('HEAD /subjects/missing/versions').status).toBe(404)
  expect(registry.ask('OPTIONS /subjects')).toMatchObject({ status: 200, allow: 'GET, HEAD, OPTIONS' })
  expect(registry.ok('POST /')).toEqual({})
  expect(registry.ok('GET /subjects?subjectPrefix=:*:ord')).toEqual(['orders'])
  expect(registry.ok('GET /v1/metadata/version')).toMatchObject({ version: '1.2.3' })
})
