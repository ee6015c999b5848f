/**
 * Splits a byte stream into lines. Only the line ends (LF or CR LF) and a leading byte-order mark are removed. The last
 * line needs no line end. If there is no LF at all, a CR may be the line end. Input with a UTF-16 mark, which PowerShell writes, is converted to UTF-8.
 */

import { isUtf8 } from 'node:buffer'
import { TextDecoder } from 'node:util'
import { operatingFailure } from '../../command-error.ts'

export interface InputLine {
  /** Counted from 1. */
  readonly number: number
  readonly bytes: Uint8Array
  /** Undefined if it has no line end. */
  readonly isCrLf?: boolean | undefined
}

export interface LineOptions {
  readonly bytesMax: number
  /** Whether input without any LF is split at each CR. Otherwise such text is refused, because it may be one value. */
  readonly endsAtCr: boolean
}

const LF = 0x0a
const CR = 0x0d
const CR_ALONE = 'the lines end with a carriage return alone; convert them to LF or CR LF'
const UTF8_MARK = Buffer.from([0xef, 0xbb, 0xbf])
/** The byte-order marks of UTF-16. */
const UTF16_MARKS = [
  { mark: Buffer.from([0xff, 0xfe]), encoding: 'utf-16le' },
  { mark: Buffer.from([0xfe, 0xff]), encoding: 'utf-16be' },
] as const

/**
 * Yields the lines of each chunk together, because a promise for each line would be slow. Read all of them before the next.
 * @throws {CommandError} for a line of more than `bytesMax`, and for input that cannot be split or decoded.
 */
export async function* inputLines(
  input: AsyncIterable<Buffer>,
  { bytesMax, endsAtCr }: LineOptions,
): AsyncGenerator<Iterable<InputLine>, void> {
  let number = 0
  let rest: Buffer = Buffer.alloc(0)
  const line = (bytes: Buffer, from: number, to: number): InputLine => {
    number++
    const start = number === 1 && startsWith(bytes, UTF8_MARK) ? UTF8_MARK.length : from
    const end = to > start && bytes[to - 1] === CR ? to - 1 : to
    if (end - start > bytesMax) throw tooLong(number, bytesMax)
    const isCrLf = to === bytes.length ? undefined : end < to
    return { number, bytes: new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start), isCrLf }
  }
  function* linesIn(bytes: Buffer, lineEnd = LF): Generator<InputLine, void> {
    let start = 0
    for (let end = bytes.indexOf(lineEnd); end >= 0; end = bytes.indexOf(lineEnd, start)) {
      yield line(bytes, start, end)
      start = end + 1
    }
    rest = bytes.subarray(start)
    // The rest is an unfinished line. Check it now, because input without line ends would fill the memory.
    if (rest.length <= bytesMax + UTF8_MARK.length + 1) return
    throw number === 0 && hasInnerCr(rest) ? operatingFailure(`line 1: ${CR_ALONE}`) : tooLong(number + 1, bytesMax)
  }
  for await (const chunk of inUtf8(input)) yield linesIn(rest.length === 0 ? chunk : Buffer.concat([rest, chunk]))
  if (number === 0 && hasInnerCr(rest) && isUtf8(rest) && !rest.includes(0)) {
    if (!endsAtCr) throw operatingFailure(`line 1: ${CR_ALONE}, or end the input with LF if it is one value`)
    yield linesIn(rest, CR)
  }
  if (rest.length > 0) yield [line(rest, 0, rest.length)]
}

/** Converts input with a UTF-16 mark to UTF-8, without the mark. Other input passes through unchanged. */
async function* inUtf8(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let start: Buffer | undefined = Buffer.alloc(0)
  let decoder: TextDecoder | undefined
  for await (const chunk of input) {
    const bytes: Buffer = start === undefined || start.length === 0 ? chunk : Buffer.concat([start, chunk])
    if (start !== undefined) {
      start = bytes.length < 2 ? bytes : undefined
      if (start !== undefined) continue
      const found = UTF16_MARKS.find(({ mark }) => startsWith(bytes, mark))
      if (found !== undefined) decoder = new TextDecoder(found.encoding, { fatal: true })
    }
    yield decoder === undefined ? bytes : decoded(decoder, bytes)
  }
  if (start !== undefined) yield start
  if (decoder !== undefined) yield decoded(decoder)
}

/** Without `bytes`, it checks that the input did not end within a character. */
function decoded(decoder: TextDecoder, bytes?: Buffer): Buffer {
  try {
    return Buffer.from(decoder.decode(bytes, { stream: bytes !== undefined }))
  } catch {
    throw operatingFailure(
      'the input begins with the mark of UTF-16, but it is not complete text in that encoding; save it as UTF-8, or give binary data as JSON',
    )
  }
}

function hasInnerCr(bytes: Buffer): boolean {
  return bytes.subarray(0, -1).includes(CR)
}

function startsWith(bytes: Buffer, mark: Buffer): boolean {
  return bytes.subarray(0, mark.length).equals(mark)
}

function tooLong(number: number, bytesMax: number): Error {
  return operatingFailure(`line ${number} is longer than the limit of ${bytesMax} bytes`)
}
