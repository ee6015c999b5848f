/** The names that Protobuf files declare, and protoc's rules for finding one from within a scope. */

import { SchemaError } from '../json.ts'
import { rewritten } from './rewrite.ts'
import { type Enum, type Field, type Message, type ProtoFile, scopeOf } from './schema.ts'

/** The canonical text repeats full names, so long ones would multiply the size of a schema. */
const NAME_LENGTH_MAX = 512

type Meaning<Options> = { readonly file: ProtoFile<Options> } & (
  | { readonly kind: 'package' }
  | { readonly kind: 'message'; readonly message: Message<Options> }
  | { readonly kind: 'enum'; readonly enum: Enum<Options> }
  | { readonly kind: 'extension'; readonly field: Field<Options> }
)

/** By full name, with a leading dot. Each comes after the one that encloses it. */
export type Symbols<Options> = ReadonlyMap<string, Meaning<Options>>

/** If two files declare a name, the later one counts. */
export function symbolsOf<Options>(files: readonly ProtoFile<Options>[]): Symbols<Options> {
  const symbols = new Map<string, Meaning<Options>>()
  const declare = (name: string, meaning: Meaning<Options>): void => {
    if (name.length > NAME_LENGTH_MAX)
      throw new SchemaError(`the name ${name.slice(1, 50)}… has more than ${NAME_LENGTH_MAX} characters; shorten it`)
    symbols.set(name, meaning)
  }
  for (const file of files) {
    const declareAll = (scope: string, within: Pick<Message<Options>, 'nestedType' | 'enumType' | 'extension'>) => {
      for (const each of within.enumType) declare(`${scope}.${each.name}`, { file, kind: 'enum', enum: each })
      for (const field of within.extension) declare(`${scope}.${field.name}`, { file, kind: 'extension', field })
      for (const message of within.nestedType) {
        declare(`${scope}.${message.name}`, { file, kind: 'message', message })
        declareAll(`${scope}.${message.name}`, message)
      }
    }
    let name = ''
    for (const part of scopeOf(file).split('.').slice(1)) {
      name += `.${part}`
      declare(name, { file, kind: 'package' })
    }
    declareAll(name, { ...file, nestedType: file.messageType })
  }
  return symbols
}

/** Searches from the innermost scope outwards. The first part of a dotted name decides in which scope the rest must be. */
export function fullNameOf(
  symbols: Symbols<unknown>,
  name: string,
  scope: string,
  kinds: readonly Meaning<unknown>['kind'][],
): string | undefined {
  const isWanted = (candidate: string) => kinds.some((kind) => kind === symbols.get(candidate)?.kind)
  if (name.startsWith('.')) return isWanted(name) ? name : undefined
  const [first] = name.split('.', 1)
  for (let outer = scope; ; outer = outer.slice(0, outer.lastIndexOf('.'))) {
    if (isWanted(`${outer}.${name}`)) return `${outer}.${name}`
    const kind = first === name ? undefined : symbols.get(`${outer}.${first}`)?.kind
    if (outer === '' || kind === 'package' || kind === 'message') return undefined
  }
}

/** Replaces every name of a type by the full name. @throws {SchemaError} if a type is not declared. */
export function resolved<Options>(file: ProtoFile<Options>, symbols: Symbols<unknown>): ProtoFile<Options> {
  const find = (name: string, scope: string, user: string, kinds: readonly ('message' | 'enum')[]): string => {
    const found = fullNameOf(symbols, name, scope, kinds)
    if (found !== undefined) return found
    throw new SchemaError(
      `${`${scope}.${user}`.slice(1)} uses ${name}, which is not a known ${kinds.join(' or ')}; declare it or import its file`,
    )
  }
  return rewritten(file, {
    options: (options) => options,
    field(field, scope) {
      const extendee = field.extendee && find(field.extendee, scope, field.name, ['message'])
      if (field.typeName === undefined) return { ...field, extendee }
      const typeName = find(field.typeName, scope, field.name, ['message', 'enum'])
      const asMessage = field.type === 'TYPE_GROUP' ? field.type : 'TYPE_MESSAGE'
      return { ...field, extendee, typeName, type: symbols.get(typeName)?.kind === 'enum' ? 'TYPE_ENUM' : asMessage }
    },
    method: (method, scope) => ({
      ...method,
      inputType: find(method.inputType, scope, method.name, ['message']),
      outputType: find(method.outputType, scope, method.name, ['message']),
    }),
  })
}
