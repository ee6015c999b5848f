import { readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeHost } from '../../src/campaign/node-host.ts'
import { transpile } from '../../src/testing/simulated/code/compile/typescript.ts'
import { writeFirstSimulation } from '../../src/testing/simulated/init/first-simulation.ts'
import { readProject } from '../../src/testing/simulated/init/project.ts'
import { simulationText } from '../../src/testing/simulated/init/simulation-text.ts'
import { pathOfPackage, written } from './one-process.ts'

function enterProject(manifest: object | string, files: Readonly<Record<string, string>>): void {
  const before = process.cwd()
  const text = typeof manifest === 'string' ? manifest : JSON.stringify(manifest)
  process.chdir(dirname(written({ 'package.json': text, ...files })))
  onTestFinished(() => process.chdir(before))
}

const init = () => writeFirstSimulation(undefined, 'a.sim.mjs', nodeHost())

test('a first simulation feeds the topics and the port that the service uses, and is not overwritten', async () => {
  enterProject(
    { scripts: { start: 'node dist/run.js' } },
    {
      '.env.example': 'INPUT=orders',
      'src/run.ts': `import { Kafka } from ${pathOfPackage('kafkajs')}
      require('http').createServer((_, response) => response.end()).listen(process.env.PORT || 4000)
      const consumer = new Kafka({ brokers: [process.env.KAFKA_BROKER] }).consumer({ groupId: 'g' })
      consumer.subscribe({ topic: process.env.INPUT }).then(() => consumer.run({ eachMessage() {} }))`,
    },
  )
  expect(await init()).toEqual({ findings: expect.arrayContaining(['It reads orders.', 'It listens on port 4000.']) })
  expect(readFileSync('a.sim.mjs', 'utf8')).toContain("producer.send('orders'")
  await expect(init()).rejects.toThrow('exists already')
})

test('a service that cannot start gets its file, and the reason', async () => {
  enterProject({}, { 'index.js': "console.error('BANK is not set'); process.exit(1)" })
  expect((await init()).problem).toContain('BANK is not set')
})

test.for(['utf8', 'utf16le'] as const)(
  'sources and variables are read in %s with a byte-order mark',
  async (encoding) => {
    enterProject({}, {})
    writeFileSync('.env', '\ufeff  \r\nBANK=Zürich\r\n', encoding)
    writeFileSync('index.ts', "\ufeffconsole.error('은행', process.env.BANK!); process.exit(1)", encoding)
    expect((await init()).problem).toContain('은행 Zürich')
  },
)

test('the entry, the databases and the migrations are found in their usual places', () => {
  const files = ['trace.js', 'bin/www', 'migrations/10_b.sql', 'migrations/9_a.up.sql', 'migrations/9_a.down.sql']
  const manifest = {
    scripts: { start: 'node -r ./trace.js ./bin/www' },
    dependencies: { pg: '8', '@types/redis': '4' },
  }
  enterProject(`\ufeff${JSON.stringify(manifest)}`, Object.fromEntries(files.map((name) => [name, ''])))
  expect(readProject(undefined)).toMatchObject({
    entry: 'bin/www',
    hasPostgres: true,
    hasRedis: false,
    migrations: [files[3], files[2]],
  })
})

test("other start scripts, tracers, and migrations with a way down or in Knex's format are recognized", () => {
  enterProject(
    { scripts: { 'start:api': 'node api.js' }, dependencies: { pg: '8', knex: '3', 'dd-trace': '5' } },
    { 'api.js': '', 'db/migrations/1.js': '', 'migrations/1.sql': '-- migrate:down' },
  )
  expect(readProject(undefined)).toMatchObject({
    entry: 'api.js',
    env: { DD_TRACE_ENABLED: 'false' },
    hasWayDown: true,
    knexFolder: 'db/migrations',
  })
  const text = simulationText(readProject(undefined), { declared: [], topics: [], port: 80 })
  expect(transpile('a.mjs', text).code).toContain('.split(')
})

test('the packages of a workspace count for its members', () => {
  enterProject(
    { workspaces: ['apps/*'], dependencies: { pg: '8' } },
    { 'apps/a/package.json': '{}', 'apps/a/index.js': '' },
  )
  process.chdir('apps/a')
  expect(readProject(undefined).hasPostgres).toBe(true)
})

test.for([
  ['{', 'cannot read package.json'],
  ['null', 'name the entry file'],
])('the manifest %s is refused with its reason', ([manifest, reason]) => {
  enterProject(manifest!, {})
  expect(() => readProject(undefined)).toThrow(reason)
})
