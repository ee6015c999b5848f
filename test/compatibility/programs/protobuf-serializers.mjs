// `node protobuf-serializers.mjs URL confluent|kafkajs < STEPS`; see ../protobuf-serializers.night.test.ts.

import { createRequire } from 'node:module'
import { json } from 'node:stream/consumers'

const load = createRequire(new URL('../clients/package.json', import.meta.url))
const [url, library] = process.argv.slice(2)

function confluent() {
  const { SchemaRegistryClient, ProtobufSerializer, ProtobufDeserializer, SerdeType } =
    load('@confluentinc/schemaregistry')
  const { createFileRegistry, fromBinary, fromJson } = load('@bufbuild/protobuf')
  const { FileDescriptorProtoSchema } = load('@bufbuild/protobuf/wkt')
  const client = () => new SchemaRegistryClient({ baseURLs: [url] })
  return {
    write(files, value) {
      const [money, order] = files.map((file) =>
        fromBinary(FileDescriptorProtoSchema, Buffer.from(file.descriptor, 'base64')),
      )
      const type = createFileRegistry(order, () => money).getMessage('shop.Order')
      const serializer = new ProtobufSerializer(client(), SerdeType.VALUE, { autoRegisterSchemas: true })
      serializer.registry.add(type)
      return serializer.serialize('orders', fromJson(type, value))
    },
    read: (bytes) => new ProtobufDeserializer(client(), SerdeType.VALUE, {}).deserialize('orders', bytes),
  }
}

function kafkajs() {
  const { SchemaRegistry } = load('@kafkajs/confluent-schema-registry')
  const client = () => new SchemaRegistry({ host: url })
  return {
    async write([money, order], value) {
      const references = [{ name: money.name, subject: money.name, version: 1 }]
      await client().register({ type: 'PROTOBUF', schema: money.source }, { subject: money.name })
      const { id } = await client().register(
        { type: 'PROTOBUF', schema: order.source, references },
        { subject: 'orders-value' },
      )
      return client().encode(id, value)
    },
    read: (bytes) => client().decode(bytes),
  }
}

const { write, read } = { confluent, kafkajs }[library]()
const results = []
for (const { files, value, hex } of await json(process.stdin))
  results.push(value ? (await write(files, value)).toString('hex') : await read(Buffer.from(hex, 'hex')))
process.stdout.write(JSON.stringify(results, (key, value) => (key === '$typeName' ? undefined : value)))
