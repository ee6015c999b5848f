/** Reads and writes a FileDescriptorProto in base64. Its options stay encoded, because only its imports say what they mean. */

import protobuf from 'protobufjs'
import descriptor from 'protobufjs/ext/descriptor.js'
import { messageOf } from '../../../../../world/message-of.ts'
import { SchemaError } from '../../../json.ts'
import { rewritten } from '../../../protobuf/rewrite.ts'
import type { Field, Message, ProtoFile } from '../../../protobuf/schema.ts'

/** Returns a new copy of the types of descriptor.proto. */
export function descriptorTypes(): protobuf.Root {
  return protobuf.Root.fromJSON(descriptor.FileDescriptorProto.root.toJSON())
}

const fileType = withEncodedOptions(descriptorTypes()).lookupType('google.protobuf.FileDescriptorProto')

function withEncodedOptions(root: protobuf.Root): protobuf.Root {
  for (const type of root.define('google.protobuf').nestedArray) {
    if (!(type instanceof protobuf.Type)) continue
    const options = type.fields['options']
    if (options !== undefined) type.remove(options).add(new protobuf.Field('options', options.id, 'bytes'))
  }
  return root
}

/** @throws {SchemaError} */
export function readDescriptor(base64: string): ProtoFile<Uint8Array> {
  const file = decoded(base64)
  const { dependency, messageType, enumType, extension, service } = file
  if ([dependency, messageType, enumType, extension, service].every(({ length }) => length === 0)) {
    throw new SchemaError(
      'it is neither .proto source nor a FileDescriptorProto that declares anything; of a FileDescriptorSet, register each file',
    )
  }
  checkNames(file)
  return rewritten<Uint8Array, Uint8Array>(
    { ...file, syntax: file.syntax || 'proto2' },
    {
      options: (options) => options,
      field: (field) => ({ ...field, typeName: field.typeName || undefined, extendee: field.extendee || undefined }),
      message: withoutSyntheticOneofs,
    },
  )
}

function decoded(base64: string): ProtoFile<Uint8Array> {
  try {
    const message = fileType.decode(Buffer.from(base64, 'base64'))
    const { name: _name, sourceCodeInfo: _info, ...file } = fileType.toObject(message, { enums: String, arrays: true })
    return file as ProtoFile<Uint8Array>
  } catch (error) {
    throw new SchemaError(`it is neither .proto source nor a FileDescriptorProto in base64 (${messageOf(error)})`)
  }
}

/** Names are written into source as they are, so they must not hold anything that has a meaning there. */
function checkNames(value: unknown, key = ''): void {
  if (typeof value === 'string' && key !== 'defaultValue' && key !== 'jsonName') {
    const isPath = key === 'dependency' || key === 'optionDependency'
    if (!(isPath ? /^[^"\\\n]*$/ : /^[\w.]*$/).test(value))
      throw new SchemaError(`the descriptor has the invalid ${key} ${JSON.stringify(value.slice(0, 100))}`)
  } else if (Array.isArray(value)) {
    for (const each of value) checkNames(each, key)
  } else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    for (const [name, each] of Object.entries(value)) checkNames(each, name)
  }
}

function withoutSyntheticOneofs(message: Message<Uint8Array>): Message<Uint8Array> {
  const synthetic = new Set(message.field.filter((each) => each.proto3Optional).map((each) => each.oneofIndex))
  const oneofDecl = message.oneofDecl.filter((_, index) => !synthetic.has(index))
  const indexes = new Map<unknown, number>(oneofDecl.map((oneof, index) => [oneof, index]))
  const moved = (field: Field<Uint8Array>) => indexes.get(message.oneofDecl[field.oneofIndex ?? -1])
  return { ...message, oneofDecl, field: message.field.map((field) => ({ ...field, oneofIndex: moved(field) })) }
}

/** The file has the name `default`, as in Confluent's registry. Deserializers rename it to what its reference says. */
export function descriptorText(file: ProtoFile<Uint8Array | undefined>): string {
  const complete = rewritten<Uint8Array | undefined, Uint8Array | undefined>(file, {
    options: (options) => options,
    message: withSyntheticOneofs,
  })
  const syntax = file.syntax === 'proto2' ? undefined : file.syntax
  const bytes = fileType.encode(fileType.fromObject({ ...complete, name: 'default', syntax })).finish()
  return Buffer.from(bytes).toString('base64')
}

/** Each `optional` field of proto3 gets a oneof of its own, which is named as protoc names it. */
function withSyntheticOneofs<Options>(message: Message<Options>): Message<Options> {
  const oneofDecl = [...message.oneofDecl]
  const taken = new Set([...message.field, ...oneofDecl].map(({ name }) => name))
  const field = message.field.map((each) => {
    if (!each.proto3Optional) return each
    let name = each.name.startsWith('_') ? each.name : `_${each.name}`
    while (taken.has(name)) name = `X${name}`
    taken.add(name)
    return { ...each, oneofIndex: oneofDecl.push({ name }) - 1 }
  })
  return { ...message, field, oneofDecl }
}
