/** The expected bytes were confirmed with fastavro and with Protobuf's library for Python. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { readSchemaFile } from '../../../src/record-files/schemas/schema-file.ts'

const root = mkdtempSync(join(tmpdir(), 'samsa-schemas-'))
afterAll(() => rmSync(root, { recursive: true }))

/** Writes the files into a new folder, and encodes the value with the first. */
async function encoded(files: Readonly<Record<string, unknown>>, value: string, message = ''): Promise<string> {
  const folder = mkdtempSync(join(root, 'case-'))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content))
  }
  const { encode } = await readSchemaFile(join(folder, Object.keys(files)[0]!) + message)
  return Buffer.from(encode(value)).toString('hex')
}

const record = (name: string, type: unknown, more = {}) => ({
  type: 'record',
  name,
  fields: [{ name: 'a', type, ...more }],
})
const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
const money = logical('bytes', 'decimal', { precision: 9, scale: 2 })
const fixed = (size: number, logicalType: string, more = {}) =>
  logical('fixed', logicalType, { name: 'F', size, ...more })
const inAvro = (type: unknown, value: string) => encoded({ 'a.avsc': record('Order', type) }, `{"a": ${value}}`)
const imports = [
  'protobuf/struct',
  'protobuf/wrappers',
  'protobuf/any',
  'type/money',
  'type/datetime',
  'type/dayofweek',
]
const head = `syntax = "proto3"; import "confluent/type/decimal.proto"; ${imports.map((name) => `import "google/${name}.proto";`).join(' ')}`
const inProtobuf = (type: string, value: string) =>
  encoded({ 'a.proto': `${head} message Order { ${type} a = 1; }` }, `{"a": ${value}}`)

test.for<[unknown, string, string]>([
  ['long', '1234567890123456789', 'aa84ccde8fbd88a222'],
  ['long', '"-9223372036854775808"', 'ffffffffffffffffff01'],
  ['float', '0.1', 'cdcccc3d'],
  [money, '"12.50"', '0404e2'],
  [money, '-1.28', '0280'],
  [money, '"\\u0004\\u00e2"', '0404e2'],
  [['null', money], '12.5', '020404e2'],
  [['null', money], '{"bytes": "12.50"}', '020404e2'],
  [fixed(4, 'decimal', { precision: 9, scale: 2 }), '-12.5', 'fffffb1e'],
  [logical('bytes', 'big-decimal'), '12.50', '080404e204'],
  [logical('int', 'date'), '"1969-12-31"', '01'],
  [logical('int', 'time-millis'), '"00:00:01.5"', 'b817'],
  [logical('long', 'timestamp-micros'), '"1970-01-01T09:00:00.000001+09:00"', '02'],
  [logical('long', 'timestamp-nanos'), '"2009-02-13T23:31:30.123456789Z"', 'aa84ccde8fbd88a222'],
  [logical('long', 'local-timestamp-millis'), '"1969-12-31 23:59:59.999"', '01'],
  [logical('long', 'timestamp-millis'), '5', '0a'],
  [fixed(16, 'uuid'), '"123e4567-e89b-12d3-a456-426614174000"', '123e4567e89b12d3a456426614174000'],
  [fixed(12, 'duration'), '"P1Y2M3DT4.5S"', '0e0000000300000094110000'],
  ['bytes', '"한"', '06ed959c'],
  ['bytes', '"\\u0000\\u00ff"', '0400ff'],
  ['bytes', '{"text": "é"}', '04c3a9'],
  [['float', 'int', 'long'], '4294967296', '048080808020'],
  [['long', 'string'], '"1"', '020231'],
  [[record('A', 'int'), record('B', 'int')], '{"B": {"a": 1}}', '0202'],
  [{ type: 'map', values: { type: 'array', items: 'int' } }, '{"b": [1], "1": []}', '04026202020002310000'],
  [record('Inner', ['string', 'null'], { default: null }), '{}', '02'],
  [record('Inner', 'bytes', { default: 'é' }), '{}', '02e9'],
])('Avro: %j takes %s', async ([type, value, hex]) => {
  expect(await inAvro(type, value)).toBe(hex)
})

test.for<[unknown, string, RegExp]>([
  ['long', '9223372036854775808', /^a is out of the range/],
  ['int', '1.5', /^a must be a whole number/],
  ['double', '1234567890123456789', /^a would become 1234567890123456768/],
  ['string', '"\\ud800"', /^a has half of a/],
  [{ type: 'array', items: money }, '[1, 12.505]', /^a\[1\] has more decimals than its scale of 2/],
  [['null', money], '12345678.9', /^a is too large/],
  [money, '"£12,50"', /^a is a decimal; write it like 12.50/],
  [logical('bytes', 'decimal'), '"12.50"', /needs a "precision"/],
  [record('Inner', 'bytes', { logicalType: 'decimal' }), '{"a": "12.50"}', /^a.a .*move "logicalType"/],
  [record('Inner', money, { default: '0.00' }), '{}', /^a.a is missing.*give it a value/],
  [logical('int', 'date'), '"2023-02-29"', /does not exist/],
  [logical('int', 'date'), '"20240131"', /such as 2024-01-31/],
  [logical('long', 'timestamp-millis'), '"2024-01-31T12:00:00"', /with a time zone/],
  [logical('long', 'timestamp-millis'), '"2024-01-31T12:00:00.0001Z"', /at most 3 decimals/],
  ['bytes', '"café"', /^a may be text.*\{"text"/],
  [[record('A', 'int'), record('B', 'long')], '{"a": 1}', /^a fits both A and B/],
  [{ type: 'map', values: 'int' }, '{"b": 1, "b": 2}', /the field b twice/],
])('Avro: %j refuses %s', async ([type, value, message]) => {
  await expect(inAvro(type, value)).rejects.toThrow(message)
})

test.for([
  ['int64', '1234567890123456789', '089582a6efc79e849111'],
  ['repeated fixed64', '[18446744073709551615]', '0a08ffffffffffffffff'],
  ['map<string, google.protobuf.Int64Value>', '{"k": 1234567890123456789}', '0a0f0a016b120a089582a6efc79e849111'],
  ['bytes', '"한"', '0a03ed959c'],
  ['bytes', '"/w=="', '0a01ff'],
  ['google.type.Money', '{"currencyCode": "KRW", "units": 5}', '0a070a034b52571005'],
  ['google.type.DateTime', '{"utc_offset": "1s"}', '0a0442020801'],
  ['google.type.DayOfWeek', '"SUNDAY"', '0807'],
  ['confluent.type.Decimal', '12.50', '0a080a0204e210041802'],
  ['google.protobuf.ListValue', '[false, null]', '0a080a0220000a020800'],
  ['google.protobuf.Any', '{"@type": "/Order"}', '0a080a062f4f72646572'],
] as const)('Protobuf: %s takes %s', async ([type, value, hex]) => {
  expect(await inProtobuf(type, value)).toBe(`00${hex}`)
})

test.for([
  ['bytes', '"SKU-1234"', /^a may be text, or base64/],
  ['bytes', '"data"', /^a may be text, or base64/],
  ['google.protobuf.Struct', '{"id": 1234567890123456789}', /^a.id would become/],
  ['uint32', '-1', /Order.a: out of range/],
] as const)('Protobuf: %s refuses %s', async ([type, value, message]) => {
  await expect(inProtobuf(type, value)).rejects.toThrow(message)
})

test('a required field of proto2 is not made up', async () => {
  const files = { 'a.proto': 'message Order { required int32 a = 1; }' }
  await expect(encoded(files, '{}')).rejects.toThrow('lacks the required field a')
})

const order = JSON.stringify(record('shop.Order', 'Price'))
const price = record('shop.Price', 'int')
const proto = 'syntax = "proto3"; import "shop/price.proto"; message Order { shop.Price a = 1; }'
const priceProto = 'syntax = "proto3"; package shop; message Price { int32 a = 1; }'
const references = [{ name: 'shop/price.proto', subject: 'price', version: 2 }]
const jsonSchema = { type: 'object', properties: { a: { $ref: 'price.json' } } }

test.for<[string, Record<string, unknown>, string]>([
  ['a comment and a type in another file', { 'a.avsc': `/* Licence */ ${order} // end`, 'b.avsc': price }, '02'],
  ['the export of a registry', { 'a.json': { subject: 's', version: 1, schema: order }, 'b.json': price }, '02'],
  ['the schema of an export alone', { 'a.avsc': JSON.stringify(order), 'b.avsc': price }, '02'],
  ['an import from a folder above', { 'shop/v1/a.proto': proto, 'shop/price.proto': priceProto }, '000a020801'],
  [
    'the exported version of a reference',
    {
      'a.json': { schemaType: 'PROTOBUF', schema: proto, references },
      'b.json': { subject: 'price', version: 1, schemaType: 'PROTOBUF', schema: priceProto.replace('= 1', '= 2') },
      'c.json': { subject: 'price', version: 2, schemaType: 'PROTOBUF', schema: priceProto },
    },
    '000a020801',
  ],
  [
    'a JSON Schema',
    { 'a.json': jsonSchema, 'price.json': { type: 'object' } },
    Buffer.from('{"a": {"a": 1}}').toString('hex'),
  ],
])('a schema is read with %s', async ([, files, hex]) => {
  expect(await encoded(files, '{"a": {"a": 1}}')).toBe(hex)
})

test.for<[Record<string, unknown>, RegExp]>([
  [{ 'a.avsc': order }, /uses shop.Price, which no file declares/],
  [{ 'a.avsc': order, 'b.avsc': price, 'c.avsc': record('shop.Price', 'long') }, /both .*b.avsc and .*c.avsc declare/],
  [{ 'a.avsc': order, 'b.avsc': record('shop.Price', 'Order') }, /form a circle/],
  [{ 'a.proto': proto }, /imports shop\/price.proto; put that file/],
  [{ 'a.json': jsonSchema, 'price.json': { type: 'string' } }, /#\/a must be string/],
])('%j is refused', async ([files, message]) => {
  await expect(encoded(files, '{"a": {"a": 1}}')).rejects.toThrow(message)
})

test('the index of a nested message counts the entries of maps', async () => {
  const files = { 'a.proto': 'syntax = "proto3"; message Box { map<string, int32> a = 1; message Item {} }' }
  expect(await encoded(files, '{}', '#Item')).toBe('040002')
})
