// `node kafkajs-secured.mjs DIRECTORY CASE...`: see ../secured-clients.night.test.ts, which has the same program for each client.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Kafka, Partitioners } from 'kafkajs'

const ROUNDS = 14
const [directory, ...cases] = process.argv.slice(2)
const read = (name) => readFileSync(join(directory, name), 'utf8')

function securityOf(protocol, mechanism, password) {
  if (mechanism === 'none') return { ssl: { ca: read('ca.pem') } }
  if (protocol === 'SSL') return { ssl: { ca: read('ca.pem'), key: read('alice.pem'), cert: read('alice.pem') } }
  const oauthBearerProvider = async () => ({ value: read(protocol === 'SASL_SSL' ? 'token' : 'unsecured-token') })
  return {
    ssl: protocol === 'SASL_SSL' && { ca: read('ca.pem') },
    sasl: { mechanism: mechanism.toLowerCase(), username: 'alice', password, oauthBearerProvider },
    // The default of 10 s exceeds the test's sessions, so kafkajs would re-authenticate more often than Kafka allows.
    reauthenticationThreshold: 1500,
  }
}

async function valuesOf(name, address, ...security) {
  const kafka = new Kafka({ brokers: [address], logLevel: 0, ...securityOf(...security) })
  const producer = kafka.producer({ transactionalId: name, createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  const consumer = kafka.consumer({ groupId: name })
  await consumer.subscribe({ topics: [name], fromBeginning: true })
  const values = []
  await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) })
  for (let round = 0; round < ROUNDS; round++) {
    const transaction = await producer.transaction()
    await transaction.send({ topic: name, messages: [{ value: String(round) }] })
    await (round === 1 ? transaction.abort() : transaction.commit())
    while (round !== 1 && !values.includes(String(round))) await pause(50)
    await pause(400)
  }
  await Promise.all([producer.disconnect(), consumer.disconnect()])
  return values.join(',')
}

for (const each of cases) {
  const [name, ...fields] = each.split(',')
  valuesOf(name, ...fields)
    .catch((error) => `failed: ${error}`)
    .then((outcome) => process.stdout.write(`${name} ${outcome}\n`))
}
