/** Reads `.proto` source with protobufjs. Names of types and options stay as they are written. */

import protobuf from 'protobufjs'
import { SchemaError } from '../../../json.ts'
import type { Enum, Field, Message, OptionList, ProtoFile, Service, TypeDeclaration } from '../../../protobuf/schema.ts'
import { prepare } from './prepare.ts'

const SCALAR = /^(double|float|bool|string|bytes|([su]?int|s?fixed)(32|64))$/

/** Looks up the options whose markers the parser has found on a declaration. */
type OptionsOf = (markers: object | undefined) => OptionList

export function readSource(source: string): ProtoFile {
  const { text, dialect, imports, fileOptions, options } = prepare(source)
  if (!/^(proto[23]|\d{4})$/.test(dialect)) throw new SchemaError(`the syntax is "${dialect}"; use proto2 or proto3`)
  const parsed = protobuf.parse(text, { keepCase: true })
  const namespace = parsed.package === undefined ? parsed.root : parsed.root.define(parsed.package)
  const optionsOf: OptionsOf = (markers) => Object.keys(markers ?? {}).flatMap((name) => options.get(name) ?? [])
  const plain = imports.filter(({ kind }) => kind !== 'option')
  const indexesOf = (wanted: string) => plain.flatMap(({ kind }, index) => (kind === wanted ? [index] : []))
  const { nestedType, ...others } = declarationsIn(namespace, optionsOf)
  return {
    ...(dialect.startsWith('proto') ? { syntax: dialect } : { syntax: 'editions', edition: `EDITION_${dialect}` }),
    package: parsed.package,
    dependency: plain.map(({ name }) => name),
    publicDependency: indexesOf('public'),
    weakDependency: indexesOf('weak'),
    optionDependency: imports.filter(({ kind }) => kind === 'option').map(({ name }) => name),
    options: fileOptions,
    messageType: nestedType,
    ...others,
    service: namespace.nestedArray.flatMap((each) =>
      each instanceof protobuf.Service ? [serviceOf(each, optionsOf)] : [],
    ),
  }
}

function declarationsIn(
  { nestedArray }: protobuf.NamespaceBase,
  optionsOf: OptionsOf,
): Pick<Message, 'nestedType' | 'enumType' | 'extension'> {
  return {
    nestedType: nestedArray.flatMap((each) => (each instanceof protobuf.Type ? [messageOf(each, optionsOf)] : [])),
    enumType: nestedArray.flatMap((each) => (each instanceof protobuf.Enum ? [enumOf(each, optionsOf)] : [])),
    extension: nestedArray.flatMap((each) => (each instanceof protobuf.Field ? [fieldOf(each, optionsOf)] : [])),
  }
}

function messageOf(type: protobuf.Type, optionsOf: OptionsOf): Message {
  const oneofs = type.oneofsArray.filter(({ fieldsArray }) => !fieldsArray.some(isProto3Optional))
  const indexes = new Map<unknown, number>(oneofs.map((oneof, index) => [oneof, index]))
  // The parser copies an extension into the message that it extends.
  const own = type.fieldsArray.filter(({ declaringField }) => !declaringField)
  return {
    ...typeDeclarationOf(type, optionsOf, 1),
    ...declarationsIn(type, optionsOf),
    field: own.map((field) => ({ ...fieldOf(field, optionsOf), oneofIndex: indexes.get(field.partOf) })),
    oneofDecl: oneofs.map(({ name, options }) => ({ name, options: optionsOf(options) })),
    extensionRange: (type.extensions ?? []).map(([start = 0, end = 0]) => ({ start, end: end + 1 })),
  }
}

function fieldOf(field: protobuf.Field, optionsOf: OptionsOf): Field {
  const sibling = field.parent?.get(field.type)
  const isGroup = sibling instanceof protobuf.Type && 'group' in sibling && sibling.group === true
  const declaresGroup = isGroup && field.name === protobuf.util.lcFirst(field.type)
  const { rule } = field.toJSON()
  const singular = rule === 'required' ? 'LABEL_REQUIRED' : 'LABEL_OPTIONAL'
  return {
    name: declaresGroup ? field.name.toLowerCase() : field.name,
    number: field.id,
    label: field.repeated ? 'LABEL_REPEATED' : singular,
    ...(SCALAR.test(field.type) ? { type: `TYPE_${field.type.toUpperCase()}` } : { typeName: field.type }),
    ...(declaresGroup ? { type: 'TYPE_GROUP' } : {}),
    extendee: field.extend,
    proto3Optional: isProto3Optional(field) || undefined,
    options: optionsOf(field.options),
  }
}

function isProto3Optional({ options }: protobuf.Field): boolean {
  return options?.['proto3_optional'] === true
}

function enumOf(type: protobuf.Enum, optionsOf: OptionsOf): Enum {
  return {
    ...typeDeclarationOf(type, optionsOf, 0),
    value: Object.entries(type.values).map(([name, number]) => ({
      name,
      number,
      options: optionsOf(type.valuesOptions?.[name]),
    })),
  }
}

/** The parser's ranges are inclusive; `endShift` is added to their ends. */
function typeDeclarationOf(
  type: protobuf.Type | protobuf.Enum,
  optionsOf: OptionsOf,
  endShift: 0 | 1,
): TypeDeclaration {
  const reserved = type.reserved ?? []
  return {
    name: type.name,
    options: optionsOf(type.options),
    reservedRange: reserved
      .filter((each) => typeof each !== 'string')
      .map(([start = 0, end = 0]) => ({ start, end: end + endShift })),
    reservedName: reserved.filter((each) => typeof each === 'string'),
    visibility: type.visibility ? `VISIBILITY_${type.visibility.toUpperCase()}` : undefined,
  }
}

function serviceOf(service: protobuf.Service, optionsOf: OptionsOf): Service {
  return {
    name: service.name,
    options: optionsOf(service.options),
    method: service.methodsArray.map((method) => ({
      name: method.name,
      inputType: method.requestType,
      outputType: method.responseType,
      clientStreaming: method.requestStream,
      serverStreaming: method.responseStream,
      options: optionsOf(method.options),
    })),
  }
}
