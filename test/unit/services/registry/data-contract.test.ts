import { expect, test } from 'vitest'
import { InMemoryRegistry, order } from './in-memory.ts'

const metadata = { tags: { 'Order.card': ['PII'] }, properties: { owner: 'billing', stage: 'test' } }
const ruleSet = {
  domainRules: [{ name: 'hide', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', tags: ['PII'] }],
}

function withContract(): InMemoryRegistry {
  const registry = new InMemoryRegistry()
  registry.register('orders', order(['card']), { metadata, ruleSet })
  return registry
}

const latest = (registry: InMemoryRegistry) => registry.ok('GET /subjects/orders/versions/latest')

test('a new version inherits metadata and rules, and is found without them', () => {
  const registry = withContract()
  for (const _ of [1, 2])
    expect(registry.register('orders', order(['card'], ['note']), { ruleSet: null })).toEqual({ id: 2 })
  registry.restart()
  expect(latest(registry)).toMatchObject({ version: 2, metadata, ruleSet })
  expect(registry.register('others', order(['card'], ['note']))).toEqual({ id: 3 })
})

test('a part that the request has replaces the inherited one', () => {
  const registry = withContract()
  registry.register('orders', order(['card']), { ruleSet: {} })
  expect(latest(registry)).toEqual({
    subject: 'orders',
    version: 2,
    id: 2,
    schema: expect.any(String),
    metadata,
    ruleSet: {},
  })
})

test('the order of keys in metadata makes no new version', () => {
  const reordered = { properties: { stage: 'test', owner: 'billing' }, tags: metadata.tags }
  expect(withContract().register('orders', order(['card']), { metadata: reordered })).toEqual({ id: 1 })
})

test('a request without a schema applies its metadata to the latest one, even of a type that cannot be compared', () => {
  const registry = new InMemoryRegistry()
  const first = { schemaType: 'XML', schema: '<schema xmlns="http://www.w3.org/2001/XMLSchema"/>', ruleSet }
  registry.ok('POST /subjects/orders/versions', first)
  expect(registry.ok('POST /subjects/orders/versions', { metadata })).toEqual({ id: 2 })
  expect(latest(registry)).toMatchObject({ ...first, version: 2, metadata })
})

test('the property confluent:version follows the version', () => {
  const registry = new InMemoryRegistry()
  registry.register('orders', order([]), { metadata: { properties: { 'confluent:version': '1' } } })
  registry.register('orders', order([], ['a']))
  expect(latest(registry)).toMatchObject({ metadata: { properties: { 'confluent:version': '2' } } })
})

test('an import inherits nothing', () => {
  const registry = withContract()
  registry.ok('PUT /mode/orders?force=true', { mode: 'IMPORT' })
  registry.register('orders', order([]), { id: 7 })
  expect(latest(registry)).not.toHaveProperty('ruleSet')
})

test('the latest version with all the given properties is found', () => {
  const registry = withContract()
  registry.ok('POST /subjects/orders/versions', { metadata: { properties: { owner: 'billing', stage: 'live' } } })
  const path = 'GET /subjects/orders/metadata?key=owner&value=billing'
  expect(registry.ok(path)).toMatchObject({ version: 2 })
  expect(registry.ok(`${path}&key=stage&value=test`)).toMatchObject({ version: 1 })
  expect(registry.refused(`${path}&key=stage&value=other`)).toMatch(/^40403/)
  expect(registry.refused(`${path}&key=stage`)).toMatch(/^400/)
})
