/**
 * Protobuf with `protobufjs`. A schema must parse, and every import must be a reference or a file that ships with
 * serializers. Type names are resolved if the source of every import is at hand.
 */

import protobuf from 'protobufjs'
import descriptor from 'protobufjs/ext/descriptor.js'
import type { Dependency, SchemaFormat } from '../../../registry/formats/format.ts'
import { isSerializedDescriptor } from '../../../registry/formats/protobuf-descriptor.ts'
import { SchemaError } from '../../../registry/json.ts'
import { messageOf } from '../../../world/message-of.ts'

/** Serializers do not register these. */
const BUILT_IN = /^(google\/(protobuf|type)|confluent)\//

export const protobufFormat: SchemaFormat = {
  whyIncomparable: 'this registry does not check the evolution of Protobuf schemas yet',
  read(schema, { dependencies, isNew }) {
    try {
      if (isNew) check(schema, dependencies)
      return { text: schema }
    } catch (error) {
      // The package throws plain errors.
      throw new SchemaError(messageOf(error))
    }
  },
}

function check(schema: string, dependencies: readonly Dependency[]): void {
  if (schema.trim() === '') throw new SchemaError('the schema is empty')
  const root = new protobuf.Root()
  const files = [...dependencies.map((each) => each.schema), schema]
  let isComplete = !files.some(isSerializedDescriptor)
  for (const name of new Set(files.flatMap((file) => load(file, root)))) {
    if (dependencies.some((each) => each.name === name)) continue
    if (!BUILT_IN.test(name))
      throw new SchemaError(`it imports ${name}; register that file and list it in "references"`)
    const bundled = protobuf.common.get(name)?.nested
    if (bundled === undefined) isComplete = false
    else root.addJSON(bundled)
  }
  if (isComplete) root.resolveAll()
}

/** Returns the file's imports. */
function load(file: string, root: protobuf.Root): readonly string[] {
  if (!isSerializedDescriptor(file)) return protobuf.parse(file, root, { keepCase: true }).imports ?? []
  try {
    const decoded = descriptor.FileDescriptorProto.decode(Buffer.from(file, 'base64'))
    return (decoded as { dependency?: string[] }).dependency ?? []
  } catch (error) {
    throw new SchemaError(`it is neither .proto source nor a FileDescriptorProto in base64 (${messageOf(error)})`)
  }
}
