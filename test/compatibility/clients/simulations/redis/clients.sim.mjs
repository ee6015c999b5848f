// ioredis and node-redis in both protocols, and BullMQ with delays, retries and a job that stalls.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'

const url = 'redis://user:secret@localhost:6379/2'

async function useIoredis(protocol, key) {
  const { Redis } = await import('ioredis')
  const redis = new Redis(url, { protocol })
  const other = redis.duplicate()
  await redis.pipeline().del(key).sadd(key, 'b', 'a').pexpire(key, 60_000).exec()
  assert.deepEqual(await redis.multi().smembers(key).exec(), [[null, ['a', 'b']]])
  await redis.pexpireat(key, Date.now() + 500)
  assert.equal(await redis.blpop('nothing', 1), null)
  assert.equal(await redis.exists(key), 0)
  await other.subscribe(key)
  const message = new Promise((resolve) => other.on('message', (_, text) => resolve(text)))
  redis.defineCommand('announce', { numberOfKeys: 0, lua: "return redis.call('PUBLISH', ARGV[1], 'hello')" })
  await redis.announce(key)
  assert.equal(await Promise.race([message, sleep(1000)]), 'hello')
  await redis.sadd('done', key)
  await Promise.all([redis.quit(), other.quit()])
}

async function useNodeRedis(RESP, key) {
  const { createClient, WatchError } = await import('redis')
  const redis = await createClient({ url, RESP }).connect()
  const other = await redis.duplicate().connect()
  await redis.watch(key)
  await other.multi().del(key).xGroupCreate(key, 'group', '$', { MKSTREAM: true }).exec()
  await assert.rejects(redis.multi().del(key).exec(), WatchError)
  const read = other.xReadGroup('group', 'me', { key, id: '>' }, { BLOCK: 0 })
  await sleep(100)
  const id = await redis.xAdd(key, '*', { n: '1' })
  assert.ok(JSON.stringify(await read).includes(id))
  assert.ok(Math.abs(Number.parseInt(id, 10) - Date.now()) < 5000)
  const messages = []
  await other.pSubscribe(`${key}*`, (text) => messages.push(text))
  await redis.publish(key, 'hello')
  await other.pUnsubscribe()
  assert.deepEqual(messages, ['hello'])
  await redis.sAdd('done', key)
  await Promise.all([redis.close(), other.close()])
}

async function useBullMq({ outside }) {
  const { Queue, Worker } = await import('bullmq')
  const options = { connection: { host: 'cache' } }
  const queue = new Queue('jobs', options)
  const handle = async ({ name, attemptsMade, timestamp }) => {
    if (name === 'delayed') assert.ok(Date.now() - timestamp >= 4000)
    if (name === 'retried' && attemptsMade === 0) throw new Error('the first attempt fails')
    if (name === 'stalled' && outside.crashes++ === 0) process.exit(1)
  }
  new Worker('jobs', handle, { ...options, maxStalledCount: 9 })
  const jobs = { delayed: { delay: 4000 }, retried: { attempts: 2, backoff: 1000 }, stalled: { delay: 6000 } }
  for (const [name, own] of Object.entries(jobs)) await queue.add(name, {}, { jobId: `${name}-job`, ...own })
}

export default {
  cluster: { brokers: 1, faults: false },
  outside: () => ({ crashes: 0 }),
  databases: { cache: { kind: 'redis' } },
  processes: {
    ioredis: { faults: false, main: () => Promise.all([useIoredis(2, 'a'), useIoredis(3, 'b')]) },
    redis: { faults: false, main: () => Promise.all([useNodeRedis(2, 'c'), useNodeRedis(3, 'd')]) },
    bullmq: { main: useBullMq },
  },
  settleMs: 120_000,
  eventually: {
    'every client finishes': ({ databases }) => databases.cache.query('SCARD', ['done'], { db: 2 }) === 4,
    'every job completes': ({ databases }) => databases.cache.query('ZCARD', ['bull:jobs:completed']) === 3,
  },
}
