import { existsSync } from 'node:fs'
import { expect, test } from 'vitest'
import { callControl } from '../support/control.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, path } = samsaInTests()

async function up(...options: readonly string[]) {
  const samsa = start(['up', '--control', '0', '--port', '0', ...options])
  const [, url, bootstrap] = await samsa.says(/^control (http:\/\/127\.0\.0\.1:\d+)\nready (\S+)\n/)
  return { samsa, bootstrap: bootstrap!.split(','), call: callControl.bind(undefined, url!) }
}

test('three brokers in memory fail over, start one by one after all were killed, and are reset', async () => {
  // The session outlasts a stall, because a second failover could give the partition back to its first leader.
  const quick = ['--set', 'broker.session.timeout.ms=4000', '--set', 'broker.heartbeat.interval.ms=200']
  const { samsa, bootstrap, call } = await up('--brokers', '3', '--topic', 'orders', ...quick)
  const done = async (line: string, body?: object) => expect(await call(line, body)).toEqual({ status: 200, body: {} })
  const leader = async () => (await call('GET /v1/topics')).body[0].partitions[0].leader
  const first = await leader()
  await done('POST /v1/topics/orders/records', { records: [{ key: 'a' }] })
  expect((await call('POST /v1/faults', { fault: 'failover', coordinator: true })).body.message).toContain(
    'did nothing',
  )
  await done('POST /v1/faults', { fault: 'failover', topic: 'orders' })
  await done('DELETE /v1/faults')
  expect(await leader()).not.toBe(first)
  for (const action of ['kill', 'start']) for (const id of [1, 2, 3]) await done(`POST /v1/brokers/${id}/${action}`)
  await done('POST /v1/wait/records', { topic: 'orders', records: [{ key: 'a' }], withinMs: 60_000 })
  await done('POST /v1/reset')
  expect((await call('GET /v1/cluster')).body.bootstrap).toEqual(bootstrap)
  await done('POST /v1/faults', { fault: 'pause', broker: 1, forMs: 3_600_000 })
  expect((await samsa.stop()).code).toBe(0)
  expect(existsSync(path('samsa-data'))).toBe(false)
})

test('with --dir a reset is refused, and the API works although the advertised address does not', async () => {
  const { bootstrap, call } = await up('--dir', 'data', '--advertise', 'broker.invalid:1234')
  expect(bootstrap).toEqual(['broker.invalid:1234'])
  await call('POST /v1/topics/orders/records', { records: [{}] })
  expect((await call('POST /v1/reset')).status).toBe(409)
  expect((await call('GET /v1/topics/orders/records')).body).toHaveLength(1)
})

test('the stop says what each --fault has affected', async () => {
  const { samsa } = await up('--fault', '{"kind":"latency","byMs":5}')
  expect((await samsa.stop()).stderr).toContain('the fault {"kind":"latency","byMs":5} affected 0 of 0 matching')
})

test.for([
  ['--fault {"kind":"latency","byMs":5}', '--fault needs --control'],
  ['--control 0 --fault failover', 'inject failover with POST /v1/faults'],
  ['--control 0 --control-host 0.0.0.0', 'set SAMSA_CONTROL_TOKEN'],
  ['--control-host localhost', 'needs --control'],
  ['--control 0 --node-id 2', '--node-id does not work with --control'],
])('%s is refused', async ([options, message]) => {
  expect(await run('up', ...options!.split(' '))).toMatchObject({ code: 64, stderr: expect.stringContaining(message!) })
})
