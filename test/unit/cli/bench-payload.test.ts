import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, expect, test } from 'vitest'
import { readPayload } from '../../../src/cli/bench/payload-file.ts'
import { sweepChoice } from '../../../src/cli/bench/sweep-choice.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-payload-'))
afterAll(() => rmSync(folder, { recursive: true }))

function fileOf(content: string | Uint8Array): string {
  writeFileSync(join(folder, 'own.txt'), content)
  return join(folder, 'own.txt')
}

test.for([
  ['UTF-8', 'Zoë\nvoilà\n'],
  ['a byte-order mark, CRLF and blank lines', '\ufeffZoë\r\n\r\n  \r\nvoilà'],
  ['UTF-16', Buffer.from('\ufeffZoë\r\nvoilà\r\n', 'utf16le')],
] as const)('each line is a record, in a file with %s', ([, content]) => {
  const { values, meanBytes } = readPayload(fileOf(content))
  expect([values.map(String), meanBytes]).toEqual([['Zoë', 'voilà'], 5])
})

test('of a large file, only the complete lines of its beginning are used', () => {
  const { values, totalBytes } = readPayload(fileOf(`${'x'.repeat(999)}\n`.repeat(5_000)))
  expect([values.length, totalBytes]).toEqual([4_194, 4_194 * 999])
})

test.for([
  [/has no records/, '\n\n'],
  [/is compressed; unpack it/, gzipSync('a\nb\n')],
  [/is not text/, Uint8Array.of(1, 2, 0, 3)],
  [/is indented JSON/, JSON.stringify([{ id: 1 }], null, 2)],
  [/line 2 of .* has more than 1 000 000 bytes/, `a\n${'x'.repeat(1_000_001)}`],
] as const)('a file is refused: %s', ([reason, content]) => {
  expect(() => readPayload(fileOf(content))).toThrow(reason)
})

test('a batch that would repeat the records of the file is refused', () => {
  const options = { latency: true, floor: true, replication: true, transactions: true }
  const choose = () => sweepChoice({ ...options, payload: fileOf('record\n'.repeat(500)), batchBytes: [1_024, 16_384] })
  expect(choose).toThrow(/has 3 000 bytes, and a batch of 16 KiB would repeat its records/)
})
