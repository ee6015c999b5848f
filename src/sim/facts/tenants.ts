/** The clients that probe the security of a cluster (`plan/security.ts`). Each is the name of a machine, and its client id. */
export const TENANTS: readonly string[] = ['tenant-1', 'tenant-2']

/** The tenant that makes the bursts of a plan. Its limits do not hinder the others. */
export const GREEDY_TENANT = 'tenant-3'
/** Its address as its quota spells it, which is not how a broker sees it. */
export const GREEDY_ADDRESS = '2001:DB8:0::9'

/** Only tenants have IP addresses. Brokers see other clients under their host names. */
export const TENANT_ADDRESSES: ReadonlyMap<string, string> = new Map([
  ['tenant-1', '10.1.2.3'],
  ['tenant-2', '2001:db8::7'],
  [GREEDY_TENANT, '2001:db8::9'],
])

/** The addresses of `TENANTS` as an ACL must spell them, which is as Java does. */
export const TENANT_HOSTS: ReadonlyMap<string, string> = new Map([
  ['tenant-1', '10.1.2.3'],
  ['tenant-2', '2001:db8:0:0:0:0:0:7'],
])

/** The subnets that a plan's ACLs can have, with the tenants in them. They are listed, so the model shares no arithmetic with the broker. */
export const TENANTS_BY_SUBNET: ReadonlyMap<string, readonly string[]> = new Map([
  ['0.0.0.0/0', ['tenant-1']],
  ['10.1.3.9/23', ['tenant-1']],
  ['10.1.2.0/31', []],
  ['::/0', ['tenant-2']],
  ['2001:DB8::4/126', ['tenant-2']],
  ['2001:db8::/126', []],
])

/** The user, the group and the member id of the only member from whom ACLs hide a topic. Its ACLs never change. */
export const MATCHER = 'matcher'

/** The requests of tenants change nothing, so only the invariants about security see them. */
export function isTenant(clientId: string | null | undefined): boolean {
  return clientId?.startsWith('tenant-') === true && TENANT_ADDRESSES.has(clientId)
}
