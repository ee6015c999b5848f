/** Encodes the keys and values of a sample with their schemas, or its keys as Java's integers. */

import { messageOf } from '../../world/message-of.ts'
import { isJson } from '../exports/json-records.ts'
import { jsonMembers } from '../json-members.ts'
import type { FilledLine, SampleLine } from '../sample-lines.ts'
import type { SchemaFile } from './schema-file.ts'

export const INTEGER_BYTES = { int: 4, long: 8 } as const

export interface SampleEncoding {
  readonly key: SchemaFile | undefined
  readonly value: SchemaFile | undefined
  /** `option` is its name in messages. */
  readonly keyFormat: { readonly type: keyof typeof INTEGER_BYTES; readonly option: string } | undefined
}

/** With a schema, these lack the magic byte and the schema's id. */
export type EncodedParts = Readonly<Record<'key' | 'value', Uint8Array | null>>

/** @throws {FileError} */
export function encodedParts(line: SampleLine, { json, record }: FilledLine, encoding: SampleEncoding): EncodedParts {
  const encoded = (part: 'key' | 'value'): Uint8Array | null => {
    const plain = record[part] ?? null
    if (plain === null) return null
    const bytes = Buffer.from(plain)
    if (part === 'key' && encoding.keyFormat) return integerBytes(bytes.toString(), encoding.keyFormat, line)
    const schema = encoding[part]
    if (schema === undefined) return bytes
    const { source } = jsonMembers(json).find(({ name }) => name === part)!
    // Exports have the JSON of a value within a string.
    const readings = isJson(bytes.toString()) ? [source, bytes.toString()] : [source]
    const problems: string[] = []
    for (const reading of new Set(line.format === undefined ? readings : readings.toReversed())) {
      try {
        return schema.encode(reading)
      } catch (error) {
        problems.push(messageOf(error))
      }
    }
    return line.refuse(`the ${part} does not fit its schema: ${problems[0]}`)
  }
  return { key: encoded('key'), value: encoded('value') }
}

/** As Java's serializers write it. */
function integerBytes(
  text: string,
  { type, option }: NonNullable<SampleEncoding['keyFormat']>,
  line: SampleLine,
): Uint8Array {
  const length = INTEGER_BYTES[type]
  if (!/^-?\d{1,19}$/.test(text) || BigInt.asIntN(8 * length, BigInt(text)) !== BigInt(text))
    line.refuse(`the key does not fit ${option} ${type}; write a whole number, such as "key": {n}`)
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(text))
  return bytes.subarray(8 - length)
}
