// `node kafkajs-serializers.mjs WRITE_URL READ_URL < STEPS`; see ../serializers.slow.test.ts.

import { createRequire } from 'node:module'
import { json } from 'node:stream/consumers'

const load = createRequire(new URL('../clients/package.json', import.meta.url))
const { SchemaRegistry } = load('@kafkajs/confluent-schema-registry')
const [writing, reading] = process.argv.slice(2).map((host) => new SchemaRegistry({ host }))
const results = []
for (const { type, schema, value } of await json(process.stdin)) {
  try {
    const { id } = await writing.register({ type, schema }, { subject: `${type}-value` })
    const bytes = await writing.encode(id, value)
    results.push({ hex: bytes.toString('hex'), value: await reading.decode(bytes) })
  } catch ({ status, message }) {
    results.push({ status, message })
  }
}
process.stdout.write(JSON.stringify(results))
