import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { withSlashes } from '../support/platform.ts'
import { freePort } from '../support/processes/free-port.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'

const { start, run, path } = samsaInTests()
const ready = /^ready (\S+)$/m

/** Resolves when the command has said it on standard error. */
async function saysOnError(samsa: Pick<Samsa, 'child' | 'stderr'>, pattern: RegExp): Promise<void> {
  while (!pattern.test(samsa.stderr)) await once(samsa.child.stderr!, 'data')
}

test('a broker takes its settings from a file and from variables, and has its topics when it is ready', async () => {
  writeFileSync(path('server.properties'), 'node.id=4\nlog.dirs=data\nnum.partitions=5\nnum.io.threads=8\n')
  const variables = { KAFKA_NUM_PARTITIONS: '2', KAFKA_HEAP_OPTS: '-Xmx1g', CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qg' }
  const options = ['--config', 'server.properties', '--env', '--port', '0', '--topic', 'orders:3', '--topic', 'bills']
  const broker = start(['up', ...options], variables)
  const [, address] = await broker.says(ready)
  const { stdout } = await run('topics', '--bootstrap', address!)
  expect(stdout).toMatch(/^bills +2 +1 /m)
  expect(stdout).toMatch(/^orders +3 +1 /m)
  expect(broker.stderr).toContain('settings without effect here: num.io.threads (one thread does all the work)')
  expect(broker.stderr).toContain('variables without effect here: KAFKA_HEAP_OPTS')
  expect(readFileSync(path('data/meta.properties'), 'utf8')).toMatch(/cluster\.id=MkU3OEVBNTcwNTJENDM2Qg\nnode\.id=4\n/)
})

test('the configuration that Apache Kafka comes with starts a broker on an empty directory', async () => {
  const port = await freePort()
  const controllerPort = await freePort()
  const own = [
    ['9092', String(port)],
    ['9093', String(controllerPort)],
    ['/tmp/kraft-combined-logs', withSlashes(path('data'))],
  ] as const
  const unchanged = readFileSync(new URL('../support/fixtures/server.properties', import.meta.url), 'utf8')
  const config = own.reduce((text, [theirs, ours]) => text.replaceAll(theirs, ours), unchanged)
  writeFileSync(path('server.properties'), config)
  const broker = start(['up', '--config', 'server.properties'])
  expect((await broker.says(ready))[1]).toBe(`localhost:${port}`)
  expect(readFileSync(path('data/meta.properties'), 'utf8')).toContain('node.id=1')
  expect((await broker.stop()).code).toBe(0)

  const elsewhere = start(['up', '--config', 'server.properties', '--port', '0', '--topic', 'orders'])
  const [, address] = await elsewhere.says(ready)
  expect(address).toMatch(/^localhost:/)
  expect(address).not.toBe(`localhost:${port}`)
  expect((await run('topics', '--bootstrap', address!)).stdout).toMatch(/^orders /m)
})

test('a topic that already exists is left unchanged', async () => {
  for (const [topic, rows] of [
    ['orders:3', 3],
    ['orders:5', 3],
  ] as const) {
    const broker = start(['up', '--port', '0', '--topic', topic])
    const [, address] = await broker.says(ready)
    expect((await run('topics', '--bootstrap', address!)).stdout).toMatch(new RegExp(`^orders +${rows} `, 'm'))
    await broker.stop()
  }
})

test('a broker that cannot create a topic exits, and says why', async () => {
  const { code, stdout, stderr } = await run('up', '--port', '0', '--topic', 'orders:1:3')
  expect(stderr).toMatch(/the topic orders could not be created: .*only 1 broker/)
  expect([code, stdout]).toEqual([1, ''])
})

test('a cluster also creates its topics, and reports settings without effect once', async () => {
  const threads = ['--set', 'num.io.threads=8']
  const cluster = start(['up', '--brokers', '3', '--port', '0', '--topic', 'orders:6', ...threads])
  const [, addresses] = await cluster.says(ready)
  expect((await run('topics', '--bootstrap', addresses!)).stdout).toMatch(/^orders +6 +3 /m)
  expect(cluster.stderr.match(/without effect here: num\.io\.threads/g)).toHaveLength(1)
})

test('a node of a cluster waits for the brokers that its topics need, and ends at once when it is asked to', async () => {
  const ports = [await freePort(), await freePort(), await freePort()]
  const controllers = ports.map((port, index) => `${index + 1}@127.0.0.1:${port}`).join(',')
  const node = (id: number) =>
    start([
      ...['up', '--node-id', String(id), '--dir', `data-${id}`, '--port', '0', '--controllers', controllers],
      ...['--cluster-id', 'MkU3OEVBNTcwNTJENDM2Qg', '--topic', 'orders:2:3'],
    ])
  const first = node(1)
  const second = node(2)
  for (const each of [first, second]) await saysOnError(each, /waiting for more brokers/)
  const { code, stdout } = await second.stop()
  expect([code, stdout]).toEqual([0, ''])
  node(3)
  node(2)
  const [, address] = await first.says(ready)
  expect((await run('topics', '--bootstrap', address!)).stdout).toMatch(/^orders +2 +3 /m)
})

test('topics are created even if this machine cannot reach the advertised address', async () => {
  const told = ['--set', 'advertised.listeners=PLAINTEXT://broker.invalid:9092']
  const broker = start(['up', '--host', '0.0.0.0', '--port', '0', ...told, '--topic', 'orders'])
  expect((await broker.says(ready))[1]).toBe('broker.invalid:9092')
})
