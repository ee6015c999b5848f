import { expect, test } from 'vitest'
import { kindsIn } from '../../../../src/faults/catalogue.ts'
import { limits } from '../../../../src/testing/control/limits.ts'
import { routes } from '../../../../src/testing/control/routes/table.ts'
import { startControl } from '../../../support/control.ts'
import { expectParts, markdownTable } from '../../../support/page-parts.ts'

test('records are written, read and awaited as text, JSON and base64', async () => {
  await using api = await startControl()
  const json = { key: '주문', value: { asymmetricMatch: 1 }, headers: { from: 'shop' } }
  const binary = { records: [{ value: 'AP8=' }], encoding: 'base64' }
  await api.ok('POST /v1/topics/orders/records', { records: [json] })
  await api.ok('POST /v1/topics/bytes/records', binary)
  expect(await api.ok('GET /v1/topics/orders/records')).toMatchObject([
    { ...json, value: '{"asymmetricMatch":1}', offset: 0 },
  ])
  expect(await api.ok('GET /v1/topics/bytes/records?encoding=base64')).toMatchObject([{ key: null, value: 'AP8=' }])
  await api.ok('POST /v1/wait/records', { topic: 'orders', records: [json] })
  await api.ok('POST /v1/wait/records', { topic: 'bytes', ...binary })
  await expect(api.ok('POST /v1/wait/records', { topic: 'orders', records: [], withinMs: 0 })).rejects.toThrow(
    /409 .*it has 1/,
  )
  await api.ok('POST /v1/advance', { days: 8 })
  expect(await api.ok('GET /v1/topics/orders/records')).toEqual([])
})

test('a script holds a commit until it is deleted', async () => {
  await using api = await startControl()
  const { id } = await api.ok('POST /v1/scripts', { api: 'OffsetCommit', hold: true, times: -1 })
  const committed = [{ topic: 'orders', partition: 0, offset: 1 }]
  const commit = (await api.cluster()).client().setCommittedOffsets('billing', committed)
  expect(await api.ok(`POST /v1/scripts/${id}/wait`)).toEqual({
    id,
    answered: 1,
    remaining: -1,
    matched: 1,
    answeredByApi: { OffsetCommit: 1 },
  })
  expect(await api.ok('GET /v1/groups')).toEqual([])
  await api.ok(`DELETE /v1/scripts/${id}`)
  await commit
  expect(await api.ok('GET /v1/groups')).toEqual([{ name: 'billing', state: 'Empty', members: [], committed }])
})

test('a reset keeps the addresses and the starting topics, and ends everything else', async () => {
  await using api = await startControl()
  const { bootstrap } = await api.ok('GET /v1/cluster')
  await api.ok('POST /v1/topics/other/records', { records: [{}] })
  const { id } = await api.ok('POST /v1/scripts', { api: 'Fetch', hold: true })
  await api.ok('POST /v1/faults', { fault: 'pause', broker: 1, forMs: 3_600_000 })
  const waits = Array.from({ length: limits.calls + 1 }, () =>
    api.call(`POST /v1/scripts/${id}/wait`, { withinMs: limits.waitMs }),
  )
  expect((await Promise.race(waits)).body.message).toContain('100 calls are in progress')
  await Promise.all([api.ok('POST /v1/reset'), api.ok('POST /v1/reset')])
  expect((await Promise.all(waits)).filter(({ body }) => body.message.includes('was reset'))).toHaveLength(limits.calls)
  expect(await api.ok('GET /v1/cluster')).toMatchObject({ bootstrap, brokers: [{ isRunning: true, isPaused: false }] })
  expect(await api.ok('GET /v1/topics')).toMatchObject([{ name: 'orders' }])
  expect(await api.ok('GET /v1/faults')).toEqual([])
  expect((await api.call(`GET /v1/scripts/${id}`)).status).toBe(404)
})

test('ending the faults does not wait for their durations, even if a broker was handled directly', async () => {
  await using api = await startControl()
  const fault = { fault: 'restart', broker: 1, downMs: 3_600_000 }
  await api.ok('POST /v1/faults', fault)
  expect((await api.ok('GET /v1/cluster')).status).toEqual(['Broker 1 is not running.'])
  await api.ok('POST /v1/brokers/1/start')
  await api.ok('POST /v1/brokers/1/kill')
  await api.ok('DELETE /v1/faults')
  expect((await api.ok('GET /v1/cluster')).brokers).toMatchObject([{ isRunning: true, isPaused: false }])
  // The status also reports a broker that takes more than a second to list its groups.
  await expect.poll(() => api.ok('GET /v1/cluster')).toMatchObject({ status: [] })
  expect(await api.ok('GET /v1/faults')).toEqual([fault])
})

test("a fault in the catalogue's spelling takes effect, and is listed as it was given", async () => {
  await using api = await startControl()
  const fault = { kind: 'pause', broker: 1, forMs: 3_600_000 }
  await api.ok('POST /v1/faults', fault)
  expect((await api.ok('GET /v1/cluster')).brokers).toMatchObject([{ isPaused: true }])
  expect(await api.ok('GET /v1/faults')).toEqual([fault])
})

test('slowdowns and starting faults count their requests, and a reset injects the faults again', async () => {
  const fault = { kind: 'latency', api: 'Produce', byMs: 1 } as const
  await using api = await startControl({ faults: [fault] })
  const { id } = await api.ok('POST /v1/slowdowns', { api: '*', topic: 'orders', bytesPerSecond: 1_000_000 })
  await (await api.cluster()).client().producer({ lingerMs: 0 }).send({ topic: 'orders', value: null })
  expect(await api.ok(`GET /v1/scripts/${id}`)).toMatchObject({ remaining: -1, answeredByApi: { Produce: 1 } })
  await api.ok('DELETE /v1/faults')
  const counts = () => api.ok('GET /v1/faults/counts')
  expect(await counts()).toEqual([{ fault, matched: 1, affected: 1, affectedByApi: { Produce: 1 } }])
  await api.ok('POST /v1/reset')
  expect(await counts()).toEqual([{ fault, matched: 0, affected: 0, affectedByApi: {} }])
})

test('the document has every fault of clusters, and the manual every route', async () => {
  await using api = await startControl()
  const { schemas } = (await api.ok('GET /openapi.json')).components
  expect(Object.keys(schemas.Fault.discriminator.mapping)).toEqual(expect.arrayContaining([...kindsIn('cluster')]))
  expect(schemas.LateAnswerFault.required).toEqual(['fault', 'api', 'delayMs'])
  expect(schemas.CatalogueLateMessage.required).toEqual(['kind', 'api', 'byMs'])
  const rows = routes.map(({ line, summary, body, query }) => {
    const names = Object.keys(body?.properties ?? query ?? {}).map((name) => `\`${name}\``)
    return [`\`${line}\``, body?.title === undefined ? names.join(', ') : 'see below', summary]
  })
  await expectParts('testing/control.md', { routes: () => markdownTable(['route', 'fields', 'what it does'], rows) })
})
