/**
 * Measures the lookups per second of `samsa registry` over HTTP.
 *
 * Every response is checked. Each connection has one request in flight. Takes about 20 seconds.
 */

import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Agent, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { count, endWhenInterrupted, median, print, program } from '../runner/program.ts'

const WARM_UP_MS = 1000

const { schemas, connections, seconds } = program('registry', 'Measures look-ups per second of samsa registry.')
  .option('--schemas <n>', 'how many schemas are registered', count, 1000)
  .option('--connections <n>', 'how many requests are in flight', count, 16)
  .option('--seconds <n>', 'how long each kind of look-up is measured', count, 4)
  .parse()
  .opts<{ readonly schemas: number; readonly connections: number; readonly seconds: number }>()

endWhenInterrupted()
const cluster = await startCluster()
const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))
const args = [bin, 'registry', '--port', '0', '--bootstrap', cluster.bootstrap.join()]
const registry = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
process.on('exit', () => registry.kill('SIGKILL'))
registry.on('exit', () => process.exit(1))
const port = Number(/:(\d+)/.exec(String(await once(registry.stdout, 'data')))![1])
const agent = new Agent({ keepAlive: true })

const fields = Array.from({ length: 20 }, (_, index) => ({ name: `field${index}`, type: 'string' }))
const texts = Array.from({ length: schemas }, (_, index) =>
  JSON.stringify({ type: 'record', name: `R${index}`, fields }),
)
for (const [index, schema] of texts.entries()) {
  assert.deepEqual(await ask(`/subjects/s${index}/versions`, { schema }), { id: index + 1 })
}
print(`${schemas} Avro schemas of ${fields.length} fields, ${connections} connections, ${seconds} s each`)
await measure('schema by id', (index) => ask(`/schemas/ids/${index + 1}`))
await measure('latest version', (index) => ask(`/subjects/s${index}/versions/latest`))
await measure('id by schema', (index) => ask(`/subjects/s${index}`, { schema: texts[index] }))
await cluster.close()
process.exit(0)

async function ask(path: string, body?: object): Promise<unknown> {
  const sent = request({ host: '127.0.0.1', port, path, agent, method: body === undefined ? 'GET' : 'POST' })
  const [response] = await once(sent.end(JSON.stringify(body)), 'response')
  return json(response)
}

async function measure(name: string, lookUp: (index: number) => Promise<unknown>): Promise<void> {
  const startMs = performance.now() + WARM_UP_MS
  const latenciesMs: number[] = []
  let next = 0
  const load = async (): Promise<void> => {
    for (let nowMs = performance.now(); nowMs < startMs + seconds * 1000; nowMs = performance.now()) {
      const index = next++ % schemas
      assert.equal(((await lookUp(index)) as { schema: string }).schema, texts[index])
      if (nowMs >= startMs) latenciesMs.push(performance.now() - nowMs)
    }
  }
  await Promise.all(Array.from({ length: connections }, load))
  const p99 = latenciesMs.toSorted((a, b) => a - b)[Math.floor(latenciesMs.length * 0.99)]!
  const rate = Math.round(latenciesMs.length / seconds)
  print(`${name}: ${rate} look-ups/s, median ${median(latenciesMs).toFixed(2)} ms, p99 ${p99.toFixed(2)} ms`)
}
