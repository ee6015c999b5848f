/**
 * Text files that people hand in, read as what they are: UTF-8 or UTF-16, with a byte-order mark or without. PowerShell and
 * some editors write the latter. Line ends are left as they are.
 */

import { closeSync, openSync, readSync } from 'node:fs'
import { messageOf, wrongUsage } from './command-error.ts'

/** Room for a plan at all its limits, indented and in UTF-16. */
const TEXT_FILE_BYTES_MAX = 8 * 2 ** 20

/**
 * The text of a file, without its byte-order mark. `advice` says what to give instead; `otherwise` is what the file is in where it
 * is not UTF-8 or UTF-16, if it may be. @throws {CommandError}
 */
export function readTextFile(path: string, advice: string, otherwise?: 'latin1'): string {
  let bytes: Uint8Array
  try {
    bytes = readAtMost(path, TEXT_FILE_BYTES_MAX + 1)
  } catch (error) {
    throw wrongUsage(`cannot read ${path}: ${reasonOf(error)}; ${advice}`)
  }
  if (bytes.length > TEXT_FILE_BYTES_MAX) {
    throw wrongUsage(
      `cannot read ${path}: it is larger than the limit of ${TEXT_FILE_BYTES_MAX / 2 ** 20} MiB; ${advice}`,
    )
  }
  const encoding = encodingOf(bytes)
  try {
    // Without `ignoreBOM` the mark is left out.
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    if (otherwise !== undefined && encoding === 'utf-8') return new TextDecoder(otherwise).decode(bytes)
    const where = encoding === 'utf-8' ? ` (line ${lineOfStrangeByte(bytes)} has other bytes)` : ''
    throw wrongUsage(`${path} is not text in UTF-8 or UTF-16${where}; save it as UTF-8`)
  }
}

/** Reads until the end or the limit. It does not rely on the file's size, because pipes and devices have none. */
function readAtMost(path: string, bytesMax: number): Uint8Array {
  const file = openSync(path, 'r')
  try {
    const buffer = Buffer.allocUnsafe(bytesMax)
    let length = 0
    while (length < bytesMax) {
      const count = readSync(file, buffer, length, bytesMax - length, null)
      if (count === 0) break
      length += count
    }
    return buffer.subarray(0, length)
  } finally {
    closeSync(file)
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a directory',
  EACCES: 'its permissions do not allow it',
}

function reasonOf(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : ''
  return reasons[code] ?? messageOf(error)
}

/** By the byte-order mark, or by the zeros that UTF-16 puts around a first character of ASCII. */
function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  if (second === 0 && first !== 0) return 'utf-16le'
  return first === 0 && second !== undefined && second !== 0 ? 'utf-16be' : 'utf-8'
}

/** The first line, from 1, that is not UTF-8. */
function lineOfStrangeByte(bytes: Uint8Array): number {
  const lines = Buffer.from(bytes).toString('latin1').split('\n')
  return 1 + lines.findIndex((line) => Buffer.from(line, 'latin1').toString('utf8').includes('\ufffd'))
}
