/** The code that all services share, and that is right. The modes differ only in its environment. */

export const RUNTIME = `const { Kafka } = require('kafkajs')
const { env } = process
const waitMs = Number(env.WAIT_MS)
const retry = { retries: 30, initialRetryTime: 100, maxRetryTime: 500 }
const kafka = new Kafka({ brokers: [env.KAFKA_BROKERS], logLevel: 0, connectionTimeout: 10000, retry })
const producer = kafka.producer()
const db = env.DATABASE_URL ? new (require('pg').Pool)({ connectionString: env.DATABASE_URL }) : undefined
const sleep = (ms) => new Promise((done) => setTimeout(done, ms))
const log = (error) => console.log(error.message)
db?.on('error', log).on('connect', (client) => client.on('error', log))
const amounts = {}
const workers = new Set()
let connected
let consumer
let joins = 0
let lastTurn

function exit(error) {
  log(error)
  process.exit(1)
}

async function send(topic, key, value) {
  await (connected ??= producer.connect())
  await producer.send({ topic, messages: [{ key, value: JSON.stringify(value) }] })
}

async function call(method, path, body, more) {
  const headers = { 'content-type': 'application/json', ...more }
  const response = await fetch(env.BANK_URL + path, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error('status ' + response.status)
  return response.json()
}

async function transaction(work) {
  const client = await db.connect()
  try {
    await client.query('BEGIN')
    await work(client)
    await client.query('COMMIT')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}

async function remember(order, id, amount) {
  amounts[order] = { ...amounts[order], [id]: amount }
  return Object.values(amounts[order]).reduce((sum, each) => sum + each)
}

async function retried(work) {
  while (!(await work().then(() => true, log))) await sleep(250)
}

async function tried(count, pauseMs, work) {
  for (let left = count - 1; left > 0; left--) {
    if (await work().then(() => true, log)) return
    await sleep(pauseMs)
  }
  await work()
}

async function expiry(ms) {
  await sleep(ms)
  throw new Error('timeout')
}

function every(ms, work) {
  let running
  setInterval(() => (running ??= work().catch(log).then(() => (running = undefined))), ms)
}

async function poll(work) {
  for (;; await sleep(waitMs)) await work().catch(log)
}

async function subscribe(topics) {
  const times = { sessionTimeout: 10000, rebalanceTimeout: 12000, heartbeatInterval: waitMs, maxWaitTimeInMs: waitMs }
  consumer = kafka.consumer({ groupId: 'shop', ...times })
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || exit(payload.error))
  consumer.on(consumer.events.GROUP_JOIN, () => joins++)
  await consumer.subscribe({ topics, fromBeginning: true })
}

function recordOf({ topic, partition }, { offset, value }, heartbeat) {
  return { event: JSON.parse(value), topic, partition, offset, heartbeat, joins }
}

async function commitAfter(records) {
  const last = new Map(records.map((record) => [record.topic + record.partition, record]))
  const offsets = [...last.values()].map(({ topic, partition, offset }) => ({ topic, partition, offset: String(Number(offset) + 1) }))
  // kafkajs rejoins its group only if it gets the broker's own error back.
  if (offsets.length > 0) await consumer.commitOffsets(offsets).catch((error) => Promise.reject(error.cause ?? error))
}

// A record from before the last join may belong to another member now, and comes again.
async function commitInTurn(records) {
  const earlier = lastTurn
  let pass
  lastTurn = new Promise((done) => (pass = done))
  await earlier
  await commitAfter(records.filter((record) => record.joins === joins)).catch(exit)
  pass()
}

async function consume(topics, autoCommit, handle) {
  await subscribe(topics)
  await consumer.run({
    autoCommit,
    eachMessage({ message, heartbeat, ...place }) {
      const record = recordOf(place, message, heartbeat)
      return handle(record.event, { ...record, commit: commitAfter.bind(undefined, [record]) })
    },
  })
}

async function consumeBatches(topics, options, handle) {
  await subscribe(topics)
  await consumer.run({
    ...options,
    eachBatch: ({ batch, ...tools }) => handle(batch.messages.map((message) => recordOf(batch, message, tools.heartbeat)), tools),
  })
}

// Hands the batches of several partitions over at once, as a poll of other clients does.
function gathered(handle) {
  let batches = []
  let handled
  return (batch) => {
    if (batches.push(batch) === 1) handled = sleep(300).then(() => handle(batches.splice(0)))
    return handled
  }
}

async function inPool(size, work) {
  while (workers.size >= size) await Promise.race(workers)
  const worker = work().catch(exit).then(() => workers.delete(worker))
  workers.add(worker)
}

// Without heartbeats, a long wait would end the session, and the record would come again.
function beating(handle) {
  return async (event, record) => {
    const timer = setInterval(() => record.heartbeat().catch(log), waitMs)
    await handle(event, record).finally(() => clearInterval(timer))
  }
}

function stopAtSigterm() {
  process.once('SIGTERM', async () => {
    await consumer?.disconnect().catch(log)
    process.exit(0)
  })
}

function listen(listener) {
  const server = require('node:http').createServer(listener)
  server.on('error', () => exit(new Error('Goodbye.')))
  return new Promise((done) => server.listen(Number(env.PORT), env.HOST, done))
}

async function serve(handle) {
  await (connected ??= producer.connect())
  await listen((request, response) => {
    const respond = (status) => response.headersSent || response.writeHead(status).end()
    let body = ''
    request.on('data', (chunk) => (body += chunk))
    request.on('end', () => handle(JSON.parse(body), { commit: () => respond(200) }).catch(() => respond(500)))
  })
}

module.exports = { call, db, every, exit, expiry, listen, log, poll, remember, retried, send, serve, sleep, transaction, tried }
Object.assign(module.exports, { beating, commitAfter, commitInTurn, consume, consumeBatches, gathered, inPool, stopAtSigterm })
`
