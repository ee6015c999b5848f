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
let connected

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

async function poll(work) {
  for (;; await sleep(waitMs)) await work().catch(log)
}

async function consume(topics, autoCommit, handle) {
  const times = { sessionTimeout: 10000, rebalanceTimeout: 12000, heartbeatInterval: waitMs, maxWaitTimeInMs: waitMs }
  const consumer = kafka.consumer({ groupId: 'shop', ...times })
  consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || exit(payload.error))
  await consumer.subscribe({ topics, fromBeginning: true })
  await consumer.run({
    autoCommit,
    eachMessage({ topic, partition, message, heartbeat }) {
      const offsets = [{ topic, partition, offset: String(Number(message.offset) + 1) }]
      // kafkajs rejoins its group only if it gets the broker's own error back.
      const commit = () => consumer.commitOffsets(offsets).catch((error) => Promise.reject(error.cause ?? error))
      return handle(JSON.parse(message.value), { topic, commit, heartbeat })
    },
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

module.exports = { call, consume, db, exit, listen, log, poll, remember, retried, send, serve, transaction }
`
