import { beforeAll, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../../src/broker/config/authorizer-settings.ts'
import type { Acl } from '../../../../src/client/acl-admin.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { uuidFromBytes } from '../../../../src/protocol/uuid.ts'

const AUTHORIZER = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:ANONYMOUS' }
const deny = {
  principal: 'User:ann',
  operation: 'Write',
  resourceType: 'Topic',
  resourceName: 'orders',
  permissionType: 'Deny',
} as const
const allow = { permissionType: 'Allow' } as const
let cluster: BrokerCluster

beforeAll(async () => {
  cluster = await BrokerCluster.start({ brokers: 1, settings: AUTHORIZER })
})

function create(fields: Partial<Acl>) {
  cluster.lines.length = 0
  return cluster.run(cluster.client.createAcls([{ ...deny, ...fields }]))
}

it.each([
  [{ host: '10.0.0.0/8' }, 'UNSUPPORTED_VERSION', 'subnets need'],
  [{ host: '2001:db8::/32', ...allow }, 'UNSUPPORTED_VERSION', 'subnets need'],
  [{ host: '::1' }, 'INVALID_REQUEST', 'write 0:0:0:0:0:0:0:1'],
  [{ host: '[2001:0DB8::1]' }, 'INVALID_REQUEST', 'write 2001:db8:0:0:0:0:0:1'],
  [{ host: '::ffff:10.0.0.1' }, 'INVALID_REQUEST', 'write 10.0.0.1'],
  [{ host: '10.0.0.001 ' }, 'INVALID_REQUEST', 'write 10.0.0.1'],
  ...['localhost', '10.0.*', '0.0.0.0', '10.0.0.256', '10.0.0.1:9092', '1:2', '1::2::3'].map(
    (host) => [{ host }, 'INVALID_REQUEST', 'IP address'] as const,
  ),
] as const)('%j is refused with %s', async (fields, error, advice) => {
  const { size } = cluster.broker(1).image.acls
  expect(await create(fields)).toMatchObject({ error, message: expect.stringContaining(advice) })
  expect(cluster.broker(1).image.acls.size).toBe(size)
})

it.each([
  [{ host: '::1', ...allow }, ['write 0:0:0:0:0:0:0:1']],
  [{ principal: 'user:ann' }, ['begins with User:']],
  [{ resourceName: 'orders*' }, ['no topic can have']],
  [{ resourceName: '*', patternType: 'Prefixed' }, ['no topic can have']],
  [{ resourceType: 'Group' }, ['no request needs']],
  [{ resourceType: 'Group', ...allow }, []],
  [{ host: '0:0:0:0:0:0:0:1', resourceName: '*' }, []],
  [{ host: '10.0.0.1', operation: 'All' }, []],
] as const)('%j is stored with the warnings %j', async (fields, warnings) => {
  expect(await create(fields)).toMatchObject({ kind: 'ok' })
  expect(cluster.lines).toEqual(warnings.map((text) => expect.stringContaining(text)))
})

it('a stored ACL for a host name is loaded with a warning, and can be deleted', async () => {
  const settings = { ...AUTHORIZER }
  const own = await BrokerCluster.start({ brokers: 1, settings, counters: true })
  const host = 'localhost'
  const acl = { ...deny, host, resourceType: 2, patternType: 3, operation: 4, permissionType: 2 }
  const id = uuidFromBytes(new Uint8Array(16).fill(7))
  own
    .broker(1)
    .monitored!.controller.decide([{ type: 'AccessControlEntryRecord', version: 0, id, ...acl }], () => undefined)
  await own.pass(100)
  for (const [authorizer, warning] of [
    ['', 'has ACLs, but this node allows everything'],
    [STANDARD_AUTHORIZER, `at "${host}" has no effect`],
  ] as const) {
    settings['authorizer.class.name'] = authorizer
    own.end(1, 'kill')
    await own.restart(1)
    expect(own.lines.join()).toContain(warning)
  }
  await own.run(own.client.deleteAcls({ host }))
  expect(own.broker(1).image.acls.size).toBe(0)
})
