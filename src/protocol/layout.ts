/**
 * The layout of a schema at one version, as plain data that `read-value.ts` and `write-value.ts` follow. No code is generated.
 *
 * In flexible versions (KIP-482), each structure ends with its tagged fields: a varint count, then for each field a
 * varint tag, a varint size and the value. Unknown tags are skipped. As in Kafka, tags are written in ascending order
 * and accepted in any order.
 */

import type { Field, Primitive } from './field.ts'

/** A message, a field or an array's element. All have the same properties, which keeps the code that follows them fast. */
export interface Layout {
  /** The largest value of an `unboundedInt64` means "no bound". */
  readonly kind: Primitive | 'unboundedInt64' | 'array' | 'struct'
  /** Empty unless it is a field. */
  readonly name: string
  /** How the version carries it. */
  readonly presence: 'regular' | 'tagged' | 'absent'
  readonly isFlexible: boolean
  /** Whether this version allows null. */
  readonly isNullable: boolean
  readonly initial: unknown
  /** Only for an array. */
  readonly element: Layout | undefined
  /** All fields of a structure in schema order, which is also their order on the wire. */
  readonly fields: readonly Layout[]
  /** In ascending order of their tags. */
  readonly tagged: readonly Layout[]
  /** The fields that are absent and not ignorable. */
  readonly lacking: readonly Layout[]
  /** The size of the shortest value, used to reject array lengths that cannot fit in the input. */
  readonly bytesMin: number
  /** Only for a field. */
  readonly field: Field | undefined
}

/** A nullable structure follows a byte that is 1, or this for null (KIP-893). As in Kafka, it differs in a tagged field. */
export function nullMarkerOf({ presence }: Layout): number {
  return presence === 'tagged' ? 0 : -1
}
