import { expect, test } from 'vitest'
import { parseAvro } from '../../../../../src/services/registry/avro/parse.ts'
import { avroText } from '../../../../../src/services/registry/avro/text.ts'
import { unusualSchemas } from '../../../../support/registry/unusual-schemas.ts'

const textOf = (schema: unknown): string => avroText(parseAvro(JSON.stringify(schema)).type)

test('a schema has one text, with its parts in Avro’s order', () => {
  const fields = [
    { type: ['null', 'int'], doc: 'how many', default: null, name: 'count', unit: 'pieces', aliases: ['n'] },
    { name: 'next', type: ['null', 'shop.Order'] },
    { name: 'colour', type: { symbols: ['RED'], name: 'shop.Colour', type: 'enum' }, order: 'ascending' },
  ]
  expect(textOf({ fields, name: 'shop.Order', aliases: ['Purchase'], owner: 'me', type: 'record' })).toBe(
    '{"type":"record","name":"Order","namespace":"shop","fields":[' +
      '{"name":"count","type":["null","int"],"doc":"how many","default":null,"aliases":["n"],"unit":"pieces"},' +
      '{"name":"next","type":["null","Order"]},' +
      '{"name":"colour","type":{"type":"enum","name":"Colour","symbols":["RED"]}}],"owner":"me","aliases":["Purchase"]}',
  )
  expect(textOf({ type: 'string' })).toBe('"string"')
})

test.each([
  [
    { type: 'record', name: 'R', fields: [{ name: 'a', type: 'int', default: 'x' }] },
    'has the default "x", which is not a valid int',
  ],
  [
    { type: 'record', name: 'R', fields: [{ name: 'a', type: 'R', default: {} }] },
    'has the default {}, which is not a valid record',
  ],
  [
    { type: 'record', name: 'R', fields: [{ name: 'a-b', type: 'int' }] },
    'has the name "a-b"; a name consists of letters',
  ],
  [{ type: 'record', name: 'R', fields: [1] }, 'a field of the record R is not an object: 1'],
  [{ type: 'record', name: 'R' }, 'the record R has no list of "fields"'],
  [{ type: 'record', name: 'R', fields: ['a', 'a'].map((name) => ({ name, type: 'int' })) }, 'the field a twice'],
  [{ type: 'record', name: 'int', fields: [] }, 'the name of the primitive type int'],
  [{ type: 'enum', name: 'E', symbols: ['A', 'A'] }, 'the symbol A twice'],
  [{ type: 'enum', name: 'E', symbols: ['A'], default: 'B' }, 'the default B, which is not one of its symbols'],
  [{ type: 'fixed', name: 'F', size: -1 }, 'the fixed type F needs a "size"'],
  [{ type: 'array' }, 'has no "items"'],
  [{ type: { type: 'string' } }, 'needs a "type" that is a string'],
  [['null', ['int']], 'a union directly contains another union'],
  [['int', 'int'], 'a union has int twice'],
  ['Order', 'the type Order is unknown'],
  [null, 'null is not a type'],
  [
    [1, 2].map((size) => ({
      type: 'record',
      name: `R${size}`,
      fields: [{ name: 'f', type: { type: 'fixed', name: 'F', size } }],
    })),
    'the type F is declared twice',
  ],
])('%j is refused with the reason', (schema, problem) => {
  expect(() => parseAvro(JSON.stringify(schema))).toThrow(problem)
})

test('a short schema whose defaults expand enormously is refused quickly', () => {
  const types: unknown[] = [{ type: 'record', name: 'R0', fields: [] }]
  for (let index = 1; index < 60; index++) {
    const half = { type: `R${index - 1}`, default: {} }
    types.push({
      type: 'record',
      name: `R${index}`,
      fields: [
        { name: 'a', ...half },
        { name: 'b', ...half },
      ],
    })
  }
  expect(() => parseAvro(JSON.stringify(types))).toThrow('its defaults expand to more than 1000000 values')
})

test.each(unusualSchemas)('a schema with %s is accepted, and its text is stable', (_, schema, text) => {
  expect(avroText(parseAvro(schema).type)).toBe(text)
  expect(avroText(parseAvro(text).type)).toBe(text)
})
