// What a service can expect of Prisma's native engine. Each probe gets a new client, and throws if it finds something else.
import assert from 'node:assert/strict'
import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Prisma, PrismaClient } from './client.mjs'

const at = new Date('2024-02-29T12:34:56.789Z')
const clientWith = (query) => new PrismaClient({ datasourceUrl: `postgresql://app:secret@db/shop?${query}` })
const codeOf = (promise) =>
  promise.then(
    () => 'none',
    (error) => error.code ?? error.errorCode ?? error.message,
  )
const plain = (value) =>
  JSON.stringify(value, function (key, each) {
    if (this[key] instanceof Uint8Array) return [...this[key]]
    return typeof each === 'bigint' ? `${each}n` : each
  })

export const probes = {
  async 'every type of column returns what was stored'(prisma) {
    const texts = ['a,"b"\\', 'NULL', '', '한글']
    const data = {
      text: "it's 한글",
      flag: false,
      big: 2n ** 63n - 1n,
      float: 0.1,
      decimal: new Prisma.Decimal('12345678901234567890.123456789'),
      money: new Prisma.Decimal('-1234.56'),
      at,
      zoned: at,
      day: new Date('2024-02-29'),
      time: new Date('1970-01-01T12:34:56.789Z'),
      json: { list: [1, null, 'two'] },
      bytes: Buffer.from([0, 92, 255]),
      address: '10.0.0.1',
      mood: 'busy',
      texts,
      numbers: [1, -2],
      bigs: [2n ** 60n + 1n],
      decimals: [new Prisma.Decimal('1.5')],
      times: [at],
      jsons: [{ texts }, 'text', [1]],
      blobs: [Buffer.from([1, 2]), Buffer.alloc(0)],
      moods: ['calm', 'busy'],
    }
    const { id } = await prisma.value.create({ data })
    const found = await prisma.value.findFirstOrThrow({
      where: { id, at, json: { path: ['list', '2'], equals: 'two' } },
    })
    for (const name of Object.keys(data)) assert.equal(plain({ [name]: found[name] }), plain({ [name]: data[name] }))
    for (const json of ['7', 7, [], true]) assert.deepEqual((await prisma.value.create({ data: { json } })).json, json)
    assert.equal((await prisma.value.create({ data: { json: Prisma.JsonNull } })).json, null)
    assert.equal(await prisma.value.count({ where: { json: { equals: Prisma.JsonNull } } }), 1)
  },

  async 'defaults have virtual time'(prisma) {
    const payments = { create: [{ id: 'a' }, { id: 'b' }] }
    const account = await prisma.account.create({ data: { id: 'ann', payments }, include: { payments: true } })
    const [first, second] = account.payments
    for (const time of [account.updatedAt, first.createdAt]) assert.ok(Math.abs(time - Date.now()) < 1000)
    assert.notEqual(first.token, second.token)
    assert.match(first.receipt, /^c\w{24}$/)
  },

  async 'the parameters of a raw query have the types of their values'(prisma) {
    const rows =
      await prisma.$queryRaw`SELECT ${1} AS big, ${1.5} AS decimal, ${'1'} AS text, ${true} AS flag, ${at} AS at,
      ${{ a: 1 }} AS json, ${['x', 'y']} AS texts, ${[1, 2]} AS bigs, ${Buffer.from([7])} AS bytes, ${null}::int AS nothing`
    const expected = { big: 1n, decimal: '1.5', text: '1', flag: true, at, json: { a: 1 }, texts: ['x', 'y'] }
    assert.equal(plain(rows), plain([{ ...expected, bigs: [1n, 2n], bytes: [7], nothing: null }]))
    assert.equal(await codeOf(prisma.$queryRaw`SELECT id FROM "Payment" WHERE token = ${crypto.randomUUID()}`), 'P2010')
    assert.equal(await codeOf(prisma.$queryRaw`SELECT pg_advisory_xact_lock(1)`), 'P2010')
    assert.equal(await prisma.$executeRaw`UPDATE "Payment" SET receipt = ${'r'}`, 2)
  },

  async 'errors have their codes'(prisma) {
    await assert.rejects(prisma.account.create({ data: { id: 'ann' } }), (error) => {
      assert.ok(error instanceof Prisma.PrismaClientKnownRequestError)
      assert.deepEqual([error.code, error.meta.target], ['P2002', ['id']])
      return true
    })
    assert.equal(await codeOf(prisma.payment.create({ data: { id: 'c', accountId: 'nobody' } })), 'P2003')
    assert.equal(await codeOf(prisma.account.update({ where: { id: 'nobody' }, data: { balance: 1 } })), 'P2025')
    await assert.rejects(prisma.$executeRaw`INSERT INTO "Account" SELECT * FROM "Account"`, (error) => {
      assert.deepEqual([error.code, error.meta.code], ['P2010', '23505'])
      return true
    })
  },

  async 'a transaction that fails leaves nothing'(prisma) {
    const twice = ['bob', 'bob'].map((id) => prisma.account.create({ data: { id } }))
    assert.equal(await codeOf(prisma.$transaction(twice)), 'P2002')
    const failing = prisma.$transaction(async (tx) => {
      await tx.account.create({ data: { id: 'bob' } })
      throw new Error('given up')
    })
    assert.equal(await codeOf(failing), 'given up')
    assert.equal(await prisma.account.count({ where: { id: 'bob' } }), 0)
  },

  async 'serializable transactions conflict'(prisma) {
    const add = async (tx) => {
      const { balance } = await tx.account.findUnique({ where: { id: 'ann' } })
      await sleep(100)
      await tx.account.update({ where: { id: 'ann' }, data: { balance: balance + 1 } })
    }
    const both = (options) => Promise.all([add, add].map((work) => codeOf(prisma.$transaction(work, options))))
    assert.deepEqual(await both(), ['none', 'none'])
    assert.deepEqual((await both({ isolationLevel: 'Serializable' })).sort(), ['P2034', 'none'])
    const batch = [prisma.$queryRaw`SHOW transaction_isolation`, prisma.account.count()]
    const results = await prisma.$transaction(batch, { isolationLevel: 'RepeatableRead' })
    assert.deepEqual(results, [[{ transaction_isolation: 'repeatable read' }], 1])
  },

  async 'a transaction expires in virtual time, and releases its locks'(prisma) {
    const slow = async (tx) => {
      await tx.account.create({ data: { id: 'slow' } })
      await sleep(6000)
    }
    assert.equal(await codeOf(prisma.$transaction(slow)), 'P2028')
    assert.equal(await codeOf(prisma.$transaction(slow, { timeout: 7000 })), 'none')
  },

  async 'callers wait for a full pool, and give up without losing a connection'() {
    const prisma = clientWith('connection_limit=1&pool_timeout=3')
    await prisma.$transaction(
      async () => {
        assert.equal(await codeOf(prisma.account.count()), 'P2024')
        assert.equal(await codeOf(prisma.$transaction(async () => undefined)), 'P2028')
      },
      { timeout: 10_000 },
    )
    await prisma.account.create({ data: { id: 'after' } })
    assert.equal(await clientWith('').account.count({ where: { id: 'after' } }), 1)
  },

  async 'a connection that the server has closed fails one request'(prisma) {
    const endSession = async (client) => {
      const [{ pid }] = await client.$queryRaw`SELECT pg_backend_pid() AS pid`
      await clientWith('').$executeRaw`SELECT pg_terminate_backend(${pid}::int)`
      await sleep(100)
    }
    await endSession(prisma)
    assert.equal(await codeOf(prisma.account.count()), 'P1017')
    assert.equal(await codeOf(prisma.$transaction(endSession)), 'P1017')
    await endSession(prisma)
    await sleep(15_000)
    assert.equal(await codeOf(prisma.account.count()), 'none')
  },

  async 'a server that does not let the client in cannot be reached'() {
    const server = createServer((socket) => socket.destroy()).listen(7000)
    const prisma = new PrismaClient({ datasourceUrl: 'postgresql://app@app-1:7000/shop' })
    await assert.rejects(prisma.$connect(), { name: 'PrismaClientInitializationError', errorCode: 'P1001' })
    server.close()
  },

  async 'the URL sets the schema and the timeout of a statement'() {
    const prisma = clientWith('schema=other&socket_timeout=1')
    await prisma.account.create({ data: { id: 'elsewhere' } })
    assert.deepEqual(await prisma.$queryRaw`SELECT id FROM "Account"`, [{ id: 'elsewhere' }])
    assert.equal(await codeOf(prisma.$executeRaw`SELECT pg_sleep(2)`), 'P1008')
    assert.equal(await codeOf(clientWith('connection_limit=many').$connect()), 'P1013')
  },

  async 'a client logs its queries, and connects again after $disconnect'() {
    const prisma = new PrismaClient({ log: [{ emit: 'event', level: 'query' }] })
    const queries = []
    prisma.$on('query', ({ query }) => queries.push(query))
    await prisma.$queryRaw`SELECT 1`
    await prisma.$disconnect()
    await prisma.$queryRaw`SELECT 2`
    assert.deepEqual(queries, ['SELECT 1', 'SELECT 2'])
  },
}
