/**
 * Reads users' text files in UTF-8 or UTF-16, with or without a byte-order mark. PowerShell and some editors write
 * UTF-16. Line ends are not changed.
 */

import { isUtf8 } from 'node:buffer'
import { encodingOf, readAtMost } from '../real/file-start.ts'
import { systemCodeOf } from '../real/system-errors.ts'
import { messageOf } from '../world/message-of.ts'
import { FileError } from './file-error.ts'

/** Room for a plan at all its limits, indented and in UTF-16. */
const TEXT_FILE_BYTES_MAX = 8 * 2 ** 20

export interface TextFileOptions {
  /** The fallback encoding for a file that is neither UTF-8 nor UTF-16. Default: such a file is refused. */
  readonly otherwise?: 'latin1'
  /** Default: 8 MiB. */
  readonly bytesMax?: number
}

/** Returns the text of a file without its byte-order mark. `advice` is appended to error messages. @throws {FileError} */
export function readText(path: string, advice: string, options: TextFileOptions = {}): string {
  const { otherwise, bytesMax = TEXT_FILE_BYTES_MAX } = options
  const bytes = readStart(path, bytesMax + 1, advice)
  if (bytes.length > bytesMax) {
    throw new FileError(`cannot read ${path}: it is larger than the limit of ${bytesMax / 2 ** 20} MiB; ${advice}`)
  }
  const encoding = encodingOf(bytes)
  // UTF-32 and binary data can begin like UTF-16, which has no two zero bytes for one character.
  if (encoding !== 'utf-8' && new TextDecoder(encoding).decode(bytes).includes('\0'))
    throw new FileError(`${path} is not text in UTF-8 or UTF-16; save it as UTF-8`)
  try {
    // The decoder strips the byte-order mark by default.
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    if (otherwise !== undefined && encoding === 'utf-8') return new TextDecoder(otherwise).decode(bytes)
    const where = encoding === 'utf-8' ? ` (line ${lineOfInvalidByte(bytes)} has invalid bytes)` : ''
    throw new FileError(`${path} is not text in UTF-8 or UTF-16${where}; save it as UTF-8`)
  }
}

/** Returns at most `bytesMax` bytes of a file. `advice` is appended to error messages. @throws {FileError} */
export function readStart(path: string, bytesMax: number, advice: string): Uint8Array {
  try {
    return readAtMost(path, bytesMax)
  } catch (error) {
    throw new FileError(`cannot read ${path}: ${reasonOf(error)}; ${advice}`)
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a directory',
  EACCES: 'permission denied',
}

function reasonOf(error: unknown): string {
  return reasons[systemCodeOf(error)] ?? messageOf(error)
}

/** The first line, counted from 1, that is not valid UTF-8. */
function lineOfInvalidByte(bytes: Uint8Array): number {
  const lines = Buffer.from(bytes).toString('latin1').split('\n')
  return 1 + lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')))
}
