import { afterAll, expect, test } from 'vitest'
import { limits } from '../../../../src/testing/control/limits.ts'
import { startControl } from '../../../support/control.ts'

const api = await startControl()
afterAll(() => api[Symbol.asyncDispose]())

const produce = 'POST /v1/topics/orders/records'

test.for<[number, string, string, unknown?]>([
  [404, 'GET /openapi.json lists', 'GET /'],
  [405, 'takes POST, not GET', 'GET /v1/reset'],
  [404, 'did you mean orders?', 'GET /v1/topics/order/records'],
  [400, 'not percent-encoded', 'GET /v1/topics/%ff/records'],
  [400, 'query.isolation is unknown; it may have: isolationLevel', 'GET /v1/topics/orders/records?isolation=x'],
  [404, 'there is no broker 2', 'POST /v1/brokers/2/kill'],
  [400, 'one of kill, stop', 'POST /v1/brokers/1/close'],
  [409, 'already running', 'POST /v1/brokers/1/start'],
  [400, 'not JSON', produce, '{'],
  [400, 'body must be an object', produce, 'null'],
  [400, 'body.records[0].__proto__ is unknown', produce, '{"records":[{"__proto__":1}]}'],
  [400, 'nested at most', produce, `{"records":[{"key":${'['.repeat(9999)}${']'.repeat(9999)}}]}`],
  [400, 'did you mean timestampMs?', produce, { records: [{ timestamp: 1 }] }],
  [400, 'not base64', produce, { records: [{ key: 'a b' }], encoding: 'base64' }],
  [400, 'partitions 0 to 0, not 1', produce, { records: [{ partition: 1 }] }],
  [413, 'send fewer records', produce, ' '.repeat(limits.bodyBytes + 1)],
  [400, 'could not be created', 'POST /v1/topics', { topics: { a: { configs: { 'retention.ms': 'long' } } } }],
  [409, 'more than 10000 partitions', 'POST /v1/topics', { topics: { a: { partitions: 10_000 } } }],
  [400, 'from 0 to 300000', 'POST /v1/wait/group', { group: 'a', topic: 'orders', withinMs: 300_001 }],
  [400, 'must be the name of a Kafka error', 'POST /v1/scripts', { api: 'Produce', error: 'OOPS' }],
  [400, 'body.rate must be a share', 'POST /v1/scripts', { api: '*', closeConnection: true, rate: 50 }],
  [400, 'give bytesPerSecond', 'POST /v1/slowdowns', { api: '*' }],
  [400, 'no fault is called flood', 'POST /v1/faults', { fault: 'flood' }],
  [400, 'body.forMs is missing', 'POST /v1/faults', { fault: 'pause', broker: 1 }],
  [400, 'body.forMS is unknown; did you mean forMs?', 'POST /v1/faults', { kind: 'pause', broker: 1, forMS: 1 }],
  [400, 'body.fault is unknown', 'POST /v1/faults', { kind: 'failover', fault: 'failover' }],
  [409, 'at least 3 brokers', 'POST /v1/faults', { fault: 'failover' }],
  [400, 'days ahead', 'POST /v1/advance', { days: 40_000 }],
])('%i: %s', async ([status, message, line, body]) => {
  expect(await api.call(line, body)).toEqual({ status, body: { message: expect.stringContaining(message) } })
})

test.for<[number, Record<string, string>]>([
  [403, { origin: 'https://example.com' }],
  [403, { origin: 'null' }],
  [403, { 'sec-fetch-site': 'same-site' }],
  [403, { host: '127.0.0.1.example.com' }],
  [415, { 'content-type': 'text/plain' }],
  [200, { host: 'localhost:1', 'content-type': 'application/json; charset=utf-8' }],
])('%i for the headers %j', async ([status, headers]) => {
  expect((await api.call('POST /v1/heal', {}, headers)).status).toBe(status)
})

test('a configured token is required, and then any host is allowed, but only the origin of the own page', async () => {
  await using secured = await startControl({}, { token: 'secret', page: { html: '', routes: [] } })
  const authorization = 'Bearer secret'
  const statusWith = async (headers: Record<string, string>) =>
    (await secured.call('POST /v1/heal', {}, headers)).status
  expect(await statusWith({})).toBe(401)
  expect(await statusWith({ authorization: 'Bearer secre' })).toBe(401)
  expect(await statusWith({ authorization, host: 'broker:9090' })).toBe(200)
  expect(await statusWith({ authorization, origin: secured.url })).toBe(200)
  expect(await statusWith({ authorization, origin: api.url })).toBe(403)
  expect((await api.call('POST /v1/heal', {}, { origin: api.url })).status).toBe(403)
})
