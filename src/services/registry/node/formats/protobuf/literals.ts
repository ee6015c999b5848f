/** A field's default value and JSON name. Source writes them as options, but a descriptor has them as fields of its own. */

import protobuf from 'protobufjs'
import textformat from 'protobufjs/ext/textformat.js'
import { decodeUtf8 } from '../../../../../protocol/utf8.ts'
import { messageOf } from '../../../../../world/message-of.ts'
import { SchemaError } from '../../../json.ts'
import { defaultJsonName, type Field, optionValue, typeText } from '../../../protobuf/schema.ts'

/** For each scalar type, a message with one field of that type. */
const holders = new Map<string, protobuf.Type>()

/** Gives the field `default` and `json_name` as options, each in one spelling. @throws {SchemaError} */
export function withLiteralOptions(field: Field, scope: string): Field {
  const type = typeText(field)
  const { defaultValue, jsonName, options = [] } = field
  const quoted = (text: string) => literalOf('string', text)
  const inDescriptor = (text: string) => {
    if (type === 'string') return quoted(text)
    return type === 'bytes' ? `"${text}"` : text
  }
  try {
    const given = optionValue(field, 'default') ?? (defaultValue === undefined ? undefined : inDescriptor(defaultValue))
    const named = optionValue(field, 'json_name')
    const name = named === undefined ? jsonName : String(parsed('string', named))
    const isUsualName = name === undefined || name === defaultJsonName(field.name)
    return {
      ...field,
      options: [
        ...(given === undefined ? [] : [{ name: 'default', value: canonicalDefault(field, given) }]),
        ...(isUsualName ? [] : [{ name: 'json_name', value: quoted(name) }]),
        ...options.filter((option) => option.name !== 'default' && option.name !== 'json_name'),
      ],
    }
  } catch (error) {
    const reason = messageOf(error).replace(/ \(line \d+\)$/, '')
    throw new SchemaError(`the default or the JSON name of ${`${scope}.${field.name}`.slice(1)} is invalid: ${reason}`)
  }
}

/** The reverse of `withLiteralOptions`. The options stay; encoding leaves them out. */
export function withLiteralFields(field: Field): Field {
  const given = optionValue(field, 'default')
  const named = optionValue(field, 'json_name')
  const jsonName = named === undefined ? defaultJsonName(field.name) : String(parsed('string', named))
  if (given === undefined) return { ...field, jsonName, defaultValue: undefined }
  const text = field.type === 'TYPE_STRING' ? String(parsed('string', given)) : given
  return { ...field, jsonName, defaultValue: field.type === 'TYPE_BYTES' ? given.slice(1, -1) : text }
}

/** The text format escapes each byte beyond ASCII. This restores those that form characters. */
export function withReadableText(text: string): string {
  return text.replace(/(?:\\[23][0-7]{2})+|\\./g, (escapes) => {
    if (escapes.length === 2) return escapes
    const bytes = Uint8Array.from(escapes.split('\\').slice(1), (octal) => Number.parseInt(octal, 8))
    const characters = decodeUtf8(bytes)
    return characters === undefined || /[\p{C}\p{Z}]/u.test(characters) ? escapes : characters
  })
}

function canonicalDefault(field: Field, literal: string): string {
  if (field.typeName !== undefined) {
    if (field.type === 'TYPE_ENUM' && /^[A-Za-z_]\w*$/.test(literal)) return literal
    throw new SchemaError('only scalars have a default, and that of an enum is the name of a value')
  }
  const type = typeText(field)
  const value = parsed(type, literal)
  return literalOf(type, type === 'float' ? shortestFloat(Number(value)) : value)
}

/** The number with the fewest digits that is the same 32-bit float. */
function shortestFloat(value: number): number {
  const exact = Math.fround(value)
  for (let digits = 1; digits <= 9 && exact !== 0; digits++) {
    const rounded = Number(exact.toPrecision(digits))
    if (Math.fround(rounded) === exact) return rounded
  }
  return exact
}

function parsed(type: string, literal: string): unknown {
  return Reflect.get(textformat.fromText(holderOf(type), `value: ${literal}`), 'value')
}

function literalOf(type: string, value: unknown): string {
  const literal = textformat.toText(holderOf(type), { value }).slice('value: '.length)
  return type === 'string' ? withReadableText(literal) : literal
}

function holderOf(type: string): protobuf.Type {
  const json = { edition: 'proto2', fields: { value: { id: 1, type } } }
  return holders.getOrInsertComputed(type, () =>
    protobuf.Root.fromJSON({ nested: { Literal: json } }).lookupType('Literal'),
  )
}
