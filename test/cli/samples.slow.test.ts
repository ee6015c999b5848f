/** Unedited exports in both modes. An output has no key, and only one of the renamed ids of its input. */

import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { pathOfPackage, written } from '../support/applications/one-process.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run } = samsaInTests()

const service = `const { Kafka } = require(${pathOfPackage('kafkajs')})
const kafka = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? 'localhost:9092'], logLevel: 0 })
const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 6000, heartbeatInterval: 500, maxWaitTimeInMs: 500 })
const producer = kafka.producer()
consumer.on(consumer.events.CRASH, () => process.exit(1))
function invoiceOf(key, { orderId, paymentId, productId }) {
  if (productId !== 1 || String(orderId) !== String(key)) throw new Error('invalid order')
  return JSON.stringify({ paymentId })
}
async function bill({ message: { key, value } }) {
  const messages = [{ value: value[0] === 0 ? value : invoiceOf(key, JSON.parse(value)) }]
  await producer.send({ topic: 'invoices', messages }).catch((error) => { if (process.argv[2] === 'right') throw error })
}
producer.connect()
  .then(() => consumer.subscribe({ topic: 'orders', fromBeginning: true }))
  .then(() => consumer.run({ eachMessage: bill }))`

const fields = ['orderId', 'eventId', 'paymentId', 'productId']
const idForms = { numbers: (n: number) => n, UUIDs: (n: number) => `3f2b8c1e-9d4a-4e6b-a7c5-0e1f2a3b4c5${n}` }

function project(ids: keyof typeof idForms, kind: string, samples = {}): string {
  const idOf = idForms[ids]
  const records = [1, 2, 1].map((order, offset) => {
    const value = { orderId: idOf(order), eventId: idOf(3 + offset), paymentId: idOf(6 + offset), productId: 1 }
    return JSON.stringify({
      topic: 'orders',
      partition: 0,
      offset,
      key: `${idOf(order)}`,
      payload: JSON.stringify(value),
    })
  })
  return written({
    'app.sim.mjs': `export default {
      cluster: { brokers: 1, topics: ['invoices'] },
      processes: { billing: { file: 'service.cjs', args: ['${kind}'] } },
      inputs: { orders: 'orders.json' },
      samples: ${JSON.stringify(samples)},
      compare: { ignore: ['undecodable input'] },
    }`,
    'service.cjs': service,
    'orders.json': records.join('\n'),
    'order.avsc': JSON.stringify({
      type: 'record',
      name: 'Order',
      fields: fields.map((name) => ({ name, type: 'int' })),
    }),
  })
}

const simulated = (file: string, seeds: number) =>
  run('chaos', `--app=${file}`, '--jobs=1', `--seeds=${seeds}`, '--allow-incomplete')

function inRealTime(ids: keyof typeof idForms, kind: string) {
  const folder = dirname(project(ids, kind))
  const options = ['--input=orders', '--output=invoices', '--only=refuse-output', '--settle=1']
  return run(
    'chaos',
    ...options,
    `--sample=${join(folder, 'orders.json')}`,
    '--',
    process.execPath,
    join(folder, 'service.cjs'),
    kind,
  )
}

const passed = {
  code: 0,
  stdout: expect.stringMatching(/^orders.json: 3 records; .*but not value.productId(?!.*UNJUDGED)/ms),
}

test('a correct service passes with an export in both modes', async () => {
  expect(await simulated(project('UUIDs', 'right'), 4)).toMatchObject(passed)
  expect(await inRealTime('numbers', 'right')).toMatchObject(passed)
}, 300_000)

test('a loss is traced to a renamed id in real time', async () => {
  expect(await inRealTime('UUIDs', 'wrong')).toMatchObject({
    code: 10,
    stdout: expect.stringMatching(/^LOST.*\n?.*a\d{7}-/m),
  })
}, 300_000)

test('a simulation encodes an export with its schema, and traces a loss by the decoded fields', async () => {
  expect(await simulated(project('numbers', 'wrong', { schema: 'order.avsc', keyFormat: 'long' }), 14)).toMatchObject({
    code: 10,
    stdout: expect.stringMatching(/^LOST.*\n?.*\b[12]001\d{3}\b/m),
  })
}, 300_000)
