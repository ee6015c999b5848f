/** Adds SASL, ACL changes or quotas to a generated plan. The rest of the plan stays as it was drawn. */

import { CLUSTER_NAME, EVERY_PRINCIPAL, WILDCARD } from '../../protocol/acls.ts'
import { SASL_MECHANISMS } from '../../wire/sasl/client-sasl.ts'
import { groupOf } from '../../workloads/job-queue/groups.ts'
import type { Chooser } from '../draws/chooser.ts'
import { TENANTS, TENANTS_BY_SUBNET } from '../facts/tenants.ts'
import { allPermissions } from '../model/security/permissions.ts'
import type { Features } from '../plan/features.ts'
import type { Plan } from '../plan/plan.ts'
import {
  APP_USER,
  type Audit,
  BURST_MS,
  type Burst,
  type Change,
  FIRST_PASSWORD,
  type PatternMatch,
  type PlannedAcl,
  QUOTA_KEYS,
  type QuotaChange,
  type QuotaKey,
  TENANT_RESOURCES,
  TENANT_USERS,
  type Visit,
} from '../plan/security.ts'
import { nodesIn } from '../plan/topology.ts'
import { visitProbes } from '../programs/security/probes.ts'
import { chooserOf, membersOf, shareOperationsOf, transactionsOf } from './draft.ts'
import { drawSurveys } from './surveys.ts'

/** The steps are spread over the time of the operations, but over at least this long. */
const SPAN_MS_MIN = 4000
/** Surveys have this time to themselves, because a node logs only its first denials. */
const SURVEYS_MS = 30
const EARLY_MS = 400
const PASSWORDS = [FIRST_PASSWORD, 'second']

const operationsByType = {
  Topic: ['Read', 'Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Group: ['Read', 'Delete', 'Describe'],
  Cluster: ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs'],
  TransactionalId: ['Write', 'Describe'],
}

/** Some request is denied only if its sender lacks both. */
const alternatives: Readonly<Record<string, string>> = {
  'Topic:Create': 'Cluster:Create',
  'Topic:Delete': 'Cluster:Delete',
  'Topic:Describe': 'Cluster:ClusterAction',
  'Group:Describe': 'Cluster:Describe',
  'Cluster:IdempotentWrite': 'Topic:Write',
  'Cluster:ClusterAction': 'Cluster:Alter',
}

/**
 * The permission to create or delete a topic decides only for a user who may describe the topic and lacks that permission on the
 * cluster. Random audits rarely combine these, so each of two auditors lacks one of the two and has the other.
 */
const fixedDenials = ['Topic:Create', 'Topic:Delete'].map((name) => [name, 'Cluster:Create', 'Cluster:Delete'])

type Timed<Step> = Step & { readonly atMs: number }

/** Returns the plan itself if it has services, or if its profile lets a cluster lose its ACLs. */
export function withSecurity(plan: Plan, { security: level, quotas }: Pick<Features, 'security' | 'quotas'>): Plan {
  const hasSasl = level !== 'none'
  if (!(hasSasl || quotas) || plan.services !== undefined || plan.profile !== 'default') return plan
  const choose = chooserOf(plan.seed).within('security')
  const withoutAcls = level === 'acls' ? choose.pick('without-acls', ['deny', 'allow']) : undefined
  const sessionMs = choose.pick('session', [undefined, 1500, 2500, 6000])
  const brokers = nodesIn(plan, 'broker')
  const spanMs = Math.max(SPAN_MS_MIN, ...plan.operations.map(({ atMs }) => atMs))
  const timed = (each: Chooser, step: Change | Visit) => ({ ...step, atMs: each.between('when', 0, spanMs) })
  const drawn = [
    ...(withoutAcls === undefined ? [] : drawSurveys(choose.within('surveys')).map((step) => ({ ...step, atMs: 0 }))),
    ...(withoutAcls === undefined ? [] : drawPatternMatch(choose.within('pattern'), plan)),
    ...(withoutAcls === undefined ? [] : drawAclChanges(choose.within('acls'), spanMs)),
    ...(withoutAcls === undefined ? [] : drawAudits(choose.within('audits'), plan, spanMs)),
    ...(quotas ? (hasSasl ? drawQuotaChanges : drawAnonymousQuotas)(choose.within('quotas'), spanMs) : []),
    ...choose.several('others', 3, 6, (each) => timed(each, hasSasl ? drawOtherChange(each) : { kind: 'describe' })),
    ...choose.several('visits', 12, 18, (each) => timed(each, drawVisit(each, hasSasl))),
  ]
  const bursts = quotas ? drawBursts(choose.within('bursts'), spanMs) : []
  const steps = (brokers.length === 0 ? [] : [...drawn.toSorted((a, b) => a.atMs - b.atMs), ...bursts]).map(
    (step, id) => ({ id, broker: choose.within(id).pick('broker', brokers), ...step }),
  )
  if (!hasSasl) return { ...plan, security: { steps } }
  const security = {
    clients: choose.pick('clients', SASL_MECHANISMS),
    brokers: choose.pick('brokers', SASL_MECHANISMS),
    controllers: choose.pick('controllers', ['PLAIN', 'OAUTHBEARER']),
    ...(sessionMs === undefined ? {} : { sessionMs }),
    ...(withoutAcls === undefined ? {} : { withoutAcls }),
    steps,
  }
  // The inspector's filter matches the ACLs of the workload and the auditors.
  const operations = plan.operations.filter(({ request }) => withoutAcls === undefined || request?.api !== 'DeleteAcls')
  return { ...plan, operations, security }
}

/** Only a plan with groups has a small topic for their offsets. */
function drawPatternMatch(choose: Chooser, { topics, settings }: Plan): readonly Timed<PatternMatch>[] {
  if (topics.length === 0 || !('offsets.topic.num.partitions' in settings)) return []
  return [{ kind: 'match-pattern', hidden: choose.pick('hidden', topics).name, atMs: choose.between('when', 0, 500) }]
}

/** Three auditors each lack a third of the permissions, so that every one is missed. A fourth has only half of them. */
function drawAudits(choose: Chooser, plan: Plan, spanMs: number): readonly Timed<Audit>[] {
  const nameAmong = (type: string, names: readonly string[]) => choose.pick(type, names.length > 0 ? names : [type])
  const resources = {
    Topic: nameAmong(
      'topic',
      plan.topics.map(({ name }) => name),
    ),
    Group: nameAmong('group', [
      ...membersOf(plan).map(({ profile }) => profile.group),
      ...shareOperationsOf(plan).map(({ actor }) => groupOf(actor)),
    ]),
    TransactionalId: nameAmong(
      'transaction',
      transactionsOf(plan).map(({ transactionalId }) => transactionalId),
    ),
  }
  const order = choose.shuffled('denied', allPermissions)
  const thirds = [0, 1, 2].map((turn) => {
    const third = order.filter((_, index) => index % 3 === turn)
    const others = third.flatMap((name) => (choose.within(turn).oneIn(name, 3) ? [] : (alternatives[name] ?? [])))
    return [...new Set([...third, ...others])]
  })
  const half = order.filter((name) => choose.within(thirds.length).oneIn(name, 2))
  return [...thirds, half, ...fixedDenials].map((permissions, turn) => {
    const own = choose.within(turn)
    return {
      kind: 'audit',
      tenant: own.pick('tenant', TENANTS),
      permissionType: permissions === half ? 'Allow' : 'Deny',
      permissions,
      resources,
      variant: own.between('variant', 0, 999_999),
      // Most are done before a short run ends. The later ones find groups and transactions.
      atMs: own.between('when', SURVEYS_MS, own.oneIn('is-late', 4) ? spanMs >> 1 : EARLY_MS),
    }
  })
}

/** Half of the ACLs exist from the start. Each is then created and deleted in turn. Most denials are exceptions to a grant. */
function drawAclChanges(choose: Chooser, spanMs: number): readonly Timed<Change>[] {
  const hasSubnets = choose.oneIn('has-subnets', 3)
  const changes = choose.several('acls', 8, 12, (each) => {
    const acl = {
      ...drawAcl(each),
      ...(hasSubnets && { host: each.pick('subnet', [WILDCARD, ...TENANTS_BY_SUBNET.keys()]) }),
    }
    // Every change costs a login and a commit, and audits cover these types.
    if (acl.resourceType !== 'Topic' && !each.oneIn('is-kept', 4)) return []
    const laterMs = each.several('changes', 1, 3, (change) => change.between('when', 1, spanMs))
    const timesMs = [...(each.oneIn('is-there', 2) ? [0] : []), ...laterMs.toSorted((a, b) => a - b)]
    const own = timesMs.map(
      (atMs, index) => ({ kind: index % 2 === 0 ? 'create-acl' : 'delete-acl', acl, atMs }) as const,
    )
    if (acl.permissionType !== 'Deny' || each.oneIn('is-alone', 3)) return own
    const granted = { ...acl, permissionType: 'Allow', principal: EVERY_PRINCIPAL, host: WILDCARD }
    return [{ kind: 'create-acl', acl: granted, atMs: 0 } as const, ...own]
  })
  return changes.flat()
}

function drawAcl(choose: Chooser): PlannedAcl {
  const resourceType = choose.pick('type', [
    'Topic',
    'Topic',
    'Topic',
    'Group',
    'Cluster',
    'Cluster',
    'TransactionalId',
  ])
  const permissionType = choose.oneIn('denies', 3) ? 'Deny' : 'Allow'
  const isForAll = permissionType === 'Allow' && choose.oneIn('is-for-all', 4)
  const isPrefixed = resourceType !== 'Cluster' && choose.oneIn('is-prefixed', 4)
  const names = resourceType === 'Cluster' ? [CLUSTER_NAME] : [WILDCARD, WILDCARD, WILDCARD, ...TENANT_RESOURCES]
  return {
    resourceType,
    resourceName: choose.pick('name', isPrefixed ? ['private-', 'private-a', 'private-ab'] : names),
    patternType: isPrefixed ? 'Prefixed' : 'Literal',
    principal: isForAll ? EVERY_PRINCIPAL : `User:${drawUser(choose)}`,
    host: choose.oneIn('is-elsewhere', 10) ? '192.0.2.1' : WILDCARD,
    operation: choose.oneIn('is-all', 3) ? 'All' : choose.pick('operation', operationsByType[resourceType]),
    permissionType,
  }
}

/** Most steps concern the same user, so that they meet. */
function drawUser(choose: Chooser): string {
  return TENANT_USERS[choose.oneIn('is-other-user', 4) ? 1 : 0]!
}

function drawQuotaChanges(choose: Chooser, spanMs: number): readonly Timed<Change>[] {
  const ofTenants = choose.several('quotas', 4, 8, (each, index) => {
    const user = each.pick('user', [drawUser(each), null, undefined])
    const clientId = each.pick('client', [
      each.pick('tenant', TENANTS),
      null,
      ...(user === undefined ? [] : [undefined]),
    ])
    const entity = { ...(user === undefined ? {} : { user }), ...(clientId === undefined ? {} : { clientId }) }
    return drawQuota(each, entity, QUOTA_KEYS[index % QUOTA_KEYS.length]!, spanMs)
  })
  // Most of the others apply to few visits, so one of each kind applies to all.
  const everyone = choose.pick('everyone', [{ user: null }, { clientId: null }, { user: null, clientId: null }])
  const general = [
    { kind: 'set-quota', ...everyone, key: 'producer_byte_rate', value: 1000, atMs: 0 },
    {
      kind: 'set-quota',
      ...everyone,
      key: 'consumer_byte_rate',
      value: 1000,
      atMs: choose.between('consumers-from', 0, spanMs),
    },
    {
      kind: 'set-quota',
      ...everyone,
      key: 'request_percentage',
      value: 0.02,
      atMs: choose.between('requests-from', spanMs >> 1, spanMs),
    },
  ] as const
  return [...general, ...ofTenants.flat(), { ...drawWorkloadQuota(choose, spanMs), user: APP_USER }]
}

/** Without users, the tenants have quotas by their client ids, and the workload has that of the default one. */
function drawAnonymousQuotas(choose: Chooser, spanMs: number): readonly Timed<Change>[] {
  const ofTenants = TENANTS.flatMap((clientId) =>
    QUOTA_KEYS.flatMap((key) => drawQuota(choose.within(`${clientId}.${key}`), { clientId }, key, spanMs)),
  )
  return [...ofTenants, { ...drawWorkloadQuota(choose, spanMs), clientId: null }]
}

/** Sets a quota, and in one of four cases removes it later. */
function drawQuota(
  choose: Chooser,
  entity: Pick<QuotaChange, 'user' | 'clientId'>,
  key: QuotaKey,
  spanMs: number,
): readonly Timed<Change>[] {
  const value = choose.pick('value', key === 'request_percentage' ? [0.01, 0.05, 1] : [600, 1000, 20_000])
  const set = { kind: 'set-quota', ...entity, key, value, atMs: choose.upTo('when', spanMs) } as const
  return choose.oneIn('is-removed', 4)
    ? [set, { ...set, value: null, atMs: choose.between('end', set.atMs, spanMs) }]
    : [set]
}

function drawWorkloadQuota(choose: Chooser, spanMs: number): Timed<QuotaChange> {
  const value = choose.pick('of-workload', [0.02, 0.05, 0.2])
  return { kind: 'set-quota', key: 'request_percentage', value, atMs: choose.upTo('workload-from', spanMs >> 1) }
}

/** Only the lowest limit on connections would show, so a plan has one. That of a broker or a listener delays the workload too. */
function drawBursts(choose: Chooser, spanMs: number): readonly Timed<Burst>[] {
  const kinds = [
    'mutations',
    'metrics',
    choose.pick('connections', ['address', 'address', 'broker', 'listener']),
  ] as const
  return kinds.map((of) => ({
    kind: 'burst',
    of,
    perSecond: choose.within(of).pick('rate', of === 'broker' || of === 'listener' ? [5, 10] : [1, 2, 5]),
    atMs: choose.within(of).between('when', 0, choose.within(of).oneIn('is-late', 3) ? spanMs - BURST_MS : EARLY_MS),
  }))
}

function drawOtherChange(choose: Chooser): Change {
  if (choose.oneIn('describes', 2)) return { kind: 'describe' }
  const mechanism = choose.oneIn('is-plain', 3) ? 'PLAIN' : choose.pick('mechanism', ['SCRAM-SHA-256', 'SCRAM-SHA-512'])
  return {
    kind: 'set-password',
    user: drawUser(choose),
    mechanism,
    password: choose.pick('password', [...PASSWORDS, null]),
  }
}

/** A visit asks for several permissions, writes or reads as fast as it can, or stays for longer than a session. */
function drawVisit(choose: Chooser, hasSasl: boolean): Visit {
  const any = (each: Chooser) => each.pick('request', visitProbes)
  const staying = (each: Chooser) => (each.oneIn('fetches', 2) ? 'Fetch' : any(each))
  const renewal = choose.pick('renewal', ['Fetch', 'Fetch', 'Reauthenticate', 'ReauthenticateAsOther'])
  const lastLogin = choose.pick('last-login', [[], ['Reauthenticate', 'Fetch'], ['ReauthenticateAsOther', 'Fetch']])
  const styles = {
    curious: { pauseMs: 5, requests: [...choose.shuffled('requests', visitProbes).slice(0, 5), ...lastLogin] },
    greedy: { pauseMs: 0, requests: Array<string>(12).fill(choose.pick('greed', ['Produce', 'Produce', 'Fetch'])) },
    staying: { pauseMs: 300, requests: choose.several('requests', 7, 10, staying).with(4, renewal) },
  }
  const login = {
    user: drawUser(choose),
    mechanism: choose.pick('mechanism', SASL_MECHANISMS),
    password: PASSWORDS[choose.oneIn('is-other-password', 6) ? 1 : 0]!,
  }
  return {
    kind: 'visit',
    tenant: choose.pick('tenant', TENANTS),
    ...(!hasSasl || choose.oneIn('is-anonymous', 8) ? {} : { login }),
    resource: choose.pick('resource', TENANT_RESOURCES),
    ...choose.pick('style', Object.values(styles)),
  }
}
