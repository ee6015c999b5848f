import { beforeAll, describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'

const part = (entityType: string, entityName: string | null) => ({ entityType, entityName })
const set = (key: string, value: number) => ({ key, value, remove: false })
const alice = [part('user', 'alice')]
const rate = [set('producer_byte_rate', 1000)]

describe('with one broker', () => {
  let cluster: BrokerCluster
  beforeAll(async () => {
    cluster = await BrokerCluster.start({ brokers: 1 })
    const entities = [alice, [part('user', null)], [part('client-id', 'app'), ...alice], [part('client-id', null)]]
    const entries = entities.map((entity) => ({ entity, ops: rate }))
    await cluster.ask(1, apis.alterClientQuotas, { entries, validateOnly: false })
  })

  it.each([
    ['an empty entity', [], rate, 'entity is empty'],
    ['an unknown type', [part('group', 'a')], rate, '"group" is unknown'],
    ['an empty name', [part('user', '')], rate, 'cannot be empty'],
    ['an address with a user', [part('ip', null), ...alice], rate, 'cannot be combined'],
    ['a connection rate of a user', alice, [set('connection_creation_rate', 1)], 'unknown for this entity'],
    ['a byte rate of an address', [part('ip', null)], rate, 'These can be set: connection_creation_rate'],
    ['a host name', [part('ip', 'app.invalid')], [set('connection_creation_rate', 1)], 'not a valid IP address'],
    ['a fraction of a connection', [part('ip', '::1')], [set('connection_creation_rate', 1.5)], 'whole number'],
    ['a huge connection rate', [part('ip', null)], [set('connection_creation_rate', 2 ** 31)], '32 bits'],
    ['a negative mutation rate', alice, [set('controller_mutation_rate', -1)], 'greater than 0'],
    ['an unknown key beside a valid one', alice, [set('consumer_byte_rate', 1), set('rate', 1)], '"rate" is unknown'],
    ['a repeated key', alice, [...rate, ...rate], 'only once'],
    ['zero', alice, [set('request_percentage', 0)], 'greater than 0'],
    ['NaN', alice, [set('request_percentage', Number.NaN)], 'finite'],
    ['an infinite percentage', alice, [set('request_percentage', Infinity)], 'finite'],
    ['a fraction of a byte', alice, [set('producer_byte_rate', 1.5)], 'whole number'],
    ['a huge byte rate', alice, [set('producer_byte_rate', 1e19)], '64 bits'],
  ])('AlterClientQuotas refuses %s, and changes nothing', async (_, entity, ops, message) => {
    const { hash } = cluster.broker(1).image
    const { entries } = await cluster.ask(1, apis.alterClientQuotas, {
      entries: [{ entity, ops }],
      validateOnly: false,
    })
    expect(entries).toMatchObject([
      { errorCode: errorCode.INVALID_REQUEST, errorMessage: expect.stringContaining(message) },
    ])
    expect(cluster.broker(1).image.hash).toBe(hash)
  })

  it('AlterClientQuotas changes nothing if it only validates, or if an entity is repeated', async () => {
    const { hash } = cluster.broker(1).image
    const entry = { entity: [part('user', 'bob')], ops: rate }
    const validated = await cluster.ask(1, apis.alterClientQuotas, { entries: [entry], validateOnly: true })
    expect(validated.entries).toMatchObject([{ errorCode: errorCode.NONE }])
    const repeated = await cluster.ask(1, apis.alterClientQuotas, { entries: [entry, entry], validateOnly: false })
    expect(repeated.entries).toMatchObject([{ errorCode: errorCode.INVALID_REQUEST }])
    expect(cluster.broker(1).image.hash).toBe(hash)
  })

  const component = (entityType: string, matchType: number, match: string | null = null) => ({
    entityType,
    matchType,
    match,
  })

  it.each([
    [[], false, ['alice', 'null', 'app,alice', 'null']],
    [[], true, []],
    [[component('user', 0, 'alice')], false, ['alice', 'app,alice']],
    [[component('user', 0, 'alice')], true, ['alice']],
    [[component('user', 1)], false, ['null']],
    [[component('user', 2)], true, ['alice', 'null']],
    [[component('client-id', 2), component('user', 2)], true, ['app,alice']],
  ])('DescribeClientQuotas filters by %j, strict: %s', async (components, strict, names) => {
    const { entries } = await cluster.ask(1, apis.describeClientQuotas, { components, strict })
    expect(entries!.map(({ entity }) => entity.map(({ entityName }) => String(entityName)).join())).toEqual(names)
  })

  it.each([
    [[component('', 2)], errorCode.INVALID_REQUEST],
    [[component('group', 2)], errorCode.UNSUPPORTED_VERSION],
    [[component('user', 2), component('user', 1)], errorCode.INVALID_REQUEST],
    [[component('user', 0)], errorCode.INVALID_REQUEST],
    [[component('user', 1, 'alice')], errorCode.INVALID_REQUEST],
    [[component('user', 3)], errorCode.INVALID_REQUEST],
    [[component('user', 2), component('ip', 2)], errorCode.INVALID_REQUEST],
  ])('DescribeClientQuotas refuses the filter %j', async (components, code) => {
    const response = await cluster.ask(1, apis.describeClientQuotas, { components, strict: false })
    expect(response).toMatchObject({ errorCode: code, entries: null })
  })
})

it('quotas that the client sets and removes reach all brokers, and survive the restart of each', async () => {
  const cluster = await BrokerCluster.start()
  const entity = { user: 'alice', clientId: null }
  await cluster.run(cluster.client.setQuotas(entity, { producer_byte_rate: 1000, request_percentage: 2.5 }))
  for (const id of cluster.ids) {
    cluster.end(id, 'powerLoss')
    await cluster.restart(id)
  }
  await cluster.run(cluster.client.setQuotas(entity, { producer_byte_rate: null }))
  await cluster.pass(500)
  const described = await cluster.run(cluster.client.describeQuotas())
  expect(described).toEqual({ kind: 'ok', value: [{ entity, quotas: { request_percentage: 2.5 } }] })
  expect(cluster.ids.map((id) => cluster.broker(id).image.quotas.size)).toEqual([1, 1, 1])
  const refused = await cluster.run(cluster.client.setQuotas({}, {}))
  expect(refused).toMatchObject({ kind: 'failed', message: expect.stringContaining('entity is empty') })
})
