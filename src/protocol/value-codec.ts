/** The result of compiling a schema, or a part of one, for one version. */

import type { Reader } from './reader.ts'
import type { Writer } from './writer.ts'

/** One version of a message. */
export type MessageCodec = ValueCodec

/** Reads and writes one type of value, including `null` if it was compiled as nullable. */
export interface ValueCodec {
  /** The size of the shortest value, used to reject array lengths that cannot fit in the input. */
  readonly bytesMin: number
  read(reader: Reader): unknown
  /** Bad values are a `ProtocolError`. */
  write(writer: Writer, value: unknown): void
}
