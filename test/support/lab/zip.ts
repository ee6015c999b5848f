/** Writes zip archives with any bytes as names, as the programs of students and of course sites do. */

import { crc32, deflateRawSync } from 'node:zlib'

type File = readonly [name: string | Buffer, content: string | Buffer]

export interface ZipOptions {
  /** Puts the sizes and positions in ZIP64 fields, as writers that stream do. */
  readonly isZip64?: boolean
  readonly flags?: number
  /** The size that every entry claims to have. */
  readonly declaredSize?: number
}

/** Little-endian fields of 2, 4 or 8 bytes. */
function fields(widths: string, ...values: readonly number[]): Buffer {
  return Buffer.concat(
    values.map((value, index) => {
      const bytes = Buffer.alloc(8)
      bytes.writeBigUInt64LE(BigInt(value))
      return bytes.subarray(0, Number(widths[index]))
    }),
  )
}

export function zipOf(files: readonly File[], { isZip64 = false, flags = 0, declaredSize }: ZipOptions = {}): Buffer {
  const short = (value: number): number => (isZip64 ? 0xffffffff : value)
  let body = Buffer.alloc(0)
  const headers = files.map(([path, text]) => {
    const name = Buffer.from(path)
    const content = Buffer.from(text)
    const position = body.length
    const data = deflateRawSync(content)
    const size = declaredSize ?? content.length
    const extra = isZip64 ? fields('22888', 1, 24, size, data.length, position) : Buffer.alloc(0)
    const common = fields('22244442', 45, flags, 8, 0, crc32(content), short(data.length), short(size), name.length)
    body = Buffer.concat([body, fields('4', 0x04034b50), common, fields('2', 0), name, data])
    const rest = fields('222244', extra.length, 0, 0, 0, 0, short(position))
    return Buffer.concat([fields('42', 0x02014b50, 45), common, rest, name, extra])
  })
  const directory = Buffer.concat(headers)
  const count = files.length
  const end64 = [
    fields('4822448888', 0x06064b50, 44, 45, 45, 0, 0, count, count, directory.length, body.length),
    fields('4484', 0x07064b50, 0, body.length + directory.length, 1),
  ]
  const end = fields('42222442', 0x06054b50, 0, 0, count, count, short(directory.length), short(body.length), 0)
  return Buffer.concat([body, directory, ...(isZip64 ? end64 : []), end])
}
