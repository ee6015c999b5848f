/** Faults that last, and services that are busy. Each wrong service passes the short fault that is most like its own. */

import { describe, expect, test } from 'vitest'
import { everyNth } from '../support/amount.ts'
import { right, searched } from './cell-search.ts'

const CHARGE = 'billing: POST bank.example/charges'
const SEND = 'billing: send to invoices'
const LOST_INVOICE = 'LOST: the topic invoices'
const short = { compare: '{ outageMs: 200_000, backlog: 80 }' }

const helpers = `const sleep = (ms) => new Promise((done) => setTimeout(done, ms))
const tries = async (count, work) => {
  for (let left = count; left > 0; left--) if (await work().then(() => true, () => sleep(1000))) return true
}
const commit = ({ topic, partition }, offset) => consumer.commitOffsets([{ topic, partition, offset: String(Number(offset) + 1) }])
`
/** Its session outlasts its waits. Otherwise its commit would be refused, and the input would come again. */
const patient = right.replace('sessionTimeout: 6000', 'sessionTimeout: 45_000')
const running = (options: string) => helpers + patient.replace('{ eachMessage: bill }', options)

describe('an outage', { timeout: 120_000 }, () => {
  test('outlasts a number of attempts', async () => {
    const tryCell = await searched(running('{ eachMessage: (payload) => tries(30, () => bill(payload)) }'), short)
    expect(await tryCell(`${CHARGE}, refuse`)).toBe('passed')
    expect(await tryCell(`${CHARGE}, outage`)).toMatch(/^LOST/)
    expect(tryCell.search.bounds).toEqual({
      outageMs: 200_000,
      attempts: 1000,
      exits: 6,
      backlogRecords: 80,
      watchedMs: 360_000,
    })
  })

  test('of responses gives a slow retry its whole time after the last lost one', async () => {
    const slowly = `async (payload) => {
      const timer = setInterval(() => payload.heartbeat(), 3000)
      while (await bill(payload).catch(() => sleep(70_000).then(() => true)));
      clearInterval(timer)
    }`
    const tryCell = await searched(running(`{ eachMessage: ${slowly} }`), { ...short, settleMs: 90_000 })
    expect(await tryCell(`${CHARGE}, lose-retries`)).toBe('passed')
  })

  test('outlasts a timeout whose result is ignored', async () => {
    const tryCell = await searched(
      helpers + patient.replace(/await (producer.send.*)/, 'await Promise.race([$1, sleep(20_000)])'),
      short,
    )
    expect(await tryCell(`${SEND}, hold-and-kill`)).toBe('passed')
    expect(await tryCell(`${SEND}, hang`)).toBe(LOST_INVOICE)
  })

  test('is survived by a service whose backoff has no cap', async () => {
    const handler =
      'async (payload) => { for (let ms = 1000; !(await tries(1, () => bill(payload))); ms *= 2) await sleep(ms) }'
    const tryCell = await searched(running(`{ eachMessage: ${handler} }`), short)
    expect(await tryCell(`${CHARGE}, outage`)).toBe('passed')
  })

  test('may send inputs to a topic of dead letters that is not declared, and the faults of that send are tried', async () => {
    const park = "producer.send({ topic: 'orders.dlq', messages: [{ value: payload.message.value }] })"
    const handler = `async (payload) => (await tries(5, () => bill(payload))) || ${park}.catch(() => {})`
    const tryCell = await searched(running(`{ eachMessage: ${handler} }`), short)
    expect(await tryCell(`${CHARGE}, outage`)).toBe('passed')
    expect(await tryCell('billing: send to orders.dlq, refuse')).toMatch(/^LOST/)
  })

  test('is not run for a search that ends before it, whose seeds keep their cells', async () => {
    const park = "producer.send({ topic: 'orders.dlq', messages: [{ value: payload.message.value }] })"
    const service = running(`{ eachMessage: async (payload) => (await tries(5, () => bill(payload))) || ${park} }`)
    const brief = { compare: '{ outageMs: 20_000, backlog: 0 }' }
    const few = await searched(service, { ...brief, lastSeed: 1 })
    const lastSeed = few.search.cells.findIndex(({ fault }) => fault === 'outage') + 1
    const more = await searched(service, { ...brief, lastSeed })
    expect([few, more].map(({ search }) => search.endsBeforeOutages)).toEqual([true, undefined])
    expect(more.search.cells.slice(0, few.cells.length)).toEqual(few.search.cells)
    expect(more.cells.slice(few.cells.length)).toContain('billing: send to orders.dlq, refuse')
  })
})

describe('an outage or a hang', { timeout: 120_000 }, () => {
  test('outlasts a service that counts its attempts across restarts', async () => {
    const handler = `async (payload) => {
      const fs = require('fs')
      const path = '/tmp/attempts-' + payload.message.key
      fs.appendFileSync(path, 'x')
      if (fs.readFileSync(path).length <= 3) await bill(payload).catch(() => process.exit(1))
    }`
    const tryCell = await searched(running(`{ eachMessage: ${handler} }`), short)
    expect(await tryCell(`${CHARGE}, refuse`)).toBe('passed')
    expect(await tryCell(`${CHARGE}, outage`)).toMatch(/^LOST/)
  })

  test('is not ended by a server that closes its idle connection', async () => {
    const sibling = "require('http').createServer((request, response) => response.end()).listen(80)"
    const handler = `async (payload) => {
      const options = { method: 'PUT', signal: AbortSignal.timeout(30_000) }
      const isDone = await fetch('http://store/orders/' + payload.message.key, options).then(
        (response) => response.text().then(() => true),
        (error) => error.name === 'TimeoutError' ? false : process.exit(1),
      )
      if (isDone) await bill(payload)
    }`
    const tryCell = await searched(running(`{ eachMessage: ${handler} }`), { ...short, sibling })
    expect(await tryCell('billing: PUT store/orders/*, hang')).toMatch(/^LOST/)
  })
})

describe('a dependency that is away at the start', { timeout: 120_000 }, () => {
  const AT_START = 'billing: bank.example, all requests, outage-at-start'
  const starting = (whenAway: string) =>
    helpers +
    patient.replace('if (order === undefined)', 'if (order === undefined || !hasBank)').replace(
      'producer.connect()',
      `let hasBank = true
      const ping = async () => { if (!(await fetch('https://bank.example/ping')).ok) throw new Error('away') }
      tries(10, ping).then(async (isThere) => { if (!isThere) { ${whenAway} } }).then(() => producer.connect())`,
    )

  test('shows a service that goes on without it', async () => {
    const tryCell = await searched(starting('hasBank = false'), short)
    expect(await tryCell(`${CHARGE}, outage`)).toBe('passed')
    expect(await tryCell(AT_START)).toMatch(/^LOST/)
  })

  const reactions = ['process.exit(1)', 'await tries(Infinity, ping)']
  test.for(everyNth(2, reactions))('is survived with %s', async (whenAway) => {
    expect(await (await searched(starting(whenAway), short))(AT_START)).toBe('passed')
  })
})

describe('a busy service', { timeout: 120_000 }, () => {
  test('that is right passes each of these cells', async () => {
    const tryCell = await searched(right, short)
    const cells = tryCell.cells.filter((cell) => /, (outage|hang|stop|overtake|backlog|stop-in-\w+)$/.test(cell))
    expect(cells).toHaveLength(15)
    for (const cell of cells) expect([cell, await tryCell(cell)]).toEqual([cell, 'passed'])
  })

  test('loses a batch that it commits after the first chunk', async () => {
    const eachBatch = `async ({ batch }) => {
      for (const [at, message] of batch.messages.entries()) {
        await bill({ message })
        if (at % 20 === 19 || at === batch.messages.length - 1) await commit(batch, batch.lastOffset())
      }
    }`
    const tryCell = await searched(running(`{ autoCommit: false, eachBatch: ${eachBatch} }`), short)
    expect(await tryCell('billing: commit offsets, kill-after')).toBe('passed')
    expect(await tryCell('input: orders, backlog')).toMatch(/^LOST/)
  })

  test('loses a slow input if its workers commit the highest finished offset', async () => {
    const work = 'bill(payload).then(() => commit(payload, payload.message.offset)).catch(() => process.exit(1))'
    const tryCell = await searched(
      running(`{ autoCommit: false, eachMessage: async (payload) => void ${work} }`),
      short,
    )
    expect(await tryCell(`${CHARGE}, overtake`)).toMatch(/^LOST/)
  })

  test('loses the rest of a batch that is resolved at SIGTERM', async () => {
    const eachBatch =
      'async ({ batch, isRunning }) => { for (const message of batch.messages) if (isRunning()) await bill({ message }) }'
    const stop = "process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit(0)))\n"
    const tryCell = await searched(stop + running(`{ eachBatch: ${eachBatch} }`), short)
    expect(await tryCell(`${CHARGE}, kill-after`)).toBe('passed')
    expect(await tryCell(`${CHARGE}, stop`)).toMatch(/^LOST/)
  })

  test('loses the input for which its shutdown stops waiting', async () => {
    const deadline = `const deadline = new Promise((done) => process.on('SIGTERM', () => setTimeout(done, 8000)))
      process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit(0)))\n`
    const tryCell = await searched(
      deadline + running('{ eachMessage: (payload) => Promise.race([bill(payload), deadline]) }'),
      short,
    )
    expect(await tryCell(`${CHARGE}, stop`)).toBe('passed')
    expect(await tryCell(`${CHARGE}, stop-in-hang`)).toMatch(/^LOST/)
    expect(await tryCell(`${SEND}, stop-in-hang`)).toBe(LOST_INVOICE)
  })

  test('loses the input that its shutdown stops retrying', async () => {
    const retried = `let isStopping = false
      process.on('SIGTERM', () => (isStopping = true, consumer.disconnect().then(() => process.exit(0))))
      const persist = async (payload) => { while (!(await tries(1, () => bill(payload))) && !isStopping); }\n`
    const tryCell = await searched(retried + running('{ eachMessage: persist }'), short)
    expect(await tryCell(`${CHARGE}, stop`)).toBe('passed')
    expect(await tryCell(`${CHARGE}, stop-in-outage`)).toMatch(/^LOST/)
  })

  test('may exit at an error before the signal comes', async () => {
    const tryCell = await searched(
      running('{ eachMessage: (payload) => bill(payload).catch(() => process.exit(1)) }'),
      short,
    )
    expect(await tryCell(`${CHARGE}, stop-in-outage`)).toBe('passed')
  })

  test('is given the time that its backlog needs', async () => {
    const slow = 'async (payload) => { await sleep(4000); await bill(payload) }'
    const tryCell = await searched(running(`{ eachMessage: ${slow} }`), short)
    expect(await tryCell('input: orders, backlog')).toMatch(/^(passed|excluded)$/)
  })

  test('loses what it drops from a backlog without any fault', async () => {
    const eachBatch =
      'async ({ batch }) => { for (const message of batch.messages.slice(0, 20)) await bill({ message }) }'
    const service = running(`{ eachBatch: ${eachBatch} }`)
    const polling = "setInterval(() => fetch('https://bank.example/rates').catch(() => {}), 1000)\n"
    for (const each of [service, polling + service])
      expect(await (await searched(each, short))('input: orders, backlog')).toMatch(/^LOST/)
  })

  test('is not said to lose a backlog that waits for its quota', async () => {
    const quota = `let left = 40
      setInterval(() => fetch('https://bank.example/rates').catch(() => {}), 1000)
      let lastMs = Date.now()
      const queue = []
      setInterval(() => {
        if (left === 0 && Date.now() - lastMs >= 1_800_000) left = 40
        if (left === 0 || queue.length === 0) return
        left--
        lastMs = Date.now()
        producer.send(queue.shift())
      }, 200)\n`
    const tryCell = await searched(quota + right.replace('await producer.send(', 'queue.push('), short)
    expect(await tryCell('input: orders, backlog')).toBe('excluded')
  })

  test('is stuck if a batch outlasts its session each time', async () => {
    const eachBatch =
      'async ({ batch }) => { for (const { key } of batch.messages) await fetch("https://bank.example/" + key, { method: "PUT" }).then(() => sleep(300)) }'
    const tryCell = await searched(
      helpers + right.replace('{ eachMessage: bill }', `{ eachBatch: ${eachBatch} }`),
      short,
    )
    expect(await tryCell('input: orders, backlog')).toBe('STUCK: a group does not advance')
  })

  test('gets neither an outage nor a backlog if their bounds are 0', async () => {
    const { cells } = await searched(right, { compare: '{ outageMs: 0, backlog: 0 }' })
    expect(cells.filter((cell) => /outage|hang|backlog|orders, stop/.test(cell))).toEqual([])
  })
})

describe('a slow timer', { timeout: 120_000 }, () => {
  const buffering = (ms: number) =>
    `const buffer = []\nsetInterval(() => buffer.splice(0).forEach((record) => producer.send(record)), ${ms})\n${right.replace('await producer.send(', 'buffer.push(')}`

  test('is waited for', async () => {
    const tryCell = await searched(buffering(480_000), short)
    expect(await tryCell('billing: commit offsets, kill-after')).toBe(LOST_INVOICE)
    expect(await tryCell(`${CHARGE}, refuse`)).toBe('passed')
    expect(tryCell.search.bounds!.watchedMs).toBe(600_000)
  })

  test('is unjudged beyond its bound, unless it only keeps the process alive', async () => {
    const unjudgedIn = async (service: string) => (await searched(service, short)).search.scope.unjudged
    expect(await unjudgedIn(buffering(2 * 86_400_000))).toMatchObject([
      { name: 'late effects', reason: 'a timer fires only every 48 h', remedy: 'shorten its period with a setting' },
    ])
    expect(await unjudgedIn(`setInterval(() => {}, 2 ** 30)\n${right}`)).toEqual([])
  })
})

test('a service that drops duplicates must still know them after a restart', { timeout: 120_000 }, async () => {
  const line = '{"key": "o-{entity}", "value": {"id": "o-{entity}"}}\n'
  const handler = `async ({ message: { key, value } }) => {
    if (!seen.has(String(key))) await producer.send({ topic: 'invoices', messages: [{ key, value }] })
    seen.add(String(key))
  }`
  const verdictOn = async (service: string) => {
    const tryCell = await searched(`const seen = new Set()\n${service}`, { ...short, sample: line + line })
    return await tryCell('billing: commit offsets (before event 2), kill-after')
  }
  const service = running(`{ eachMessage: ${handler} }`)
  expect(await verdictOn(service)).toBe('DOUBLED: the topic invoices')
  expect(await verdictOn(service.replace('seen.add', 'String'))).toBe('passed')
})
