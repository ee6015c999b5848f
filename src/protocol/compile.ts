/** Compiles one version of a schema into its layout. */

import type { Field, Fields, FieldType, Primitive } from './field.ts'
import type { Layout } from './layout.ts'
import { hasVersion, UNBOUNDED } from './schema.ts'

const FIXED_BYTES: Readonly<Partial<Record<Layout['kind'], number>>> = {
  bool: 1,
  int8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  exactInt64: 8,
  hash64: 8,
  float64: 8,
  uuid: 16,
}

/** The layout of a structure with these fields at one version. */
export function compileStruct(ofStruct: Fields, version: number, isFlexible: boolean): Layout {
  const presenceOf = ({ tagged, versions }: Field): Layout['presence'] => {
    if (!hasVersion(versions, version)) return 'absent'
    return isFlexible && hasVersion(tagged, version) ? 'tagged' : 'regular'
  }
  const compile = (type: FieldType, name = '', field?: Field): Layout => {
    const kind = type.kind === 'primitive' ? type.primitive : type.kind
    const isNullable = hasVersion(field?.nullable, version)
    const declared = type.kind === 'struct' ? Object.entries(type.fields) : []
    const fields = declared.map(([key, each]) => compile(each.type, key, each))
    return {
      kind: kind === 'int64' && field?.default === UNBOUNDED ? 'unboundedInt64' : kind,
      name,
      presence: field === undefined ? 'regular' : presenceOf(field),
      isFlexible,
      isNullable,
      initial: field?.default,
      element: type.kind === 'array' ? compile(typeOf(type.of)) : undefined,
      fields,
      tagged: fields.filter((each) => each.presence === 'tagged').sort((a, b) => a.field!.tag! - b.field!.tag!),
      lacking: fields.filter((each) => each.presence === 'absent' && !each.field!.ignorable),
      bytesMin: bytesMinOf(kind, fields, isFlexible, isNullable),
      field,
    }
  }
  return compile(typeOf(ofStruct))
}

function typeOf(of: Primitive | Fields): FieldType {
  return typeof of === 'string' ? { kind: 'primitive', primitive: of } : { kind: 'struct', fields: of }
}

function bytesMinOf(kind: Layout['kind'], fields: readonly Layout[], isFlexible: boolean, isNullable: boolean): number {
  if (kind !== 'struct') return FIXED_BYTES[kind] ?? (isFlexible ? 1 : kind === 'string' ? 2 : 4)
  if (isNullable) return 1
  return fields.reduce((sum, each) => sum + (each.presence === 'regular' ? each.bytesMin : 0), isFlexible ? 1 : 0)
}
