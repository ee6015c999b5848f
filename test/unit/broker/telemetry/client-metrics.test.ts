import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'
import type { PushTelemetryRequest } from '../../../../src/protocol/messages/72-push-telemetry.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'

const resourceType = CONFIG_RESOURCE.clientMetrics
const GZIP = 1

/** A cluster with the subscription `all`, and the requests of one client. */
async function start(brokers = 1) {
  const cluster = await BrokerCluster.start({ brokers, counters: true, settings: { 'client.metrics.enable': 'true' } })
  const alter = async (resourceName: string, values: Readonly<Record<string, string>>) => {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value }))
    const body = { resources: [{ resourceType, resourceName, configs }], validateOnly: false }
    return errorName((await cluster.ask(1, apis.alterConfigs, body)).responses[0]!.errorCode)
  }
  const subscribe = (clientInstanceId = ZERO_UUID) =>
    cluster.ask(1, apis.getTelemetrySubscriptions, { clientInstanceId })
  type Subscribed = Pick<PushTelemetryRequest, 'clientInstanceId' | 'subscriptionId'>
  const push = async (
    { clientInstanceId, subscriptionId }: Subscribed,
    more: Partial<PushTelemetryRequest> = {},
    id = 1,
  ) => {
    const body = { clientInstanceId, subscriptionId, terminating: false, compressionType: 0, metrics: Uint8Array.of(1) }
    return errorName((await cluster.ask(id, apis.pushTelemetry, { ...body, ...more })).errorCode)
  }
  expect(await alter('all', { metrics: 'b., a.', 'interval.ms': '1000' })).toBe('NONE')
  await cluster.pass(600)
  return { cluster, alter, subscribe, push, kept: cluster.broker(1).monitored!.clientMetrics }
}

it('a bad subscription is refused, and the old one is still listed and described', async () => {
  const { cluster, alter } = await start()
  for (const values of [{ 'interval.ms': '99' }, { 'interval.ms': '3600001' }, { interval: '1000' }])
    expect(await alter('all', values)).toBe('INVALID_REQUEST')
  const matches = ['client_id', 'client_id=', 'user=a', 'client_id=(', 'client_id=a=b', 'client_id=(a{999}){999}']
  for (const values of [{ 'interval.ms': 'soon' }, { metrics: 'a,,b' }, ...matches.map((match) => ({ match }))])
    expect(await alter('all', values)).toBe('INVALID_CONFIG')
  expect(await alter('', { metrics: '*' })).toBe('INVALID_REQUEST')
  const resource = { resourceType, resourceName: 'all' }
  const { configResources } = await cluster.ask(1, apis.listConfigResources, { resourceTypes: [resourceType] })
  expect(configResources).toEqual([resource])
  const { results } = await cluster.ask(1, apis.describeConfigs, {
    resources: [{ ...resource, configurationKeys: null }],
  })
  expect(results[0]!.configs.map(({ name, value, configSource }) => `${name}=${value} ${configSource}`).sort()).toEqual(
    ['interval.ms=1000 7', 'match= 5', 'metrics=b.,a. 7'],
  )
})

it('a client gets the sum of the subscriptions that match it, and must ask again when that changes', async () => {
  const { alter, subscribe, push } = await start()
  const first = await subscribe()
  expect(first).toMatchObject({ requestedMetrics: ['a.', 'b.'], pushIntervalMs: 1000 })
  await alter('other', { metrics: '*', match: 'client_id=test,client_software_name=other' })
  expect(await push(first)).toBe('NONE')
  await alter('own', { metrics: 'c.', 'interval.ms': '500', match: 'client_id=t.*,client_software_name=samsa' })
  expect(await push(first)).toBe('UNKNOWN_SUBSCRIPTION_ID')
  const second = await subscribe(first.clientInstanceId)
  expect(second).toMatchObject({ requestedMetrics: ['a.', 'b.', 'c.'], pushIntervalMs: 500 })
  expect(await push(second)).toBe('NONE')
})

it('a client may push once in each interval, to any broker, and once more when it ends', async () => {
  const { cluster, subscribe, push } = await start(2)
  const own = await subscribe()
  expect(errorName((await subscribe(own.clientInstanceId)).errorCode)).toBe('THROTTLING_QUOTA_EXCEEDED')
  expect([await push(own), await push(own), await push(own, {}, 2)]).toEqual([
    'NONE',
    'THROTTLING_QUOTA_EXCEEDED',
    'NONE',
  ])
  await cluster.pass(1000)
  expect([await push(own), await push(own, { terminating: true }), await push(own)]).toEqual([
    'NONE',
    'NONE',
    'INVALID_REQUEST',
  ])
})

it('a bad push is refused, and a good one is kept until its client has been silent for a minute', async () => {
  const { cluster, subscribe, push, kept } = await start()
  const zipped = (bytes: number) => ({
    compressionType: GZIP,
    metrics: cluster.clientWorld.codecs.compress('gzip', new Uint8Array(bytes)),
  })
  for (const [more, error] of [
    [{ clientInstanceId: ZERO_UUID }, 'INVALID_REQUEST'],
    [{ compressionType: 5 }, 'UNSUPPORTED_COMPRESSION_TYPE'],
    [{ compressionType: GZIP }, 'INVALID_RECORD'],
    [{ metrics: new Uint8Array(1_048_577) }, 'TELEMETRY_TOO_LARGE'],
    [zipped(1_048_577), 'TELEMETRY_TOO_LARGE'],
    [zipped(3), 'NONE'],
  ] as const)
    expect(await push(await subscribe(), more)).toBe(error)
  expect(kept.pushes()).toMatchObject([{ clientId: 'test', metrics: new Uint8Array(3) }])
  await cluster.pass(61_000)
  expect(kept.pushes()).toEqual([])
})

it('the oldest pushes are forgotten beyond 32 MiB', async () => {
  const { subscribe, kept } = await start()
  const body = { terminating: false, compressionType: 0, metrics: new Uint8Array(1_048_576) }
  for (let count = 1; count <= 40; count++)
    kept.push({ ...(await subscribe()), ...body }, { clientId: String(count), remote: { host: 'client', port: 1 } })
  expect(kept.pushes().map(({ clientId }) => Number(clientId))).toEqual(Array.from({ length: 31 }, (_, at) => 40 - at))
})
