import { expect, test } from 'vitest'
import { withTimeLimit } from '../../../../src/services/registry/node/formats/time-limit.ts'
import { InMemoryRegistry } from './in-memory.ts'

const json = (schema: unknown, references: object[] = []) => ({
  schemaType: 'JSON',
  schema: JSON.stringify(schema),
  references,
})
const closed = (properties: object, ...required: string[]) => ({
  type: 'object',
  properties,
  required,
  additionalProperties: false,
})
const string = { type: 'string' }
const integer = { type: 'integer' }
const number = { type: 'number' }
const tree = (value: object) => closed({ value, children: { type: 'array', items: { $ref: '#' } } })
const events = (count: number) => ({
  oneOf: Array.from({ length: count }, (_, index) => ({
    type: 'object',
    properties: { kind: { const: index } },
    required: ['kind'],
  })),
})
const modern = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const draft4 = { $schema: 'http://json-schema.org/draft-04/schema#', ...number, minimum: 0 }

function evolve(from: unknown, to: unknown) {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/a/versions', json(from))
  return registry.ask('POST /subjects/a/versions', json(to)).body
}

test.each([
  [
    'an optional property',
    closed({ a: string }),
    closed({ a: string, b: string }),
    '$.b: the writer allows a value here',
  ],
  ['a dropped requirement', closed({ a: string }, 'a'), closed({ a: string }), 'requires the property a'],
  ['a property dropped from an open object', { properties: { a: string } }, {}, 'lacks "additionalProperties": false'],
  ['a wider type in a recursive schema', tree(integer), tree(number), '$.value: the writer allows fractions'],
  ['another enum value', { enum: ['a'] }, { enum: ['a', 'b'] }, 'the writer allows "b"'],
  ['another event in a tagged union', events(12), events(13), '$.kind: the writer allows 12'],
  ['anyOf for an overlapping oneOf', { oneOf: [integer, number] }, { anyOf: [integer, number] }, 'several branches'],
  [
    'a longer tuple',
    { items: [string], additionalItems: false },
    { items: [string, string], additionalItems: false },
    '$[1]',
  ],
  ['an inclusive limit in draft 4', { ...draft4, exclusiveMinimum: true }, draft4, 'exclusiveMinimum 0'],
  [
    'dropping unevaluatedProperties',
    { ...modern, allOf: [{}], unevaluatedProperties: false },
    modern,
    'cannot be checked',
  ],
])('%s is compatible, and the reverse change is refused with the reason', (_, narrow, wide, reason) => {
  expect(evolve(narrow, wide)).toEqual({ id: 2 })
  expect(evolve(wide, narrow)).toEqual({ error_code: 409, message: expect.stringContaining(reason) })
})

test('a change in a referenced schema counts, and messages are validated through references', () => {
  const registry = new InMemoryRegistry()
  for (const amount of [integer, number])
    registry.ok('POST /subjects/money/versions', json({ definitions: { amount } }))
  const order = (version: number) =>
    json(closed({ total: { $ref: 'money.json#/definitions/amount' } }), [
      { name: 'money.json', subject: 'money', version },
    ])
  expect(registry.ok('POST /subjects/orders/versions', order(2))).toEqual({ id: 3 })
  expect(registry.refused('POST /subjects/orders/versions', order(1))).toMatch(/^409 .*\$\.total/)
  const validate = (message: string) => registry.ok('POST /schemas/ids/3/validate', { message })
  expect(validate('{"total": 1.5}')).toEqual({ is_valid: true, messages: [] })
  expect(validate('{"total": "1"}')).toEqual({ is_valid: false, messages: ['#/total must be number'] })
  expect(validate('{')).toMatchObject({ is_valid: false })
})

test('a reference is found by its name in a schema that has an $id', () => {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/name/versions', json(string))
  const schema = { $id: 'file:///schemas/names.json', items: { $ref: 'name.json' } }
  registry.ok('POST /subjects/names/versions', json(schema, [{ name: 'name.json', subject: 'name', version: 1 }]))
  expect(registry.ok('POST /schemas/ids/2/validate', { message: '[1]' })).toMatchObject({
    messages: ['#/0 must be string'],
  })
})

test.each([
  [{ type: 'text' }, '#/type must be'],
  [{ ...modern, minLength: -1 }, '#/minLength must be'],
  [[], 'a schema is an object'],
  [{ $ref: 'other.json' }, 'points to nothing'],
  [{ $ref: '#' }, '$ref loops'],
  [{ $ref: '#/$defs/a', $defs: { a: { not: { $ref: '#' } } } }, '$ref loops'],
])('%j is invalid', (schema, reason) => {
  const { body } = new InMemoryRegistry().ask('POST /subjects/a/versions', json(schema))
  expect(body).toEqual({ error_code: 42201, message: expect.stringContaining(reason) })
})

test('schemas with too many alternatives are refused instead of compared for ever', () => {
  const allOf = Array.from({ length: 40 }, (_, index) => ({
    anyOf: [{ required: [`a${index}`] }, { required: [`b${index}`] }],
  }))
  expect(evolve({ allOf }, string)).toEqual({ error_code: 42201, message: expect.stringContaining('simplify') })
})

test('a pattern that backtracks without end is aborted', () => {
  expect(() => withTimeLimit(() => /^(a+)+$/.test(`${'a'.repeat(64)}b`), 20)).toThrow('took longer than 20 ms')
})

test('a number beyond the range of doubles is still JSON after normalization', () => {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/a/versions?normalize=true', { schemaType: 'JSON', schema: '{"maximum":1e999}' })
  expect(registry.ok('GET /schemas/ids/1/schema')).toBe('{"maximum":1e999}')
})

test.each([
  ['a repeated key', '{"type":"integer","type":"string"}', '{"type":"string"}'],
  ['NaN', '{"default":NaN}', '{"default":"NaN"}'],
  ['a repeated entry', '{"enum":[1,1],"required":["a","a"]}', undefined],
  ['a reference to a meta-schema', '{"items":{"$ref":"http://json-schema.org/draft-07/schema#"}}', undefined],
  ['definitions under the name $defs', '{"items":{"$ref":"#/$defs/a"},"definitions":{"a":true}}', undefined],
])('a schema with %s is accepted, and can evolve', (_, schema, stored) => {
  const registry = new InMemoryRegistry()
  registry.ok('POST /subjects/a/versions', { schemaType: 'JSON', schema })
  expect(registry.ok('GET /schemas/ids/1/schema')).toBe(stored ?? schema)
  const described = schema.replace('{', '{"title":"next",')
  expect(registry.ok('POST /subjects/a/versions', { schemaType: 'JSON', schema: described })).toEqual({ id: 2 })
})
