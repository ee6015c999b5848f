import { describe, expect, it, vi } from 'vitest'
import type { Permission } from '../../../../src/broker/authorization/access.ts'
import { Authorizer } from '../../../../src/broker/authorization/authorizer.ts'
import { authorizationRules } from '../../../../src/broker/authorization/rules.ts'
import { BrokerSettings } from '../../../../src/broker/config/broker-settings.ts'
import { type AclRecord, AclTable } from '../../../../src/broker/metadata/acl-table.ts'
import { Digest } from '../../../../src/broker/metadata/digest.ts'
import { aclHost, addressBytes, addressText } from '../../../../src/broker/metadata/ip-address.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { type Acl, completeAcl } from '../../../../src/client/acl-admin.ts'
import { aclOperation, aclPatternType, aclPermissionType, aclResourceType } from '../../../../src/protocol/acls.ts'
import { uuidFromBytes } from '../../../../src/protocol/uuid.ts'
import type { Clock } from '../../../../src/world/clock.ts'
import type { Shell } from '../../../../src/world/shell.ts'
import { silentTrace } from '../../../../src/world/trace.ts'

const alice = { principal: 'User:alice', clientHost: '10.0.0.1' }
const deny = { permissionType: 'Deny' } as const
const prefixed = { patternType: 'Prefixed' } as const

/** By default, alice may read the topic orders. */
function recordOf(fields: Partial<Acl>, index: number): AclRecord {
  const usual = {
    principal: alice.principal,
    operation: 'Read',
    resourceType: 'Topic',
    resourceName: 'orders',
  } as const
  const acl = completeAcl({ ...usual, ...fields })
  return {
    type: 'AccessControlEntryRecord',
    version: 0,
    ...acl,
    id: uuidFromBytes(new Uint8Array(Uint32Array.of(index, 1, 2, 3).buffer)),
    operation: aclOperation[acl.operation],
    resourceType: aclResourceType[acl.resourceType],
    patternType: aclPatternType[acl.patternType],
    permissionType: aclPermissionType[acl.permissionType],
  }
}

function authorizerWith(given: readonly Partial<Acl>[], set: Readonly<Record<string, string>> = {}, shell?: Shell) {
  const acls = new AclTable(new Digest(), undefined)
  for (const [index, acl] of given.entries()) acls.set(recordOf(acl, index))
  const lines: string[] = []
  const time = { nowUs: 0 }
  const authorizer = new Authorizer({
    clock: { monotonicUs: () => time.nowUs } as Clock,
    observer: new Observer(silentTrace, (_level, line) => lines.push(line)),
    settings: new BrokerSettings(set),
    image: { acls },
    shell,
    rules: authorizationRules,
  })
  const accessOf = (identity = alice) => {
    authorizer.loaded()
    return authorizer.accessOf(identity, 'Fetch')!
  }
  return { authorizer, accessOf, acls, lines, time }
}

describe('the authorizer', () => {
  it.each<[string, readonly Partial<Acl>[], Permission, boolean]>([
    ['no ACL', [], 'Topic:Read', false],
    ['a literal Allow', [{}], 'Topic:Read', true],
    ['an Allow of another operation', [{}], 'Topic:Write', false],
    ['an Allow on another type of resource', [{}], 'Group:Read', false],
    ['an Allow for another principal', [{ principal: 'User:bob' }], 'Topic:Read', false],
    ['an Allow for every principal', [{ principal: 'User:*' }], 'Topic:Read', true],
    ['an Allow for this host', [{ host: '10.0.0.1' }], 'Topic:Read', true],
    ['an Allow for another host', [{ host: '10.0.0.11' }], 'Topic:Read', false],
    ['a literal Allow on a prefix', [{ resourceName: 'ord' }], 'Topic:Read', false],
    ['a prefixed Allow', [{ resourceName: 'ord', ...prefixed }], 'Topic:Read', true],
    ['a prefixed Allow on the whole name', [prefixed], 'Topic:Read', true],
    ['the wildcard', [{ resourceName: '*' }], 'Topic:Read', true],
    ['the prefix *', [{ resourceName: '*', ...prefixed }], 'Topic:Read', false],
    ['a wider Deny', [{}, { resourceName: '*', principal: 'User:*', ...deny }], 'Topic:Read', false],
    ['a narrower Deny', [{ resourceName: '*', operation: 'All' }, deny], 'Topic:Read', false],
    ['Write, which implies Describe', [{ operation: 'Write' }], 'Topic:Describe', true],
    ['Create, which does not', [{ operation: 'Create' }], 'Topic:Describe', false],
    ['AlterConfigs, which implies DescribeConfigs', [{ operation: 'AlterConfigs' }], 'Topic:DescribeConfigs', true],
    ['a Deny of Read, which implies nothing', [{ operation: 'Describe' }, deny], 'Topic:Describe', true],
    ['a Deny of All', [{ operation: 'Describe' }, { operation: 'All', ...deny }], 'Topic:Describe', false],
  ])('decides with %s', (_, acls, permission, expected) => {
    expect(authorizerWith(acls).accessOf().allows(permission, 'orders')).toBe(expected)
  })

  it('opens only resources without any ACL if allow.everyone.if.no.acl.found is set', () => {
    const access = authorizerWith([{ principal: 'User:bob' }], { 'allow.everyone.if.no.acl.found': 'true' }).accessOf()
    expect(['orders', 'other'].map((name) => access.allows('Topic:Write', name))).toEqual([false, true])
  })

  it('lets a super user do what is denied', () => {
    const { accessOf } = authorizerWith([deny], { 'super.users': 'User:CN=a,OU=b; User:alice ;' })
    expect(accessOf().allows('Topic:Read', 'orders')).toBe(true)
    expect(accessOf({ ...alice, principal: 'User:CN=a,OU=b' }).allows('Topic:Read', 'orders')).toBe(true)
  })

  it('serves only super users before the ACLs are loaded', () => {
    const { authorizer, lines } = authorizerWith([{}], { 'super.users': 'User:node' })
    expect(authorizer.accessOf(alice, 'Vote')).toBeUndefined()
    expect(authorizer.accessOf({ ...alice, principal: 'User:node' }, 'Vote')).toBeDefined()
    expect(lines).toEqual([expect.stringContaining('add it to super.users')])
  })

  it.each<[string, readonly Partial<Acl>[], boolean]>([
    ['an Allow', [{}], true],
    ['an Allow of All', [{ operation: 'All' }], true],
    ['an Allow of another operation', [{ operation: 'Write' }], false],
    ['an Allow and its Deny', [{}, deny], false],
    ['an Allow under a denied prefix', [{}, { resourceName: 'o', ...prefixed, ...deny }], false],
    ['a prefix of which one name is denied', [prefixed, deny], true],
    ['a prefix under the denied wildcard', [prefixed, { resourceName: '*', ...deny }], false],
    ['the wildcard and a denied prefix', [{ resourceName: '*' }, { resourceName: '*', ...prefixed, ...deny }], true],
  ])('knows whether some topic may be read with %s', (_, acls, expected) => {
    expect(authorizerWith(acls).accessOf().allowsSome('Topic:Read')).toBe(expected)
  })

  it('reports the authorized operations as a bit set', () => {
    const bits = authorizerWith([{}]).accessOf().operationsOn('Topic', 'orders')
    expect(bits).toBe((1 << aclOperation.Read) | (1 << aclOperation.Describe))
  })

  it('looks only at the ACLs of this principal on this resource, however many others there are', () => {
    const others = Array.from({ length: 1000 }, (_, at) => [
      { principal: `User:${at}` },
      { host: `10.1.0.${at}` },
      { resourceName: `orders-${at}`, ...prefixed },
    ])
    const { authorizer, accessOf } = authorizerWith([...others.flat(), {}])
    const { concerns } = authorizationRules
    const spy = vi.spyOn(authorizer.rules, 'concerns').mockImplementation(concerns)
    expect(accessOf().allows('Topic:Read', 'orders')).toBe(true)
    expect(spy).toHaveBeenCalledTimes(1)
    spy.mockRestore()
  })
})

describe('the log of denials', () => {
  it('names the ACL that is missing, once a minute', () => {
    const { accessOf, lines, time } = authorizerWith([])
    for (time.nowUs = 0; time.nowUs <= 60_000_000; time.nowUs += 1_000_000) accessOf().allows('Topic:Read', 'orders')
    const line =
      'denied Fetch to User:alice at 10.0.0.1: it needs Read on topic orders, and no ACL allows it. To allow it: kafka-acls.sh --add --allow-principal User:alice --operation Read --topic orders'
    expect(lines).toEqual([line, line])
  })

  it("quotes for Windows, where neither shell may interpret a client's text", () => {
    const { accessOf, lines } = authorizerWith([], {}, 'windows')
    accessOf().allows('Group:Read', 'my group" & $(x) %y%')
    expect(lines[0]).toContain(
      'kafka-acls.bat --add --allow-principal User:alice --operation Read --group "my group? & ?(x) ?y?"',
    )
  })

  it('names the ACL that denies', () => {
    const { accessOf, lines } = authorizerWith([{ resourceName: 'o', principal: 'User:*', ...prefixed, ...deny }])
    accessOf().allows('Topic:Read', 'orders')
    expect(lines[0]).toContain(`--deny-principal 'User:*' --operation Read --topic o --resource-pattern-type prefixed`)
  })

  it('is bounded, and keeps a name on one line and out of the shell', () => {
    const { accessOf, lines } = authorizerWith([])
    for (let at = 0; at < 5000; at++) accessOf().allows('Group:Read', `it's\n$(${at})${'x'.repeat(1000)}`)
    expect(lines).toHaveLength(20)
    expect(lines[0]).toMatch(/--group 'it'\\''s\?\$\(0\)x{240}…'$/)
  })
})

describe('an IP address', () => {
  it.each([
    ['10.0.0.1', '10.0.0.1'],
    ['::1', '0:0:0:0:0:0:0:1'],
    ['2001:DB8::a:0', '2001:db8:0:0:0:0:a:0'],
    ['fe80::1%eth0', 'fe80:0:0:0:0:0:0:1'],
  ])('%s is %s in ACLs, also after it was forwarded', (host, text) => {
    expect(aclHost(host)).toBe(text)
    expect(addressText(addressBytes(host)!)).toBe(text)
  })
})

describe('an ACL for a subnet', () => {
  it.each([
    ['10.0.0.0/8', '10.255.255.255', true],
    ['10.0.0.0/8', '11.0.0.0', false],
    ['10.0.0.77/25', '10.0.0.0', true],
    ['10.0.0.77/25', '10.0.0.128', false],
    ['10.0.0.1/32', '::ffff:10.0.0.1', true],
    ['10.0.0.1/33', '10.0.0.1', false],
    ['0.0.0.0/0', '10.0.0.1', true],
    ['0.0.0.0/0', '::1', false],
    ['::/0', '10.0.0.1', false],
    ['2001:DB8::/33', '2001:db8:7fff::1', true],
    ['2001:DB8::/33', '2001:db8:8000::', false],
    ['::1/128', '::1', true],
    ['64:ff9b::10.0.0.0/104', '64:ff9b::a01:1', true],
  ])('%s applies to %s: %s', (host, clientHost, applies) => {
    const allows = (...acls: Partial<Acl>[]) =>
      authorizerWith(acls)
        .accessOf({ ...alice, clientHost })
        .allows('Topic:Read', 'orders')
    expect([allows({ host }), allows({}, { host, ...deny })]).toEqual([applies, !applies])
  })

  it('applies to an open connection until it is deleted, whatever happens to other ACLs for that subnet', () => {
    const { accessOf, acls } = authorizerWith([{}])
    const allows = () => accessOf().allows('Topic:Read', 'orders')
    const denials = [1, 2].map((index) => recordOf({ host: '10.0.0.0/8', ...deny }, index))
    expect(allows()).toBe(true)
    for (const denial of denials) acls.set(denial)
    expect(denials.map(({ id }) => acls.delete(id) && allows())).toEqual([false, true])
  })
})
