import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, expect, test } from 'vitest'
import { readPayload } from '../../../../src/cli/bench/payload-file.ts'
import { sweepChoice } from '../../../../src/cli/bench/sweep-choice.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-payload-'))
afterAll(() => rmSync(folder, { recursive: true }))

function fileOf(content: string | Uint8Array, name = 'own.txt'): string {
  const path = join(folder, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}

function folderOf(name: string, files: Readonly<Record<string, string | Uint8Array>>): string {
  for (const [file, content] of Object.entries(files)) fileOf(content, join(name, file))
  return join(folder, name)
}

test.for([
  ['UTF-8', 'Zoë\nvoilà\n'],
  ['a byte-order mark, CRLF and blank lines', '\ufeffZoë\r\n\r\n  \r\nvoilà'],
  ['UTF-16', Buffer.from('\ufeffZoë\r\nvoilà\r\n', 'utf16le')],
] as const)('each line is a record, in a file with %s', ([, content]) => {
  const { values, meanBytes } = readPayload(fileOf(content))
  expect([values.map(String), meanBytes]).toEqual([['Zoë', 'voilà'], 5])
})

const orders = ['{"id":9007199254740993,"to":"Zoë, \\"]\\\\"}', '{"items":[1.0,{"a":[]}]}']
const indented = orders.map((order) => order.replaceAll('{', '{\r\n  ').replaceAll('":', '": '))

test.for([
  ['an array on one line', `[${orders}]\n`],
  ['an array with an element on each line', `[${orders.join(',\n')}]`],
  ['an indented array in UTF-16', Buffer.from(`\ufeff\r\n[\r\n${indented}\r\n]`, 'utf16le')],
  ['indented objects', indented.join('\n')],
  ['objects without a separator', orders.join('')],
] as const)('JSON records keep their numbers and strings, in %s', ([, content]) => {
  expect(readPayload(fileOf(content)).values.map(String)).toEqual(orders)
})

test.for([
  ['[1, 2]', '[3, 4]'],
  ['{"a": 1}'],
  ['[2026-01-01 10:00] started', '[17] "stopped'],
  ['8=FIX.4.2\x0135=D\x01', '\x1b[31mred'],
])('lines stay lines: %j', (lines) => {
  const { values, warnings } = readPayload(fileOf(lines.join('\n')))
  expect([values.map(String), warnings]).toEqual([lines, []])
})

test.for([
  ['{"key": 1}\t{"a": "é"}', '{"key": 2}\tnull'],
  [JSON.stringify({ partition: 0, offset: 1, key: 'k', payload: '{"a": "é"}' })],
])('an export is sent whole with a warning, unless its format is given: %j', (lines) => {
  const path = fileOf(lines.join('\n'))
  const { values, warnings } = readPayload(path)
  expect([values.map(String), warnings]).toEqual([lines, [expect.stringContaining('--payload-format auto')]])
  expect(readPayload(path, 'auto').values.map(String)).toEqual(['{"a": "é"}'])
})

test('a quoted cell of a table may span lines', () => {
  const rows = ['id;note', '1;"two\n\n""lines"" here"', '2;a 5" disk', '3;a 3" disk']
  expect(readPayload(fileOf(rows.join('\r\n'), 'own.csv')).values.map(String)).toEqual(rows)
})

test.for([
  ['lines', '', '\n'],
  ['elements', '[', ','],
])('of a large file, only the complete %s of its beginning are used', ([, start, separator]) => {
  const { values } = readPayload(fileOf(start + `"${'x'.repeat(997)}"${separator}`.repeat(5_000)))
  expect([values.length, values.at(-1)!.length]).toEqual([4_194, 999])
})

test.for([
  [/own.txt is one JSON object.*jq/, `{"data":[${orders}]}`],
  [/JSON or XML that spans lines/, '<orders>\n<order/>\n</orders>'],
] as const)('a file that may be misread gets a warning: %s', ([warning, content]) => {
  expect(readPayload(fileOf(content)).warnings).toEqual([expect.stringMatching(warning)])
})

test('each file of a folder is one record, except for those that only accompany records', () => {
  const second = Buffer.of(0, 0, 0, 0, 1, 13, 10)
  const tenth = Buffer.of(0xff, 0xfe, 10)
  const others = { '.DS_Store': 'x', '._2.bin': 'x', 'Thumbs.db': 'x', 'order.avsc': '{}', 'old/1.bin': 'x', empty: '' }
  expect(readPayload(folderOf('avro', { '10.bin': tenth, '2.bin': second, ...others }))).toMatchObject({
    values: [second, tenth],
    warnings: ['These entries of avro are not sent: empty, old, order.avsc.'],
  })
})

test('a folder of containers gets a warning, and one without usable records is refused', () => {
  expect(readPayload(folderOf('parts', { 'a.avro': 'Obj\x01' })).warnings[0]).toMatch(
    /a.avro seems to be an Avro container/,
  )
  expect(() => readPayload(folderOf('none', { '.DS_Store': 'x' }))).toThrow(/has no records/)
  expect(() => readPayload(folderOf('large', { a: Buffer.alloc(1_000_001) }))).toThrow(/more than 1 000 000 bytes/)
})

test.for([
  [/has no records/, '\n\n'],
  [/is compressed; unpack it/, gzipSync('a\nb\n')],
  [/is not text/, Uint8Array.of(1, 2, 0, 3)],
  [/is not text.*a folder/, '\n\x05order\x10\x07'],
  [/is not text.*each file/, '\0\x18twelve bytes\x02'],
  [/is an Avro container/, 'Obj\x01\x04'],
  [/is not JSON: the text ends too early/, '[{"id":1},{"id"'],
  [/is not JSON: line 2/, '[\n1 2]'],
  [/has a JSON value of more than 1 000 000 bytes.*jq/, `{"data":["${'x'.repeat(1_000_000)}"]}`],
  [/has a JSON value of more than/, `{\n"id":1}\n${'{"id":"never closed",\n'.repeat(200_000)}`],
  [/line 2 of .* has more than 1 000 000 bytes/, `a\n${'x'.repeat(1_000_001)}`],
] as const)('a file is refused: %s', ([reason, content]) => {
  expect(() => readPayload(fileOf(content))).toThrow(reason)
})

test('a file that fills no batch of the first codec is refused', () => {
  const options = { latency: true, floor: true, replication: true, transactions: true }
  const choose = () => sweepChoice({ ...options, payload: fileOf('record\n'.repeat(500)), codecs: ['gzip'] })
  expect(choose).toThrow(/own.txt has only 6 bytes of distinct records.*--codecs none/)
})
