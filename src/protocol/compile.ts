/**
 * Compiles one version of a schema into functions that read and write it.
 *
 * A structure becomes three lists: the version's regular fields in order, its tagged fields by tag, and the fields that
 * it lacks. No code is generated; the lists hold closures. A decoded object gets all fields of its schema in order,
 * with defaults for missing ones, so that all objects of a structure have the same shape.
 *
 * In flexible versions (KIP-482), each structure ends with its tagged fields: a varint count, then for each field a
 * varint tag, a varint size and the value. Unknown tags are skipped. As in Kafka, tags are written in ascending order
 * and accepted in any order.
 */

import { arrayCodec, nullableStructCodec, primitiveCodec } from './compile-values.ts'
import type { Field, Fields } from './field.ts'
import { located } from './protocol-error.ts'
import { MAX_STRING_BYTES, type Reader } from './reader.ts'
import { hasVersion, UNBOUNDED } from './schema.ts'
import { defaultsOf } from './schema-defaults.ts'
import type { ValueCodec } from './value-codec.ts'
import type { Writer } from './writer.ts'

type Values = Record<string, unknown>

interface CompiledField {
  readonly name: string
  readonly field: Field
  /** Whether this version allows null. */
  readonly nullable: boolean
  readonly codec: ValueCodec
}

/** A field of a decoded structure. It is read if it is a regular field of this version, and otherwise gets its default. */
interface Slot {
  readonly name: string
  readonly initial: unknown
  readonly codec: ValueCodec | undefined
}

interface CompiledStruct {
  /** All fields in schema order, which is also their order on the wire. */
  readonly slots: readonly Slot[]
  readonly plain: readonly CompiledField[]
  /** In ascending order of their tags. */
  readonly tagged: readonly CompiledField[]
  /** Not in this version, and not ignorable. */
  readonly lacking: readonly CompiledField[]
  readonly flexible: boolean
}

/** The codec of a structure with these fields at one version. */
export function compileStruct(fields: Fields, version: number, flexible: boolean): ValueCodec {
  const compiled = Object.entries(fields).map(([name, field]) => compileField(name, field, version, flexible))
  const isTagged = ({ field }: CompiledField) => flexible && hasVersion(field.tagged, version)
  const plain = compiled.filter((each) => hasVersion(each.field.versions, version) && !isTagged(each))
  const defaults = defaultsOf(fields)
  const struct: CompiledStruct = {
    slots: compiled.map((each) => ({
      name: each.name,
      initial: defaults[each.name],
      codec: plain.includes(each) ? each.codec : undefined,
    })),
    plain,
    tagged: compiled.filter(isTagged).sort((left, right) => left.field.tag! - right.field.tag!),
    lacking: compiled.filter(({ field }) => !hasVersion(field.versions, version) && !field.ignorable),
    flexible,
  }
  return {
    bytesMin: struct.plain.reduce((sum, { codec }) => sum + codec.bytesMin, flexible ? 1 : 0),
    read: (reader) => readStruct(reader, struct),
    write: (writer, value) => writeStruct(writer, struct, value),
  }
}

function compileField(name: string, field: Field, version: number, flexible: boolean): CompiledField {
  const nullable = hasVersion(field.nullable, version)
  const tagged = flexible && hasVersion(field.tagged, version)
  const codec = compileType(field, version, { compact: flexible, nullable, tagged })
  return { name, field, nullable, codec: name === 'errorMessage' ? shortening(codec) : codec }
}

/** An error message may quote a string of the greatest length. It is then cut, so that the response can still be sent. */
function shortening(codec: ValueCodec): ValueCodec {
  // One UTF-16 unit takes up to three bytes; the cut must not split a surrogate pair.
  const unitsMax = Math.floor(MAX_STRING_BYTES / 3)
  const shorten = (text: string): string => `${text.slice(0, unitsMax - 1).replace(/[\ud800-\udbff]$/, '')}…`
  return {
    ...codec,
    write: (writer, text) =>
      codec.write(writer, typeof text === 'string' && text.length > unitsMax ? shorten(text) : text),
  }
}

function compileType(
  { type, default: initial }: Field,
  version: number,
  shape: { readonly compact: boolean; readonly nullable: boolean; readonly tagged: boolean },
): ValueCodec {
  switch (type.kind) {
    case 'primitive':
      return primitiveCodec(type.primitive, shape, initial === UNBOUNDED)
    case 'struct': {
      const struct = compileStruct(type.fields, version, shape.compact)
      return shape.nullable ? nullableStructCodec(struct, shape.tagged) : struct
    }
    case 'array': {
      const element =
        typeof type.of === 'string'
          ? primitiveCodec(type.of, { compact: shape.compact, nullable: false }, false)
          : compileStruct(type.of, version, shape.compact)
      return arrayCodec(element, shape)
    }
  }
}

function readStruct(reader: Reader, { slots, tagged, flexible }: CompiledStruct): Values {
  const values: Values = {}
  let index = 0
  try {
    for (; index < slots.length; index++) {
      const { name, initial, codec } = slots[index]!
      values[name] = codec === undefined ? initial : codec.read(reader)
    }
  } catch (error) {
    throw located(error, slots[index]!.name)
  }
  if (flexible) readTaggedFields(reader, tagged, values)
  return values
}

function readTaggedFields(reader: Reader, known: readonly CompiledField[], values: Values): void {
  const count = reader.taggedFieldCount()
  for (let index = 0; index < count; index++) {
    const tag = reader.unsignedVarint()
    const size = reader.unsignedVarint()
    const start = reader.take(size)
    const entry = known.find(({ field }) => field.tag === tag)
    if (entry !== undefined) values[entry.name] = readTaggedField(reader, entry, start, size)
  }
}

/** Reads the field in bytes `[start, start + size)`, which it must fill, and leaves the reader after them. */
function readTaggedField(reader: Reader, { name, codec }: CompiledField, start: number, size: number): unknown {
  const end = reader.end
  reader.position = start
  reader.end = start + size
  try {
    const value = codec.read(reader)
    if (reader.remaining > 0)
      reader.fail('MALFORMED', `a tagged field of ${size} bytes has ${reader.remaining} left over`)
    return value
  } catch (error) {
    throw located(error, name)
  } finally {
    reader.end = end
  }
}

function writeStruct(writer: Writer, struct: CompiledStruct, value: unknown): void {
  if (typeof value !== 'object' || value === null) writer.fail('OUT_OF_RANGE', `${String(value)} is not a structure`)
  const values = value as Values
  const { plain, tagged, lacking } = struct
  for (let index = 0; index < lacking.length; index++) checkLacking(writer, lacking[index]!, values)
  for (let index = 0; index < plain.length; index++) writeField(writer, plain[index]!, values)
  if (!struct.flexible) return
  if (tagged.length === 0) writer.unsignedVarint(0)
  else writeTaggedFields(writer, tagged, values)
}

function writeField(writer: Writer, entry: CompiledField, values: Values): void {
  const { name, field, codec } = entry
  let value = values[name]
  try {
    if (value === undefined) {
      if (!field.optional) writer.fail('OUT_OF_RANGE', 'the field has no default and no value was given')
      value = field.default
    }
    if (value === null && !entry.nullable) {
      if (field.nullable !== undefined) writer.fail('UNSUPPORTED_VERSION', 'this version cannot carry null here')
      writer.fail('OUT_OF_RANGE', 'null in a field that is never null')
    }
    codec.write(writer, value)
  } catch (error) {
    throw located(error, name)
  }
}

function writeTaggedFields(writer: Writer, tagged: readonly CompiledField[], values: Values): void {
  const present: CompiledField[] = []
  for (const entry of tagged) if (!isDefault(entry.field, values[entry.name])) present.push(entry)
  writer.unsignedVarint(present.length)
  for (const entry of present) {
    writer.unsignedVarint(entry.field.tag!)
    const mark = writer.openSize()
    writeField(writer, entry, values)
    writer.closeSize(mark)
  }
}

function checkLacking(writer: Writer, { name, field }: CompiledField, values: Values): void {
  if (isDefault(field, values[name])) return
  try {
    writer.fail('UNSUPPORTED_VERSION', 'this version lacks the field, and its value must not be dropped')
  } catch (error) {
    throw located(error, name)
  }
}

/** Whether omitting the field would give the same value. */
function isDefault(field: Field, value: unknown): boolean {
  const { type, default: initial } = field
  if (value === undefined || value === initial) return true
  if (value === null || initial === null) return false
  if (type.kind === 'array') return Array.isArray(value) && value.length === 0
  if (type.kind === 'struct') {
    for (const name in type.fields) if (!isDefault(type.fields[name]!, (value as Values)[name])) return false
    return true
  }
  return value instanceof Uint8Array && value.length === 0
}
