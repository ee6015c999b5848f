/** Each kind of cell finds its bug in a service without a written check, and the right service passes it. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { countsOf } from '../../src/sim/report/application-counts.ts'
import { applicationHeadline } from '../../src/sim/report/application-story.ts'
import { generateApplicationPlan } from '../../src/sim/swarm/application/application-plan.ts'
import { Application } from '../../src/testing/simulated/application.ts'
import { rehearse } from '../../src/testing/simulated/rehearse.ts'
import { pathOfPackage, written } from '../support/applications/one-process.ts'

const right = `const { Kafka } = require(${pathOfPackage('kafkajs')})
const kafka = new Kafka({ brokers: ['localhost:9092'], logLevel: 0 })
const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 6000, heartbeatInterval: 2000 })
const producer = kafka.producer()
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
setInterval(() => {}, 60_000)
const parse = (value) => { try { return JSON.parse(value) } catch { return undefined } }
async function bill({ message }) {
  const order = parse(message.value)
  if (order === undefined) return
  const headers = { 'Idempotency-Key': order.id }
  const { ok } = await fetch('https://bank.example/charges', { method: 'POST', headers, body: order.id })
  if (!ok) throw new Error('refused')
  const value = JSON.stringify({ order: order.id, id: require('crypto').randomUUID(), at: new Date() })
  await producer.send({ topic: 'invoices', messages: [{ value }] })
}
producer.connect()
  .then(() => consumer.subscribe({ topic: 'orders', fromBeginning: true }))
  .then(() => consumer.run({ eachMessage: bill }))`

async function searched(service: string, sample = '{"key": "o-{n}", "value": {"id": "o-{n}"}}') {
  const file = written({
    'app.sim.mjs': `export default {
      cluster: { brokers: 1, topics: ['invoices'] },
      http: { 'bank.example': () => new Response() },
      processes: { billing: { file: 'service.cjs' } },
      inputs: { orders: 'orders.jsonl' },
      compare: true,
      settleMs: 20_000,
    }`,
    'service.cjs': service,
    'orders.jsonl': sample,
  })
  const application = await Application.open(file)
  const profile = await rehearse(application, nodeHost())
  const cells = profile.search!.cells.map(({ site, fault, error = fault }) => `${site}, ${error}`)
  return async (cell: string): Promise<string> => {
    expect(cells).toContain(cell)
    const { result } = await application.run(
      generateApplicationPlan(cells.indexOf(cell) + 1, profile, null),
      nodeHost(),
    )
    expect(countsOf(result, 'cell').size).toBe(1)
    return result.violations.map(applicationHeadline)[0] ?? 'passed'
  }
}

const bugs = [
  [
    'order.id }',
    'String(Math.random()) }',
    'billing: POST bank.example/charges, kill-after',
    'DOUBLED: the requests to bank.example/charges',
  ],
  ['order.id }', 'String(Math.random()) }', 'input: orders, twice', 'DOUBLED: the requests to bank.example/charges'],
  [
    "throw new Error('refused')",
    'return',
    'billing: POST bank.example/charges, refuse',
    'LOST: the requests to bank.example/charges, the topic invoices',
  ],
  ['await producer.send', 'producer.send', 'billing: send to invoices, hold-and-kill', 'LOST: the topic invoices'],
  ['catch { return undefined }', 'finally {}', 'input: orders, undecodable', 'STUCK: a record cannot be decoded'],
  [
    'fromBeginning: true',
    'fromBeginning: false',
    'input: orders, no-offsets',
    'LOST AT A FIRST DEPLOYMENT: a new group skips older records',
  ],
  ['process.exit(1)', 'undefined', 'billing: Fetch requests, UNKNOWN_SERVER_ERROR', 'STUCK: a consumer has stopped'],
] as const

test('a service with seven bugs has each found at its cell', async () => {
  const tryCell = await searched(bugs.reduce<string>((text, [from, to]) => text.replace(from, to), right))
  const found = []
  for (const [, , cell] of bugs) found.push(await tryCell(cell))
  expect(found).toEqual(bugs.map(([, , , finding]) => finding))
}, 60_000)

test('without them it passes those cells, although its records have random ids and times', async () => {
  const tryCell = await searched(right)
  for (const [, , cell] of bugs) expect([cell, await tryCell(cell)]).toEqual([cell, 'passed'])
  expect(await tryCell('billing: POST bank.example/charges, lose-retries')).toBe('passed')
}, 60_000)

test("a loss that outlasts a client's retries reaches the code that handles its error", async () => {
  const client = 'const again = (...args) => fetch(...args).catch(() => fetch(...args)).catch(() => fetch(...args))\n'
  const service = right.replace('await fetch', 'await again')
  const dropping = service.replace('order.id })', 'order.id }).catch(() => ({}))\nif (ok === undefined) return')
  const tryCell = await searched(client + dropping)
  expect(await tryCell('billing: POST bank.example/charges, lose-response')).toBe('passed')
  expect(await tryCell('billing: POST bank.example/charges, lose-retries')).toBe('LOST: the topic invoices')
}, 60_000)

test('an effect that comes minutes after the commit is compared too', async () => {
  const tryCell = await searched(
    right.replace('await producer.send(', 'setTimeout((record) => producer.send(record), 200_000, '),
  )
  expect(await tryCell('billing: commit offsets, kill-after')).toBe('LOST: the topic invoices')
}, 60_000)

test('a sample on which the service does not act tests nothing', async () => {
  await expect(searched(right, '{"value": "no JSON {n}"}')).rejects.toThrow(/^NOT TESTED: .*the input changes no topic/)
}, 60_000)
