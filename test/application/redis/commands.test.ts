import { beforeEach, expect, test } from 'vitest'
import { NO_REDIS, redisServer } from '../../support/redis.ts'
import { START_MS, startRedis } from './start-redis.ts'

beforeEach(({ skip }) => skip(redisServer === undefined, NO_REDIS))

test('a key expires after the millisecond of its deadline, however that was set', async () => {
  const { call, calls, advance } = await startRedis()
  calls(`SELECT 2; SET a 1 EX 2; PSETEX b 2000 1; SET c 1 PXAT ${START_MS + 2000}; MSET d 1 e 1; GETEX e PX 2000`)
  calls(`EXPIREAT d ${START_MS / 1000 + 2}; EVAL "redis.call('set', 'f', 1, 'ex', 2) error('late')" 0; RENAME a z`)
  calls('SET kept 1 PX 1; PERSIST kept; SET longer 1 PX 1; EXPIRE longer 3')
  advance(2000)
  expect(calls('DBSIZE; PTTL z; TTL longer; TIME')).toEqual([8, 0, 1, [`${START_MS / 1000 + 2}`, '0']])
  advance(1)
  expect(call('KEYS *')).toEqual(['kept', 'longer'])
  advance(1000)
  expect(call('KEYS *')).toEqual(['kept'])
})

test('a transaction has the time of its EXEC, and fails if a watched key expires or another client writes it', async () => {
  const { calls, advance, connect } = await startRedis()
  calls('MULTI; SET a 1 PX 100')
  advance(500)
  expect(calls('EXEC; PTTL a')).toEqual([['OK'], 100])
  const watch = (meanwhile: () => unknown) => {
    calls('WATCH a')
    meanwhile()
    return calls('MULTI; PING; EXEC')[2]
  }
  expect(watch(() => connect().calls('GET a; TTL a'))).toEqual(['PONG'])
  expect(watch(() => advance(101))).toBeNull()
  expect(watch(() => connect().call('SET a 2'))).toBeNull()
})

test('blocked clients are served oldest first, unless they have gone or their time is up', async () => {
  const { call, advance, connect } = await startRedis()
  const clients = ['BLPOP a 0', 'BLPOP b 0', 'BLMOVE a b LEFT LEFT 0', 'BRPOP a 1.5'].map((line) => {
    const client = connect()
    client.call(line)
    return client
  })
  clients[0]!.session.abandon!()
  advance(1499)
  call('RPUSH a job')
  expect(clients.map(({ reply }) => reply())).toEqual([null, ['b', 'job'], 'job', undefined])
  advance(1)
  expect(clients[3]!.reply()).toBeNull()
})

test('the ids and idle times of streams are virtual', async () => {
  const { call, calls, advance, connect } = await startRedis()
  const reader = connect()
  const member = connect()
  calls('XADD s * n 0; XGROUP CREATE s g $')
  reader.call('XREAD BLOCK 0 STREAMS s $')
  member.call('XREADGROUP GROUP g old BLOCK 0 STREAMS s >')
  const id = `${START_MS}-1`
  expect(call('XADD s MAXLEN ~ 10 * n 1')).toBe(id)
  for (const { reply } of [reader, member]) expect(reply()).toEqual([['s', [[id, ['n', '1']]]]])
  advance(999)
  expect(calls(`XAUTOCLAIM s g new 1000 0; XCLAIM s g new 1000 ${id}; XPENDING s g IDLE 1000 - + 9`)).toEqual([
    ['0-0', [], []],
    [],
    [],
  ])
  advance(1)
  call('XAUTOCLAIM s g new 1000 0')
  advance(7)
  expect(call('XPENDING s g - + 9')).toEqual([[id, 'new', 7, 2]])
})

test.each([2, 3])('subscribers in RESP%i get messages and expiry events in a fixed order', async (protocol) => {
  const { call, calls, advance, connect } = await startRedis()
  const subscriber = connect()
  subscriber.calls(`HELLO ${protocol}; PSUBSCRIBE n* ?ews *ws; SUBSCRIBE __keyevent@0__:expired __keyevent@0__:del`)
  calls(`CONFIG SET notify-keyspace-events EA; SET a 1 PX 5; EVAL "redis.call('publish', 'news', 'x')" 0`)
  advance(6)
  expect(subscriber.events).toEqual([
    'pmessage n* news x pmessage *ws news x pmessage ?ews news x',
    'message __keyevent@0__:expired a',
  ])
  subscriber.session.close()
  expect(call('PUBLISH news y')).toBe(0)
})

test('large collections have a fixed order, and random choices come from the seed', async () => {
  const { call, calls, connect } = await startRedis()
  const names = Array.from({ length: 600 }, (_, index) => `k${1000 + index}`)
  const pairs = `${names.join(' 1 ')} 1`
  calls(`MSET ${pairs}; HSET h ${pairs}; SADD s ${names.toReversed().join(' ')}; COPY s t`)
  expect(calls(`KEYS k*; HKEYS h; EVAL "return redis.call('smembers', 's')" 0`)).toEqual([names, names, names])
  const draws = (key: string) => connect().calls(`SPOP ${key} 3; RANDOMKEY; EVAL "return math.random(1e6)" 0`)
  expect(draws('s')).toEqual(draws('t'))
  expect(call('SCARD s')).toBe(597)
})

test('SCAN returns each key once, in pages, also if the client deletes them', async () => {
  const { call } = await startRedis()
  const names = [...'abcdefghijklmnopqrstuvwxyz']
  call(`MSET ${names.join(' 1 ')} 1`)
  const pages: string[][] = []
  let cursor = '0'
  do {
    const [next, keys] = call(`SCAN ${cursor}`) as [string, string[]]
    call(`DEL ${keys[0]}`)
    pages.push(keys)
    cursor = next
  } while (cursor !== '0')
  expect([pages.length, pages.flat().sort()]).toEqual([3, names])
})

test('only a command that changes something is a write', async () => {
  const { call, answers } = await startRedis()
  const accesses = ['SET a 1 NX EX 9', 'SET a 1 NX EX 9', 'LPOP l', 'EVAL "return 1" 0', 'DEL a'].map((line) => {
    call(line)
    return answers[0]!.access
  })
  expect(accesses).toEqual(['write', 'read', 'read', 'read', 'write'])
})

test('any password is accepted, and INFO tells nothing about the real machine', async () => {
  const { call, calls } = await startRedis()
  expect(calls('AUTH secret; AUTH me secret; HELLO 3 AUTH me secret')).toMatchObject(['OK', 'OK', { proto: 3 }])
  expect(call('INFO')).toMatch(/redis_version:\d.*loading:0/s)
  expect(call('INFO')).not.toMatch(/uptime|process_id|used_memory/)
})

test('a command that would leak real time or randomness is refused by name, even if a script catches the error', async () => {
  const { calls, events } = await startRedis()
  calls(
    `OBJECT IDLETIME a; CLIENT LIST; XINFO CONSUMERS s g; JSON.GET a; CONFIG SET maxmemory 1; EVAL "pcall(redis.call, 'lastsave')" 0`,
  )
  const names = [
    'OBJECT IDLETIME',
    'CLIENT LIST',
    'XINFO CONSUMERS',
    'JSON.GET',
    'CONFIG SET maxmemory',
    'LASTSAVE in a script',
  ]
  expect(events).toEqual(names.map((name) => `the Redis command ${name}`))
})

test('a restart keeps data and deadlines, and loses sessions and scripts', async () => {
  const { engine, calls, reply, events, connect } = await startRedis()
  const [sha] = calls('SCRIPT LOAD "return 1"; SET a 1 EX 9; BLPOP l 0')
  engine.dropSessions()
  expect(connect().calls(`TTL a; RPUSH l 1; EVALSHA ${sha} 0`)).toEqual([9, 1, expect.stringMatching(/^NOSCRIPT/)])
  expect([events, reply()]).toEqual([['end'], undefined])
})

test('a command may arrive in pieces, and a malformed one ends the session', async () => {
  const { session, events } = await startRedis()
  const replies: string[] = []
  for (const byte of '*2\r\n$4\r\necho\r\n$2\r\n\r\n\r\nPING\r\n*1\r\n:1\r\n') {
    session.receive(Buffer.from(byte))
    session.next()?.run(({ bytes }) => replies.push(bytes.toString()))
  }
  expect([...replies, ...events]).toEqual([
    '$2\r\n\r\n\r\n',
    '+PONG\r\n',
    expect.stringMatching(/^-ERR Protocol/),
    'end',
  ])
})

test('a check can read, but not write', async () => {
  const { calls, view } = await startRedis()
  calls('HSET h f 1; SELECT 1; SET \xc3\xa9 \xc3\xbc EX 9')
  expect([view.query('hgetall', ['h']), view.query('GET', ['é'])]).toEqual([{ f: '1' }, null])
  expect(['GET', 'TTL'].map((name) => view.query(name, ['é'], { db: 1 }))).toEqual(['ü', 9])
  expect(() => view.query('DEL', ['h'])).toThrow('cannot run DEL')
  expect(() => view.query('GET h')).toThrow("query('GET', ['key'])")
  expect(() => view.query('GET', ['h'])).toThrow('WRONGTYPE')
})

test('the comparison sees whether a key expires', async () => {
  const { calls, engine } = await startRedis()
  calls('SET hold:1 a EX 86400; SET hold:2 a')
  expect(engine.content().places[0]!.items.map((item) => item.has('expires'))).toEqual([true, false])
})
