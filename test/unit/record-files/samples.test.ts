import { expect, test } from 'vitest'
import { filledIn } from '../../../src/record-files/sample-lines.ts'
import { describeSample, FLAG_NAMES, readSamples, type SampleOptions } from '../../../src/record-files/samples.ts'

const json = JSON.stringify
const linesOf = (...all: readonly object[]) => all.map((each) => json(each)).join('\n')

function read(texts: Readonly<Record<string, string>>, options: SampleOptions = {}) {
  const files = Object.entries(texts).map(([topic, text]) => ({ topic, text, path: 'sample' }))
  return readSamples(files, options, { names: FLAG_NAMES, needsNumbers: false })
}

/** One pass, with `KEY VALUE NAME=HEADER` for each record. */
function sent(texts: Readonly<Record<string, string>>, options?: SampleOptions): readonly string[] {
  return read(texts, options)
    .flatMap(({ lines }) => lines)
    .map((line, at) => {
      const shared = {
        entity: 2_000_000 + (line.entityIndex ?? 0),
        ids: new Map(line.ids?.map((id) => [id, 3_000_000 + id])),
      }
      const { key, value, headers = [] } = filledIn(line, 1_000_000 + at, undefined, shared).record
      return [`${key} ${value}`, ...headers.map((header) => `${header.key}=${header.value}`)].join(' ')
    })
}

const value = '{"at":"a:b","n":1234567890123456789,"total":1.10}'
const place = { topic: 'orders', partition: 0, offset: 4 }
const indented = (...all: readonly object[]) => all.map((each) => json(each, null, 2)).join('\r\n')
const text = (payload: string) => ({ payload, encoding: 'text' })

test.for([
  [
    'kcat -J',
    `${linesOf({ ...place, ts: 1, headers: ['a', 'b', 'a', null], key: 'k', payload: value }, { ...place, key: 'k', payload: null })}\n% Reached end of topic orders [0]`,
    [`k ${value} a=b a=null`, 'k null'],
  ],
  ['kcat -K:', `o:1:${value}\n:${value}\no:1:`, [`o:1 ${value}`, `null ${value}`, 'o:1 null']],
  ['kcat -K with a JSON key', `{"id":1} | ${value}`, [`{"id":1} ${value}`]],
  [
    'the console consumer',
    `\ufeffnull\t${value}\r\nuser:7\tnull\r\nk\ta b\r\n^CProcessed a total of 3 messages\r\n`,
    [`null ${value}`, 'user:7 null', 'k a b'],
  ],
  [
    'the console consumer with all columns',
    `CreateTime:17\tPartition:0\tOffset:1\ta:b,c:d,e\tk\t${value}\nNO_TIMESTAMP\tPartition:0\tOffset:2\tNO_HEADERS\tnull\tv`,
    [`k ${value} a=b c=d,e`, 'null v'],
  ],
  ['the console consumer with key.separator', `CreateTime:17-NO_HEADERS-o-1-${value}`, [`o-1 ${value}`]],
  [
    'the console consumer without keys',
    `Offset:0\tNO_HEADERS\t${value}\nOffset:1\ta:b\t${value}`,
    [`null ${value}`, `null ${value} a=b`],
  ],
  [
    'rpk',
    indented({ ...place, value, headers: [{ key: 'a', value: 'b' }] }, { ...place, key: 'k' }),
    [`null ${value} a=b`, 'k null'],
  ],
  [
    'Kafka UI',
    indented({
      Value: value,
      Offset: 4,
      Key: 'k',
      Partition: 0,
      Headers: { a: 'b' },
      Timestamp: '2024-01-31T12:00:00Z',
    }),
    [`k ${value} a=b`],
  ],
  [
    'Redpanda Console',
    indented([
      {
        partitionID: 0,
        offset: 4,
        headers: [{ key: 'a', value: text('b') }],
        key: text('k'),
        value: { payload: { a: 1 }, encoding: 'json' },
      },
    ]),
    ['k {"a":1} a=b'],
  ],
  ['an array', `[${value},{"key":"k","value":1}]`, [`null ${value}`, 'k 1']],
  [
    'indented JSON with placeholders',
    '{\n "id": {n},\n "tags": [\n  "{n}"\n ]\n}',
    ['null {"id":1000000,"tags":["1000000"]}'],
  ],
] as const)('a sample may be written by %s', ([, orders, records]) => {
  expect(sent({ orders }, { renameIds: false })).toEqual(records)
})

test.for([
  ['a:b', /unclear whether it has a key; set --sample-format/, 'key:value', 'a b'],
  ['a\tb\tc', /unclear whether it has a key/, 'console,split=first', 'a b\tc'],
  ['INFO got {"id":1}', /unclear whether it has a key/, 'lines', 'null INFO got {"id":1}'],
  ['{"key":"k","value":1,"unit":"m"}', /may be a record or a value/, 'records', 'k 1'],
  ['{"key":"k","unit":"m"}', /may be a record or a value/, 'values', 'null {"key":"k","unit":"m"}'],
  ['[1]\n[2]', /line 2 .* several arrays/, 'lines', 'null [1]'],
] as const)('the ambiguous sample %j needs its format', ([orders, message, format, first]) => {
  expect(() => sent({ orders })).toThrow(message)
  expect(sent({ orders }, { format, renameIds: false })[0]).toBe(first)
})

test.for([
  ['a:b\t{}\nNO_HEADERS\t{}', 'may be keys or headers'],
  ['k\t{}\n{}', 'line 2 of sample: it has no "\\t" between'],
  ['[\n1\n2\n]', 'it is not JSON'],
  [json({ ...place, key: 'k', payload: '\0\0\ufffd' }), 'the export has damaged'],
  [json({ ...place, key: 'k', value_size: 3 }), 'with their values'],
  [json({ ...place, key: 'k', payload: null, payload_error: 'x' }), 'kcat could not decode'],
] as const)('the export %j is refused', ([orders, message]) => {
  expect(() => sent({ orders })).toThrow(message)
})

test('a value that may be empty is a tombstone in a sample, and the line about it says so', () => {
  const orders = 'k:{}\nk:'
  expect(read({ orders })[0]!.summary).toContain("may be empty is a tombstone (--sample-format 'auto,null=none'")
  expect(sent({ orders }, { format: 'auto,null=none', renameIds: false })).toEqual(['k {}', 'k '])
})

test('a sample of lines skips blank and status lines, and the line about it says so', () => {
  const { lines, summary } = read({ orders: 'a\r\nb\n\nProcessed a total of 2 messages\n' }, { format: 'lines' })[0]!
  expect([lines.length, summary]).toEqual([2, expect.stringMatching(/a blank line is skipped .*a status line is/)])
})

test('data that only looks like a placeholder stays as it is', () => {
  const orders = 'o-1\t{"id":"o-1","code":"{id:0}","size":731905846273001}'
  expect(sent({ orders })).toEqual(['o-1000000 {"id":"o-1000000","code":"{id:0}","size":731905846273001}'])
  expect(sent({ orders: 'o-1\t{"text":"{n} at {now}, {uuid}"}' }, { format: 'auto,placeholders=off' })).toEqual([
    'o-1000000 {"text":"{n} at {now}, {uuid}"}',
  ])
})

test("samsa's own lines keep their meaning, and a note names the options that init writes", () => {
  const orders = json({ ...place, timestampType: 'CreateTime', value: { id: 7 } })
  expect(sent({ orders })).toEqual([`null ${orders}`])
  expect(read({ orders })[0]!.summary).toMatch(/--sample-format.*--rename-ids/)
  const { options, topics, summary } = describeSample(orders, 'sample')
  expect([topics, sent({ orders }, options)]).toEqual([['orders'], ['null {"id":1000000}']])
  expect(summary).toBe('sample: 1 record; the first has no key and the value {"id":7}; each pass renames value.id.')
  expect(describeSample('{"id":{n}}', 'sample').options).toEqual({})
})

test.for([
  [42, 1_000_000],
  ['42', '1000000'],
  ['ORD-2024-0007-EU', 'ORD-2024-1000000-EU'],
  ['018F3B2C-9D4E-7A61-B2C3-D4E5F6A7B8C9', 'A1000000-0000-7000-8000-00000000000A'],
  ['65b9f1c2e4b0a1d2c3e4f5a6', '65ba1000000aaaaaaaaaaaaa'],
  ['ord_01HNF3Z8K7Q2W9XR5T6YV4BMCD', 'ord_01HA1000000AAAAAAAAAAAAAAA'],
  ['ann.lee7@example.com', 'ann.lee1000000@example.com'],
  [{ $oid: '65b9f1c2e4b0a1d2c3e4f5a6' }, { $oid: '65ba1000000aaaaaaaaaaaaa' }],
] as const)('the id %j keeps its form', ([id, renamed]) => {
  expect(sent({ orders: json([{ id }]) })).toEqual([`null ${json({ id: renamed })}`])
})

test('equal ids stay equal across parts, lines and files, and amounts and references stay as they are', () => {
  const orders = [
    'order-1\t{"id":1,"productId":1,"count":1,"eventId":"e-1"}',
    'order-2\t{"id":2,"items":[{"id":2}]}',
    'order-1\tnull',
  ].join('\n')
  const payments = json({
    key: '1',
    value: { orderId: 1, paymentId: 9, url: '/events/e-1?e-10' },
    headers: { cause: 'e-1' },
  })
  expect(sent({ orders, payments })).toEqual([
    'order-2000001 {"id":2000001,"productId":1,"count":1,"eventId":"e-3000001"}',
    'order-1000001 {"id":1000001,"items":[{"id":2}]}',
    'order-2000001 null',
    '2000001 {"orderId":2000001,"paymentId":1000003,"url":"/events/e-3000001?e-10"} cause=e-3000001',
  ])
})

test('a reference is renamed if another sample creates it, or if the user names it', () => {
  const orders = '7\t{"orderId":"o-1","customerId":7}'
  expect(sent({ orders })).toEqual(['7 {"orderId":"o-1000000","customerId":7}'])
  expect(read({ orders })[0]!.summary).toContain('renames value.orderId, but not key, value.customerId')
  expect(sent({ customers: '{"id":7}', orders })[1]).toBe('2000001 {"orderId":"o-1000001","customerId":2000001}')
  expect(sent({ orders }, { renameIds: ['customerId'] })).toEqual(['1000000 {"orderId":"o-1","customerId":1000000}'])
  expect(() => sent({ orders }, { renameIds: ['userId'] })).toThrow('no sample has an id to rename in the field userId')
})

test.for([
  ['created\t{"id":1}', 'created {"id":1000000}'],
  ['2024-01-31\t{"id":1}', '2024-01-31 {"id":1000000}'],
  ['[{"productId":1,"userId":1}]', 'null {"productId":1,"userId":1000000}'],
  ['[{"productId":1}]', 'null {"productId":1}'],
  [
    '600519\t{"id":1,"code":"600519","stock":{"of":600519}}',
    '1000000 {"id":3000000,"code":"1000000","stock":{"of":1000000}}',
  ],
  ['7\t{"id":1,"quantity":7}', '1000000 {"id":3000000,"quantity":7}'],
  ['meter-7\t{"id":1,"meter":7}', 'meter-7 {"id":1000000,"meter":7}'],
  ['{"id":5}\t{"after":{"id":5},"op":"c"}', '{"id":1000000} {"after":{"id":1000000},"op":"c"}'],
] as const)('the sample %j is sent as %j', ([orders, record]) => {
  expect(sent({ orders })).toEqual([record])
})

test('a field that equals the key in only some records stays', () => {
  expect(sent({ orders: '7\t{"watts":7}\n8\t{"watts":9}' })).toEqual(['1000000 {"watts":7}', '1000001 {"watts":9}'])
})

test('records that share a key keep sharing it', () => {
  const orders = '7\t{"id":1,"customerId":7}\n7\tnull'
  expect(sent({ orders })).toEqual(['2000002 {"id":1000000,"customerId":2000002}', '2000002 null'])
})

test('the line about a sample shows no secret', () => {
  expect(read({ users: `k\t${json({ id: 1, password: 'correct-horse' })}` })[0]!.summary).not.toContain('horse')
})

test('each topic takes its own records from an export of several, and only equal ids link them', () => {
  const record = (topic: string, id: string) => ({ ...place, topic, key: null, payload: json({ order_uid: id }) })
  const all = linesOf(record('orders', 'o-1'), record('orders', 'o-2'), record('refunds', 'o-1'))
  expect(sent({ orders: all, refunds: all }, describeSample(all, 'all').options)).toEqual(
    ['o-2000001', 'o-1000001', 'o-2000001'].map((id) => `null {"order_uid":"${id}"}`),
  )
  const own = linesOf({ ...place, value: '{n}' }, { ...place, topic: 'refunds', value: '{n}' })
  expect(sent({ orders: own })).toHaveLength(2)
  expect(sent({ orders: own }, describeSample(own, 'own').options)).toHaveLength(1)
})
