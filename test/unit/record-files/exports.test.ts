import { expect, test } from 'vitest'
import { type ExportFormat, isExportFormat } from '../../../src/record-files/exports/formats.ts'
import { imported } from '../../support/imported.ts'

const json = JSON.stringify
const base64 = (text: string) => Buffer.from(text, 'latin1').toString('base64')
const place = { partition: 0, offset: 4 }
const timestamp = 1_700_000_000_123
const time = new Date(timestamp).toISOString()
const value = '{"id":1234567890123456789,"total":1.10,"rate":1E3}'
const embedded = (record: object, indent?: number) => json(record, null, indent).replace('"VALUE"', value)
const part = (payload: unknown, encoding: string, more = {}) => ({ payload, encoding, schemaId: 0, ...more })

/** `KEY VALUE NAME=HEADER…` for each record, with one character for each byte, or else the refusal. */
async function sent(file: string | Buffer, format: ExportFormat = 'auto'): Promise<readonly string[] | string> {
  const shown = (bytes: unknown) => (bytes == null ? '∅' : Buffer.from(bytes as Uint8Array).toString('latin1'))
  const records = await imported(file, format)
  if (typeof records === 'string') return records
  return records.map(({ key, value, headers = [] }) =>
    [shown(key), shown(value), ...headers.map((header) => `${header.key}=${shown(header.value)}`)].join(' '),
  )
}

test.for([
  [
    'Kafdrop',
    json([{ ...place, message: value, key: 'empty', headers: { a: null }, timestamp: time.replace('Z', '+0000') }]),
    `∅ ${value} a=∅`,
  ],
  [
    'Control Center',
    embedded([
      {
        topic: 't',
        ...place,
        timestamp,
        timestampType: 'CREATE_TIME',
        headers: [
          { key: 'a', stringValue: 'b' },
          { key: 'a', stringValue: null },
        ],
        key: 7,
        value: 'VALUE',
        __confluent_index: 0,
      },
    ]),
    `7 ${value} a=b a=∅`,
  ],
  [
    "Confluent's console",
    embedded(
      {
        partition_id: 0,
        offset: 4,
        timestamp,
        headers: [{ key: 'a', value: '' }],
        key: { __raw__: base64('\0\xff') },
        value: 'VALUE',
        exceededFields: null,
      },
      2,
    ),
    `\0\xff ${value} a=`,
  ],
  [
    "Confluent's extension for VS Code",
    embedded([
      {
        partition_id: 0,
        offset: 4,
        timestamp,
        headers: [],
        key: 'k',
        value: 'VALUE',
        metadata: { key_metadata: { data_format: 'UTF8_STRING' }, value_metadata: { data_format: 'JSON' } },
      },
    ]),
    `k ${value}`,
  ],
  [
    'AKHQ',
    json([
      {
        ...place,
        timestamp: timestamp / 1000,
        keySchemaId: null,
        valueSchemaId: null,
        headers: [{ key: 'a', value: 'b' }],
        key: 'k',
        value,
      },
    ]),
    `k ${value} a=b`,
  ],
  [
    'Redpanda Console',
    json([
      {
        partitionID: 0,
        offset: 4,
        timestamp,
        compression: 'lz4',
        isTransactional: false,
        headers: [{ key: 'a', value: part('"b"', 'text', { size: 1 }) }],
        key: part('k', 'json', { size: 3 }),
        value: part({ id: 1 }, 'json', { rawPayload: base64(value) }),
      },
    ]),
    `"k" ${value} a=b`,
  ],
  [
    'kaf',
    json({
      headers: [{ Key: base64('a'), Value: base64('\xff') }],
      key: '',
      ...place,
      payload: { base64: 'AAAA' },
      timestamp: time,
    }),
    '∅ {"base64":"AAAA"} a=\xff',
  ],
  [
    'kafkactl',
    json({ Partition: 0, Offset: 4, Headers: { a: 'b' }, Key: 'key1', Value: null, Timestamp: time }, null, '\t'),
    'key1 ∅ a=b',
  ],
  [
    'AWS Lambda',
    json(
      {
        eventSource: 'aws:kafka',
        records: {
          't-0': [
            {
              topic: 't',
              ...place,
              timestamp,
              timestampType: 'CREATE_TIME',
              value: base64(value),
              headers: [{ a: [98, -1] }],
            },
          ],
        },
      },
      null,
      2,
    ),
    `∅ ${value} a=b\xff`,
  ],
  [
    'KafkaJS',
    json({
      topic: 't',
      partition: 0,
      offset: '4',
      timestamp: `${timestamp}`,
      key: Buffer.from('k'),
      value: Buffer.from([255]),
      headers: { a: ['b', 'c'] },
    }),
    'k \xff a=b a=c',
  ],
  [
    'samsa',
    json({ topic: 't', ...place, timestamp, key: '', value: { base64: '/w==' }, headers: [['a', null]] }),
    ' \xff a=∅',
  ],
] as const)('an export of %s arrives as it was, with its time', async ([, file, record]) => {
  expect(await sent(file)).toEqual([record])
  expect(await imported(file, 'auto')).toMatchObject([{ partition: 0, timestampMs: timestamp }])
})

test.for([
  ['a2V5MQ==:{}\nKey(id=7):{}', 'auto', ['a2V5MQ== {}', 'Key(id=7) {}']],
  [json([{ topic: 't', key: null, value: 'Delivery', ...place }]), 'auto', ['∅ Delivery']],
  ['{"id":"k","body":"dg=="}', 'auto,value=body,ignore=id,encoding=base64', ['∅ v']],
  ['{"partition":0.0,"offset":4.0,"ts":1.0,"key":"k","payload":"v"}', 'auto', ['k v']],
  ['null', 'values,null=none', ['∅ null']],
  ['Key(id=7):{}', 'auto', ['Key(id=7) {}']],
  ['NULL\tNULL\n\t\n{"id":7}\t\n', 'console', ['NULL NULL', ' ', '{"id":7} ']],
  ['[2026-03-01 10:00:00,123] INFO started\n', 'lines', ['∅ [2026-03-01 10:00:00,123] INFO started']],
  ['{"base64":"AAAA"}', 'values', ['∅ {"base64":"AAAA"}']],
  ['a\t{}\rb\tc\r', 'auto', ['a {}', 'b c']],
  ['{"a":1}\r{"a":2}', 'auto', ['∅ {"a":1}', '∅ {"a":2}']],
  [json({ ...place, key: 'k', value: 'v', headers: [], lag: 3, cluster: 'prod' }), 'auto', ['k v']],
] as const)('%j is taken in the format %s', async ([file, format, records]) => {
  expect(await sent(file, format)).toEqual(records)
})

const rest = json([{ topic: 't', key: base64('k'), value: base64('v'), ...place }])

test.for([
  [json({ ...place, key: 'k', body: 'v' }), 'unknown field `body`', 'auto,value=body', 'k v'],
  [json({ ...place, id: 'k', value: 'v' }), 'unknown field `id`', 'auto,key=id', 'k v'],
  [
    json({ ...place, key: 'k', value: 'v', props: { a: 'b' } }),
    'unknown field `props`',
    'auto,headers=props',
    'k v a=b',
  ],
  [
    json({ ...place, key: 'k', value: null, data: 'v', headers: [] }),
    'unknown field `data`',
    'auto,ignore=data',
    'k ∅',
  ],
  [json({ ...place, key: 'k', value: 'v', payload: 'w' }), 'may be its value', 'auto,ignore=value', 'k w'],
  [json({ ...place, key: 'k' }), 'may be a tombstone', 'auto,null=', 'k ∅'],
  [json({ ...place, key: 'k', message: 'empty' }), 'may be a tombstone', 'auto,null=empty', 'k ∅'],
  [json({ ...place, value: 'v', timestamp: '2024-01-31 12:00' }), 'time with its zone', 'auto,ignore=timestamp', '∅ v'],
  [json({ ...place, value: 'caf\ufffd' }), 'has damaged', 'auto,encoding=text', '∅ caf\xef\xbf\xbd'],
  [json({ Partition: 0, Offset: 4, Value: '/w==' }), 'text or base64', 'auto,encoding=base64', '∅ \xff'],
  [
    json({ Offset: 4, Partition: 0, Value: 'v', Headers: [{ Key: 'a', Value: 'Yg==' }] }),
    'text or base64',
    'auto,headers.encoding=base64',
    '∅ v a=b',
  ],
  [rest, 'text or base64', 'auto,encoding=base64', 'k v'],
  [rest, 'text or base64', 'auto,encoding=text', 'aw== dg=='],
  ['k:{}\n:', 'may be a tombstone', 'auto,null=none', '∅ '],
  ['k:{}\nk:NULL', 'may be a tombstone', 'auto,null=NULL', 'k ∅'],
  ['k:{}\nk:null', 'may be a tombstone', 'auto,null=null', 'k ∅'],
  ['null:{}\n:{}', 'only one can stand for null', 'auto,key.null=null', ' {}'],
  ['k:{}\nuser:7:text', 'ends its key', 'auto,split=last', 'user:7 text'],
  ['source:web\t{}', 'keys or headers', 'auto,columns=headers', '∅ {} source=web'],
  ['user:7\t{}', 'keys or headers', 'auto,columns=key', 'user:7 {}'],
  ['a:b;c:d\tk\t{}', 'one of its headers ends', 'auto,headers.separator=;', 'k {} a=b c=d'],
  ['k\tv\n\n', 'line break', 'auto,blank=skip', 'k v'],
] as const)('%j is refused until an option says what it means', async ([file, cause, format, last]) => {
  expect(await sent(file)).toEqual(expect.stringContaining(cause))
  expect(isExportFormat(format)).toBe(true)
  expect((await sent(file, format)).at(-1)).toBe(last)
})

test('no line is dropped from a file of lines unless an option says so', async () => {
  const file = 'a\n\nProcessed a total of 2 messages\n'
  expect(await sent(file, 'lines')).toMatch(/^line 2: it is blank; set --input-format to 'lines,blank=keep'/)
  expect(await sent(file, 'lines,blank=keep')).toMatch(/^line 3: it looks like a status line/)
  expect(await sent(file, 'lines,blank=keep,status=skip')).toEqual(['∅ a', '∅ '])
  expect(await sent(file, 'lines,blank=skip,status=keep')).toEqual(['∅ a', '∅ Processed a total of 2 messages'])
})

test.for([
  ['a\t{}\rb\t{}\r\n', 'line 1: it has a carriage return alone'],
  ['a\tb\nc\td\r\n', 'line 2: some lines end with CR LF'],
  ['k:{\n "a": 1\n}', 'line 1: it is not JSON'],
  ['{"id":7} {"a":1}', 'two objects'],
  [json({ ...place, message: 'disk full' }), 'unknown field `message`'],
  [json({ topic: 'news', offset: 4, message: 'hello' }), 'may be a record or a value'],
  [json({ ...place, key: 'k', value: 'ff', valueSerde: 'Hex' }), 'stands for bytes'],
  ['Offset:4\tk\t"{""a"":1}"', 'quotes of a spreadsheet'],
  ['k-:{}', 'unclear whether it has a key'],
  ['0:41:k:{}', 'ends its key'],
  ['key\tvalue\nk\tv', 'column titles'],
  ['Partition:0\tOffset:4', 'print.value'],
  ['Offset:4\tk\ta\nb\tc', 'line 2: it has other columns'],
  ['{"a":"x\ny","b":"z\nw"}', 'a quote is never closed'],
  ['{"partition":0,"offset":4,"value":"a","value":"b"}', '`value` twice'],
  [json({ ...place, key: 'k', value: 'v', headers: [{ key: 'a', text: 'b' }] }), 'unknown field `text`'],
  [json({ ...place, key: 'k', value: 'v', headers: ['a=b', 'c=d'] }), 'in one text'],
  [json({ ...place, key: 'k', value: 'dg==', headers: [], valueEncoding: 'base64' }), 'unknown field `valueEncoding`'],
  [json({ ...place, key: 'k', value: null, exceeded_fields: { key: false, value: true } }), 'has cut'],
  [json({ partitionID: 0, offset: 4, key: part('k', 'text'), value: part('', 'json', { size: 9e5 }) }), 'exact bytes'],
  [json({ messages: [{ ...place, key: 'k', value: 'v' }] }), 'records within `messages`'],
  [json({ records: [{ key: 'k', value: 'v' }] }), 'records within `records`'],
  [json({ topic: 't', partition: 0, message: { offset: '4', key: 'k', value: 'v' } }), 'records within `message`'],
  [json({ Key: 'k', Value: 'v', Size: 1 }), 'did you mean `key`'],
  [`${json({ ...place, value: 'v' })}\n{"error_code":500}`, 'line 2: there are both'],
  [Buffer.from('\ufeffk\tv', 'utf16le').subarray(0, -1), 'not complete text'],
  [Buffer.from('key\tvalue 1\n', 'utf16le'), 'UTF-16 without'],
] as const)('%j is refused: %s', async ([file, cause]) => {
  expect(await sent(file)).toEqual(expect.stringContaining(cause))
})

test('an option that cannot apply to the file is refused', async () => {
  expect(await sent('k\tdg==', 'console,encoding=base64')).toContain('only for records in JSON')
})

test('a format with an unknown option or setting is invalid', () => {
  expect(['auto,nul=', 'auto,split=middle', 'lines,'].filter(isExportFormat)).toEqual([])
})
