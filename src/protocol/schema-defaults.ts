/**
 * Kafka's implicit field defaults, and structures that consist only of defaults.
 *
 * All decoded messages share these values, so they are frozen or empty.
 */

import type { Fields, FieldType } from './field.ts'
import { ZERO_UUID } from './uuid.ts'

/** The default of a `hash64`. */
const ZERO_HASH = '0'.repeat(16)

/** The default of a field that declares none. `isNullable` means nullable in any version. */
export function implicitDefault(type: FieldType, isNullable: boolean): unknown {
  if (type.kind === 'array') return Object.freeze([])
  if (type.kind === 'struct') return defaultsOf(type.fields)
  switch (type.primitive) {
    case 'bool':
      return false
    case 'string':
      return ''
    case 'hash64':
      return ZERO_HASH
    case 'uuid':
      return ZERO_UUID
    case 'bytes':
      return new Uint8Array(0)
    case 'records':
      return isNullable ? null : new Uint8Array(0)
    default:
      return 0
  }
}

/** A structure with every field at its default. It is frozen because it is shared. */
function defaultsOf(fields: Fields): Readonly<Record<string, unknown>> {
  return Object.freeze(Object.fromEntries(Object.entries(fields).map(([name, { default: value }]) => [name, value])))
}
