/** `samsa init --try` leads from one missing thing to the next, and the setup step supplies tables and rows. */

import { readFileSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { onlyThorough } from '../support/amount.ts'
import { execute, startPlainPostgres } from '../support/plain-postgres.ts'
import { withoutLinux, withoutPosixShell } from '../support/platform.ts'
import { freePort } from '../support/processes/free-port.ts'
import { withoutPostgres } from '../support/processes/postgres.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { projectWith } from '../support/project-with.ts'

const { run } = samsaInTests()
const port = await freePort()
const url = `postgres://postgres@127.0.0.1:${port}/postgres`
const packageAt = (name: string) => JSON.stringify(createRequire(import.meta.url).resolve(name))
const SHOP = `const { Kafka, logLevel } = require(${packageAt('kafkajs')})
if (!process.env.SHOP_REGION) throw new Error('SHOP_REGION must be set')
const pool = new (require(${packageAt('pg')}).Pool)({ connectionString: process.env.DB })
const kafka = new Kafka({ brokers: [process.env.KAFKA_BROKERS], logLevel: logLevel.NOTHING })
const consumer = kafka.consumer({ groupId: 'shop', maxWaitTimeInMs: 100 })
async function eachMessage({ message }) {
  const { rowCount } = await pool.query("SELECT FROM products WHERE name = 'tea'")
  if (rowCount > 0) await pool.query('INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING', [String(message.key)])
}
if (process.env.KAFKA_ENABLED === 'true')
  consumer.subscribe({ topic: 'orders', fromBeginning: true })
    .then(() => consumer.run({ eachMessage: (each) => eachMessage(each).catch(console.error) }))`
const TABLES =
  'BEGIN;\nCREATE TABLE products (name text PRIMARY KEY);\nCREATE TABLE orders (id text PRIMARY KEY);\nCOMMIT;\n'
let server: Awaited<ReturnType<typeof startPlainPostgres>> | undefined

beforeAll(async () => {
  if (!withoutPostgres[0] && !withoutPosixShell[0]) server = await startPlainPostgres(port)
})
afterAll(() => server?.stop())
beforeEach(({ skip }) => {
  skip(...withoutPostgres)
  skip(...withoutPosixShell)
})

function project(files: Record<string, string> = {}) {
  const root = projectWith({
    'shop.cjs': SHOP,
    'test.yaml': `input: orders
settle: 0.3s
services:
  shop:
    command: ['${process.execPath}', shop.cjs]
    dependency: { db: '${url}' }
    env:
      DB: postgres://postgres@{db}/postgres
      KAFKA_ENABLED: 'false'
`,
    ...files,
  })
  const file = join(root, 'test.yaml')
  return {
    file,
    edit: (name: string, change: (text: string) => string) =>
      writeFileSync(join(root, name), change(readFileSync(join(root, name), 'utf8'))),
    attempt: () => run('init', '--try', '--out', file),
  }
}

test('each trial names the next thing that is missing, until the service runs', async () => {
  const { file, edit, attempt } = project({ 'tables.sql': TABLES })
  const variable = await attempt()
  expect(variable.stdout).toMatch(
    /logs: Error: SHOP_REGION must be set\nNext: set SHOP_REGION under env in .*, line 7\./,
  )
  expect(variable.code).toBe(1)
  edit('test.yaml', (text) => `${text}      SHOP_REGION: north\n`)
  const next = /It gets KAFKA_ENABLED=false.*\nNext: set KAFKA_ENABLED=true under env in .*test\.yaml, line 9\./
  expect((await attempt()).stdout).toMatch(next)
  expect((await run('chaos', '--services', file, '--report', `${file}.report`)).stdout).toMatch(next)
  edit('test.yaml', (text) => text.replace('false', 'true'))
  expect((await attempt()).stdout).toMatch(/relation "products" does not exist\nNext: create the tables .*setup/)
  edit('test.yaml', (text) => `setup: tables.sql\n${text}`)
  expect((await attempt()).stdout).toMatch(/SELECT products found no row.*\nNext: insert the rows .* in .*tables\.sql/)
  edit('tables.sql', (text) => `${text}INSERT INTO products VALUES ('tea');`)
  const working = await attempt()
  expect(working.stdout).toMatch(/It runs\. The whole search: \d+ rounds at \d+ sites will take about/)
  expect(working.code).toBe(0)
})

test('SQL that has run before is skipped, and a mistake is named by its line', async () => {
  const sql = "CREATE TABLE kinds (name text PRIMARY KEY);\nINSERT INTO kinds VALUES ('a;b');\n"
  const { edit, attempt } = project({ 'kinds.sql': `${sql}${sql}INSERT INTO kinds VALUES ('c');\n\nSELECT missing;` })
  edit('test.yaml', (text) => `${text}    setup: kinds.sql\n`)
  const { stdout } = await attempt()
  expect(stdout).toMatch(/NOT TESTED: the setup fails in .*kinds\.sql, line 7: column "missing" does not exist/)
  expect(stdout).toContain('has skipped line 4 of')
  expect(await execute(url, 'SELECT name FROM kinds')).toEqual([{ name: 'a;b' }, { name: 'c' }])
})

test('a trial does not wait for a table that is missing, and points to the setup that init has offered', async ({
  skip,
}) => {
  skip(...onlyThorough)
  const { edit, attempt } = project()
  edit('shop.cjs', (text) => text.replace('FROM products', 'FROM absent').replace('.catch(console.error)', ''))
  edit('test.yaml', (text) => `# setup: [tables.sql]\n${text.replace('false', 'true')}      SHOP_REGION: north\n`)
  expect((await attempt()).stdout).toMatch(
    /remove the # before setup in .*, line 1\.\nINCOMPLETE: NOT TESTED: db SELECT absent fails every time/,
  )
})

test("a service's command gets its variables with the real addresses, and its failure ends the test", async () => {
  const { edit, attempt } = project()
  edit('test.yaml', (text) => `${text}    setup: 'ls; echo "$DB"; exit 3'\n`)
  const { stdout, code } = await attempt()
  expect(stdout).toMatch(
    /shop\.cjs.*Next: correct that command in .*, line 10.*NOT TESTED: the setup exited with code 3/s,
  )
  expect(stdout).toContain(url)
  expect(code).toBe(1)
})

test("a command reaches the database at a service's fixed port too", async () => {
  const fixed = await freePort()
  const script = `const client = new (require(${packageAt('pg')}).Client)('postgres://postgres@127.0.0.1:${fixed}/postgres')
    client.connect().then(() => client.query('CREATE TABLE migrated ()')).then(() => client.end())`
  const { edit, attempt } = project({ 'migrate.cjs': script })
  edit('test.yaml', (text) => `setup: "'${process.execPath}' migrate.cjs"\n${text.replace('{ db:', `{ ${fixed}:`)}`)
  expect((await attempt()).stdout).toContain('Next: set SHOP_REGION')
  expect(await execute(url, 'SELECT FROM migrated')).toEqual([])
})

test('a route with another port than the one on which the service listens is named', async ({ skip }) => {
  skip(...onlyThorough)
  skip(...withoutLinux)
  const own = await freePort()
  const other = await freePort()
  const { attempt } = project({
    'shop.cjs': `require('http').createServer().listen(${own}, '127.0.0.1')`,
    'test.yaml': `patience: 10s\ndiscover: true\nservices:\n  shop:\n    command: ['${process.execPath}', shop.cjs]
    request: [POST http://127.0.0.1:${other}/orders]`,
  })
  expect((await attempt()).stdout).toMatch(
    RegExp(`listens on ${own}\\.\\nNext: write that port in request in .*, line 6`),
  )
})

test('a trial does not wait for a client whose commits are too old for the brokers', async () => {
  const { edit, attempt } = project()
  const commit = "Buffer.from('0000000a0008000100000001ffff', 'hex')"
  const send = `require('net').connect(...process.env.KAFKA_BROKERS.split(':').reverse()).on('error', () => {}).write(${commit})`
  edit('shop.cjs', (text) => `${text.replace('run({', 'run({ autoCommit: false,')}\n${send}`)
  edit('shop.cjs', (text) => text.replace('eachMessage(each).catch(console.error)', 'null'))
  edit('test.yaml', (text) => `${text.replace('false', 'true')}      SHOP_REGION: north\n`)
  expect((await attempt()).stdout).toMatch(
    /version 1 of OffsetCommit.*Next: upgrade the Kafka client.*NOT TESTED: the brokers refuse the service's OffsetCommit/s,
  )
})

const COPIER = `const kafka = new (require(${packageAt('kafkajs')}).Kafka)({ brokers: [process.env.KAFKA_BROKERS], logLevel: 0 })
const producer = kafka.producer(), consumer = kafka.consumer({ groupId: 'shop', maxWaitTimeInMs: 100 })
let stock = Number(process.env.STOCK)
producer.connect().then(() => consumer.subscribe({ topic: 'orders', fromBeginning: true })).then(() => consumer.run({
  eachMessage: ({ message: { key, value } }) => stock-- > 0 && producer.send({ topic: 'sold', messages: [{ key, value }] }) }))`

test.for([
  [4, /Only the first 4 inputs have a record in sold\. If each uses something up/],
  [1000, /No process of the service shop has connected to cache.* remove that dependency in .*, line 9\./],
] as const)('a stock that runs out is named, and so is a dependency that is not used: %i', async ([stock, said]) => {
  const { attempt } = project({
    'shop.cjs': COPIER,
    'test.yaml': `input: orders\ntopic: sold\ndiscover: true\nsettle: 1s\nservices:\n  shop:
    command: ['${process.execPath}', shop.cjs]
    env: { STOCK: ${stock} }
    dependency: { cache: '127.0.0.1:${port}' }`,
  })
  expect((await attempt()).stdout).toMatch(said)
})
