/** One written plan with SASL, ACL changes and quotas. The correct broker passes it, and every mutant of security fails it. */

import { beforeAll, expect, test } from 'vitest'
import { faultlessPlan } from '../../../../src/properties/fixtures/faultless-plan.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { OnWire } from '../../../../src/sim/facts/facts.ts'
import type { AnyInvariant } from '../../../../src/sim/invariants/invariant.ts'
import { invariantsByArea } from '../../../../src/sim/invariants/table.ts'
import type { Model } from '../../../../src/sim/model/model.ts'
import { noSecurity } from '../../../../src/sim/model/security/security-state.ts'
import { mutants } from '../../../../src/sim/mutants/table.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import type { Burst, Change, PlannedAcl, PlannedSecurity, Visit } from '../../../../src/sim/plan/security.ts'
import { visitProbes } from '../../../../src/sim/programs/security/probes.ts'
import { workloadProgram } from '../../../../src/sim/programs/workload-program.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import type { RunResult } from '../../../../src/sim/run/verdict.ts'
import { defaultPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { changingTopics } from '../../../../src/workloads/changing-topics/changing-topics.ts'
import { immediateHost } from '../../../support/worlds/immediate-host.ts'

const security = invariantsByArea['Security']!
const login = { user: 'alice', mechanism: 'SCRAM-SHA-256', password: 'first' } as const
const visit = (requests: readonly string[], more: Partial<Visit> = {}): Visit => ({
  kind: 'visit',
  tenant: 'tenant-1',
  login,
  resource: 'private-a',
  pauseMs: 0,
  requests,
  ...more,
})
const acl = (more: Partial<PlannedAcl>): PlannedAcl => ({
  resourceType: 'Topic',
  resourceName: 'private-',
  patternType: 'Prefixed',
  principal: 'User:alice',
  host: '*',
  operation: 'Read',
  permissionType: 'Allow',
  ...more,
})
const create = (more: Partial<PlannedAcl>): Change => ({ kind: 'create-acl', acl: acl(more) })
const orders = { resourceName: 'orders', patternType: 'Literal' }
const cluster = { resourceType: 'Cluster', resourceName: 'kafka-cluster', patternType: 'Literal' }

const timed: readonly (readonly [number, Change | Visit | Burst])[] = [
  [0, create({})],
  [0, create({ operation: 'Write' })],
  [0, create({ operation: 'Write', permissionType: 'Deny', resourceName: 'private-a', patternType: 'Literal' })],
  [0, create({ ...cluster, principal: 'User:bob', operation: 'All', host: '10.1.3.9/23' })],
  [0, { kind: 'set-quota', user: null, key: 'producer_byte_rate', value: 1000 }],
  [0, { kind: 'set-quota', user: 'bob', key: 'producer_byte_rate', value: 1_000_000 }],
  [0, { kind: 'set-quota', clientId: null, key: 'consumer_byte_rate', value: 2000 }],
  [0, { kind: 'set-password', user: 'bob', mechanism: 'SCRAM-SHA-512', password: 'second' }],
  [0, create({ resourceName: 'private-*', patternType: 'Literal' })],
  [0, create({ patternType: 'Literal' })],
  [0, { kind: 'describe' }],
  [500, visit(visitProbes)],
  [500, visit(visitProbes, { login: { user: 'bob', mechanism: 'SCRAM-SHA-512', password: 'second' } })],
  [500, visit(['Metadata'], { login: { user: 'bob', mechanism: 'SCRAM-SHA-512', password: 'first' } })],
  [500, visit(['Metadata'], { login: { ...login, mechanism: 'PLAIN', password: 'second' } })],
  [500, visit(['Metadata'], { login: { ...login, mechanism: 'OAUTHBEARER', password: 'second' } })],
  [500, visit(['ReauthenticateAsOther', 'Metadata'], { login: { ...login, mechanism: 'OAUTHBEARER' } })],
  [500, { kind: 'visit', tenant: 'tenant-2', resource: 'shared', pauseMs: 0, requests: ['Metadata'] }],
  [600, visit(Array(8).fill('Fetch'), { pauseMs: 300 })],
  [600, visit(Array(12).fill('Produce'), { tenant: 'tenant-2' })],
  [1000, create({ ...orders, permissionType: 'Deny' })],
  [1500, { kind: 'delete-acl', acl: acl({}) }],
  [0, { kind: 'burst', of: 'mutations', perSecond: 2 }],
  [0, { kind: 'burst', of: 'metrics', perSecond: 5 }],
  [3500, { kind: 'burst', of: 'address', perSecond: 2 }],
  [7500, { kind: 'burst', of: 'listener', perSecond: 5 }],
  [1500, { kind: 'set-password', user: 'bob', mechanism: 'PLAIN', password: null }],
  [2500, visit(['Metadata'], { login: { user: 'bob', mechanism: 'PLAIN', password: 'first' } })],
]

const secured: PlannedSecurity = {
  clients: 'SCRAM-SHA-512',
  brokers: 'OAUTHBEARER',
  controllers: 'PLAIN',
  sessionMs: 1500,
  withoutAcls: 'allow',
  steps: timed.map(([atMs, step], id) => ({ id, atMs, broker: 2, ...step })),
}
const send = { atMs: 700, actor: 'writer', kind: 'send-all', topic: 'orders', partition: 0, count: 12 }
const plan = faultlessPlan([send], {
  nodes: [
    { id: 1, roles: ['controller', 'broker'] },
    { id: 2, roles: ['broker'] },
  ],
  settings: { 'default.replication.factor': '2' },
  topics: [{ name: 'orders', partitions: 2, settings: {} }],
  finalRestarts: [],
  security: secured,
})

/** The APIs for which copies of the invariants report a violation if the model has lost all credentials, ACLs and quotas. */
const noticed = new Set<string>()
/** What a copy reports if the responses to changes have no result, or an error without a cause. */
const refusals = new Set<string>()

type Seen = OnWire & { readonly type: string }

function deceived(
  name: string,
  change: (fact: Seen, model: Model) => readonly [fact: object, model: Model],
  note = (fact: Seen, _outcome: unknown) => noticed.add(fact.request.api.name),
): AnyInvariant {
  const invariant = security.find((each) => each.name === name)!
  const listeners = Object.entries(invariant.on).map(([type, original]) => [
    type,
    (state: unknown, fact: Seen, model: Model): void => {
      const outcome = (original as (...given: unknown[]) => unknown)(state, ...change(fact, model))
      if (outcome !== undefined && outcome !== true) note(fact, outcome)
    },
  ])
  return { ...invariant, on: Object.fromEntries(listeners) }
}

function withoutSecurity(fact: Seen, model: Model): readonly [Seen, Model] {
  const since = (offset: number) =>
    model.metadataHistory.since(offset).map((state) => ({ ...state, security: noSecurity }))
  const get = (_: Model, key: keyof Model) => {
    const value = key === 'metadataHistory' ? { since } : model[key]
    return typeof value === 'function' ? value.bind(model) : value
  }
  return [fact, new Proxy(model, { get })]
}

let result: RunResult

beforeAll(async () => {
  const invariants = [
    deceived('S40 logins are verified', (fact, model) => [{ ...fact, verdicts: [false] }, model]),
    deceived('S43 security changes take effect', withoutSecurity),
    deceived('S43 described security', withoutSecurity),
    deceived(
      'S43 security changes take effect',
      (fact, model) => {
        const refusal = { results: [{ user: 'bob', errorCode: errorCode.RESOURCE_NOT_FOUND }] }
        const bodies: Readonly<Record<string, object>> = {
          CreateAclsResponse: refusal,
          AlterUserScramCredentialsResponse: refusal,
          DeleteAclsResponse: { filterResults: [] },
        }
        return [fact.type in bodies ? { ...fact, body: bodies[fact.type] } : fact, model]
      },
      (fact, outcome) => refusals.add(`${fact.request.api.name} ${String(outcome).match(/returned .*|has no result/)}`),
    ),
  ]
  const program = workloadProgram(changingTopics)
  const start: typeof program.start = (context) => ({ ...program.start(context), invariants })
  result = await simulate(plan, immediateHost(), { programs: [{ ...program, start }] })
})

test('the correct broker passes, and every invariant about a running node is checked', () => {
  expect(result.violations).toEqual([])
  const unchecked = security.map(({ name }) => name).filter((name) => !result.coverage.get(`checked ${name}`))
  // No node of this plan restarts. `audits.test.ts` tests this one.
  expect(unchecked).toEqual(['S41 ACLs are loaded first'])
})

test('a login, a change or a description that the metadata does not support is a violation', () => {
  expect([...noticed].sort()).toEqual([
    ...['AlterClientQuotas', 'AlterUserScramCredentials', 'CreateAcls', 'DeleteAcls', 'DescribeAcls'],
    ...['DescribeClientQuotas', 'DescribeUserScramCredentials', 'SaslAuthenticate'],
  ])
})

test('a valid change that is refused, or has no result, is a violation', () => {
  expect([...refusals].sort()).toEqual([
    'AlterUserScramCredentials returned RESOURCE_NOT_FOUND; expected NONE',
    'CreateAcls returned RESOURCE_NOT_FOUND; expected NONE',
    'DeleteAcls has no result',
  ])
})

test.each(mutants.filter(({ topology }) => topology?.isSecured))('$name is caught', async ({ name, invariants }) => {
  const { violations } = await simulate({ ...plan, mutant: name }, immediateHost())
  expect(invariants).toContain(violations[0]?.invariant)
})

test('about one default plan in six is secured, and is a valid plan', () => {
  const plans = Array.from({ length: 42 }, (_, seed) => defaultPlan(1000 + seed)).filter(
    (each) => each.security !== undefined,
  )
  expect(plans.length).toBeGreaterThanOrEqual(6)
  for (const each of plans) expect(parsePlan(JSON.parse(JSON.stringify(each)))).toHaveProperty('plan')
})

const withStep = (step: object): Partial<Plan> => ({
  security: { ...secured, steps: [{ id: 0, atMs: 0, broker: 1, kind: 'describe', ...step }] },
})

test.each([
  [{ profile: 'beyond-the-promise' }, 'cannot have the profile'],
  [{ settings: { 'super.users': 'User:alice' } }, 'the setting super.users'],
  [withStep({ kind: 'rotate' }), 'security.steps[0].kind'],
  [withStep({ kind: 'burst', of: 'broker', perSecond: 1 }), 'the workload shares this limit'],
  [withStep({ broker: 3 }), 'a broker (1, 2)'],
  [withStep(visit(['Fetsh'])), 'Fetch'],
  [withStep(create({ principal: 'User:*', permissionType: 'Deny' })), 'a tenant, because the ACL denies'],
  [withStep({ kind: 'set-quota', user: 'app', key: 'producer_byte_rate', value: 1 }), 'request_percentage'],
])('a plan with %j is refused', (changes, problem) => {
  expect(parsePlan({ ...plan, ...changes })).toMatchObject({ problem: expect.stringContaining(problem) })
})
