/** A correct service without a written check, and the verdicts at the cells of its variants. */

import { expect } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { Application } from '../../src/service-tests/simulated/application.ts'
import { generateApplicationPlan } from '../../src/service-tests/simulated/plans/application-plan.ts'
import { rehearse } from '../../src/service-tests/simulated/rehearse.ts'
import { countsOf } from '../../src/service-tests/simulated/report/application-counts.ts'
import { applicationHeadline } from '../../src/service-tests/simulated/report/application-story.ts'
import { pathOfPackage, written } from '../support/applications/one-process.ts'

export const right = `const { Kafka } = require(${pathOfPackage('kafkajs')})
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

const SAMPLE = '{"key": "o-{n}", "value": {"id": "o-{n}"}}'

export async function searched(
  service: string,
  { sample = SAMPLE, compare = 'true', sibling = '', settleMs = 20_000, lastSeed = Number.POSITIVE_INFINITY } = {},
) {
  const file = written({
    'app.sim.mjs': `export default {
      cluster: { brokers: 1, topics: ['invoices'] },
      http: { 'bank.example': () => new Response() },
      processes: { billing: { file: 'service.cjs' }, ${sibling && "store: { file: 'store.cjs' }"} },
      inputs: { orders: 'orders.jsonl' },
      compare: ${compare},
      settleMs: ${settleMs},
    }`,
    'service.cjs': service,
    'store.cjs': sibling,
    'orders.jsonl': sample,
  })
  const application = await Application.open(file)
  const profile = await rehearse(application, nodeHost(), { lastSeed })
  const cells = profile.search!.cells.map(({ site, fault, error = fault }) => `${site}, ${error}`)
  const tryCell = async (cell: string): Promise<string> => {
    expect(cells).toContain(cell)
    const { result } = await application.run(
      generateApplicationPlan(cells.indexOf(cell) + 1, profile, null),
      nodeHost(),
    )
    expect(countsOf(result, 'cell').size).toBe(1)
    if (countsOf(result, 'excluded').size > 0) return 'excluded'
    return result.violations.map(applicationHeadline)[0] ?? 'passed'
  }
  return Object.assign(tryCell, { cells, search: profile.search! })
}
