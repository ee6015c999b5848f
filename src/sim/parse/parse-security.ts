/** Validates the `security` of a plan. Its steps cannot lock the workload out, or starve it for long. */

import {
  aclOperation,
  aclPatternType,
  aclPermissionType,
  CLUSTER_NAME,
  EVERY_PRINCIPAL,
  WILDCARD,
} from '../../protocol/acls.ts'
import { SASL_MECHANISMS } from '../../wire/sasl/client-sasl.ts'
import {
  type Checks,
  integer,
  listOf,
  MILLISECONDS,
  must,
  object,
  oneKindOf,
  oneOf,
  optional,
} from '../../world/checks.ts'
import { first, type Problem, wrong } from '../../world/problem.ts'
import { itemId, milliseconds, orNull, text } from '../checks/checks.ts'
import { planLimits } from '../checks/limits.ts'
import { TENANT_HOSTS, TENANTS, TENANTS_BY_SUBNET } from '../facts/tenants.ts'
import { allPermissions } from '../model/security/permissions.ts'
import type { Plan } from '../plan/plan.ts'
import {
  APP_USER,
  BURST_KINDS,
  hasSasl,
  limitsWorkload,
  QUOTA_KEYS,
  type SecurityStep,
  SURVEYED_NAMES,
  type Survey,
  securitySettings,
  TENANT_RESOURCES,
  TENANT_USERS,
} from '../plan/security.ts'
import { NODE_ID_MAX, nodesIn } from '../plan/topology.ts'
import { requestNames } from '../programs/security/tenant.ts'

const REQUESTS_MAX = 100
const SHARED_RATE_MIN = 5
const AUDITS_MAX = 50
const SURVEYED_ACLS_MAX = 20

const mechanism = oneOf(...SASL_MECHANISMS)
const user = oneOf(...TENANT_USERS)
const password = must(
  'a word of 1 to 50 letters and digits',
  (value) => typeof value === 'string' && /^\w{1,50}$/.test(value),
)
const prefix = must(
  'a name of 1 to 200 letters, digits, dots, dashes and underscores',
  (value) => typeof value === 'string' && /^[\w.-]{1,200}$/.test(value),
)
const otherHosts = [...TENANT_HOSTS.values(), ...TENANTS_BY_SUBNET.keys()].filter((host) => /[:/]/.test(host))
const ownAcl = {
  resourceType: oneOf('Topic', 'Group', 'Cluster', 'TransactionalId'),
  resourceName: text,
  patternType: oneOf(...Object.keys(aclPatternType)),
  host: must(
    `* or an IPv4 address, or one of ${otherHosts.join(', ')}`,
    (value) => typeof value === 'string' && (/^(\*|\d+(\.\d+){3})$/.test(value) || otherHosts.includes(value)),
  ),
  operation: oneOf(...Object.keys(aclOperation)),
  permissionType: oneOf(...Object.keys(aclPermissionType)),
}
const acl = object({ ...ownAcl, principal: oneOf(...TENANT_USERS.map((name) => `User:${name}`), EVERY_PRINCIPAL) })
const surveyedAcl = object({
  ...ownAcl,
  resourceName: oneOf(...SURVEYED_NAMES, WILDCARD, CLUSTER_NAME),
  host: oneOf(WILDCARD, ...TENANT_HOSTS.values(), ...TENANTS_BY_SUBNET.keys()),
})

const fieldsByKind: Readonly<Record<SecurityStep['kind'], Checks>> = {
  'create-acl': { acl },
  'delete-acl': { acl },
  'set-quota': {
    user: optional(orNull(oneOf(...TENANT_USERS, APP_USER))),
    clientId: optional(orNull(oneOf(...TENANTS))),
    key: oneOf(...QUOTA_KEYS),
    value: must('null or a number from 0.01 to 1000000', (value) => {
      return value === null || (typeof value === 'number' && value >= 0.01 && value <= 1_000_000)
    }),
  },
  'set-password': { user, mechanism: oneOf('SCRAM-SHA-256', 'SCRAM-SHA-512', 'PLAIN'), password: orNull(password) },
  describe: {},
  burst: { of: oneOf(...BURST_KINDS), perSecond: integer(1, 10) },
  audit: {
    tenant: oneOf(...TENANTS),
    permissionType: oneOf('Allow', 'Deny'),
    permissions: listOf(oneOf(...allPermissions), allPermissions.length),
    resources: object({ Topic: prefix, Group: prefix, TransactionalId: prefix }),
    variant: integer(0, 999_999),
  },
  'match-pattern': { hidden: prefix },
  survey: {
    tenant: oneOf(...TENANTS),
    acls: listOf(surveyedAcl, SURVEYED_ACLS_MAX),
    isSuperUser: optional(oneOf(true, false)),
  },
  visit: {
    tenant: oneOf(...TENANTS),
    login: optional(object({ user, mechanism, password })),
    requests: listOf(oneOf(...requestNames), REQUESTS_MAX),
    resource: oneOf(...TENANT_RESOURCES),
    pauseMs: integer(0, 1000, MILLISECONDS),
  },
}

const common = { id: itemId, atMs: milliseconds, broker: integer(1, NODE_ID_MAX) }
const step = oneKindOf(
  'kind',
  Object.fromEntries(Object.entries(fieldsByKind).map(([kind, fields]) => [kind, { ...common, ...fields }])),
)

export const securityShape = object({
  clients: optional(mechanism),
  brokers: optional(mechanism),
  controllers: optional(oneOf('PLAIN', 'OAUTHBEARER')),
  sessionMs: optional(integer(1500, planLimits.timeMs, MILLISECONDS)),
  withoutAcls: optional(oneOf('deny', 'allow')),
  steps: listOf(step, planLimits.operations),
})

/** Checks `security` against the rest of a plan, whose shape must be valid. */
export function securityProblem(plan: Plan): Problem | undefined {
  const { security, settings, operations } = plan
  if (security === undefined) return undefined
  const conflict = (what: string): Problem => ({
    at: ['security'],
    problem: `a plan with security cannot have ${what}`,
  })
  if ((plan.application ?? plan.services ?? plan.secondCluster) !== undefined)
    return conflict('an application, services or a second cluster')
  if (plan.profile !== 'default') return conflict(`the profile ${plan.profile}, in which ACLs may be lost`)
  if ([security.brokers, security.controllers].some((each) => (each !== undefined) !== hasSasl(plan)))
    return conflict('only some of the mechanisms clients, brokers and controllers; give all three, or none')
  if (
    !hasSasl(plan) &&
    ((security.sessionMs ?? security.withoutAcls) !== undefined || !security.steps.every(isAnonymous))
  )
    return conflict('sessions, ACLs, users or logins unless it gives the mechanisms clients, brokers and controllers')
  const derived = Object.keys(securitySettings(security)).find((name) => name in settings)
  if (derived !== undefined) return conflict(`the setting ${derived}, because the simulator derives it`)
  const audits = security.steps.filter(({ kind }) => kind === 'audit' || kind === 'survey' || kind === 'match-pattern')
  if (audits.length > 0 && security.withoutAcls === undefined)
    return conflict('an audit, a survey or a pattern unless it sets withoutAcls')
  if (audits.length > AUDITS_MAX) return conflict(`more than ${AUDITS_MAX} audits, surveys and patterns`)
  if (new Set(audits.map(({ id }) => id)).size < audits.length)
    return conflict('two audits with the same id; the same holds for surveys and patterns')
  if (
    (security.withoutAcls === 'deny' || audits.length > 0) &&
    operations.some(({ request }) => request?.api === 'DeleteAcls')
  )
    return conflict('a DeleteAcls request of the inspector, which would delete the ACLs of the workload or of an audit')
  const brokers = nodesIn(plan, 'broker')
  return first(security.steps, (each, index) => {
    const at = ['security', 'steps', index]
    if (!brokers.includes(each.broker)) return wrong(each.broker, [...at, 'broker'], `a broker (${brokers.join(', ')})`)
    if (each.kind === 'create-acl' && each.acl.principal === EVERY_PRINCIPAL && each.acl.permissionType === 'Deny')
      return wrong(EVERY_PRINCIPAL, [...at, 'acl', 'principal'], 'a tenant, because the ACL denies')
    if (each.kind === 'burst' && (each.of === 'broker' || each.of === 'listener') && each.perSecond < SHARED_RATE_MIN)
      return wrong(
        each.perSecond,
        [...at, 'perSecond'],
        `at least ${SHARED_RATE_MIN}, because the workload shares this limit`,
      )
    const misnamed = each.kind === 'survey' ? each.acls.findIndex(isMisnamedCluster) : -1
    if (each.kind === 'survey' && misnamed >= 0)
      return wrong(each.acls[misnamed]!.resourceName, [...at, 'acls', misnamed, 'resourceName'], CLUSTER_NAME)
    if (each.kind === 'set-quota' && limitsWorkload(each, plan) && each.key !== 'request_percentage')
      return wrong(
        each.key,
        [...at, 'key'],
        `request_percentage, because ${hasSasl(plan) ? `the user is ${APP_USER}` : 'the workload has the default client id'}`,
      )
    return undefined
  })
}

function isAnonymous(step: SecurityStep): boolean {
  if (step.kind === 'visit') return step.login === undefined
  return step.kind === 'describe' || step.kind === 'burst' || (step.kind === 'set-quota' && step.user === undefined)
}

/** The run waits until the ACLs of a survey exist, so they must be valid. */
function isMisnamedCluster({ resourceType, resourceName }: Survey['acls'][number]): boolean {
  return resourceType === 'Cluster' && resourceName !== CLUSTER_NAME
}
