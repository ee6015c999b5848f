/** Schemas that Apache Avro 1.12 accepts although its specification does not describe them. Each has the text that Avro gives it. */

const record = (fields: string, name = 'R') => `{"type":"record","name":"${name}","fields":[${fields}]}`
const field = (name: string, type: string, more = '') => `{"name":"${name}","type":${type}${more}}`
const colour = '{"type":"enum","name":"Colour","symbols":["RED"]}'
const pair = (first: string, second: string) => record(`${field('a', first)},${field('b', second)}`)
const nested = (depth: number) => `${'{"type":"array","items":'.repeat(depth)}"int"${'}'.repeat(depth)}`
const withNull = record(field('a', record(field('b', '["null","int"]'), 'Inner'), ',"default":{"b":null}'))
const likePrimitive = (type: string) =>
  `{"type":"record","name":"string","namespace":"n","fields":[${field('a', type)}]}`

export const unusualSchemas: readonly (readonly [what: string, schema: string, text: string])[] = [
  ['comments', '/* licence */ {"type": /* of the key */ "string"}', '"string"'],
  ['a repeated key', '{"type":"int","type":"long"}', '"long"'],
  [
    'an order in capitals',
    record(field('a', '"int"', ',"order":"IGNORE"')),
    record(field('a', '"int"', ',"order":"ignore"')),
  ],
  ['a type that is used before it is declared', pair('"Colour"', colour), pair(colour, '"Colour"')],
  ['a type that is declared twice', pair(colour, colour), pair(colour, '"Colour"')],
  ['null inside the default of a record', withNull, withNull],
  [
    'a double in a string',
    record(field('a', '"double"', ',"default":"2d"')),
    record(field('a', '"double"', ',"default":2.0')),
  ],
  [
    'a double that overflows',
    record(field('a', '"double"', ',"default":1e999')),
    record(field('a', '"double"', ',"default":"Infinity"')),
  ],
  [
    'the name of a primitive in a namespace',
    likePrimitive('["null","n.string"]'),
    likePrimitive('["null","n.string"]'),
  ],
  ['deep nesting', nested(300), nested(300)],
]
