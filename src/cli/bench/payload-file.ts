/**
 * Reads the file of `--payload`: one record for each line that is not blank, as in Kafka's producer performance tool. The
 * lines are sent as they are, except that UTF-16 becomes UTF-8. Only the beginning of a large file is read.
 */

import { basename } from 'node:path'
import { PAYLOAD_RECORD_BYTES_MAX, type Payload, payloadOf } from '../../bench/cluster/payload.ts'
import { POOL_BYTES } from '../../bench/load/batch-pool.ts'
import { grouped } from '../../reporters/figures.ts'
import { wrongUsage } from '../command-error.ts'
import { encodingOf, readFileStart } from '../text-file.ts'

const ADVICE = '--payload takes a text file with one record on each line'
const COMPRESSED_STARTS = ['\x1f\x8b', 'PK\x03\x04', '\x28\xb5\x2f\xfd'] as const

/** @throws {CommandError} */
export function readPayload(path: string): Payload {
  const bytes = readFileStart(path, POOL_BYTES, ADVICE)
  const encoding = encodingOf(bytes)
  // In Latin-1 each byte is one character, so the lines keep their bytes in any encoding.
  const text = Buffer.from(
    encoding === 'utf-8' ? bytes : Buffer.from(new TextDecoder(encoding).decode(bytes)),
  ).toString('latin1')
  if (COMPRESSED_STARTS.some((start) => text.startsWith(start)))
    throw wrongUsage(`${path} is compressed; unpack it first`)
  if (text.includes('\0')) throw wrongUsage(`${path} is not text; ${ADVICE}`)
  const lines = text.replace(/^\xef\xbb\xbf/, '').split(/\r\n?|\n/)
  if (/^\s*[[{]\s*$/.test(lines[0]!)) {
    throw wrongUsage(`${path} is indented JSON; ${ADVICE}, which jq -c '.[]' makes from a list`)
  }
  const long = lines.findIndex(({ length }) => length > PAYLOAD_RECORD_BYTES_MAX)
  if (long >= 0) {
    throw wrongUsage(`line ${long + 1} of ${path} has more than ${grouped(PAYLOAD_RECORD_BYTES_MAX)} bytes; ${ADVICE}`)
  }
  // The last line may have been cut.
  if (bytes.length === POOL_BYTES) lines.pop()
  const values = lines.filter((line) => /[^ \t]/.test(line)).map((line) => Buffer.from(line, 'latin1'))
  if (values.length === 0) throw wrongUsage(`${path} has no records; ${ADVICE}`)
  return payloadOf(basename(path), values)
}
