// `node confluent-serializers.mjs WRITE_URL READ_URL < STEPS`; see ../serializers.slow.test.ts.

import { createRequire } from 'node:module'
import { json } from 'node:stream/consumers'

const load = createRequire(new URL('../clients/package.json', import.meta.url))
const confluent = load('@confluentinc/schemaregistry')
const { create } = load('@bufbuild/protobuf')
const { SourceContextSchema } = load('@bufbuild/protobuf/wkt')
const { VALUE } = confluent.SerdeType
const [writing, reading] = process.argv.slice(2).map((url) => new confluent.SchemaRegistryClient({ baseURLs: [url] }))
const names = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' }

async function serialize({ type, schema, value }) {
  if (type === 'PROTOBUF') {
    const serializer = new confluent.ProtobufSerializer(writing, VALUE, { autoRegisterSchemas: true })
    serializer.registry.add(SourceContextSchema)
    return serializer.serialize(type, create(SourceContextSchema, value))
  }
  const useSchemaId = await writing.register(`${type}-value`, { schemaType: type, schema })
  return new confluent[`${names[type]}Serializer`](writing, VALUE, { useSchemaId }).serialize(type, value)
}

const results = []
for (const step of await json(process.stdin)) {
  try {
    const bytes = await serialize(step)
    const value = await new confluent[`${names[step.type]}Deserializer`](reading, VALUE, {}).deserialize(
      step.type,
      bytes,
    )
    results.push({ hex: bytes.toString('hex'), value: { ...value, $typeName: undefined } })
  } catch ({ status, message }) {
    results.push({ status, message })
  }
}
process.stdout.write(JSON.stringify(results))
