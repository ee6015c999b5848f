/** One written plan with SASL, ACL changes and quotas. The correct broker passes it, and every mutant of security fails it. */

import { beforeAll, expect, test } from 'vitest'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { AnyInvariant } from '../../../../src/sim/invariants/invariant.ts'
import { invariantsByArea } from '../../../../src/sim/invariants/table.ts'
import type { FactOf } from '../../../../src/sim/model/facts.ts'
import { noSecurity } from '../../../../src/sim/model/security/security-state.ts'
import { mutants } from '../../../../src/sim/mutants/table.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import type { Change, PlannedAcl, PlannedSecurity, Visit } from '../../../../src/sim/plan/security.ts'
import { visitProbes } from '../../../../src/sim/programs/security/probes.ts'
import { workloadProgram } from '../../../../src/sim/programs/workload-program.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import type { RunResult } from '../../../../src/sim/run/verdict.ts'
import { defaultPlan } from '../../../../src/sim/swarm/default-plan.ts'
import { changingTopics } from '../../../../src/workloads/changing-topics/changing-topics.ts'
import { faultlessPlan } from '../../../support/sim/faultless-plan.ts'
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

const timed: readonly (readonly [number, Change | Visit])[] = [
  [0, create({})],
  [0, create({ operation: 'Write' })],
  [0, create({ operation: 'Write', permissionType: 'Deny', resourceName: 'private-a', patternType: 'Literal' })],
  [0, create({ ...cluster, principal: 'User:bob', operation: 'All', host: '10.1.3.9/23' })],
  [0, { kind: 'set-quota', user: null, key: 'producer_byte_rate', value: 1000 }],
  [0, { kind: 'set-quota', user: 'bob', key: 'producer_byte_rate', value: 1_000_000 }],
  [0, { kind: 'set-quota', clientId: null, key: 'consumer_byte_rate', value: 2000 }],
  [0, { kind: 'set-password', user: 'bob', mechanism: 'SCRAM-SHA-512', password: 'second' }],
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

/** What copies of two invariants report if the model has lost all credentials, ACLs and quotas. */
const noticed = new Set<string>()
/** What a copy reports if the responses to changes have no result, or an error without a cause. */
const refusals = new Set<string>()

function deceived<Type extends 'LoginEnded' | 'Served'>(
  name: string,
  type: Type,
  change: (fact: FactOf<Type>) => FactOf<Type>,
  note = (fact: FactOf<Type>, _outcome: unknown) => noticed.add(fact.request.api.name),
): AnyInvariant {
  const invariant = security.find((each) => each.name === name)!
  const original = invariant.on[type] as (...given: unknown[]) => unknown
  const listener = (state: unknown, fact: FactOf<Type>, model: unknown): void => {
    const outcome = original(state, change(fact), model)
    if (outcome !== undefined && outcome !== true) note(fact, outcome)
  }
  return { ...invariant, on: { [type]: listener } }
}

let result: RunResult

beforeAll(async () => {
  const invariants = [
    deceived('S40 logins are verified', 'LoginEnded', (fact) => ({ ...fact, verdicts: [false] })),
    deceived('S43 security changes take effect', 'Served', (fact) => ({
      ...fact,
      states: [noSecurity],
      committedStates: () =>
        fact.request.api.name === 'DeleteAcls' ? fact.committedStates().slice(0, 1) : [noSecurity],
    })),
    deceived(
      'S43 security changes take effect',
      'Served',
      (fact) => {
        const refusal = { results: [{ errorCode: errorCode.RESOURCE_NOT_FOUND }] }
        const bodies = { CreateAcls: refusal, AlterUserScramCredentials: refusal, DeleteAcls: { filterResults: [] } }
        return { ...fact, body: bodies[fact.request.api.name as keyof typeof bodies] ?? fact.body }
      },
      (_, outcome) => refusals.add(String(outcome)),
    ),
  ]
  const program = workloadProgram(changingTopics)
  const start: typeof program.start = (context) => ({ ...program.start(context), invariants })
  result = await simulate(plan, immediateHost(), { programs: [{ ...program, start }] })
})

test('the correct broker passes, and every invariant about security is checked', () => {
  expect(result.violations).toEqual([])
  expect(security.filter(({ name }) => !result.coverage.get(`checked ${name}`))).toEqual([])
})

test('a login, a change or a description that the metadata does not support is a violation', () => {
  expect([...noticed].sort()).toEqual([
    ...['AlterClientQuotas', 'AlterUserScramCredentials', 'CreateAcls', 'DeleteAcls', 'DescribeAcls'],
    ...['DescribeClientQuotas', 'DescribeUserScramCredentials', 'SaslAuthenticate'],
  ])
})

test('a valid change that is refused, or has no result, is a violation', () => {
  expect([...refusals].sort()).toEqual([
    'AlterUserScramCredentials was refused with RESOURCE_NOT_FOUND, although it is valid',
    'CreateAcls was refused with RESOURCE_NOT_FOUND, although it is valid',
    'the response to DeleteAcls has no result',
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
  [withStep({ broker: 3 }), 'a broker (1, 2)'],
  [withStep(visit(['Fetsh'])), 'Fetch'],
  [withStep(create({ principal: 'User:*', permissionType: 'Deny' })), 'a tenant, because the ACL denies'],
  [withStep({ kind: 'set-quota', user: 'app', key: 'producer_byte_rate', value: 1 }), 'request_percentage'],
])('a plan with %j is refused', (changes, problem) => {
  expect(parsePlan({ ...plan, ...changes })).toMatchObject({ problem: expect.stringContaining(problem) })
})
