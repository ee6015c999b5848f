import { expect, test } from 'vitest'
import { InMemoryRegistry } from '../in-memory.ts'

const proto = (schema: string, references: object[] = []) => ({ schemaType: 'PROTOBUF', schema, references })
const proto3 = (fields: string, more = '') => `syntax = "proto3"; message A { ${fields} } ${more}`
const proto2 = (fields: string) => `message A { ${fields} }`
const types = 'message B {} message C {} enum E { ZERO = 0; }'

/** The reasons against the last schema, after the others have been registered. */
function problems(level: string, ...schemas: string[]): readonly string[] {
  const registry = new InMemoryRegistry()
  registry.ok('PUT /config', { compatibility: 'NONE' })
  for (const schema of schemas.slice(0, -1)) registry.ok('POST /subjects/a/versions', proto(schema))
  registry.ok('PUT /config', { compatibility: level })
  const verdict = registry.ok('POST /compatibility/subjects/a/versions?verbose=true', proto(schemas.at(-1)!))
  return (verdict as { messages: string[] }).messages
}

test.each([
  [proto3('int32 a = 1;'), proto3('int32 renamed = 1; string b = 2;')],
  [proto3('int32 a = 1; string b = 2;'), proto3('reserved 1, 2;')],
  [
    proto3('int32 a = 1; string b = 2; sint32 c = 3;'),
    proto3('E a = 1; bytes b = 2; sint64 c = 3;', 'enum E { Z = 0; }'),
  ],
  [proto3('map<int32, string> a = 1;'), proto3('map<int64, bytes> renamed = 1;')],
  [proto3('int32 a = 1;'), proto3('optional int32 a = 1;')],
  [proto3('int32 a = 1;'), proto3('oneof o { int32 a = 1; }')],
  [proto3('oneof o { int32 a = 1; int32 b = 2; }'), proto3('oneof renamed { int32 a = 1; int32 b = 2; }')],
  [proto3('oneof o { int32 a = 1; int32 b = 2; }'), proto3('')],
  [proto3('A next = 1;', 'enum E { Z = 0; ONE = 1; }'), proto3('repeated A next = 1;', 'enum E { Z = 0; }')],
  [proto2('optional string a = 1;'), proto2('repeated string a = 1;')],
])('%s and %s read each other', (one, other) => {
  expect(problems('FULL', one, other)).toEqual([])
})

test.each([
  [
    proto3('int32 a = 1;'),
    proto3('sint32 a = 1;'),
    "A.a (field 1): the writer's type is int32, but the reader's is sint32",
  ],
  [proto3('float a = 1;'), proto3('double a = 1;'), 'A.a (field 1)'],
  [proto3('B a = 1;', types), proto3('C a = 1;', types), "type is B, but the reader's is C"],
  [proto3('B a = 1;', types), proto3('bytes a = 1;', types), "type is B, but the reader's is bytes"],
  [proto3('E a = 1;', types), proto3('B a = 1;', types), "type is E, but the reader's is B"],
  [proto3('map<int32, B> a = 1;', types), proto3('repeated B a = 1;', types), 'type is map<int32, B>'],
  [proto3('map<int32, B> a = 1;', types), proto3('map<string, B> a = 1;', types), 'A.AEntry.key (field 1)'],
  [proto3('message N { int32 a = 1; }'), proto3('message N { string a = 1; }'), 'A.N.a (field 1)'],
  [proto3('message N {}'), proto3(''), 'A.N: the reader lacks this message'],
  [proto3(''), proto3('').replace('message', 'package p; message'), `the reader's is "p"`],
  [proto2(''), proto2('required int32 a = 1;'), 'A.a (field 1): the reader requires it'],
  [proto2('required int32 a = 1;'), proto2(''), 'A.a (field 1): the writer requires it'],
  [proto2('repeated int32 a = 1;'), proto2('optional int32 a = 1;'), 'repeated for the writer, but optional'],
  [proto2('optional group G = 1 {}'), proto2('message G {} optional G g = 1;'), 'type is group A.G'],
  [
    proto3('oneof o { int32 a = 1; int32 b = 2; }'),
    proto3('oneof o { int32 a = 1; }'),
    'A.b (field 2): the reader lacks',
  ],
  [
    proto3('int32 a = 1; int32 b = 2;'),
    proto3('oneof o { int32 a = 1; int32 b = 2; }'),
    'A.b (field 2): the writer can set it together with a',
  ],
  [
    proto3('oneof o { int32 a = 1; } int32 b = 2;'),
    proto3('oneof o { int32 a = 1; int32 b = 2; }'),
    'oneof o keeps only one',
  ],
])('data of %s cannot be read by %s', (writer, reader, reason) => {
  expect(problems('BACKWARD', writer, reader)).toEqual([expect.stringContaining(reason)])
  expect(problems('FORWARD', reader, writer)).toEqual([expect.stringContaining(reason)])
})

test('a new message is backward compatible, but not forward compatible', () => {
  const versions = [proto3(''), proto3('', 'message B {}')]
  expect(problems('BACKWARD', ...versions)).toEqual([])
  for (const level of ['FORWARD', 'FULL'])
    expect(problems(level, ...versions)).toEqual([expect.stringMatching(/^version 1 cannot read .*B: /)])
})

test.each(['BACKWARD', 'FORWARD', 'FULL'])(
  'only %s_TRANSITIVE notices a number that is reused after a gap',
  (level) => {
    const versions = [proto3('int32 a = 1;'), proto3(''), proto3('string b = 1;')]
    expect(problems(level, ...versions)).toEqual([])
    expect(problems(`${level}_TRANSITIVE`, ...versions)).toContainEqual(expect.stringMatching(/version 1.*\(field 1\)/))
  },
)

test('a change in an imported message counts if a field uses that message', () => {
  const registry = new InMemoryRegistry()
  registry.ok('PUT /config/money', { compatibility: 'NONE' })
  const money = (used: string, unused: string) =>
    proto(`syntax = "proto3"; message Money { ${used} cents = 1; } message Rate { ${unused} value = 1; }`)
  for (const schema of [money('int32', 'float'), money('int64', 'string'), money('string', 'string')])
    registry.ok('POST /subjects/money/versions', schema)
  const order = (version: number) =>
    proto(proto3('Money total = 1;', 'import "money.proto";'), [{ name: 'money.proto', subject: 'money', version }])
  for (const version of [1, 2]) registry.ok('POST /subjects/orders/versions', order(version))
  expect(registry.refused('POST /subjects/orders/versions', order(3))).toMatch(/^409 .*Money.cents \(field 1\)/)
})
