/** Draws the surveys of a plan with an authorizer: users whose few ACLs overlap in every way. */

import { CLUSTER_NAME, WILDCARD } from '../../protocol/acls.ts'
import type { Chooser } from '../draws/chooser.ts'
import { TENANT_HOSTS, TENANTS, TENANTS_BY_SUBNET } from '../facts/tenants.ts'
import { operationsByType } from '../model/security/permissions.ts'
import { SURVEYED_NAMES, type Survey } from '../plan/security.ts'

const SURVEYS = 7

type Acl = Survey['acls'][number]

const patterns = [
  { patternType: 'Literal', resourceName: SURVEYED_NAMES[1] },
  { patternType: 'Prefixed', resourceName: SURVEYED_NAMES[1] },
  { patternType: 'Literal', resourceName: WILDCARD },
] as const

/** Whether a user may write to any topic depends on how the patterns of an Allow and a Deny overlap (KIP-679). */
const overlaps = patterns.flatMap((allowed) => [undefined, ...patterns].map((denied) => ({ allowed, denied })))

export function drawSurveys(choose: Chooser): readonly Survey[] {
  const hosts = [...TENANT_HOSTS.values(), ...(choose.oneIn('has-subnets', 2) ? TENANTS_BY_SUBNET.keys() : [])]
  return choose
    .shuffled('overlaps', overlaps)
    .slice(0, SURVEYS)
    .map(({ allowed, denied }, index) => {
      const each = choose.within(index)
      const tenant = each.pick('tenant', TENANTS)
      const write = (permissionType: string, pattern: (typeof patterns)[number]): Acl => {
        const operation = each.within(permissionType).pick('operation', ['Write', 'Write', 'All'])
        return { ...pattern, resourceType: 'Topic', host: WILDCARD, operation, permissionType }
      }
      const own = [WILDCARD, TENANT_HOSTS.get(tenant)!]
      const others = each.several('acls', 3, 6, (acl) => drawAcl(acl, acl.oneIn('is-own-host', 2) ? own : hosts))
      const acls = [write('Allow', allowed), ...(denied === undefined ? [] : [write('Deny', denied)]), ...others]
      return { kind: 'survey', tenant, acls, ...(index === SURVEYS - 1 && { isSuperUser: true }) }
    })
}

/** It allows no writing, which would hide the overlap. */
function drawAcl(choose: Chooser, hosts: readonly string[]): Acl {
  const resourceType = choose.pick('type', ['Topic', 'Topic', 'Topic', 'Cluster', 'Group'])
  const permissionType = choose.oneIn('denies', 3) ? 'Deny' : 'Allow'
  const operations = operationsByType[resourceType].filter((name) => !name.endsWith('Write'))
  const pattern =
    resourceType === 'Cluster'
      ? { patternType: 'Literal', resourceName: CLUSTER_NAME }
      : {
          patternType: choose.pick('pattern', ['Literal', 'Prefixed']),
          resourceName: choose.pick('name', SURVEYED_NAMES),
        }
  // Only a user who may describe a resource learns its other operations.
  const isOfDescribe = choose.oneIn('is-of-describe', permissionType === 'Deny' ? 2 : 4)
  const operation = isOfDescribe ? 'Describe' : choose.pick('operation', operations)
  return { ...pattern, resourceType, host: choose.pick('host', hosts), operation, permissionType }
}
