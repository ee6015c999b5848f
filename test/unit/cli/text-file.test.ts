import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { readTextFile } from '../../../src/cli/text-file.ts'
import { isWindows } from '../../support/platform.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-text-'))
afterAll(() => rmSync(folder, { recursive: true }))

const read = (bytes: Uint8Array): string => {
  const path = join(folder, 'text')
  writeFileSync(path, bytes)
  return readTextFile(path, 'give another')
}

const text = '{"name":"Größe 사과"}\r\n'
const marked = Buffer.from(`\ufeff${text}`, 'utf16le')

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16, as PowerShell writes it', marked],
  ['UTF-16, big-endian', Buffer.from(marked).swap16()],
  ['UTF-16 without a byte-order mark', marked.subarray(2)],
  ['UTF-16 without a mark, big-endian', Buffer.from(marked.subarray(2)).swap16()],
])('a file in %s is decoded correctly', (_what, bytes) => {
  expect(read(bytes)).toBe(text)
})

test('an empty file and one of a single byte are text', () => {
  expect(read(Buffer.alloc(0))).toBe('')
  expect(read(Buffer.from('7'))).toBe('7')
})

test('a file that is not text is refused with the line', () => {
  expect(() => read(Buffer.from('{\n"name": "Gr\xf6\xdfe"\n}', 'latin1'))).toThrow(
    /text is not text in UTF-8 or UTF-16 \(line 2 has invalid bytes\); save it as UTF-8/,
  )
})

test('a file over the limit is refused', () => {
  expect(read(Buffer.alloc(8 * 2 ** 20, 'a'))).toHaveLength(8 * 2 ** 20)
  expect(() => read(Buffer.alloc(8 * 2 ** 20 + 1, 'a'))).toThrow(/larger than the limit of 8 MiB; give another/)
})

test('a file without an end is refused', ({ skip }) => {
  skip(isWindows, 'Windows has no /dev/zero')
  expect(() => readTextFile('/dev/zero', 'give another')).toThrow(/larger than the limit of 8 MiB/)
})

test('a missing file is named, with what to give instead', () => {
  expect(() => readTextFile(join(folder, 'nothing'), 'give another')).toThrow(
    /cannot read .*nothing: there is no such file; give another/,
  )
  expect(() => readTextFile(folder, 'give another')).toThrow(/it is a directory; give another/)
})
