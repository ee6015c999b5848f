/** Reads bytes with the protocol's reader, and notes the range that each value came from. */

import { Reader } from '../../protocol/reader.ts'

export interface ByteField {
  /** The names and indexes of the enclosing structures, then its own name. */
  readonly path: readonly string[]
  /** Its encoding, such as `int32`. */
  readonly type: string
  /** Its bytes are `[start, end)`. An empty string has none. */
  readonly start: number
  readonly end: number
  readonly value: unknown
}

export type Path = ByteField['path']

export class FieldReader extends Reader {
  /** In the order of their bytes. */
  readonly fields: ByteField[] = []

  field<Value>(path: Path, type: string, read: () => Value): Value {
    const start = this.position
    const value = read()
    this.fields.push({ path, type, start, end: this.position, value })
    return value
  }

  /** Notes bytes without a structure. */
  opaque(path: Path, length: number, type = 'bytes'): void {
    this.field(path, type, () => this.view(length))
  }
}

/** A path as in source code: `topics[0].name`. */
export function pathText(path: Path): string {
  return path.join('.').replace(/\.(\d+)/g, '[$1]')
}
