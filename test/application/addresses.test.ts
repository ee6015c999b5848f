import { expect, test } from 'vitest'
import { pathOfPackage, runMain } from '../support/applications/one-process.ts'

const login = (mechanism: string) => `ssl: true, sasl: { mechanism: '${mechanism}', username: 'a', password: 'b' }`

test.for([
  "brokers: ['localhost:9092']",
  "brokers: ['broker:29092']",
  `brokers: ['kafka.example:9092'], ${login('plain')}`,
  `brokers: ['kafka.example:25073'], ${login('scram-sha-256')}`,
  `brokers: bootstrap, ${login('scram-sha-512')}`,
  "brokers: bootstrap, sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: 'a' }) }",
])('a client with %s reaches the simulated cluster', async (options) => {
  const { lines } = await runMain(
    `const producer = new Kafka({ ${options} }).producer()
    await producer.connect()
    await producer.send({ topic: 'jobs', messages: [{ key: 'a', value: '' }] })`,
    { head: `import { Kafka } from ${pathOfPackage('kafkajs')}` },
  )
  expect(lines).toContain('sends offset 0 of jobs-0 (a)')
})

test.for([
  ["connect(3306, 'db.test')", /MySQL \(a connection to db.test:3306\) at .*app.sim.mjs:4, .*assertUnderFaults/],
  ["connect(27017, 'db.test')", /kind: 'mongodb'/],
  ["connect(4000, 'db.test').write('AMQP\\0\\0\\x09\\x01')", /RabbitMQ/],
  ["connect(4000, 'db.test')", /db.test:4000 at .*app.sim.mjs:4, .*its protocol is not/],
  ["connect(5432, 'db.test')", /databases: { db: { kind: 'postgres' } }/],
  ["connect(4000, 'db.test').write('*1\\r\\n$4\\r\\nPING\\r\\n')", /kind: 'redis'/],
  ["await fetch('https://bank.test')", /add a handler: http: { 'bank.test':/],
] as const)('%s is refused by name', async ([call, message]) => {
  const { violations } = await runMain(call, { head: "import { connect } from 'node:net'" })
  expect(violations[0]?.message).toMatch(message)
})

test('the schema registry answers at any address, and checks compatibility', async () => {
  const body = `console.log((await (await fetch('https://registry.test/schemas/ids/1')).json()).schema)
    for (const schema of ['"string"', '"long"'])
      console.log((await fetch('http://localhost:8081/subjects/a/versions', { method: 'POST', body: JSON.stringify({ schema }) })).status)`
  const withSchema = (schema: string) =>
    runMain(body, { fields: `registry: { subjects: { a: { schema: '${schema}' } } },` })
  expect((await withSchema('"int"')).logs).toEqual(['"int"', '409', '200'])
  await expect(withSchema('{')).rejects.toThrow('the registry refuses the subject a: ')
  expect((await runMain(body)).violations[0]?.message).toContain('add `registry: true`')
})
