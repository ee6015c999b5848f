/** The rules of protoc that the parser does not check. Deserializers could not load the descriptor of a file that breaks one. */

import { SchemaError } from '../json.ts'
import {
  type Enum,
  FIELD_NUMBER_MAX,
  type Field,
  isMapEntry,
  type Message,
  optionValue,
  type ProtoFile,
  typeText,
} from './schema.ts'
import { symbolsOf } from './symbols.ts'

const MAP_KEY = /^TYPE_([SU]?INT\d+|S?FIXED\d+|BOOL|STRING)$/

/** The file must be resolved. @throws {SchemaError} */
export function checkFile(file: ProtoFile): void {
  for (const [fullName, symbol] of symbolsOf([file])) {
    const name = fullName.slice(1)
    if (symbol.kind === 'message') checkMessage(symbol.message, name, file.syntax)
    if (symbol.kind === 'enum') checkEnum(symbol.enum, name, file.syntax)
    if (symbol.kind === 'extension') checkField(symbol.field, name, file.syntax)
  }
}

function checkMessage(message: Message, name: string, syntax: string): void {
  for (const field of message.field) checkField(field, `${name}.${field.name}`, syntax)
  const used = new Set(message.field.map(({ oneofIndex }) => oneofIndex))
  const empty = message.oneofDecl.find((_, index) => !used.has(index))
  if (empty !== undefined) throw new SchemaError(`the oneof ${name}.${empty.name} needs at least one field`)
  const key = isMapEntry(message) ? message.field.find(({ number }) => number === 1) : undefined
  if (key !== undefined && !MAP_KEY.test(key.type ?? ''))
    throw new SchemaError(`the key of ${name} is ${typeText(key)}, but must be an integer, a bool or a string`)
}

function checkField(field: Field, name: string, syntax: string): void {
  const { number } = field
  // Extensions of a message set may have any positive number.
  const max = field.extendee === undefined ? FIELD_NUMBER_MAX : 2 ** 31 - 1
  if (number < 1 || number > max || (number >= 19000 && number <= 19999))
    throw new SchemaError(`${name} has the number ${number}; use one from 1 to ${max}, except 19000 to 19999`)
  if (syntax === 'proto3' && optionValue(field, 'default') !== undefined)
    throw new SchemaError(`${name} has a default value, which proto3 does not allow`)
}

function checkEnum({ value }: Enum, name: string, syntax: string): void {
  const [first] = value
  if (first === undefined) throw new SchemaError(`the enum ${name} needs at least one value`)
  if (syntax === 'proto3' && first.number !== 0)
    throw new SchemaError(`the first value of the enum ${name} is ${first.number}, but must be 0 in proto3`)
  const beyond = value.find(({ number }) => number !== (number | 0))
  if (beyond !== undefined) throw new SchemaError(`${name}.${beyond.name} does not fit in a 32-bit integer`)
}
